package org.quorate.bench.migrate;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabPlan;

/** Measures the gaps in the datagrams of a guest that sends continuously. */
final class Silence implements AutoCloseable {
  static final int PORT = 9998;
  private static final int DATAGRAM_MAX = 256;

  private final DatagramSocket socket;

  /** When the last datagram came, by the monotonic clock; 0 before the first. */
  private long lastNanos;

  /** The longest gap since {@link #begin}. */
  private long longestNanos;

  Silence() {
    socket =
        Namespaces.inside(
            LabPlan.SWITCH_NAMESPACE,
            () -> new DatagramSocket(new InetSocketAddress(LabPlan.SWITCH_ADDRESS, PORT)));
    Thread.ofPlatform().daemon().name("silence").start(this::listen);
  }

  private void listen() {
    DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
    try {
      while (true) {
        socket.receive(packet);
        heard(System.nanoTime());
      }
    } catch (IOException closed) {
      // The run is over.
    }
  }

  synchronized void heard(long nowNanos) {
    if (lastNanos != 0) {
      longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
    }
    lastNanos = nowNanos;
  }

  /** Discards all earlier datagrams, including those of the previous guest. */
  synchronized void forget() {
    lastNanos = 0;
    longestNanos = 0;
  }

  synchronized boolean speaks() {
    return lastNanos != 0;
  }

  /** Whether a datagram came after that time. */
  synchronized boolean heardSince(long nanos) {
    return lastNanos != 0 && lastNanos - nanos > 0;
  }

  /** Starts measuring. */
  synchronized void begin() {
    longestNanos = 0;
  }

  /** The longest gap since {@link #begin}, including an ongoing one. */
  synchronized double longestMs(long nowNanos) {
    return Math.max(longestNanos, nowNanos - lastNanos) / 1e6;
  }

  @Override
  public void close() {
    socket.close();
  }
}
