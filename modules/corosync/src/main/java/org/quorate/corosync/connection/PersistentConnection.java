package org.quorate.corosync.connection;

import org.jspecify.annotations.Nullable;
import org.quorate.corosync.CorosyncUnavailable;

/**
 * A reusable connection for repeated queries: opened by the first query, and reopened after
 * corosync has exited. Opening a connection maps memory here and in corosync, on the thread that
 * also forwards the token; a query does not. Not thread-safe.
 *
 * @param <C> the connection, for example {@link org.quorate.corosync.cmap.Cmap}
 */
public final class PersistentConnection<C extends AutoCloseable> implements AutoCloseable {
  private final Opener<C> opener;

  /** Set by the first query, cleared when a query fails. */
  private @Nullable C connection;

  /** Makes one connection. */
  public interface Opener<C> {
    C open() throws CorosyncUnavailable;
  }

  /** A query on the connection. */
  public interface Question<C, T> {
    T ask(C connection) throws CorosyncUnavailable;
  }

  public PersistentConnection(Opener<C> opener) {
    this.opener = opener;
  }

  /**
   * Runs the query, and retries on a new connection if corosync has exited since the last one.
   *
   * @throws CorosyncUnavailable if the new connection fails too
   */
  public <T> T ask(Question<C, T> question) throws CorosyncUnavailable {
    C kept = connection;
    if (kept != null) {
      try {
        return question.ask(kept);
      } catch (CorosyncUnavailable broken) {
        close();
        if (!broken.isDown()) {
          throw broken;
        }
      }
    }
    C opened = opener.open();
    connection = opened;
    try {
      return question.ask(opened);
    } catch (CorosyncUnavailable broken) {
      close();
      throw broken;
    }
  }

  @Override
  public void close() {
    C old = connection;
    connection = null;
    if (old != null) {
      try {
        old.close();
      } catch (Exception e) {
        throw new IllegalStateException("cannot close a connection to corosync", e);
      }
    }
  }
}
