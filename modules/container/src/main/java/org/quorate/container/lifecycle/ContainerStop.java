package org.quorate.container.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.container.files.ContainerStore;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ClusterClaims;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuardedStop;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.HookScript;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.Program;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/** Stops, shuts down and freezes containers. A stop is done when its volumes are released. */
public record ContainerStop(
    ContainerStore store,
    GuestLocker locker,
    BootQueue bootQueue,
    ContainerProcesses processes,
    ContainerCleanup cleanup,
    ClusterClaims claims)
    implements GuardedStop.Steps {
  /** An init that has just started ignores the signal, so it is sent again after this time. */
  private static final Duration REPEAT = Duration.ofSeconds(3);

  /** An older init has had its signal handlers; some programs take a second signal as a kill. */
  private static final Duration BOOT = Duration.ofSeconds(60);

  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);
  private static final Duration FREEZE_LIMIT = Duration.ofSeconds(30);

  /** As {@link org.quorate.guest.GuestDriver#stop}. */
  public void stop(VmId vmid, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    guarded().stop(vmid, ignoreLock, () -> stop(vmid, progress));
  }

  /** Kills the container. Call with its lock held. A stopped container is no error. */
  public void stop(VmId vmid, Progress progress) throws IOException, InterruptedException {
    if (processes.isRunning(vmid) && !locker.holds().contains(vmid)) {
      cleanup.runHook(vmid, HookScript.Phase.PRE_STOP, progress);
    }
    cleanup.endAndRelease(vmid, progress);
  }

  /** For a stop or shutdown that takes the guest's lock itself. */
  public GuardedStop guarded() {
    return new GuardedStop(store, locker, bootQueue, this);
  }

  @Override
  public void killHeld(VmId vmid) throws IOException {
    processes.cgroup(vmid).kill();
    cleanup.mounts().discardIfHeld(vmid);
  }

  @Override
  public boolean isStoppable(VmId vmid, boolean ignoreLock) throws IOException {
    return processes.isRunning(vmid) || cleanup.hasRemains(vmid);
  }

  @Override
  public Optional<GuardedStop.Shutdown> beginShutdown(VmId vmid, boolean force, Progress progress)
      throws IOException, InterruptedException {
    ContainerCgroup cgroup = processes.cgroup(vmid);
    if (!cgroup.isRunning()) {
      cleanup.endAndRelease(vmid, progress);
      return Optional.empty();
    }
    cleanup.runHook(vmid, HookScript.Phase.PRE_STOP, progress);
    Optional<GuardedStop.Failure> frozen =
        (cgroup.isFrozen() ? claims.whyNotResumed(vmid) : Optional.<String>empty())
            .map(why -> new GuardedStop.Failure("cannot shut down", why));
    if (frozen.isEmpty()) {
      cgroup.thaw();
    }
    String run = processes.files(vmid).identity();
    return Optional.of(
        new GuardedStop.Shutdown(
            limit -> frozen.isPresent() ? frozen : awaitShutdown(vmid, run, limit),
            () -> {
              if (!cgroup.isRunning() || isSameRun(vmid, run)) {
                cleanup.end(vmid, progress);
              }
            }));
  }

  private boolean isSameRun(VmId vmid, String run) throws IOException {
    return processes.files(vmid).identity().equals(run);
  }

  /** Returns why the container still runs; empty if it has ended. */
  private Optional<GuardedStop.Failure> awaitShutdown(VmId vmid, String run, Duration limit)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(limit);
    long nextRequest = System.nanoTime();
    Optional<String> refusal = Optional.of("");
    while (processes.isRunning(vmid) && isSameRun(vmid, run)) {
      if (System.nanoTime() - nextRequest >= 0) {
        if (refusal.isPresent() || processes.files(vmid).uptime().compareTo(BOOT) < 0) {
          refusal = request(vmid);
        }
        nextRequest = System.nanoTime() + REPEAT.toNanos();
      } else if (deadline.hasPassed()) {
        return Optional.of(GuardedStop.Failure.timeout(limit, refusal.orElse("")));
      }
      Thread.sleep(POLL);
    }
    return Optional.empty();
  }

  /** LXC chooses the signal that this init understands. Returns why it could not be sent. */
  private Optional<String> request(VmId vmid) throws InterruptedException {
    String lxc = processes.paths().lxc().toString();
    try {
      Program.Result result =
          Program.run(
              List.of("lxc-stop", "-P", lxc, "-n", vmid.toString(), "--nokill", "--nowait"),
              REQUEST_LIMIT);
      return result.exitCode() == 0
          ? Optional.empty()
          : Optional.of(" (LXC's monitor did not take the request)");
    } catch (IOException failed) {
      return Optional.of(" (" + ErrorText.describe(failed) + ")");
    }
  }

  /** Freezes or thaws all processes of a running container. */
  public void setFrozen(VmId vmid, boolean frozen) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ConfigLock.requireUnlocked(vmid, store.require(vmid), false);
      processes.requireRunning(vmid);
      if (frozen) {
        processes.cgroup(vmid).freeze(FREEZE_LIMIT);
      } else {
        processes.cgroup(vmid).thaw();
      }
    }
  }
}
