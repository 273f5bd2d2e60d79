package org.quorate.cluster.route;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.quorate.model.io.ErrorText;

/** Opens a TCP connection in the background, and closes it without sending anything. */
final class ConnectProbe {
  private final CountDownLatch ended = new CountDownLatch(1);

  /** Set once, by the probe's thread. */
  private volatile boolean answered;

  /** Set once, before {@link #answered}. */
  private volatile boolean refused;

  /** Replaced if the attempt fails before its time limit. */
  private volatile String failure = "Connection timed out";

  private ConnectProbe() {}

  /**
   * @param refusalCounts whether a closed port is an answer, as it proves that the network works
   */
  static ConnectProbe start(String host, int port, boolean refusalCounts, Duration limit) {
    ConnectProbe probe = new ConnectProbe();
    Thread.ofVirtual()
        .name("probe-" + host)
        .start(() -> probe.connect(host, port, refusalCounts, limit));
    return probe;
  }

  private void connect(String host, int port, boolean refusalCounts, Duration limit) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), (int) limit.toMillis());
      answered = true;
    } catch (SocketTimeoutException silent) {
      answered = false;
    } catch (IOException failed) {
      failure = ErrorText.describe(failed);
      refused = failed instanceof ConnectException;
      answered = refusalCounts && refused;
    } finally {
      ended.countDown();
    }
  }

  /** Waits for the result, at most until a time of {@link System#nanoTime}. */
  boolean answersBy(long deadlineNs) throws InterruptedException {
    return ended.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS) && answered;
  }

  /** False once it has failed. */
  boolean mayAnswer() {
    return ended.getCount() > 0 || answered;
  }

  boolean hasAnswered() {
    return answered;
  }

  boolean wasRefused() {
    return refused;
  }

  String failure() {
    return failure;
  }
}
