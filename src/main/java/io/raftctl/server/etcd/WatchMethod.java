package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.Event;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchCreateRequest.FilterType;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.security.ClientRole;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.store.WatchOptions;
import io.raftctl.service.store.WatchReply;
import io.raftctl.service.store.WatchRequest;
import io.raftctl.service.store.WatchService;
import io.raftctl.store.keyspace.KeyChange;
import java.util.ArrayList;
import java.util.List;

/// The method that reports changes of keys.
public record WatchMethod(WatchService watches, EtcdIds ids) {
  /// The size beyond which a reply is split, if the client allows it.
  private static final long FRAGMENT_BYTES_MAX = 2 << 20;

  public RpcMethod<?, ?> method() {
    return new RpcMethod<>(
        WatchGrpc.getWatchMethod(),
        ClientRole.READ,
        (caller, client) ->
            watches.open(caller, client.encoding(this::encode)).decoding(WatchMethod::decode));
  }

  private static WatchRequest decode(io.raftctl.proto.etcd.WatchRequest message) {
    return switch (message.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(message.getCreateRequest());
      case CANCEL_REQUEST -> new WatchRequest.Cancel(message.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> new WatchRequest.Progress();
      case REQUESTUNION_NOT_SET -> new WatchRequest.Unknown();
    };
  }

  private static WatchRequest create(WatchCreateRequest wanted) {
    // As in etcd, an empty key means the lowest possible key.
    ByteString first =
        wanted.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : wanted.getKey();
    List<FilterType> ignored = wanted.getFiltersList();
    return new WatchRequest.Create(
        wanted.getWatchId(),
        StoreRequests.keys(first, wanted.getRangeEnd()),
        wanted.getStartRevision(),
        new WatchOptions(
            !ignored.contains(FilterType.NOPUT),
            !ignored.contains(FilterType.NODELETE),
            wanted.getPrevKv(),
            wanted.getFragment(),
            wanted.getProgressNotify()));
  }

  private List<WatchResponse> encode(WatchReply typed) {
    return switch (typed) {
      case WatchReply.Events events -> fragments(events);
      case WatchReply.Progress(long id, long revision) -> List.of(reply(id, revision).build());
      case WatchReply.Created(long id, long revision) ->
          List.of(reply(id, revision).setCreated(true).build());
      case WatchReply.Cancelled(long id, long revision) ->
          List.of(reply(id, revision).setCanceled(true).build());
      case WatchReply.Compacted(long id, long oldest) -> // As in etcd, -1 stands for 0.
          List.of(
              reply(id, 0).setCanceled(true).setCompactRevision(oldest == 0 ? -1 : oldest).build());
      case WatchReply.Refused(long revision, WatchReply.Reason reason) ->
          List.of(
              reply(WatchReply.NO_WATCH, revision)
                  .setCreated(true)
                  .setCanceled(true)
                  .setCancelReason(text(reason))
                  .build());
    };
  }

  private static String text(WatchReply.Reason reason) {
    return switch (reason) {
      case DENIED -> "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
      case EMPTY_RANGE -> "mvcc: watcher range is empty";
      case DUPLICATE_ID -> "mvcc: duplicate watch ID provided on the WatchStream";
    };
  }

  private List<WatchResponse> fragments(WatchReply.Events events) {
    List<WatchResponse> fragments = new ArrayList<>();
    WatchResponse.Builder reply = reply(events.id(), events.revision());
    long bytes = 0;
    for (KeyChange change : events.events()) {
      Event next = StoreReplies.event(change);
      bytes += next.getSerializedSize();
      if (events.mayBeSplit() && bytes > FRAGMENT_BYTES_MAX && reply.getEventsCount() > 0) {
        fragments.add(reply.setFragment(true).build());
        reply = reply(events.id(), events.revision());
        bytes = next.getSerializedSize();
      }
      reply.addEvents(next);
    }
    fragments.add(reply.build());
    return fragments;
  }

  private WatchResponse.Builder reply(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(ids.header(revision)).setWatchId(id);
  }
}
