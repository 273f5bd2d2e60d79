package org.quorate.ha.placement;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.scheduling.Occupancy;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.Values;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Checks whether a guest's configured memory fits on a node. An unknown size counts as fitting.
 *
 * @param nodeBytes the memory of each node
 * @param guestBytes the configured memory of each guest
 * @param running the node of each running guest; the HA manager's records take precedence
 * @param omittedBytes the memory of each node's running HA guests that a forecast omits
 */
public record NodeMemory(
    Map<NodeName, Long> nodeBytes,
    Map<ServiceId, Long> guestBytes,
    Map<ServiceId, NodeName> running,
    Map<NodeName, Long> omittedBytes) {
  public static final NodeMemory UNKNOWN = new NodeMemory(Map.of(), Map.of(), Map.of());

  /** The memory reserved for the host on a node that has more than eight times as much. */
  private static final long HOST_BYTES_MAX = 1L << 30;

  private static final int HOST_SHARE = 8;
  private static final double GIB = 1L << 30;

  public NodeMemory {
    nodeBytes = Map.copyOf(nodeBytes);
    guestBytes = Values.unmodifiable(guestBytes);
    running = Map.copyOf(running);
    omittedBytes = Map.copyOf(omittedBytes);
  }

  public NodeMemory(
      Map<NodeName, Long> nodeBytes,
      Map<ServiceId, Long> guestBytes,
      Map<ServiceId, NodeName> running) {
    this(nodeBytes, guestBytes, running, Map.of());
  }

  public NodeMemory omitting(Map<NodeName, Long> bytes) {
    return new NodeMemory(nodeBytes, guestBytes, running, bytes);
  }

  /** Why the guest does not fit alongside the guests that are on the node or migrating to it. */
  public Optional<Message> shortage(
      ServiceId sid, NodeName node, Map<ServiceId, ServiceRecord> services) {
    Long total = nodeBytes.get(node);
    if (total == null) {
      return Optional.empty();
    }
    Set<NodeName> only = Set.of(node);
    long used = omittedBytes.getOrDefault(node, 0L);
    for (Map.Entry<ServiceId, ServiceRecord> service : services.entrySet()) {
      ServiceRecord record = service.getValue();
      if ((node.equals(record.node()) || node.equals(record.target()))
          && Occupancy.of(record, only).destination() != null
          && !service.getKey().equals(sid)) {
        used += guestBytes.getOrDefault(service.getKey(), 0L);
      }
    }
    for (Map.Entry<ServiceId, NodeName> guest : running.entrySet()) {
      if (node.equals(guest.getValue())
          && !services.containsKey(guest.getKey())
          && !guest.getKey().equals(sid)) {
        used += guestBytes.getOrDefault(guest.getKey(), 0L);
      }
    }
    return shortage(guestBytes.getOrDefault(sid, 0L), total, used);
  }

  /** Why a guest does not fit on a node whose other guests take {@code usedBytes}. */
  public static Optional<Message> shortage(long neededBytes, long totalBytes, long usedBytes) {
    long free = usableBytes(totalBytes) - usedBytes;
    return neededBytes <= free
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "placement.no-memory",
                "not enough memory: it needs {needed}, {free} are free",
                text(neededBytes),
                text(Math.max(0, free))));
  }

  /** The part of a node's memory that guests may use. */
  public static long usableBytes(long totalBytes) {
    return totalBytes - Math.min(HOST_BYTES_MAX, totalBytes / HOST_SHARE);
  }

  private static Message text(long bytes) {
    return bytes > 0 && bytes < GIB / 10
        ? Message.of("placement.mebibytes", "{size} MiB", Math.ceilDiv(bytes, 1 << 20))
        : Message.of("placement.gibibytes", "{size} GiB", Message.decimal(bytes / GIB, 1));
  }
}
