package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.cluster.status.GuestStates;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.LockOwners;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/** Reads the status of this node's guests for the publisher, and records it in their metrics. */
record LocalGuestStates(List<GuestDriver> drivers, MetricStore history) implements GuestStates {

  @Override
  public Map<VmId, Map<String, Object>> now() throws IOException, InterruptedException {
    Map<VmId, Map<String, Object>> out = new TreeMap<>();
    for (GuestDriver driver : drivers) {
      for (GuestStatus guest : driver.list()) {
        add(out, driver.type(), guest);
        guest
            .lock()
            .flatMap(lock -> LockOwners.task(guest.vmid(), lock))
            .ifPresent(task -> {
              Map<String, Object> row =
                  new LinkedHashMap<>(
                      out.getOrDefault(guest.vmid(), Map.of("status", guest.word())));
              row.put(GuestState.LOCK_TASK, task.type());
              out.put(guest.vmid(), row);
            });
      }
      // The node that owns their configuration must not start them while they run here.
      driver.misplaced().keySet().forEach(vmid -> out.put(vmid, Map.of("status", "running")));
    }
    return out;
  }

  /** The exit of a VM wakes the publisher, but not that of a container. */
  @Override
  public Optional<Object> polledState() {
    try {
      Path root = ContainerCgroup.ROOT;
      return Optional.of(ContainerCgroup.running(root, ContainerCgroup.presentCached(root)));
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  private void add(Map<VmId, Map<String, Object>> out, GuestType type, GuestStatus guest) {
    if (guest.run().isPresent()) {
      Map<String, Object> row = row(guest, guest.run().get());
      out.put(guest.vmid(), row);
      history.guest(type, guest.vmid(), metrics(guest, row));
    } else if (guest.reason().isPresent()) {
      out.put(
          guest.vmid(), Map.of("status", guest.word(), GuestState.REASON, guest.reason().get()));
    }
  }

  private static Map<String, Object> row(GuestStatus guest, GuestStatus.Run run) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("status", guest.word());
    if (guest.reason().isPresent()) {
      out.put(GuestState.QMP_STATUS, run.runState());
      out.put(GuestState.REASON, guest.reason().get());
    }
    guest.held().ifPresent(time -> out.put(GuestState.HELD, time.toSeconds()));
    out.put("uptime", run.uptime().toSeconds());
    out.put("cpu", run.cpu());
    out.put("mem", run.memoryBytes());
    out.put("netin", run.netInBytes());
    out.put("netout", run.netOutBytes());
    run.usedDiskBytes().ifPresent(bytes -> out.put("disk", bytes));
    run.disks()
        .ifPresent(disks -> {
          out.put("diskread", disks.readBytes());
          out.put("diskwrite", disks.writtenBytes());
        });
    return out;
  }

  /** The row with the guest's limits, under the names of the metric history. */
  private static Map<String, Object> metrics(GuestStatus guest, Map<String, Object> row) {
    Map<String, Object> out = new LinkedHashMap<>(row);
    out.keySet().removeAll(Set.of(GuestState.QMP_STATUS, GuestState.REASON, GuestState.HELD));
    out.computeIfPresent(
        "mem", (key, used) -> Math.min(((Number) used).longValue(), guest.maxMemoryBytes()));
    out.put("maxcpu", guest.cpus());
    out.put("maxmem", guest.maxMemoryBytes());
    out.putIfAbsent("disk", 0);
    out.put("maxdisk", guest.maxDiskBytes());
    guest.run().ifPresent(run -> out.putAll(run.pressure().percentages()));
    return out;
  }
}
