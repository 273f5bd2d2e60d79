package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.fencing.storage.Reservation;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The guests' disks, and who may write to them: one interval for each instance that ran. */
public final class Storage {
  /** Still open. */
  public static final long OPEN = Long.MAX_VALUE;

  /** An instance of a guest with write access. */
  public record Writer(ServiceId guest, NodeName node, long fromMs, long untilMs) {}

  private final World world;
  private final Map<ServiceId, List<Writer>> open = new TreeMap<>();
  private final List<Writer> ended = new ArrayList<>();

  /** Nodes whose reservation keys were removed, until they are readmitted. */
  private final Set<NodeName> refused = new TreeSet<>();

  /** Whether a missing key keeps a node from writing; not while the disks are not reserved. */
  private boolean reserved = true;

  Storage(World world) {
    this.world = world;
  }

  void open(ServiceId guest, NodeName node) {
    world.tell(() -> guest + " runs on " + node);
    grant(guest, node);
  }

  /** The instance on that node can write from now on, unless the node is fenced. */
  void grant(ServiceId guest, NodeName node) {
    if (refuses(guest, node)) {
      return;
    }
    open.computeIfAbsent(guest, g -> new ArrayList<>())
        .add(new Writer(guest, node, world.schedule.nowMs(), OPEN));
  }

  void close(ServiceId guest, NodeName node) {
    world.tell(() -> guest + " ended on " + node);
    revoke(guest, node);
  }

  /** The instance on that node cannot write any more. */
  void revoke(ServiceId guest, NodeName node) {
    List<Writer> writers = open.getOrDefault(guest, List.of());
    for (Writer writer : List.copyOf(writers)) {
      if (writer.node().equals(node)) {
        writers.remove(writer);
        ended.add(new Writer(guest, node, writer.fromMs(), world.schedule.nowMs()));
      }
    }
  }

  private boolean refuses(ServiceId guest, NodeName node) {
    return refuses(node) && world.around.inStorage().contains(guest);
  }

  /** Fences the node: from now on it cannot write to the storage. */
  void refuse(NodeName node) {
    world.tell(() -> "the storage refuses " + node);
    refused.add(node);
    if (reserved) {
      world.around.inStorage().forEach(guest -> close(guest, node));
    }
  }

  /** The reservation as the disks' server reports it; the nodes' names are their keys. */
  Reservation reservation() {
    return new Reservation(
        world.nodes().stream()
            .map(node -> node.name)
            .filter(node -> !refused.contains(node))
            .map(NodeName::value)
            .collect(Collectors.toSet()),
        reserved ? Reservation.REGISTRANTS_ONLY : "");
  }

  public boolean refuses(NodeName node) {
    return reserved && refused.contains(node);
  }

  /** Clears the disks' reservation, so that all nodes can write. */
  public void clear() {
    reserved = false;
  }

  /** All nodes have registered again. */
  public void reserve() {
    refused.clear();
    reserved = true;
  }

  /** Whatever still runs there, or is cached there, may write again. */
  void readmit(NodeName node) {
    if (refused.remove(node) && reserved) {
      world.tell(() -> "the storage takes " + node + " again");
      SimNode host = world.node(node);
      Stream.concat(host.running.stream(), host.attached.guests().stream())
          .filter(world.around.inStorage()::contains)
          .filter(guest -> !host.held.isProven(guest))
          .forEach(guest -> open(guest, node));
    }
  }

  public List<Writer> writers(ServiceId guest) {
    return open.getOrDefault(guest, List.of());
  }

  public Map<ServiceId, List<Writer>> writers() {
    return open;
  }

  /** Instances that ended, in that order. */
  public List<Writer> history() {
    return ended;
  }
}
