package org.quorate.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Programs;

/**
 * A heartbeat VM and a heartbeat container that another cluster admits: they have no {@code args}
 * and no bind mount. They acknowledge their records to the {@link GuestNetwork}.
 */
final class PortableGuests {
  static final int VM = 100;
  static final int CONTAINER = 200;
  static final String VM_NAME = "db";
  static final String CONTAINER_NAME = "web";

  /** The VM's disks hold at least this much that cannot be compressed. */
  static final long VM_DATA_BYTES = 48 << 20;

  /** The same for the container's volume. */
  static final long CONTAINER_DATA_BYTES = 32 << 20;

  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** The records are in the first 8 MiB of the first disk. */
  private static final String DISKS =
      """
      truncate -s 8M records.raw
      head -c "$1" /dev/urandom >>records.raw
      printf 'default linux\\nlabel linux\\nlinux vmlinuz\\nappend initrd=initrd.gz %s\\n' "$2" >syslinux.cfg
      rm -f boot.raw
      mkfs.fat -C boot.raw 24576
      mcopy -i boot.raw vmlinuz initrd.gz syslinux.cfg ::
      syslinux boot.raw
      """;

  private static final String TEMPLATE =
      """
      tar -xf busybox.tar.zst -C root
      head -c "$1" /dev/urandom >root/data
      printf '::respawn:%s\\n' "/heartbeat $2" '/bin/busybox httpd -f' >>root/etc/inittab
      tar --zstd -C root -cf heartbeat.tar.zst .
      rm -r root
      """;

  private final LabPaths paths;
  private final LabNode node;

  /** For a node of the first cluster. */
  PortableGuests(LabPaths paths, LabNode node) {
    this.paths = paths;
    this.node = node;
  }

  /** Creates the VM, which boots from its second disk. */
  void createVm() {
    String kernel =
        "%s console=ttyS0 quiet panic=1 hb.name=%s hb.ip=%s/24 hb.acknowledge=%s:%d hb.pause=150"
            .formatted(
                GuestImages.FAST_BOOT,
                VM_NAME,
                GuestNetwork.address(VM),
                GuestNetwork.SERVER,
                GuestNetwork.PORT);
    script(paths.shared().resolve("heartbeat"), DISKS, VM_DATA_BYTES, kernel);
    run(
        ("qm create %d --name %s --memory 128 --cpu qemu64 --vga none --serial0 socket"
                + " --net0 virtio,bridge=vmbr0 --boot order=virtio1"
                + " --virtio0 shared:0,format=raw,import-from=/mnt/shared/heartbeat/records.raw"
                + " --virtio1 shared:0,format=qcow2,import-from=/mnt/shared/heartbeat/boot.raw")
            .formatted(VM, VM_NAME));
  }

  void createContainer() throws IOException {
    var unused = HeartbeatContainer.provideTemplate(paths, node, "busybox");
    Path templates = paths.shared().resolve("template/cache");
    Programs.extract(
        "remote/records", Files.createDirectories(templates.resolve("root")).resolve("heartbeat"));
    script(
        templates, TEMPLATE, CONTAINER_DATA_BYTES, GuestNetwork.SERVER + " " + GuestNetwork.PORT);
    run(
        ("pct create %d shared:vztmpl/heartbeat.tar.zst --hostname %s --memory 64 --unprivileged 1"
                + " --rootfs shared:0.125 --net0 name=eth0,bridge=vmbr0,ip=%s/24")
            .formatted(CONTAINER, CONTAINER_NAME, GuestNetwork.address(CONTAINER)));
  }

  private static void script(Path directory, String script, long bytes, String text) {
    var unused =
        Command.of(
                "env",
                "-C",
                directory.toString(),
                "sh",
                "-ec",
                script,
                "sh",
                Long.toString(bytes),
                text)
            .within(LIMIT)
            .check();
  }

  private void run(String line) {
    var unused = new NodeShell(paths).command(node, line.split(" ", -1)).within(LIMIT).check();
  }
}
