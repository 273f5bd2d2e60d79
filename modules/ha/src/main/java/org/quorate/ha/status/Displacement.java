package org.quorate.ha.status;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * A guest that a lack of memory keeps down, or away from the node that its rules prefer. It is
 * stored in {@code manager_status}; a master that does not know the field starts the guest.
 *
 * @param down whether it waits for memory, although it is requested to run
 * @param origin the node on which it ran before
 * @param originBytes the memory of that node's HA guests at the time, including its own
 * @param roomFor the guest for which it was shut down; empty if its own node failed
 * @param sinceSeconds wall time
 */
public record Displacement(
    boolean down,
    NodeName origin,
    long originBytes,
    Optional<ServiceId> roomFor,
    long sinceSeconds) {
  public static final String FIELD = "quorate_displaced";

  /** Marks a started service that needs the memory of guests that are still shutting down. */
  public static final String AWAITS_MEMORY = "quorate_awaits_memory";

  public static final Message WAITS = Message.of("downtime.memory", "waits for memory");

  /** The time before a hard stop. It is short, because a more important guest is down meanwhile. */
  public static final int SHUTDOWN_SECONDS = 30;

  /** No start waits longer for a shutdown, which may hang or wait for a backup. */
  public static final int WAIT_SECONDS_MAX = 90;

  /** The stored entries; one that cannot be read is left out, so that its guest starts. */
  public static Map<ServiceId, Displacement> of(ManagerStatus status) {
    Map<ServiceId, Displacement> all = new TreeMap<>();
    if (status.extra().get(FIELD) instanceof Map<?, ?> entries) {
      for (Object key : entries.keySet()) {
        try {
          ServiceId sid = ServiceId.parse(String.valueOf(key));
          if (status.services().containsKey(sid)) {
            of(status, sid).ifPresent(one -> all.put(sid, one));
          }
        } catch (InvalidInput notAService) {
          continue;
        }
      }
    }
    return all;
  }

  public static Optional<Displacement> of(ManagerStatus status, ServiceId sid) {
    if (!(status.extra().get(FIELD) instanceof Map<?, ?> all
        && all.get(sid.toString()) instanceof Map<?, ?> entry
        && entry.get("down") instanceof Number down
        && entry.get("node") instanceof String node
        && entry.get("bytes") instanceof Number bytes
        && entry.get("since") instanceof Number since)) {
      return Optional.empty();
    }
    try {
      Optional<ServiceId> roomFor =
          Optional.ofNullable(entry.get("for")).map(other -> ServiceId.parse(other.toString()));
      return Optional.of(
          new Displacement(
              down.intValue() == 1,
              new NodeName(node),
              bytes.longValue(),
              roomFor,
              since.longValue()));
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }

  /** The value of {@link #FIELD}. */
  public static Map<String, Object> field(Map<ServiceId, Displacement> all) {
    Map<String, Object> field = new TreeMap<>();
    all.forEach((sid, one) -> {
      Map<String, Object> entry = new TreeMap<>();
      entry.put("down", one.down ? 1 : 0);
      entry.put("node", one.origin.value());
      entry.put("bytes", one.originBytes);
      entry.put("since", one.sinceSeconds);
      one.roomFor.ifPresent(other -> entry.put("for", other.toString()));
      field.put(sid.toString(), entry);
    });
    return field;
  }

  /** The entry of a guest that is down, or going down, until a node has room for it. */
  public static Optional<Displacement> waiting(ManagerStatus status, ServiceId sid) {
    ServiceRecord record = status.services().get(sid);
    return record == null ? Optional.empty() : of(status, sid).filter(one -> one.keepsDown(record));
  }

  /** Why memory keeps a guest from running, as a phrase whose subject is the guest. */
  public static Optional<Message> whyDown(ManagerStatus status, ServiceId sid) {
    ServiceRecord record = status.services().get(sid);
    if (record != null && record.isMarked(AWAITS_MEMORY) && !record.running()) {
      return Optional.of(
          Message.of(
              "downtime.preempting",
              "waits for memory: expendable guests are shutting down on {node}",
              record.node()));
    }
    return waiting(status, sid)
        .map(one -> one.roomFor.map(other -> shutDownFor(other.toString())).orElse(WAITS));
  }

  /** False if the guest has been started or has failed since. */
  public boolean keepsDown(ServiceRecord record) {
    return switch (record.state()) {
      case REQUEST_START, REQUEST_START_BALANCE, STARTED, ERROR -> false;
      case REQUEST_STOP, STOPPED, MIGRATE, RELOCATE, FENCE, RECOVERY, FREEZE -> down;
    };
  }

  /** Whether its shutdown has yet to end. A stop without a timeout only confirms an earlier one. */
  public boolean isStopping(ServiceRecord record) {
    return down && record.state() == ServiceState.REQUEST_STOP && record.timeout() != null;
  }

  /**
   * Whether starts still wait for its shutdown. A large clock step in either direction ends that.
   */
  public boolean isAwaited(ServiceRecord record, long nowSeconds) {
    return isStopping(record) && Math.abs(nowSeconds - sinceSeconds) < WAIT_SECONDS_MAX;
  }

  public Displacement started() {
    return new Displacement(false, origin, originBytes, roomFor, sinceSeconds);
  }

  public static Message shutDownFor(String sid) {
    return Message.of("downtime.preempted", "was shut down to make room for {sid}", sid);
  }
}
