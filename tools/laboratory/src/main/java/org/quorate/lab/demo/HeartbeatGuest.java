package org.quorate.lab.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.lab.cluster.Holds;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/** A guest that writes its heartbeat to its disk and reports every foreign write. */
public final class HeartbeatGuest {
  public static final int VMID = 100;
  public static final String SERVICE = "vm:" + VMID;
  static final String NAME = "heartbeat";
  private static final int GUEST_HOST_ADDRESS = 200;

  /** The addresses after the first guest's belong to the PDUs. */
  private static final int NODE_GUEST_ADDRESSES_START = 210;

  /** Two records and datagrams a second, instead of 10 and 100. */
  private static final int QUIET_PAUSE_MS = 400;

  private static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);
  private static final Duration BOOT_LIMIT = Duration.ofSeconds(180);

  private final LabPlan plan;
  private final LabPaths paths;
  private final NodeShell shell;
  private final int vmid;
  private final int address;
  private final int pauseMs;

  /** The guest {@link #VMID}, whose datagrams measure an outage to 10 ms. */
  public HeartbeatGuest(LabPlan plan, LabPaths paths) {
    this(plan, paths, VMID, GUEST_HOST_ADDRESS, 0);
  }

  private HeartbeatGuest(LabPlan plan, LabPaths paths, int vmid, int address, int pauseMs) {
    this.vmid = vmid;
    this.address = address;
    this.pauseMs = pauseMs;
    this.plan = plan;
    this.paths = paths;
    this.shell = new NodeShell(paths);
  }

  /** One guest for each node, 101 for node1 and so on, which uses little CPU time. */
  public static HeartbeatGuest ofNode(LabPlan plan, LabPaths paths, LabNode node) {
    return new HeartbeatGuest(
        plan,
        paths,
        VMID + node.index(),
        NODE_GUEST_ADDRESSES_START + node.index(),
        QUIET_PAUSE_MS);
  }

  /** Its HA service ID, such as {@code vm:100}. */
  public String service() {
    return "vm:" + vmid;
  }

  /** Whether a process with these NUL-separated arguments is a QEMU of this guest. */
  public boolean isQemu(String commandLine) {
    return commandLine.contains("\0-append\0") && commandLine.contains(" hb.name=" + name() + " ");
  }

  private String name() {
    return vmid == VMID ? NAME : NAME + vmid;
  }

  private void run(LabNode node, String... argv) {
    var unused = shell.command(node, argv).within(COMMAND_LIMIT).check();
  }

  /** Adds the guest to HA, which starts it and keeps it running. */
  public void makeHighlyAvailable(LabNode node) {
    run(node, "ha-manager", "add", service(), "--state", "started");
  }

  /** Removes the guest and its disk, on whichever node it is. */
  public void remove() throws IOException {
    for (LabNode node : plan.nodes()) {
      String config = "/etc/pve/nodes/" + node.name() + "/qemu-server/" + vmid + ".conf";
      if (shell.command(node, "test", "-e", config).run().ok()) {
        var removed = shell.command(node, "ha-manager", "remove", service()).run();
        // Without HA, the stop takes effect directly; it fails for a stopped guest.
        var stopped = shell.command(node, "qm", "stop", "" + vmid).within(COMMAND_LIMIT).run();
        run(node, "qm", "destroy", "" + vmid);
      }
    }
  }

  /** Creates the guest on that node, with 96 MiB and its disk in the shared directory. */
  public void create(LabNode node) {
    create(node, "shared");
  }

  /** The same with its disk on another storage, which {@link #disk} does not find. */
  public void create(LabNode node, String storage) {
    String heartbeat =
        "%s console=ttyS0 quiet panic=1 hb.name=%s hb.ip=%s/24 hb.udp=%s:%d%s"
            .formatted(
                GuestImages.FAST_BOOT,
                name(),
                Network.MANAGEMENT.address(address),
                LabPlan.SWITCH_ADDRESS,
                LabPlan.HEARTBEAT_PORT,
                pauseMs == 0 ? "" : " hb.pause=" + pauseMs);
    run(
        node,
        "qm",
        "create",
        "" + vmid,
        "--name",
        name(),
        "--memory",
        "96",
        "--cores",
        "1",
        "--cpu",
        "qemu64",
        "--net0",
        "virtio,bridge=vmbr0",
        "--virtio0",
        storage + ":1",
        "--vga",
        "none",
        "--serial0",
        "socket",
        "--args",
        "-kernel %s -initrd %s -append '%s'"
            .formatted(GuestImages.KERNEL, GuestImages.INITRAMFS, heartbeat));
  }

  /** Its disk, as the host sees it. */
  public Path disk() throws IOException {
    Path directory = paths.shared().resolve("images/" + vmid);
    try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.of()) {
      return files
          .findFirst()
          .orElseThrow(
              () -> new LabFailure("Guest %d has no disk in %s.".formatted(vmid, directory)));
    }
  }

  /** Waits for the guest's first record and returns its boot id. */
  public String firstBeat(LabNode node) throws IOException {
    return awaitRecord(node, any -> true).boot();
  }

  /** Waits until the last record on the guest's disk meets the condition. */
  DiskRecord awaitRecord(LabNode node, Predicate<DiskRecord> wanted) throws IOException {
    Path disk = disk();
    return new Waiting(
            "the heartbeat of guest " + vmid,
            "'./lab logs %s quorate-ha' and './lab exec %s -- ha-manager status'"
                .formatted(node.name(), node.name()),
            BOOT_LIMIT)
        .forValue(() -> {
          try {
            return DiskRecord.read(disk).filter(wanted);
          } catch (IOException notYet) {
            return Optional.empty();
          }
        });
  }

  /** The node that runs it now, not a migration target; empty while it is stopped or held. */
  public Optional<LabNode> host() {
    String run = "/run/qemu-server/" + vmid;
    String runs = "test ! -e " + run + ".incoming && kill -0 $(cat " + run + ".pid)";
    return plan.nodes().stream()
        .filter(shell::on)
        .filter(node -> !new Holds(paths).on(node).contains(service()))
        .filter(node -> shell.command(node, "sh", "-c", runs).within(COMMAND_LIMIT).run().ok())
        .findFirst();
  }
}
