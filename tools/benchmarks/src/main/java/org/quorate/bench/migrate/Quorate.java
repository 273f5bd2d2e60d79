package org.quorate.bench.migrate;

import java.time.Duration;
import java.util.List;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabNode;

/** Migrates with the commands that an administrator uses. */
final class Quorate implements Mover {
  static final String VMID = "100";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final NodeShell shell;
  private final boolean encrypted;
  private List<String> commandLine = List.of();

  Quorate(NodeShell shell, boolean encrypted) {
    this.encrypted = encrypted;
    this.shell = shell;
  }

  @Override
  public String name() {
    return encrypted ? "qm migrate" : "qm, insecure";
  }

  private String run(LabNode node, String... argv) {
    return shell.command(node, argv).within(LIMIT).check();
  }

  @Override
  public void start(Guest guest, LabNode on) {
    run(
        on,
        "qm",
        "create",
        VMID,
        "--memory",
        Integer.toString(guest.mebibytes()),
        "--cpu",
        "qemu64",
        "--net0",
        "virtio,bridge=vmbr0",
        "--virtio0",
        "shared:1",
        "--vga",
        "none",
        "--serial0",
        "socket",
        "--args",
        "-kernel %s -initrd %s -append '%s'"
            .formatted(GuestImages.KERNEL, GuestImages.INITRAMFS, guest.kernelLine()));
    run(on, "qm", "start", VMID);
    String words =
        run(on, "sh", "-c", "cat /proc/$(cat /run/qemu-server/" + VMID + ".pid)/cmdline");
    commandLine = List.of(words.split("\0"));
  }

  /** QEMU's command line for the guest that was started last. */
  List<String> commandLine() {
    return commandLine;
  }

  @Override
  public void move(LabNode from, LabNode to) {
    String type = encrypted ? "secure" : "insecure";
    var unused = run(from, "qm", "migrate", VMID, to.name(), "--online", "--migration_type", type);
  }

  @Override
  public void end(LabNode on) {
    run(on, "qm", "stop", VMID);
    run(on, "qm", "destroy", VMID);
  }

  @Override
  public void giveUp(List<LabNode> nodes) {
    for (LabNode node : nodes) {
      for (String last : List.of("stop", "unlock", "destroy")) {
        var unused = shell.command(node, "qm", last, VMID).within(LIMIT).run();
      }
    }
  }
}
