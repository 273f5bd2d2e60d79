package org.quorate.vm.reconfigure;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.Mount;
import org.quorate.tree.TreeVersion;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuEvents;
import org.quorate.vm.runtime.QemuProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link DeviceReconciler} before each operation on a VM, and periodically. */
public final class DeviceWatch {
  private static final Logger log = LoggerFactory.getLogger(DeviceWatch.class);

  private static final Duration PERIOD = Duration.ofSeconds(10);

  /** A guest may answer an unplug late, so it is checked in this many rounds after an operation. */
  static final int BUSY_ROUNDS = 30;

  /** Any other is checked once in this many: a check costs a QMP connection and a few queries. */
  static final int IDLE_ROUNDS = 6;

  private final DeviceReconciler reconciler;
  private final GuestLocks locks;
  private final GuestLocker locker;
  private final MigrationRecords migrations;

  /** The number of rounds so far. */
  private final AtomicLong rounds = new AtomicLong();

  /** The round of each VM's last operation, until it is {@link #BUSY_ROUNDS} old. */
  private final Map<VmId, Long> operated = new ConcurrentHashMap<>();

  /** The VMs whose periodic check has not ended. */
  private final Set<VmId> checking = ConcurrentHashMap.newKeySet();

  /**
   * The event version and the configuration's digest at which they were found to agree.
   *
   * @param configs the version of all configurations before this one was read
   */
  private record Agreement(long version, String digest, Optional<TreeVersion.Guests> configs) {}

  /** QEMU reports each device that it loses. Removed by an operation, and after any event. */
  private final Map<VmId, Agreement> agreed = new ConcurrentHashMap<>();

  /** The number of operations that have begun on any VM. */
  private final AtomicLong operations = new AtomicLong();

  /** Set once, by {@link #start}. */
  private volatile Consumer<String> clusterLog = text -> {};

  public DeviceWatch(
      DeviceReconciler reconciler,
      GuestLocks locks,
      GuestLocker locker,
      MigrationRecords migrations) {
    this.reconciler = reconciler;
    this.locks = locks;
    this.locker = locker;
    this.migrations = migrations;
  }

  /** Watches for as long as the scheduler runs, and reports ejected devices to the cluster log. */
  public void start(Scheduler scheduler, Consumer<String> clusterLog) {
    this.clusterLog = clusterLog;
    Journal journal = reconciler.journal();
    journal.register(
        DeviceReconciler.KIND,
        (record, task) -> {
          VmId vmid = VmId.parse(record.subject());
          if (locks.holder(vmid).isEmpty()) {
            reconciler.requireNotStalled(vmid); // without the lock, which a stop needs
            settleUnlessBusy(vmid);
          }
          // The reconciler removes the record under the lock; by now it may be that of the next
          // change.
          return Outcome.RETRY;
        });
    scheduler.after("guest-devices", PERIOD, PERIOD, this::poll);
  }

  /** Each check has a platform thread, so that a stalled QEMU or storage delays no other VM. */
  void poll() throws IOException {
    for (VmId vmid : nextRound()) {
      if (checking.add(vmid)) {
        Thread.ofPlatform().daemon().name("devices-" + vmid).start(() -> check(vmid));
      }
    }
  }

  /** The VMs that are due; their IDs spread the idle ones over the rounds. */
  List<VmId> nextRound() throws IOException {
    long round = rounds.incrementAndGet();
    operated.values().removeIf(last -> round - last > BUSY_ROUNDS);
    QemuEvents events = reconciler.processes().events();
    agreed
        .entrySet()
        .removeIf(one ->
            (operated.containsKey(one.getKey()) || isDue(one.getKey(), round))
                && !events.isAt(one.getKey(), one.getValue().version()));
    Optional<TreeVersion.Guests> configs = Mount.guestsVersion(reconciler.store().root());
    return reconciler.processes().started().stream()
        .filter(
            vmid -> (operated.containsKey(vmid) && !agreed.containsKey(vmid)) || isDue(vmid, round))
        .filter(vmid -> !stillAgrees(vmid, configs))
        .toList();
  }

  private static boolean isDue(VmId vmid, long round) {
    return (round + vmid.value()) % IDLE_ROUNDS == 0;
  }

  private boolean stillAgrees(VmId vmid, Optional<TreeVersion.Guests> configs) {
    Agreement last = agreed.get(vmid);
    return last != null && configs.isPresent() && configs.equals(last.configs());
  }

  void check(VmId vmid) {
    try {
      if (differs(vmid)) {
        settleUnlessBusy(vmid);
      }
    } catch (IOException | InvalidInput | Refused later) {
      log.debug("VM {}: cannot check its devices: {}", vmid, ErrorText.describe(later));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    } finally {
      checking.remove(vmid);
    }
  }

  /**
   * As {@link #outdated} for a VM without an operation; it queries only one that may have changed.
   */
  private boolean differs(VmId vmid) throws IOException, InterruptedException {
    long operationsBefore = operations.get();
    Optional<TreeVersion.Guests> configs = Mount.guestsVersion(reconciler.store().root());
    OptionalLong version = reconciler.processes().events().version(vmid);
    Optional<QemuProcess> process =
        locks.holder(vmid).isEmpty() ? reconciler.processes().recorded(vmid) : Optional.empty();
    Optional<VmConfig> config = process.isPresent() ? changeable(vmid) : Optional.empty();
    if (config.isEmpty()) {
      return false;
    }
    Agreement now = new Agreement(version.orElse(0), config.get().digest(), configs);
    Agreement last = agreed.get(vmid);
    if (last != null && last.version() == now.version() && last.digest().equals(now.digest())) {
      agreed.replace(vmid, last, now);
      return false;
    }
    boolean differs = reconciler.differs(vmid, process.orElseThrow(), config.get());
    agreed.compute(
        vmid,
        (_, _) ->
            !differs && version.isPresent() && operations.get() == operationsBefore ? now : null);
    return differs;
  }

  /** Waiting for the lock would make a replication sync yield. */
  private void settleUnlessBusy(VmId vmid) throws IOException, InterruptedException {
    if (locks.holder(vmid).isEmpty()) {
      locker.lock(vmid).close();
    }
  }

  /** For {@link GuestLocker#beforeOperations}. A failure does not prevent the operation. */
  public void settle(VmId vmid) throws InterruptedException {
    operated.put(vmid, rounds.get());
    operations.incrementAndGet();
    agreed.remove(vmid);
    Progress progress = progress(vmid);
    try {
      if (!reconciler.processes().isRecorded(vmid) || changeable(vmid).isPresent()) {
        reconciler.finishInterrupted(vmid, progress);
      }
      Optional<QemuProcess> process = outdated(vmid);
      if (process.isPresent()) {
        reconciler.reconcile(vmid, process.get(), progress);
      }
    } catch (IOException | InvalidInput | Refused later) {
      log.warn("VM {}: cannot record its devices, will retry: {}", vmid, ErrorText.describe(later));
    }
  }

  /** The configuration, unless another operation owns it. */
  private Optional<VmConfig> changeable(VmId vmid) throws IOException {
    return migrations.has(vmid)
        ? Optional.empty()
        : reconciler.store().read(vmid).filter(config -> config.get("lock").isEmpty());
  }

  /** The guest's QEMU, if it is known to differ from a configuration that may be changed. */
  private Optional<QemuProcess> outdated(VmId vmid) throws InterruptedException {
    QemuProcesses processes = reconciler.processes();
    try {
      Optional<VmConfig> config = processes.isRecorded(vmid) ? changeable(vmid) : Optional.empty();
      Optional<QemuProcess> process = config.isPresent() ? processes.find(vmid) : Optional.empty();
      return process.isPresent() && reconciler.differs(vmid, process.get(), config.orElseThrow())
          ? process
          : Optional.empty();
    } catch (IOException | InvalidInput unknown) {
      log.debug("VM {}: cannot list its devices: {}", vmid, ErrorText.describe(unknown));
      return Optional.empty();
    }
  }

  private Progress progress(VmId vmid) {
    return new Progress() {
      @Override
      public void line(String text) {
        log.info("VM {}: {}", vmid, text);
      }

      @Override
      public void warn(String text) {
        log.warn("VM {}: {}", vmid, text);
        clusterLog.accept("VM " + vmid + ": " + text);
      }
    };
  }
}
