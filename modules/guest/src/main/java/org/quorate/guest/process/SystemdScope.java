package org.quorate.guest.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.VmId;
import org.quorate.model.process.OomScore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A guest's own place among systemd's units. In the daemon's unit a guest would count as a process
 * that the daemon left behind, share its limits, and be ended with it when the host shuts down.
 */
public final class SystemdScope {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdScope.class);

  private static final Path SYSTEMD = Path.of("/run/systemd/system");

  /** Units that end before a scope is stopped: they shut the guests down in order. */
  private static final List<String> ENDED_FIRST =
      List.of("quorate-guests.service", "quorate-ha.service", "quorate-api.service");

  private SystemdScope() {}

  /** Whether this host has such places. */
  public static boolean isPossible() {
    return Files.isDirectory(SYSTEMD);
  }

  /**
   * The command that runs {@code argv} there if the host has systemd, and in any case without the
   * daemon's OOM protection.
   *
   * @param properties of the scope, {@code CPUQuota=200%}
   */
  public static List<String> argv(VmId vmid, List<String> properties, List<String> argv)
      throws InterruptedException {
    return OomScore.neutral(
        argv(vmid, properties, argv, isPossible(), System.currentTimeMillis()), LOG::warn);
  }

  /**
   * @param now makes the unit's name unique: a guest that ended may leave its scope for a moment
   */
  public static List<String> argv(
      VmId vmid, List<String> properties, List<String> argv, boolean systemd, long now) {
    if (!systemd) {
      return argv;
    }
    List<String> command = new ArrayList<>();
    command.addAll(List.of("systemd-run", "--quiet", "--scope", "--collect", "--slice=qemu"));
    command.add("--unit=vm-" + vmid + "-" + Long.toString(now, Character.MAX_RADIX));
    command.add("--description=VM " + vmid);
    ENDED_FIRST.forEach(unit -> command.add("--property=Before=" + unit));
    properties.forEach(property -> command.add("--property=" + property));
    command.add("--");
    command.addAll(argv);
    return command;
  }
}
