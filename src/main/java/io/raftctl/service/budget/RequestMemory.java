package io.raftctl.service.budget;

import io.raftctl.service.budget.Budget.Account;
import io.raftctl.service.budget.Budget.Hold;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The access of one request to its client's account, for the code that answers it. The API closes
/// it once the reply is sent, or the client is gone. Any thread may use it.
public final class RequestMemory implements AutoCloseable {
  /// For the requests of the node itself. It never waits or refuses.
  public static final RequestMemory UNLIMITED =
      new RequestMemory(new Budget(Long.MAX_VALUE).newAccount());

  /// The buffers in which a long reply is encoded.
  private static final int BUFFER_BYTES = 64 << 10;

  private final Account account;
  private @Nullable Hold read;
  private @Nullable Hold extension;
  private @Nullable CompletableFuture<Void> awaited;
  private Runnable onClose = () -> {};
  private boolean isClosed;

  public RequestMemory(Account account) {
    this.account = account;
  }

  public Account account() {
    return account;
  }

  /// Waits for the memory of a long read, in place of that for an earlier one: a request that held
  /// some while it waited could block the others for ever.
  ///
  /// @param bytes the memory beside the buffers
  /// @return completed on any thread; cancelled if the request ends first
  public CompletableFuture<Void> awaitRead(long bytes) {
    endRead();
    CompletableFuture<Void> granted = new CompletableFuture<>();
    Hold hold = account.take(Share.READS, BUFFER_BYTES + bytes, _ -> granted.complete(null));
    if (!keep(hold, granted)) {
      hold.close();
      granted.cancel(false);
    } else if (hold.isGranted()) {
      granted.complete(null);
    }
    return granted;
  }

  private synchronized boolean keep(Hold hold, CompletableFuture<Void> granted) {
    awaited = granted;
    read = isClosed ? null : hold;
    return !isClosed;
  }

  /// Adds memory to that of the long read, once, if it is free now.
  public boolean tryExtendRead(long bytes) {
    if (equals(UNLIMITED)) {
      return true;
    }
    Hold hold = account.tryTake(Share.READS, bytes);
    synchronized (this) {
      if (read != null && extension == null) {
        extension = hold;
        return hold != null;
      }
    }
    if (hold != null) {
      hold.close();
    }
    return false;
  }

  /// Whether the request has asked for the memory of a long read.
  public synchronized boolean hasRead() {
    return read != null;
  }

  /// Returns the memory of the long read, if there is one.
  public void endRead() {
    Hold ended;
    Hold extended;
    synchronized (this) {
      ended = read;
      extended = extension;
      read = null;
      extension = null;
    }
    if (extended != null) {
      extended.close();
    }
    if (ended != null) {
      ended.close();
    }
  }

  /// Releases another resource when the request ends, or at once if it has ended or never does. A
  /// resource of an earlier call is released now.
  public void onClose(Runnable release) {
    Runnable due = release;
    synchronized (this) {
      if (!isClosed && !equals(UNLIMITED)) {
        due = onClose;
        onClose = release;
      }
    }
    due.run();
  }

  @Override
  public void close() {
    CompletableFuture<Void> abandoned;
    Runnable release;
    synchronized (this) {
      isClosed = true;
      release = onClose;
      abandoned = awaited;
    }
    release.run();
    endRead();
    if (abandoned != null) {
      abandoned.cancel(false);
    }
  }
}
