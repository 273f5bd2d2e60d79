package org.quorate.bench.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Network;

/** libvirt on both nodes, with minimal security and overhead. */
final class Libvirt implements Mover {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String NAME = "bench";
  private static final String DISK = "/mnt/shared/libvirt.raw";

  private static final List<String> DIRECTORIES =
      List.of("etc/libvirt", "var/log/libvirt/qemu", "var/lib/libvirt", "var/cache/libvirt");
  private static final String USER =
      "libvirt-qemu:x:64055:64055::/var/lib/libvirt:/usr/sbin/nologin\n";
  private static final String GROUPS = "libvirt-qemu:x:64055:\n";

  private final LabPaths paths;
  private final Quorate quorate;
  private final NodeShell shell;

  private Libvirt(LabPaths paths, Quorate quorate) {
    this.paths = paths;
    this.quorate = quorate;
    shell = new NodeShell(paths);
  }

  static boolean isInstalled() {
    return Files.exists(Path.of("/usr/sbin/libvirtd")) && Files.exists(Path.of("/usr/bin/virsh"));
  }

  /**
   * Starts its daemon on each of the nodes; they end with the nodes.
   *
   * @param quorate whose guests have the same processor
   */
  static Libvirt on(LabPaths paths, List<LabNode> nodes, Quorate quorate) throws IOException {
    Libvirt libvirt = new Libvirt(paths, quorate);
    for (LabNode node : nodes) {
      Path disk = paths.disk(node);
      for (String directory : DIRECTORIES) {
        Files.createDirectories(disk.resolve(directory));
      }
      // Its QEMU driver looks up this user even when configured to run as root.
      Files.writeString(disk.resolve("etc/passwd"), USER, StandardOpenOption.APPEND);
      Files.writeString(disk.resolve("etc/group"), GROUPS, StandardOpenOption.APPEND);
      Path etc = disk.resolve("etc/libvirt");
      Files.writeString(
          etc.resolve("libvirtd.conf"),
          """
          listen_tls = 0
          listen_tcp = 1
          auth_tcp = "none"
          auth_unix_rw = "none"
          host_uuid = "7e9d0f6c-54a2-4c5e-9b57-00000000000%d"
          """
              .formatted(node.index()));
      Files.writeString(
          etc.resolve("qemu.conf"),
          """
          security_driver = "none"
          user = "root"
          group = "root"
          dynamic_ownership = 0
          remember_owner = 0
          cgroup_controllers = []
          namespaces = []
          stdio_handler = "file"
          """);
      libvirt.run(node, "libvirtd", "--daemon", "--listen");
    }
    return libvirt;
  }

  private void run(LabNode node, String... argv) {
    var unused = shell.command(node, argv).within(LIMIT).check();
  }

  @Override
  public String name() {
    return "virsh migrate";
  }

  @Override
  public void start(Guest guest, LabNode on) throws IOException {
    run(on, "truncate", "-s", "1G", DISK);
    Files.writeString(
        paths.disk(on).resolve("root/" + NAME + ".xml"),
        """
        <domain type='%s'>
          <name>%s</name>
          <memory unit='MiB'>%d</memory>
          <vcpu>1</vcpu>
          <os>
            <type arch='x86_64' machine='pc'>hvm</type>
            <kernel>%s</kernel>
            <initrd>%s</initrd>
            <cmdline>%s</cmdline>
          </os>
          <features><acpi/></features>
          <cpu mode='custom'><model>qemu64</model></cpu>
          <devices>
            <emulator>/usr/bin/qemu-system-x86_64</emulator>
            <disk type='file' device='disk'>
              <driver name='qemu' type='raw' cache='none'/>
              <source file='%s'/>
              <target dev='vda' bus='virtio'/>
            </disk>
            <interface type='bridge'>
              <source bridge='vmbr0'/>
              <model type='virtio'/>
            </interface>
            <serial type='pty'/>
          </devices>
        </domain>
        """
            .formatted(
                quorate.commandLine().contains("kvm") ? "kvm" : "qemu",
                NAME,
                guest.mebibytes(),
                GuestImages.KERNEL,
                GuestImages.INITRAMFS,
                guest.kernelLine(),
                DISK));
    run(on, "virsh", "create", "/root/" + NAME + ".xml");
  }

  @Override
  public void move(LabNode from, LabNode to) {
    String address = to.address(Network.MANAGEMENT);
    run(
        from,
        "virsh",
        "migrate",
        "--live",
        "--unsafe",
        // A guest that dirties memory faster than it is sent would never converge.
        "--auto-converge",
        "--timeout",
        "60",
        "--timeout-suspend",
        NAME,
        "qemu+tcp://" + address + "/system",
        "--migrateuri",
        "tcp://" + address);
  }

  @Override
  public void end(LabNode on) {
    run(on, "virsh", "destroy", NAME);
  }

  @Override
  public void giveUp(List<LabNode> nodes) {
    for (LabNode node : nodes) {
      var unused = shell.command(node, "virsh", "destroy", NAME).within(LIMIT).run();
    }
  }
}
