package org.quorate.cluster.acme.challenge;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;

/** Aborts an exchange after a time. A socket's timeout alone lets a slow peer go on forever. */
public final class ExchangeTimeout implements AutoCloseable {
  private final Thread timer;

  /** Set by the timer, before it aborts. */
  private volatile boolean expired;

  public ExchangeTimeout(Duration limit, Closeable exchange) {
    timer =
        Thread.ofVirtual()
            .start(() -> {
              try {
                Thread.sleep(limit);
                expired = true;
                exchange.close();
              } catch (InterruptedException | IOException ended) {
                // Nothing is left to abort.
              }
            });
  }

  /** Why the exchange failed. */
  public Message explain(Exception failure) {
    return expired
        ? Message.of("acme.timed-out", "the request timed out")
        : ErrorText.message(failure);
  }

  @Override
  public void close() {
    timer.interrupt();
  }
}
