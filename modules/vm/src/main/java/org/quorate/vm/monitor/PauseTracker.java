package org.quorate.vm.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestStatus.DiskTraffic;
import org.quorate.guest.Ownership;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeProbe;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.process.RepeatedSearch;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Tracks which of this node's guests are paused or halted and why, and resumes those paused by an
 * I/O error once their storage works again. QEMU then retries the failed request and pauses the
 * guest again if it still fails, so an early resume loses nothing.
 */
public final class PauseTracker {
  private static final Logger log = LoggerFactory.getLogger(PauseTracker.class);

  /** QEMU and storages either respond immediately or hang. */
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** Between two attempts where no probe shows the cause, as for a quota or a thin LUN. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** The same while a sync runs, which each attempt interrupts. It may be saving a failing disk. */
  private static final Duration RETRY_BESIDE_SYNC = Duration.ofMinutes(5);

  /** Receives the findings of {@link #poll}. */
  public interface Listener {
    /** A fault has paused the guest; called once per fault. */
    void failed(VmId vmid, PauseState standstill);

    /** The guest runs again after such a fault. */
    void recovered(VmId vmid);
  }

  /** The last observed state of one QEMU. */
  private record Observation(long pid, PauseState standstill) {}

  /**
   * @param usable whether the storages of the failed drives have no known problem
   */
  private record Diagnosis(PauseState standstill, boolean usable) {}

  private final VmConfigStore store;
  private final Storages storages;
  private final RepeatedSearch search;
  private final GuestLocks locks;
  private final QemuProcesses processes;
  private final MigrationRecords migrationRecords;
  private final Ownership ownership;

  /** Replaced by every answer of a QEMU; a guest that executes has no entry. */
  private final Map<VmId, Observation> seen = new ConcurrentHashMap<>();

  /** The faults reported to the listener, until the guest runs or exits. */
  private final Map<VmId, Observation> reported = new ConcurrentHashMap<>();

  /** When each guest was last resumed, until it is seen running or has ended. */
  private final Map<VmId, Long> resumedNanos = new ConcurrentHashMap<>();

  /**
   * The event version at which {@link #poll} found a guest executing. QEMU sends an event whenever
   * that ends, so it is not queried again until then.
   */
  private final Map<VmId, Long> executing = new ConcurrentHashMap<>();

  private final DiskCounters disks = new DiskCounters();

  /** The guests that had a QEMU at the last {@link #poll}. */
  private Map<VmId, QemuProcess> ran = Map.of();

  /** The version of all events before the last {@link #poll}; empty if that queried a guest. */
  private OptionalLong quietAt = OptionalLong.empty();

  public PauseTracker(
      VmConfigStore store,
      Storages storages,
      RunFiles runFiles,
      GuestLocks locks,
      QemuProcesses processes,
      MigrationRecords migrationRecords,
      Ownership ownership) {
    this.store = store;
    this.storages = storages;
    this.search = new RepeatedSearch(runFiles);
    this.locks = locks;
    this.processes = processes;
    this.migrationRecords = migrationRecords;

    this.ownership = ownership;
  }

  /** The last observed state of this QEMU, without querying it. */
  Optional<PauseState> known(VmId vmid, QemuProcess process) {
    return Optional.ofNullable(seen.get(vmid))
        .filter(last -> last.pid() == process.pid())
        .map(Observation::standstill);
  }

  /** The disk traffic at the last query of this QEMU; empty if that failed. */
  Optional<DiskTraffic> diskTraffic(VmId vmid, QemuProcess process) {
    return disks.known(vmid, process.pid());
  }

  /** Brings the disk traffic of those guests up to date that {@link #poll} does not query. */
  void refreshDiskTraffic(Map<VmId, QemuProcess> running) throws InterruptedException {
    Map<VmId, QemuProcess> skipped = new HashMap<>(running);
    skipped.keySet().retainAll(executing.keySet());
    disks.refresh(skipped, processes.events());
  }

  /** Queries QEMU and caches the result. */
  Optional<PauseState> ask(VmId vmid, QemuProcess process)
      throws IOException, InterruptedException {
    return diagnose(vmid, process, () -> {}).map(Diagnosis::standstill);
  }

  /** Records whether a pause was requested; QEMU cannot distinguish that after an I/O error. */
  void request(VmId vmid, boolean paused) throws IOException {
    Path mark = processes.pauseMark(vmid);
    if (paused) {
      Files.write(mark, new byte[0]);
    } else {
      Files.deleteIfExists(mark);
    }
  }

  /**
   * Queries the guests that may not be executing, and resumes those that can continue. Call every
   * few seconds, from one thread.
   *
   * @return whether anything has changed since the previous call
   */
  public boolean poll(Listener listener) throws IOException, InterruptedException {
    OptionalLong events = processes.events().versionOfAll();
    if (isQuiet(events)) {
      ran.forEach(processes::refreshDisks);
      return false;
    }
    quietAt = OptionalLong.empty();
    Map<VmId, Observation> before = Map.copyOf(seen);
    Map<VmId, QemuProcess> running = search.find(processes.started());
    for (Map<VmId, ?> known : List.of(seen, reported, resumedNanos, executing)) {
      known.keySet().retainAll(running.keySet());
    }
    disks.retain(running.keySet());
    List<Thread> threads = new ArrayList<>();
    forgetChanged(running.keySet());
    Map<VmId, QemuProcess> skipped = new HashMap<>();
    running.forEach((vmid, process) -> {
      if (executing.containsKey(vmid)) {
        skipped.put(vmid, process);
      } else {
        threads.add(Thread.ofVirtual().start(() -> poll(vmid, process, listener)));
      }
    });
    skipped.forEach(processes::refreshDisks);
    for (Thread thread : threads) {
      thread.join();
    }
    Set<VmId> ranBefore = ran.keySet();
    ran = running;
    quietAt = threads.isEmpty() ? events : OptionalLong.empty();
    return !before.equals(seen) || !ranBefore.equals(ran.keySet());
  }

  /** Whether all guests still execute. Their output is in the directory that the search watches. */
  private boolean isQuiet(OptionalLong events) {
    try {
      return events.isPresent()
          && events.equals(quietAt)
          && seen.isEmpty()
          && search.isUnchanged()
          && migrationRecords.all().isEmpty();
    } catch (IOException | InvalidInput unknown) {
      return false;
    }
  }

  private void forgetChanged(Set<VmId> running) {
    try {
      processes.events().follow(running);
      executing.keySet().removeAll(migrationRecords.all());
      executing.keySet().removeAll(seen.keySet());
      executing.keySet().removeAll(processes.crashes().withNewOutput(executing.keySet()));
      processes.events().retainUnchanged(executing);
    } catch (IOException | InvalidInput unknown) {
      log.debug("querying all VMs: {}", ErrorText.describe(unknown));
      executing.clear();
    }
  }

  private void poll(VmId vmid, QemuProcess process, Listener listener) {
    if (processes.isHeld(vmid)) {
      seen.remove(vmid); // it may be the pause with which the hold began
      return;
    }
    processes.refreshDisks(vmid, process);
    try {
      boolean outputKept = processes.crashes().keepOutput(vmid, process);
      if (migrationRecords.has(vmid)) { // a migration owns the run state, and needs the monitor
        seen.remove(vmid);
        disks.forget(vmid);
        return;
      }
      OptionalLong version = processes.events().version(vmid);
      Optional<Diagnosis> found =
          diagnose(
              vmid,
              process,
              () -> {
                if (outputKept) {
                  version.ifPresent(before -> executing.put(vmid, before));
                }
              });
      if (found.isEmpty()) {
        resumedNanos.remove(vmid);
        Observation fault = reported.remove(vmid);
        if (fault != null && fault.pid() == process.pid()) {
          listener.recovered(vmid);
        }
        return;
      }
      report(vmid, new Observation(process.pid(), found.get().standstill()), listener);
      if (found.get().usable() && isDue(vmid, RETRY)) {
        resume(vmid);
      }
    } catch (IOException | InvalidInput unknown) {
      log.debug("VM {}: cannot query its run state: {}", vmid, ErrorText.describe(unknown));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(VmId vmid, Observation now, Listener listener) {
    if (now.standstill().isFault()) {
      Observation last = reported.put(vmid, now);
      if (last == null
          || last.pid() != now.pid()
          || !last.standstill().state().equals(now.standstill().state())) {
        listener.failed(vmid, now.standstill());
      }
    }
  }

  private boolean isDue(VmId vmid, Duration interval) {
    Long last = resumedNanos.get(vmid);
    return last == null || System.nanoTime() - last >= interval.toNanos();
  }

  private Optional<Diagnosis> diagnose(VmId vmid, QemuProcess process, Runnable ifExecuting)
      throws IOException, InterruptedException {
    String state;
    SortedMap<String, Boolean> failed = new TreeMap<>();
    try (QmpClient qmp = processes.qmp(vmid, LIMIT)) {
      disks.read(vmid, process.pid(), qmp, LIMIT);
      state = state(qmp);
      if (state.equals(PauseState.IO_ERROR)) {
        for (JsonNode block : qmp.execute("query-block", LIMIT)) {
          String status = block.path("io-status").asString("ok");
          if (!status.equals("ok")) {
            // A virtio disk is shown as /machine/peripheral/virtio0/virtio-backend.
            String device = block.path("qdev").asString("");
            failed.put(
                device.replaceAll("^/machine/peripheral/|/.*", ""), status.equals("nospace"));
          }
        }
      }
    } catch (IOException noAnswer) {
      disks.forget(vmid);
      throw noAnswer;
    }
    if (state.equals("running")) {
      ifExecuting.run();
    }
    // A requested shutdown that holds QEMU is still in progress: HA must not see a halted guest.
    if (state.equals("running")
        || (state.equals("shutdown") && Files.exists(processes.powerOffMark(vmid)))) {
      seen.remove(vmid);
      return Optional.empty();
    }
    Diagnosis found =
        state.equals(PauseState.IO_ERROR)
            ? ioError(vmid, failed)
            : new Diagnosis(explain(vmid, state), false);
    seen.put(vmid, new Observation(process.pid(), found.standstill()));
    return Optional.of(found);
  }

  private PauseState explain(VmId vmid, String state) {
    return state.equals("paused") && processes.blocks(vmid).hasInternalPause()
        ? new PauseState(
            state,
            Message.of(
                "guest.pause.disk-operation", "paused by a disk operation, which resumes it"))
        : PauseState.of(vmid, state);
  }

  public static String state(QmpClient qmp) throws IOException, InterruptedException {
    return qmp.execute("query-status", LIMIT).path("status").asString("unknown");
  }

  /**
   * @param failed the drives with an error, and whether that is a lack of space
   */
  private Diagnosis ioError(VmId vmid, SortedMap<String, Boolean> failed)
      throws IOException, InterruptedException {
    VmConfig config = store.read(vmid).orElse(VmConfig.empty());
    Map<VolumeId, VolumeProbe.Access> volumes = new HashMap<>();
    List<Message> causes = new ArrayList<>();
    failed.forEach((key, full) -> {
      Optional<Drive> drive = config.get(key).flatMap(value -> Drive.of(key, value));
      causes.add(cause(key, drive, full));
      drive
          .filter(one -> !one.discardsWrites())
          .flatMap(Drive::volume)
          .ifPresent(volume ->
              volumes.put(volume, full ? VolumeProbe.Access.GROW : VolumeProbe.Access.READ));
    });
    boolean usable =
        storages.probe().probe(volumes, LIMIT).values().stream()
            .allMatch(result -> result.state() == VolumeProbe.State.USABLE);
    boolean wanted = Files.exists(processes.pauseMark(vmid));
    Message reason =
        Message.of(
            "guest.pause.io-error",
            "paused by an I/O error{causes}{next}",
            causes.isEmpty() ? "" : Message.of("guest.pause.causes", ": {causes}", causes),
            wanted
                ? Message.of(
                    "guest.pause.also-requested",
                    "; it was also paused on request, and waits for 'qm resume {vmid}'",
                    vmid)
                : Message.of(
                    "guest.pause.automatic", "; it resumes automatically when that is resolved"));
    return new Diagnosis(new PauseState(PauseState.IO_ERROR, reason), usable);
  }

  private static Message cause(String key, Optional<Drive> drive, boolean full) {
    Message place =
        drive
            .flatMap(one ->
                one.discardsWrites() && full
                    ? Optional.of(
                        Message.verbatim("/var/tmp")) // where QEMU keeps the writes of snapshot=1
                    : one.volume()
                        .map(volume ->
                            Message.of(
                                "guest.pause.storage", "storage '{storage}'", volume.storage()))
                        .or(() ->
                            one.device()
                                .map(device ->
                                    Message.of("guest.pause.device", "device '{device}'", device))))
            .orElse(Message.of("guest.pause.any-storage", "the storage"));
    return full
        ? Message.of("guest.pause.full", "{place} is full (disk {key})", place, key)
        : Message.of("guest.pause.failing", "{place} has I/O errors (disk {key})", place, key);
  }

  /**
   * Not while another operation may rely on the pause; a backup does so only while it fixes its
   * point in time. Not without quorum or against its claim either: the guest may run elsewhere by
   * now.
   */
  private void resume(VmId vmid) throws IOException, InterruptedException {
    if (Files.exists(processes.pauseMark(vmid))
        || !ownership.isPresent()
        || ownership.claims().obstacle(vmid, true).isPresent()) {
      return;
    }
    try (GuestLocks.@Nullable Held held =
        isDue(vmid, RETRY_BESIDE_SYNC)
            ? locks.takeUnlessBusy(vmid)
            : locks.take(vmid, Duration.ZERO)) {
      Optional<VmConfig> config = store.read(vmid);
      Optional<String> lock = config.flatMap(present -> present.get("lock"));
      boolean free = lock.map(ConfigLock.BACKUP::equals).orElse(held != null);
      if (config.isEmpty() || !free || migrationRecords.has(vmid)) {
        return;
      }
      processes.blocks(vmid).unlessPaused(() -> resumeAfterIoError(vmid));
    }
  }

  private void resumeAfterIoError(VmId vmid) throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid, LIMIT)) {
      if (state(qmp).equals(PauseState.IO_ERROR) && !Files.exists(processes.pauseMark(vmid))) {
        resumedNanos.put(vmid, System.nanoTime());
        qmp.execute("cont", LIMIT);
      }
    }
  }
}
