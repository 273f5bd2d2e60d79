package org.quorate.lab.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.lab.cluster.Holds;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Programs;
import org.quorate.lab.process.Waiting;

/**
 * A container on the shared storage that writes records to its volume, acknowledges them in a
 * directory outside it, and reports foreign writes there.
 */
public final class HeartbeatContainer {
  public static final int VMID = 200;
  public static final String SERVICE = "ct:" + VMID;

  /** The directory outside the volume, as the nodes see it. */
  public static final String WITNESS = "/mnt/shared/witness";

  /** Its init, as the container sees it. */
  public static final String INIT = "/witness/init";

  private static final Duration COMMAND_LIMIT = Duration.ofSeconds(120);
  private static final Duration BOOT_LIMIT = Duration.ofSeconds(180);

  private final LabPlan plan;
  private final LabPaths paths;
  private final NodeShell shell;
  private final Path witness;

  public HeartbeatContainer(LabPlan plan, LabPaths paths) {
    this.plan = plan;
    this.paths = paths;
    this.shell = new NodeShell(paths);
    this.witness = paths.shared().resolve("witness");
  }

  /**
   * Lets the shared storage hold containers and backups, and puts a template on it.
   *
   * @param kind an argument of {@code bin/container-template}
   * @return the template's volume ID
   */
  public static String provideTemplate(LabPaths paths, LabNode node, String kind) {
    String program = paths.home().resolve("bin/container-template").toString();
    String archive = Command.of(program, kind).within(Duration.ofMinutes(10)).check().strip();
    Path target = paths.shared().resolve("template/cache/" + kind + ".tar.zst");
    var copied = Command.of("install", "-D", "-m", "644", archive, target.toString()).check();
    String content = "images,iso,snippets,rootdir,vztmpl,backup";
    var set =
        new NodeShell(paths).command(node, "pvesm", "set", "shared", "--content", content).check();
    return "shared:vztmpl/" + kind + ".tar.zst";
  }

  /** Creates the container on that node, without starting it. */
  public void create(LabNode node) throws IOException {
    Files.createDirectories(witness);
    Files.setPosixFilePermissions(witness, PosixFilePermissions.fromString("rwxrwxrwx"));
    Programs.extract("guest/container-heartbeat", witness.resolve("init"));
    String options =
        "--hostname heartbeat --memory 64 --rootfs shared:0.25 --net0 name=eth0,bridge=vmbr0"
            + " --mp0 %s,mp=/witness,shared=1 --entrypoint %s".formatted(WITNESS, INIT);
    String template = provideTemplate(paths, node, "busybox");
    run(node, "pct create %d %s %s".formatted(VMID, template, options).split(" ", -1));
  }

  /** Adds the container to HA, which starts it and keeps it running. */
  public void makeHighlyAvailable(LabNode node) {
    run(node, "ha-manager", "add", SERVICE, "--state", "started");
  }

  private void run(LabNode node, String... argv) {
    var unused = shell.command(node, argv).within(COMMAND_LIMIT).check();
  }

  /** Its volume, as the host sees it. */
  public Path image() {
    return paths.shared().resolve("images/%d/vm-%d-disk-0.raw".formatted(VMID, VMID));
  }

  /** The records that were on the disk, in order: the ID of the boot and a counter. */
  public List<String> acknowledged() {
    return lines("acknowledged");
  }

  /** The foreign writes that the container has seen. */
  public List<String> foreignWrites() {
    return lines("foreign");
  }

  private List<String> lines(String name) {
    try {
      Path file = witness.resolve(name);
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Waits for a record of another boot than that, and returns the new boot's ID. */
  public String awaitBootAfter(String old) {
    return new Waiting("the heartbeat of container " + VMID, "'./lab logs'", BOOT_LIMIT)
        .forValue(() ->
            acknowledged().reversed().stream()
                .findFirst()
                .map(record -> record.split(" ", -1)[0])
                .filter(boot -> !boot.equals(old)));
  }

  /** When the init of that boot began to run, in milliseconds since 1970. */
  public long startedMs(String boot) throws IOException {
    return Files.getLastModifiedTime(witness.resolve(boot + ".started")).toMillis();
  }

  /** The node that runs it; empty while it is stopped or held. */
  public Optional<LabNode> host() {
    String events = "/sys/fs/cgroup/unified/lxc/" + VMID + "/cgroup.events";
    return plan.nodes().stream()
        .filter(shell::on)
        .filter(node -> !new Holds(paths).on(node).contains(SERVICE))
        .filter(node -> shell.command(node, "grep", "-q", "populated 1", events).run().ok())
        .findFirst();
  }
}
