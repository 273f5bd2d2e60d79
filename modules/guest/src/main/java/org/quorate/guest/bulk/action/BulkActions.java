package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.Ownership;
import org.quorate.guest.StartOptions;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.BulkScheduler;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestConfig;

/**
 * Runs an action on all guests of this node in their order. HA-managed guests are skipped; if one
 * is named explicitly, the request is passed to HA.
 */
public final class BulkActions {
  /** The default of {@code max_workers} in datacenter.cfg. */
  static final int WORKERS_DEFAULT = 4;

  private static final long POLL_MS = 50;

  private final GuestDriver driver;
  private final EvacuationDriver migrations;
  private final Ownership ownership;
  private final HaControl ha;
  private final Supplier<String> datacenter;

  /** Threads that are starting guests: a node that is shut down starts none. */
  private final Set<Thread> starting = ConcurrentHashMap.newKeySet();

  /** Set by the first {@link #shutDownAll} of everything, and never reset. */
  private volatile boolean shutDown;

  /**
   * @param datacenter the text of datacenter.cfg
   */
  public BulkActions(
      GuestDriver driver,
      EvacuationDriver migrations,
      Ownership ownership,
      HaControl ha,
      Supplier<String> datacenter) {
    this.driver = driver;
    this.migrations = migrations;
    this.ownership = ownership;
    this.ha = ha;
    this.datacenter = datacenter;
  }

  GuestDriver driver() {
    return driver;
  }

  Ownership ownership() {
    return ownership;
  }

  /** Refuses a start that would have to wait for quorum. */
  public void requireQuorum() {
    ownership.requireQuorumToStart();
  }

  /** Whether all guests were shut down since this daemon started. */
  boolean wasShutDown() {
    return shutDown;
  }

  /** Whether any guest would be started now. */
  boolean anyToStart() throws IOException {
    for (VmId vmid : driver.local()) {
      try {
        if (isWanted(vmid, BootOptions.read(driver, vmid), GuestSelection.ALL)) {
          return true;
        }
      } catch (IOException | Refused | InvalidInput unreadable) {
        return true; // the task reports the error
      }
    }
    return false;
  }

  boolean isWanted(VmId vmid, BootOptions options, GuestSelection selection) throws IOException {
    return selection.has(vmid)
        && (selection.anyway() || options.onboot())
        && !options.template()
        && !(selection.everything() && ha.controls(service(vmid)));
  }

  private ServiceId service(VmId vmid) {
    return driver.type().service(vmid);
  }

  /** Starts guests in their order; waits for quorum without a timeout. */
  public void startAll(GuestSelection selection, Progress log)
      throws IOException, InterruptedException {
    starting.add(Thread.currentThread());
    try {
      ownership.await(log::line);

      SortedMap<VmId, Startup> wanted = new TreeMap<>();
      selection.named().stream()
          .filter(vmid -> !isHere(vmid))
          .forEach(vmid -> log.warn("VM " + vmid + " is not on this node"));
      for (VmId vmid : driver.local()) {
        try {
          BootOptions options = BootOptions.read(driver, vmid);
          if (isWanted(vmid, options, selection) && !isRunning(vmid, selection, log)) {
            wanted.put(vmid, startup(vmid, options, log));
          }
        } catch (IOException | Refused | InvalidInput unreadable) {
          log.warn("skipping VM " + vmid + ": " + unreadable.getMessage());
        }
      }
      BulkRunner.run(
          BulkScheduler.toStart(wanted, workers(selection)), vmid -> start(vmid, log), log);
    } finally {
      starting.remove(Thread.currentThread());
    }
  }

  private boolean isHere(VmId vmid) {
    try {
      return driver.local().contains(vmid);
    } catch (IOException unreadable) {
      return true; // the next step reports the error
    }
  }

  private boolean isRunning(VmId vmid, GuestSelection selection, Progress log) throws IOException {
    boolean running = driver.running(vmid);
    if (running && !selection.everything()) {
      log.line("VM " + vmid + " already running");
    }
    return running;
  }

  /** An invalid option is logged, and the guest is treated as if it had none. */
  private static Startup startup(VmId vmid, BootOptions options, Progress log) {
    try {
      return options.order();
    } catch (InvalidInput wrong) {
      log.warn("VM " + vmid + ": " + wrong.getMessage());
      return Startup.UNSAID;
    }
  }

  /**
   * Migrates guests to other nodes.
   *
   * @param copies whether to copy the local disks of running guests
   */
  public void migrateAll(
      GuestSelection selection, Optional<NodeName> target, boolean copies, Progress log)
      throws IOException, InterruptedException {
    new NodeEvacuation(driver, migrations, ha, copies)
        .run(selection, target, workers(selection), log);
  }

  int workers(GuestSelection selection) {
    if (selection.workers() > 0) {
      return selection.workers();
    }
    try {
      String text = GuestConfig.parse(datacenter.get()).get("max_workers", "").strip();
      return text.matches("[1-9][0-9]{0,2}") ? Integer.parseInt(text) : WORKERS_DEFAULT;
    } catch (Refused | InvalidInput unreadable) {
      return WORKERS_DEFAULT;
    }
  }

  private boolean start(VmId vmid, Progress log) throws InterruptedException {
    return attempt(
        vmid,
        log,
        () -> {
          if (ha.controls(service(vmid))) {
            ha.start(service(vmid));
            log.line("VM " + vmid + ": requested HA start");
            return;
          }
          requireNoHaObstacle(vmid);
          log.line("VM " + vmid + ": starting");
          startWithQuorum(vmid, log);
          log.line("VM " + vmid + ": started");
        });
  }

  void requireNoHaObstacle(VmId vmid) throws IOException {
    var obstacle = ha.startObstacle(service(vmid));
    if (obstacle.isPresent()) {
      throw new Refused(obstacle.get());
    }
  }

  /** The threads that {@link #shutDownAll} of everything interrupts and waits for. */
  Set<Thread> starting() {
    return starting;
  }

  /** Membership is unstable after a power loss, so starts refused for that reason are retried. */
  private void startWithQuorum(VmId vmid, Progress log) throws IOException, InterruptedException {
    while (true) {
      ownership.await(log::line);
      try {
        driver.start(vmid, StartOptions.DEFAULT, new GuestProgress(log, vmid));
        return;
      } catch (Refused refused) {
        if (ownership.isPresent()) {
          throw refused;
        }
      }
    }
  }

  /** The selected guests that run here; a selection of all excludes those that HA stops itself. */
  private SortedMap<VmId, Startup> running(GuestSelection selection, Progress log)
      throws IOException {
    SortedMap<VmId, Startup> running = new TreeMap<>();
    for (VmId vmid : driver.runningHere()) {
      if (selection.has(vmid) && !(selection.everything() && isLeftToHa(vmid, log))) {
        running.put(vmid, startupOf(vmid, log));
      }
    }
    sayWhichDoNotRun(selection, running.keySet(), log);
    return running;
  }

  /** Shuts guests down in the reverse of their order. */
  public void shutDownAll(GuestSelection selection, int seconds, boolean force, Progress log)
      throws IOException, InterruptedException {
    if (selection.everything()) {
      shutDown = true;
      endStarts();
    }
    SortedMap<VmId, Startup> running = running(selection, log);
    BulkRunner.run(
        BulkScheduler.toShutDown(running, workers(selection)),
        vmid ->
            shutDown(
                vmid, running.getOrDefault(vmid, Startup.UNSAID), selection, seconds, force, log),
        log);
  }

  /** Shuts the named guests down, those under HA too, while HA is paused on this node. */
  public void shutDownDirectly(GuestSelection selection, int seconds, Progress log)
      throws IOException, InterruptedException {
    endStarts();
    SortedMap<VmId, Startup> running = new TreeMap<>();
    for (VmId vmid : driver.runningHere()) {
      if (selection.has(vmid)) {
        running.put(vmid, startupOf(vmid, log));
      }
    }
    BulkRunner.run(
        BulkScheduler.toShutDown(running, workers(selection)),
        vmid -> {
          int limit = running.getOrDefault(vmid, Startup.UNSAID).downSeconds().orElse(seconds);
          return attempt(vmid, log, new GuestShutdown(driver, vmid, limit, true, log)::run);
        },
        log);
  }

  /**
   * Hibernates or pauses running guests.
   *
   * @param storage for the memory state; empty for each guest's own
   */
  public void suspendAll(
      GuestSelection selection, boolean toDisk, Optional<StorageId> storage, Progress log)
      throws IOException, InterruptedException {
    SortedMap<VmId, Startup> running = running(selection, log);
    BulkRunner.run(
        BulkScheduler.toShutDown(running, workers(selection)),
        vmid ->
            attempt(
                vmid,
                log,
                () -> {
                  if (!toDisk) {
                    driver.pause(vmid);
                    log.line("VM " + vmid + ": paused");
                    return;
                  }
                  if (ha.controls(service(vmid))) {
                    throw new Refused(
                        "HA would restart it: change its state with 'ha-manager set' first");
                  }
                  driver.hibernate(vmid, storage, new GuestProgress(log, vmid));
                  log.line("VM " + vmid + ": suspended to disk");
                }),
        log);
  }

  private static void sayWhichDoNotRun(GuestSelection selection, Set<VmId> running, Progress log) {
    selection.named().stream()
        .filter(vmid -> !running.contains(vmid))
        .forEach(vmid -> log.line("VM " + vmid + " is not running on this node"));
  }

  private void endStarts() throws InterruptedException {
    starting.forEach(Thread::interrupt);
    while (!starting.isEmpty()) {
      Thread.sleep(POLL_MS);
    }
  }

  /** Unknown without /etc/pve; the host is going down, and an ACPI shutdown is better than none. */
  private boolean isLeftToHa(VmId vmid, Progress log) {
    try {
      boolean steered = ha.controls(service(vmid)) && !ha.isAbsent();
      if (steered) {
        log.line("skipping VM " + vmid + ": the HA shutdown policy applies to it");
      }
      return steered;
    } catch (IOException | Refused unknown) {
      log.warn(
          "VM " + vmid + ": cannot determine whether it is managed by HA: " + unknown.getMessage());
      return false;
    }
  }

  private Startup startupOf(VmId vmid, Progress log) {
    try {
      return startup(vmid, BootOptions.read(driver, vmid), log);
    } catch (IOException | Refused | InvalidInput unreadable) {
      log.warn("VM " + vmid + ": cannot read its startup order: " + unreadable.getMessage());
      return Startup.UNSAID;
    }
  }

  private boolean shutDown(
      VmId vmid,
      Startup startup,
      GuestSelection selection,
      int seconds,
      boolean force,
      Progress log)
      throws InterruptedException {
    int limit = startup.downSeconds().orElse(seconds);
    return attempt(
        vmid,
        log,
        () -> {
          if (!selection.everything() && ha.controls(service(vmid))) {
            ha.stop(service(vmid), limit);
            log.line("VM " + vmid + ": requested HA stop");
          } else {
            new GuestShutdown(driver, vmid, limit, force, log).run();
          }
        });
  }

  private interface Attempt {
    void make() throws IOException, InterruptedException;
  }

  private static boolean attempt(VmId vmid, Progress log, Attempt attempt)
      throws InterruptedException {
    try {
      attempt.make();
      return true;
    } catch (IOException | RuntimeException failed) {
      log.warn("VM " + vmid + ": " + failed.getMessage());
      return false;
    }
  }
}
