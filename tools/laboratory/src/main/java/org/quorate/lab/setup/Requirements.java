package org.quorate.lab.setup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Processes;
import org.quorate.lab.report.LabFailure;

/**
 * Checks the host's prerequisites before anything is created; each failure is one sentence with the
 * remedy.
 */
public final class Requirements {
  private Requirements() {}

  /** Refuses a machine that cannot run a lab at all. */
  public static void checkMachine() {
    checkRoot();
    for (String device : new String[] {"/dev/fuse", "/dev/net/tun"}) {
      if (!Files.exists(Path.of(device))) {
        throw new LabFailure(
            ("This machine has no %s: load the kernel module (modprobe %s), or pass the device to"
                    + " the container.")
                .formatted(device, device.equals("/dev/fuse") ? "fuse" : "tun"));
      }
    }
    Command.Finished tried =
        Command.of(
                "unshare", "--net", "--pid", "--fork", "--mount", "--uts", "--ipc", "mount", "-t",
                "tmpfs", "lab", "/mnt")
            .run();
    if (!tried.ok()) {
      throw new LabFailure(
          ("Root cannot create namespaces and mounts on this machine (%s): run the lab on a"
                  + " host, or in a privileged container.")
              .formatted(tried.err().strip()));
    }
  }

  /** Refuses anyone but root. */
  public static void checkRoot() {
    if (!System.getProperty("user.name").equals("root")) {
      throw new LabFailure("The lab needs root to create namespaces: run it as root or with sudo.");
    }
  }

  /** Refuses a second lab that would need the same namespace names. */
  public static void checkAlone(LabPaths paths) {
    otherLab(paths)
        .ifPresent(other -> {
          throw new LabFailure(
              ("Another lab is running on this machine (its state is in %s): stop it first with its"
                      + " './lab down'.")
                  .formatted(other));
        });
  }

  /**
   * The state directory of another lab whose processes use the namespaces that we see. A lab with a
   * /run of its own, as each test's, has other namespaces under the same names.
   */
  static Optional<Path> otherLab(LabPaths paths) {
    List<String> names = Namespaces.existing();
    return Processes.marked().stream()
        .filter(marked -> !marked.stateDirectory().equals(paths.state()))
        .filter(
            marked -> names.stream().anyMatch(name -> Namespaces.contains(name, marked.process())))
        .map(Processes.Marked::stateDirectory)
        .findFirst();
  }

  /** Refuses when a port that the lab needs is taken. */
  public static void checkPorts(LabPlan plan) {
    for (LabNode node : plan.nodes()) {
      try (ServerSocket probe =
          new ServerSocket(node.hostPort(), 1, InetAddress.getByName("127.0.0.1"))) {
        probe.setReuseAddress(true);
      } catch (IOException taken) {
        throw new LabFailure(
            ("Port %d on 127.0.0.1, which is forwarded to %s, is in use: stop the process that"
                    + " listens on it (see ss -ltnp 'sport = :%d').")
                .formatted(node.hostPort(), node.name(), node.hostPort()),
            taken);
      }
    }
  }
}
