package org.quorate.corosync.connection;

import org.jspecify.annotations.Nullable;
import org.quorate.corosync.CorosyncUnavailable;

/**
 * A connection for questions that are asked again and again: opened by the first one, and anew
 * after corosync ended. Each opening maps memory here and in corosync, whose thread passes the
 * token on meanwhile; a question does not. For one thread.
 *
 * @param <C> the connection, for example {@link org.quorate.corosync.cmap.Cmap}
 */
public final class PersistentConnection<C extends AutoCloseable> implements AutoCloseable {
  private final Opener<C> opener;

  /** Set by the first question, cleared when one fails. */
  private @Nullable C connection;

  /** Makes one connection. */
  public interface Opener<C> {
    C open() throws CorosyncUnavailable;
  }

  /** Asks by the connection. */
  public interface Question<C, T> {
    T ask(C connection) throws CorosyncUnavailable;
  }

  public PersistentConnection(Opener<C> opener) {
    this.opener = opener;
  }

  /**
   * Asks, once more by a new connection when corosync has ended since the last question.
   *
   * @throws CorosyncUnavailable when a new one brings no answer either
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
