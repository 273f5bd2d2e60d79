package org.quorate.vm.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises an alarm when a guest runs here although another node owns its configuration: two
 * instances may write to one disk. Only an administrator can decide which is valid, so neither is
 * stopped.
 */
public final class MisplacedGuestAlarm {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);
  private static final Duration TELL_EVERY = Duration.ofMinutes(5);
  private static final Logger LOG = LoggerFactory.getLogger(MisplacedGuestAlarm.class);

  /** Finds the misplaced guests of one type, each with the node that has its configuration. */
  @FunctionalInterface
  public interface Search {
    SortedMap<VmId, Optional<NodeName>> find() throws IOException;
  }

  private final GuestType type;
  private final NodeName node;
  private final Consumer<String> clusterLog;

  /** The result of the previous check: a file and its guest do not move at the same instant. */
  private SortedMap<VmId, Optional<NodeName>> before = new TreeMap<>();

  /** When each guest was reported, in monotonic time; removed when the problem is resolved. */
  private final Map<VmId, Long> toldNanos = new HashMap<>();

  public MisplacedGuestAlarm(GuestType type, NodeName node, Consumer<String> clusterLog) {
    this.type = type;
    this.node = node;
    this.clusterLog = clusterLog;
  }

  public void watch(Scheduler scheduler, Search misplaced) {
    scheduler.after(
        type == GuestType.VM ? "misplaced-guests" : "misplaced-containers",
        LOOK_EVERY,
        LOOK_EVERY,
        () -> look(misplaced.find(), System.nanoTime()));
  }

  void look(SortedMap<VmId, Optional<NodeName>> found, long nowNanos) {
    toldNanos.keySet().retainAll(found.keySet());
    found.forEach((vmid, owner) -> {
      Long told = toldNanos.get(vmid);
      boolean due = told == null || nowNanos - told >= TELL_EVERY.toNanos();
      if (before.containsKey(vmid) && due) {
        toldNanos.put(vmid, nowNanos);
        tell(vmid, owner);
      }
    });
    before = found;
  }

  private void tell(VmId vmid, Optional<NodeName> owner) {
    String text =
        type.label(vmid)
            + " is running on node '"
            + node
            + "', but "
            + owner
                .map(other ->
                    "its configuration is on node '"
                        + other
                        + "': if it also runs there, its disks will be corrupted")
                .orElse("its configuration no longer exists")
            + "; stop it with '"
            + type.command("shutdown", vmid)
            + "' or '"
            + type.command("stop", vmid)
            + "' on '"
            + node
            + "'";
    LOG.error("{}", text);
    clusterLog.accept(text);
  }
}
