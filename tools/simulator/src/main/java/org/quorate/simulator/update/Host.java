package org.quorate.simulator.update;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.io.OsRelease;
import org.quorate.update.AgentStatus;
import org.quorate.update.NodeOrder;
import org.quorate.update.UpdateRun;

/** A simulated node with its update agent and its package installer. */
final class Host {
  private static final long NEVER = Long.MAX_VALUE;

  final String name;
  private final World world;
  private final boolean newKernel;
  private final OsRelease release;

  boolean up = true;
  int boots;
  int orderedReboots;
  boolean fetched;
  boolean installed;

  /** Whether it has booted since the installation. */
  boolean runsNewKernel;

  // Set by faults; reset when they take effect, or by healing.
  boolean failsDownload;
  boolean failsInstall;
  boolean failsBoot;

  // The daemon's memory; lost when it restarts.
  @Nullable AgentStatus status;
  Leader leader;
  private long reportingSinceMs;

  long downSinceMs;
  private long bootMs;
  private long daemonStartMs;
  private long shutdownMs = NEVER;
  private long downloadEndMs = NEVER;
  private long installEndMs = NEVER;

  // The installer's record, which survives a reboot.
  private String begunAttempt = "";
  private String finishedAttempt = "";
  private String installError = "";

  Host(String name, World world, boolean hasUpdates, boolean newKernel) {
    this.name = name;
    this.world = world;
    // Clusters of three or more nodes mix the Debian releases.
    release = OsRelease.debian(world.hosts.size() < 2 ? "12" : "13");
    this.newKernel = newKernel && hasUpdates;
    installed = !hasUpdates;
    leader = new Leader(world, name);
  }

  boolean reports() {
    return up && world.nowMs >= daemonStartMs;
  }

  boolean isOut() {
    return shutdownMs != NEVER || installEndMs != NEVER;
  }

  boolean needsReboot() {
    return newKernel && !runsNewKernel;
  }

  void restartDaemon() {
    status = null;
    leader = new Leader(world, name);
    downloadEndMs = NEVER;
    daemonStartMs = world.after(4, 40);
  }

  void powerOff() {
    if (!up) {
      return;
    }
    up = false;
    downSinceMs = world.nowMs;
    bootMs = world.after(30, 200);
    shutdownMs = NEVER;
    installEndMs = NEVER;
    for (Guest guest : world.guests) {
      if (guest.host.equals(this) && guest.running) {
        guest.running = false;
        guest.lost = true;
      }
    }
  }

  void tick() {
    if (world.nowMs >= shutdownMs) {
      powerOff();
    }
    if (!up && world.nowMs >= bootMs && !failsBoot) {
      up = true;
      boots++;
      runsNewKernel = installed;
      restartDaemon();
    }
    if (world.nowMs >= installEndMs) {
      installEndMs = NEVER;
      finishedAttempt = begunAttempt;
      installError = failsInstall ? "dpkg failed" : "";
      installed |= !failsInstall;
      failsInstall = false;
      restartDaemon();
    }
    if (reports() && !world.run().isSettled() && world.isQuorate()) {
      if (status == null || !status.attemptId().equals(world.run().attemptId())) {
        reportingSinceMs = world.nowMs;
      }
      status = obey(world.run());
    } else {
      reportingSinceMs = world.nowMs;
    }
  }

  private AgentStatus obey(UpdateRun run) {
    AgentStatus before =
        status != null && status.attemptId().equals(run.attemptId())
            ? status
            : new AgentStatus(
                "boot" + boots, run.attemptId(), NodeOrder.NONE, Message.EMPTY, Map.of(), false);
    long reportingMs = world.nowMs - reportingSinceMs;
    if (NodeOrder.of(run, name, before.bootId(), true, reportingMs, world.nowMs)
        == NodeOrder.NONE) {
      return before;
    }
    boolean idle =
        !world.has(Fault.LATE_ORDER)
            && world.hosts.stream().allMatch(host -> host.up)
            && world.guests.stream()
                .noneMatch(
                    guest -> guest.host.equals(this) && (guest.running || guest.task != null));
    NodeOrder order = NodeOrder.of(run, name, before.bootId(), idle, reportingMs, world.nowMs);
    if (order == before.done() || !before.error().isEmpty()) {
      return before;
    }
    return switch (order) {
      case NONE -> before;
      case DOWNLOAD -> download(before, run.options().packages() && !installed);
      case INSTALL -> install(before);
      case REBOOT -> {
        world.invariants.beforeReboot(this);
        orderedReboots++;
        shutdownMs = world.after(2, 12);
        yield answer(before, order, "", Map.of());
      }
    };
  }

  private AgentStatus download(AgentStatus before, boolean hasPackages) {
    if (downloadEndMs == NEVER) {
      downloadEndMs = world.after(0, 60);
    }
    if (world.nowMs < downloadEndMs) {
      return before;
    }
    downloadEndMs = NEVER;
    if (failsDownload) {
      failsDownload = false;
      return answer(before, before.done(), "the mirror is unreachable", Map.of());
    }
    fetched = true;
    return answer(
        before,
        NodeOrder.DOWNLOAD,
        "",
        hasPackages ? Map.of("quorate", "2", "openssl", "3+deb" + release.version()) : Map.of());
  }

  private AgentStatus install(AgentStatus before) {
    if (finishedAttempt.equals(before.attemptId())) {
      return answer(
          before,
          installError.isEmpty() ? NodeOrder.INSTALL : before.done(),
          installError,
          Map.of());
    }
    if (installEndMs == NEVER) {
      world.invariants.beforeChange(this);
      begunAttempt = before.attemptId();
      installEndMs = world.after(10, 90);
    }
    return before;
  }

  private AgentStatus answer(
      AgentStatus before, NodeOrder done, String error, Map<String, String> packages) {
    return new AgentStatus(
        before.bootId(),
        before.attemptId(),
        done,
        Message.verbatim(error),
        packages,
        Map.of(),
        needsReboot() && (installed || !packages.isEmpty()),
        Optional.of(release));
  }
}
