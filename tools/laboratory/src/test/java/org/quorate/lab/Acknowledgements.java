package org.quorate.lab;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabPlan;

/**
 * What a guest's writer has acknowledged, kept at the lab's switch, which no node failure affects.
 *
 * <p>Once record N is durable, the writer sends the datagram {@code RUN FIRST N}. RUN identifies
 * its process, and FIRST is the last record that this process found on the disk. When it receives a
 * number, it reads its data back, and appends that number and "ok" or the damage to its next
 * datagram.
 */
final class Acknowledgements implements AutoCloseable {
  static final int PORT = 9998;

  private final DatagramSocket socket =
      Namespaces.inside(
          LabPlan.SWITCH_NAMESPACE,
          () -> new DatagramSocket(new InetSocketAddress(LabPlan.SWITCH_ADDRESS, PORT)));

  /** Losses and damage since {@link #takeFaults}. */
  private final List<String> faults = new ArrayList<>();

  /** RUN of the latest datagram. */
  private String run = "";

  /** N of the latest datagram, or what a rollback has set. */
  private long last;

  /** The number of the latest check that was requested. */
  private int requested;

  /** The number of the latest check that was answered. */
  private int answered;

  Acknowledgements() {
    Thread.ofPlatform().daemon().start(this::receive);
  }

  private void receive() {
    while (!socket.isClosed()) {
      DatagramPacket packet = new DatagramPacket(new byte[1024], 1024);
      try {
        socket.receive(packet);
        Optional<String> reply =
            take(new String(packet.getData(), 0, packet.getLength(), US_ASCII));
        if (reply.isPresent()) {
          packet.setData(reply.get().getBytes(US_ASCII));
          socket.send(packet);
        }
      } catch (IOException closedOrUnreachable) {
        // The request is repeated after the next datagram.
      }
    }
  }

  /** Returns the request for a check, if one is open. */
  private synchronized Optional<String> take(String datagram) {
    String[] words = datagram.strip().split(" ", 5);
    long number = Long.parseLong(words[2]);
    long previous = words[0].equals(run) ? number - 1 : Long.parseLong(words[1]);
    if (previous < last) {
      faults.add("record %d was acknowledged, but the guest has %d".formatted(last, previous));
    }
    run = words[0];
    last = number;
    if (words.length == 5) {
      answered = Integer.parseInt(words[3]);
      if (!words[4].equals("ok")) {
        faults.add(words[4]);
      }
    }
    return isChecked() ? Optional.empty() : Optional.of(Integer.toString(requested));
  }

  synchronized long last() {
    return last;
  }

  synchronized String run() {
    return run;
  }

  /** Gives up the records after that one. Call it while the guest is stopped. */
  synchronized void rollBackTo(long number) {
    last = number;
  }

  synchronized void requestCheck() {
    requested++;
  }

  synchronized boolean isChecked() {
    return answered == requested;
  }

  synchronized List<String> takeFaults() {
    List<String> found = List.copyOf(faults);
    faults.clear();
    return found;
  }

  @Override
  public void close() {
    socket.close();
  }
}
