package org.quorate.guest.network;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.tree.remote.Tunnel;

/**
 * Joins this node's {@link IsolatedBridges} with those of other nodes, through the nodes' TLS. The
 * links end with the daemon. Thread-safe.
 *
 * <p>A tunnel carries one group's frames in one direction. It begins with the group and the
 * sender's name; each frame follows its bridge's number in one byte and its length in two.
 */
public final class IsolatedLinks {
  /** Opens a tunnel that the other node passes to {@link #serve}. */
  @FunctionalInterface
  public interface Dialer {
    Tunnel open(NodeName peer) throws IOException;
  }

  private final NodeName here;
  private final Dialer dialer;

  /** By group; changed under this object's lock, which receivers do not take. */
  private final Map<String, FrameRelay> relays = new ConcurrentHashMap<>();

  public IsolatedLinks(NodeName here, Dialer dialer) {
    this.here = here;
    this.dialer = dialer;
  }

  /**
   * Creates those of the bridges 0 to {@code count - 1} that are missing, if all nodes can be
   * reached.
   */
  public void create(IsolatedBridges bridges, int count, List<NodeName> nodes)
      throws IOException, InterruptedException {
    for (NodeName peer : peers(nodes)) {
      try {
        dialer.open(peer).close();
      } catch (IOException failed) {
        throw new ExplainedIOException(
            Message.of(
                "recovery.no-link",
                "cannot connect the test networks to node '{node}': {reason}. It must be online and have this node's release",
                peer,
                ErrorText.message(failed)),
            failed);
      }
    }
    synchronized (this) {
      disconnect(bridges);
      bridges.create(count);
      resume(bridges, nodes);
    }
  }

  /** Links the bridges that exist, unless they are linked, as after a restart of the daemon. */
  public synchronized void resume(IsolatedBridges bridges, List<NodeName> nodes)
      throws IOException, InterruptedException {
    if (!relays.containsKey(bridges.group()) && !peers(nodes).isEmpty() && bridges.count() > 0) {
      relays.put(bridges.group(), FrameRelay.start(bridges, here, peers(nodes), dialer));
    }
  }

  private List<NodeName> peers(List<NodeName> nodes) {
    return nodes.stream().filter(node -> !node.equals(here)).toList();
  }

  /** Removes what exists of the group. */
  public synchronized void remove(IsolatedBridges bridges)
      throws IOException, InterruptedException {
    disconnect(bridges);
    bridges.remove();
  }

  private void disconnect(IsolatedBridges bridges) throws InterruptedException {
    FrameRelay relay = relays.remove(bridges.group());
    if (relay != null) {
      relay.stop();
    }
  }

  /** Receives another node's frames. Those of a group that is not linked here are dropped. */
  public void serve(Tunnel tunnel) throws IOException {
    BufferedInputStream bytes = new BufferedInputStream(tunnel.input());
    bytes.mark(1);
    if (bytes.read() < 0) {
      return; // only the test of create
    }
    bytes.reset();
    DataInputStream in = new DataInputStream(bytes);
    String group = in.readUTF();
    NodeName sender = new NodeName(in.readUTF());
    for (int number = in.read(); number >= 0; number = in.read()) {
      byte[] frame = new byte[in.readUnsignedShort()];
      in.readFully(frame);
      FrameRelay relay = relays.get(group);
      if (relay != null) {
        relay.deliver(sender, number, frame);
      }
    }
  }
}
