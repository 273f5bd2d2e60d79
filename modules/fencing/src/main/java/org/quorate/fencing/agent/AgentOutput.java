package org.quorate.fencing.agent;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Drains an agent's output, so that the agent never blocks, and keeps the beginning. */
final class AgentOutput {
  /** The longest metadata of the package has 20 KiB. */
  private static final int KEPT_MAX = 128 << 10;

  /** An orphaned child of the agent may hold its output open indefinitely. */
  private static final long REST_MS = 200;

  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private final CountDownLatch ended = new CountDownLatch(1);

  private AgentOutput() {}

  static AgentOutput of(Process agent) {
    AgentOutput output = new AgentOutput();
    Thread.ofVirtual().start(() -> output.read(agent));
    return output;
  }

  private void read(Process agent) {
    try (InputStream from = agent.getInputStream()) {
      byte[] chunk = new byte[4096];
      for (int n = from.read(chunk); n >= 0; n = from.read(chunk)) {
        keep(chunk, n);
      }
    } catch (IOException closed) {
      // Use the output received so far.
    } finally {
      ended.countDown();
    }
  }

  private synchronized void keep(byte[] chunk, int length) {
    kept.write(chunk, 0, Math.min(length, KEPT_MAX - kept.size()));
  }

  /** The output of an agent that has exited. */
  String text() throws InterruptedException {
    var unused = ended.await(REST_MS, TimeUnit.MILLISECONDS);
    synchronized (this) {
      return kept.toString(StandardCharsets.UTF_8);
    }
  }
}
