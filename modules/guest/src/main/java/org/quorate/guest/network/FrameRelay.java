package org.quorate.guest.network;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.quorate.linux.kernel.PacketChannel;
import org.quorate.model.NodeName;

/**
 * A switch between the taps of one group's bridges and the other nodes. A frame from a node goes to
 * no other node, so there are no loops.
 */
final class FrameRelay {
  /** How soon a reader notices {@link #stop}. */
  private static final Duration POLL = Duration.ofMillis(200);

  private static final Duration IDLE_PAUSE = Duration.ofMillis(5);
  private static final int MAC_BYTES = 6;

  /** Then all are forgotten, and learned again. */
  private static final int STATIONS_MAX = 16_384;

  private record Station(int bridge, String mac) {
    static Station at(int bridge, byte[] frame, int offset) {
      return new Station(bridge, HexFormat.of().formatHex(frame, offset, offset + MAC_BYTES));
    }
  }

  // Filled by start.
  private final List<PacketChannel> taps = new ArrayList<>();
  private final List<Thread> readers = new ArrayList<>();
  private final Map<NodeName, FrameSender> peers = new HashMap<>();

  /** The node from which each address has last sent. */
  private final Map<Station, FrameSender> stations = new ConcurrentHashMap<>();

  /** Set once, under this object's lock, before the taps are closed. */
  private volatile boolean stopped;

  private FrameRelay() {}

  static FrameRelay start(
      IsolatedBridges bridges, NodeName here, List<NodeName> peers, IsolatedLinks.Dialer dialer)
      throws IOException, InterruptedException {
    FrameRelay relay = new FrameRelay();
    try {
      for (int number = 0, count = bridges.count(); number < count; number++) {
        relay.taps.add(bridges.openTap(number));
      }
    } catch (IOException | InterruptedException failed) {
      relay.taps.forEach(PacketChannel::close);
      throw failed;
    }
    peers.forEach(
        peer -> relay.peers.put(peer, FrameSender.start(bridges.group(), here, peer, dialer)));
    for (int number = 0; number < relay.taps.size(); number++) {
      int bridge = number;
      relay.readers.add(
          Thread.ofPlatform().daemon().name("test-network").start(() -> relay.read(bridge)));
    }
    return relay;
  }

  private void read(int bridge) {
    while (!stopped) {
      byte[] frame = taps.get(bridge).receive(POLL).orElse(null);
      if (frame == null) {
        // A tap that someone has deleted is always readable.
        LockSupport.parkNanos(IDLE_PAUSE.toNanos());
        continue;
      }
      FrameSender known = stations.get(Station.at(bridge, frame, 0));
      for (FrameSender peer : known == null ? peers.values() : List.of(known)) {
        peer.offer(bridge, frame);
      }
    }
  }

  synchronized void deliver(NodeName from, int bridge, byte[] frame) {
    FrameSender peer = peers.get(from);
    if (stopped || peer == null || bridge >= taps.size() || frame.length < 2 * MAC_BYTES) {
      return;
    }
    if (stations.size() >= STATIONS_MAX) {
      stations.clear();
    }
    if ((frame[MAC_BYTES] & 1) == 0) { // a group address stays flooded
      stations.put(Station.at(bridge, frame, MAC_BYTES), peer);
    }
    var unused = taps.get(bridge).send(frame);
  }

  /** The taps vanish. */
  void stop() throws InterruptedException {
    synchronized (this) {
      stopped = true;
    }
    peers.values().forEach(FrameSender::stop);
    for (Thread reader : readers) {
      reader.join();
    }
    taps.forEach(PacketChannel::close);
  }
}
