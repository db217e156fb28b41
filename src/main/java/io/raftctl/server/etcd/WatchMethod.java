package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchCreateRequest.FilterType;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.security.ClientRole;
import io.raftctl.server.connection.MessageView;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.ClientApi;
import io.raftctl.service.store.watch.KeyWatch;
import io.raftctl.service.store.watch.WatchOptions;
import io.raftctl.service.store.watch.WatchReply;
import io.raftctl.service.store.watch.WatchRequest;
import io.raftctl.service.store.watch.WatchService;
import io.raftctl.store.request.KeyChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The method that reports changes of keys.
public final class WatchMethod {
  /// The size beyond which a reply is split, if the client allows it.
  private static final long FRAGMENT_BYTES_MAX = 2 << 20;

  private final WatchService watches;
  private final EtcdIds ids;

  public WatchMethod(WatchService watches, EtcdIds ids) {
    this.watches = watches;
    this.ids = ids;
  }

  public RpcMethod<?, ?> method() {
    EncodedEvents shared = new EncodedEvents();
    return new RpcMethod<>(
        RpcMethod.withViews(WatchGrpc.getWatchMethod()),
        ClientRole.READ,
        (caller, client) -> {
          EncodedEvents encoded = caller.api() == ClientApi.HTTP ? null : shared;
          return watches
              .open(caller, client.encoding(reply -> encode(reply, encoded)))
              .decoding(WatchMethod::decode);
        });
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

  /// @param encoded null if the reply becomes JSON
  private List<Object> encode(WatchReply typed, @Nullable EncodedEvents encoded) {
    return switch (typed) {
      case WatchReply.Events events -> fragments(events, encoded);
      case WatchReply.Progress(long id, long revision) -> List.of(reply(id, revision).build());
      case WatchReply.Created(long id, long revision) ->
          List.of(reply(id, revision).setCreated(true).build());
      case WatchReply.Cancelled(long id, long revision) ->
          List.of(reply(id, revision).setCanceled(true).build());
      case WatchReply.Revoked(long id, long revision) ->
          List.of(
              reply(id, revision)
                  .setCanceled(true)
                  .setCancelReason(GrpcProblems.cancelReason(EtcdError.PERMISSION_DENIED))
                  .build());
      case WatchReply.Compacted(long id, long oldest) -> // As in etcd, -1 stands for 0.
          List.of(
              reply(id, 0).setCanceled(true).setCompactRevision(oldest == 0 ? -1 : oldest).build());
      case WatchReply.Refused(long revision, Problem reason) ->
          List.of(
              reply(WatchReply.NO_WATCH, revision)
                  .setCreated(true)
                  .setCanceled(true)
                  .setCancelReason(text(reason))
                  .build());
    };
  }

  private static String text(Problem reason) {
    EtcdError known = reason.etcdError();
    return known == null ? reason.message() : GrpcProblems.cancelReason(known);
  }

  private List<Object> fragments(WatchReply.Events events, @Nullable EncodedEvents encoded) {
    List<KeyChange> all = events.events();
    if (encoded != null && EncodedEvents.takes(all)) {
      return List.of(
          reply(events.id(), events.revision()).setUnknownFields(encoded.field(all)).build());
    }
    List<Object> fragments = new ArrayList<>();
    int first = 0;
    long bytes = 0;
    for (int next = 0; events.mayBeSplit() && next < all.size(); next++) {
      long size = KeyWatch.bytes(all.get(next), true);
      bytes += size;
      if (bytes > FRAGMENT_BYTES_MAX && next > first) {
        fragments.add(fragment(events, all.subList(first, next), true));
        first = next;
        bytes = size;
      }
    }
    fragments.add(fragment(events, all.subList(first, all.size()), false));
    return List.copyOf(fragments);
  }

  private Object fragment(WatchReply.Events events, List<KeyChange> part, boolean moreFollow) {
    WatchResponse.Builder reply = reply(events.id(), events.revision()).setFragment(moreFollow);
    if (part.size() > MessageView.SHORT_LIST_MAX
        || part.stream().anyMatch(KeyChange::hasLargeValue)) {
      return MessageView.of(
          reply.build(), WatchResponse.EVENTS_FIELD_NUMBER, part, StoreReplies::eventOrView);
    }
    part.forEach(change -> reply.addEvents(StoreReplies.event(change)));
    return reply.build();
  }

  private WatchResponse.Builder reply(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(ids.header(revision)).setWatchId(id);
  }
}
