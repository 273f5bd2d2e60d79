package org.quorate.container.lifecycle;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.launch.LaunchFiles;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.hold.HoldRecords.Hold;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ConfigVersions;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.network.Taps;
import org.quorate.guest.network.Veths;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.pressure.Pressure;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/** Reads the status of containers from their cgroups; it runs no program. */
public final class ContainerStatusReader {
  /** A shorter sampling interval gives no useful CPU usage. */
  private static final long MIN_SAMPLE_NANOS = 500_000_000L;

  /** Enough attempts even for a configuration that is replaced constantly. */
  private static final int LOOKS = 5;

  private static final int HOST_CPUS = Runtime.getRuntime().availableProcessors();

  /** CPU time at a moment, and the fraction last computed. */
  private record Sample(long nanos, long cpuNanos, double fraction) {}

  /**
   * What a configuration says.
   *
   * @param version empty if it must be read again
   * @param ownFileSystem false for a directory, which may be on a network mount that hangs
   */
  private record Stopped(
      String version, GuestStatus guest, long maxSwapBytes, boolean ownFileSystem) {}

  private final GuestSettings settings;
  private final ContainerStore store;
  private final ContainerProcesses processes;
  private final Veths veths;
  private final BootQueue bootQueue;
  private final Map<VmId, Sample> samples = new ConcurrentHashMap<>();

  /** Replaced by each {@link #all}. */
  private volatile Map<VmId, Stopped> known = Map.of();

  public ContainerStatusReader(
      GuestSettings settings,
      ContainerStore store,
      ContainerProcesses processes,
      Veths veths,
      BootQueue bootQueue) {
    this.settings = settings;
    this.store = store;
    this.processes = processes;
    this.veths = veths;
    this.bootQueue = bootQueue;
  }

  /** One container of this node; refused for any other. */
  public ContainerStatus of(VmId vmid) throws IOException {
    return status(
        stopped(vmid, "", store.require(vmid)),
        processes.isRunning(vmid),
        bootQueue.reason(vmid),
        veths.counters());
  }

  /** This node's containers, ordered by ID. Only changed configurations are read again. */
  public List<ContainerStatus> all() throws IOException {
    Optional<ConfigVersions> versions =
        ConfigVersions.read(settings.nodes(), settings.node(), GuestType.CONTAINER);
    Set<VmId> running = processes.running();
    Map<VmId, Message> waiting = bootQueue.waiting();
    Map<VmId, Stopped> now = new HashMap<>();
    Taps.Counters network = running.isEmpty() ? Taps.Counters.NONE : veths.counters();
    List<ContainerStatus> all = new ArrayList<>();
    for (VmId vmid : versions.isPresent() ? versions.get().guests().keySet() : store.local()) {
      String version =
          versions.map(found -> found.start() + "/" + found.guests().get(vmid)).orElse("");
      Optional<Stopped> stopped =
          Optional.ofNullable(known.get(vmid))
              .filter(old -> !version.isEmpty() && old.version().equals(version));
      if (stopped.isEmpty()) {
        stopped = read(vmid, version);
      }
      if (stopped.isPresent()) {
        now.put(vmid, stopped.get());
        all.add(
            status(
                stopped.get(),
                running.contains(vmid),
                Optional.ofNullable(waiting.get(vmid)),
                network));
      }
    }
    known = now;
    samples.keySet().retainAll(running);
    return all;
  }

  /** A container whose file is unreadable stays in the list, so that it can be stopped. */
  private Optional<Stopped> read(VmId vmid, String version) {
    try {
      Optional<ContainerConfig> config = store.read(vmid);
      for (int looks = 0;
          config.isEmpty() && looks < LOOKS && store.local().contains(vmid);
          looks++) {
        config = store.read(vmid);
      }
      return config.map(found -> stopped(vmid, version, found));
    } catch (IOException | InvalidInput unreadable) {
      GuestStatus guest = stopped(vmid, "", ContainerConfig.empty()).guest();
      Message reason =
          Message.of(
              "ct.status.unreadable",
              "cannot read its configuration: {cause}",
              ErrorText.message(unreadable));
      return Optional.of(
          new Stopped("", guest.with(Optional.empty(), Optional.of(reason)), 0, false));
    }
  }

  private static Stopped stopped(VmId vmid, String version, ContainerConfig config) {
    Optional<MountPoint> root = root(config);
    GuestStatus guest =
        new GuestStatus(
            vmid,
            config.hostname(vmid),
            Optional.empty(),
            config.get("lock"),
            config.get("tags"),
            config.isTemplate(),
            false,
            config.cores().orElse(HOST_CPUS),
            config.memoryBytes(),
            root.flatMap(MountPoint::size).map(size -> size.bytes()).orElse(0L),
            Optional.empty());
    boolean ownFileSystem =
        root.filter(mount ->
                mount.kind() != MountPoint.Kind.BIND && !mount.source().endsWith(".subvol"))
            .isPresent();
    return new Stopped(version, guest, config.swapBytes(), ownFileSystem);
  }

  private static Optional<MountPoint> root(ContainerConfig config) {
    try {
      return config.rootfs();
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
  }

  private ContainerStatus status(
      Stopped stopped, boolean running, Optional<Message> waiting, Taps.Counters network)
      throws IOException {
    GuestStatus guest = stopped.guest();
    if (!running) {
      return new ContainerStatus(
          guest.with(Optional.empty(), waiting.or(guest::reason)), 0, 0, stopped.maxSwapBytes());
    }
    VmId vmid = guest.vmid();
    ContainerCgroup cgroup = processes.cgroup(vmid);
    ContainerCgroup.Counters counters = cgroup.counters();
    Taps.Traffic traffic = network.of(vmid);
    LaunchFiles files = processes.files(vmid);
    Optional<Hold> hold = settings.heldGuests().of(vmid);
    boolean frozen = hold.isPresent() || cgroup.isFrozen();
    File root = processes.paths().rootfs(vmid).toFile();
    long usedBytes =
        stopped.ownFileSystem() ? Math.max(0, root.getTotalSpace() - root.getFreeSpace()) : 0;
    GuestStatus.Run run =
        new GuestStatus.Run(
            files.lastInitPid(),
            files.uptime(),
            frozen ? "paused" : "running",
            cpu(vmid, counters.cpuNanos(), Math.min(guest.cpus(), HOST_CPUS)),
            counters.memoryBytes(),
            traffic.in(),
            traffic.out(),
            Optional.of(new GuestStatus.DiskTraffic(counters.readBytes(), counters.writtenBytes())),
            OptionalLong.of(usedBytes),
            Pressure.ofCgroup(cgroup.root(), cgroup.name()));
    return new ContainerStatus(
        guest
            .with(
                Optional.of(run),
                frozen
                    ? Optional.of(Message.of("ct.status.frozen", "its processes are frozen"))
                    : guest.reason())
            .during(hold),
        usedBytes,
        counters.swapBytes(),
        stopped.maxSwapBytes());
  }

  private double cpu(VmId vmid, long cpuNanos, int cpus) {
    return samples
        .merge(
            vmid,
            new Sample(System.nanoTime(), cpuNanos, 0),
            (before, now) -> {
              long nanos = now.nanos() - before.nanos();
              double used = (double) Math.max(0, now.cpuNanos() - before.cpuNanos());
              return nanos < MIN_SAMPLE_NANOS
                  ? before
                  : new Sample(now.nanos(), now.cpuNanos(), used / nanos / cpus);
            })
        .fraction();
  }
}
