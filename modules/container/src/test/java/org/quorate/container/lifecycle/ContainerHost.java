package org.quorate.container.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.quorate.container.WiredContainers;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.driver.ContainerWiring;
import org.quorate.container.driver.LxcDriver;
import org.quorate.container.rootfs.RootArchive;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.NodeParts;
import org.quorate.guest.StartOptions;
import org.quorate.guest.SystemdScope;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Program;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.node.Storages;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Patience;
import org.quorate.tree.Quorum;
import org.quorate.vm.driver.RuntimeWiring;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.watch.NicReconnect;

/** A node with the bridge {@code ctbr0} and a directory storage, which runs one real container. */
public final class ContainerHost implements Progress {
  static final NodeName NODE = new NodeName("node1");
  public static final VmId CT = new VmId(100);
  static final Duration LIMIT = Patience.LIMIT;
  public static final String ROOTFS = "files:100/subvol-100-disk-0.subvol,size=0";
  public static final String NET = "net0: name=eth0,bridge=ctbr0,hwaddr=02:00:00:00:01:00";

  final Path dir;
  final List<String> log = new CopyOnWriteArrayList<>();
  volatile BooleanSupplier quorate = () -> true;
  WiredContainers guests;
  public ContainerWiring wiring;
  NicReconnect nics;
  WiredContainers containers;
  public LxcDriver driver;

  public ContainerHost(Path dir) throws IOException, InterruptedException {
    this.dir = dir;
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createDirectories(dir.resolve("pve/nodes/node1/lxc"));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: files\n\tpath "
            + Files.createDirectories(dir.resolve("files"))
            + "\n\tcontent rootdir,snippets,vztmpl\n");
    restartDaemon();
    run("ip", "link", "add", "ctbr0", "up", "type", "bridge");
    run("ip", "address", "add", "198.51.100.1/24", "dev", "ctbr0");
  }

  static WiredContainers daemon(Path dir, BooleanSupplier quorate) {
    return new WiredContainers(
        NodeParts.of(
                GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run"))
                    .withState(dir.resolve("lib/quorate")),
                new Storages(dir.resolve("pve/storage.cfg"), NODE))
            .with(Quorum.of(quorate::getAsBoolean)));
  }

  /** Forgets everything that is not in a file. */
  void restartDaemon() {
    guests = daemon(dir, () -> quorate.getAsBoolean());
    wiring = guests.wiring;
    containers = guests;
    var vms = new RuntimeWiring(wiring.node, new VmConfigStore(wiring.node.settings.nodes(), NODE));
    nics =
        new NicReconnect(
            vms.store, vms.runFiles, vms.locks, vms.taps, vms.processes, wiring.run.live);
    driver = containers.driver();
  }

  /** Stops the container, and checks that nothing of it is left. */
  public void close() throws IOException, InterruptedException {
    try {
      if (driver.running(CT) || driver.local().contains(CT)) {
        driver.stop(CT, true, this);
      }
      assertStopped();
    } finally {
      run("ip", "link", "delete", "ctbr0");
    }
    removeRoot(); // JUnit would log each of its links
  }

  public void assertStopped() throws IOException {
    assertThat(ReadLimit.DEFAULT.readString(Path.of("/proc/self/mountinfo")))
        .doesNotContain(dir.toString());
    assertThat(ContainerCgroup.present(ContainerCgroup.ROOT)).isEmpty();
    assertThat(Path.of("/sys/class/net/veth100i0")).doesNotExist();
    assertThat(Path.of("/sys/class/net/ifb100i0")).doesNotExist();
    assertThat(wiring.paths.lxcConfig(CT)).doesNotExist();
  }

  @Override
  public void line(String text) {
    log.add(text);
  }

  @Override
  public void warn(String text) {
    log.add(text);
  }

  /** Runs a program of the host, which must succeed. */
  static String run(String... argv) throws IOException, InterruptedException {
    Program.Result result = Program.run(List.of(argv), LIMIT);
    assertThat(result.exitCode()).as("%s: %s", List.of(argv), result.errors()).isZero();
    return result.output().strip();
  }

  /** Runs a shell command in the container, which must succeed. */
  public String inside(String script) throws IOException, InterruptedException {
    List<String> argv = containers.commands().exec(CT, List.of("sh", "-c", script), false);
    // 'pct exec' runs in its caller, but these tests may have the daemon's restrictions.
    boolean restricted = containers.config(CT).arch().equals("i386");
    return run((restricted ? SystemdScope.unfiltered(argv, false) : argv).toArray(String[]::new));
  }

  /** Runs a program that ends the container, and with it itself. */
  void endFromInside(String... argv) throws IOException, InterruptedException {
    Program.run(containers.commands().exec(CT, List.of(argv), false), LIMIT);
  }

  ContainerConfig configure(String... options) throws IOException {
    ContainerConfig config =
        ContainerConfig.parse("rootfs: " + ROOTFS + "\n" + String.join("\n", options) + "\n");
    wiring.store.write(CT, config);
    return config;
  }

  Path root() {
    return dir.resolve("files/images/100/subvol-100-disk-0.subvol");
  }

  public void removeRoot() throws IOException, InterruptedException {
    run("rm", "-rf", "--one-file-system", root().toString());
  }

  /** Fills the root volume, in the ID map of the configuration. */
  public void install(Path template, ContainerConfig config)
      throws IOException, InterruptedException {
    Files.createDirectories(root());
    run("chown", config.idMap().rootUid() + ":" + config.idMap().rootGid(), root().toString());
    RootArchive.unpack(template, root(), config, UnpackOptions.TEMPLATE, this);
  }

  /** Starts the container with these options; its root is busybox unless one was installed. */
  void start(String... options) throws IOException, InterruptedException {
    ContainerConfig config = configure(options);
    if (!Files.exists(root())) {
      install(BusyboxTemplate.archive(), config);
    }
    driver.start(CT, StartOptions.DEFAULT, this);
  }

  void awaitSystemd() {
    await()
        .atMost(LIMIT.multipliedBy(3))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> inside("systemctl is-active multi-user.target"));
  }

  /** Each as {@code eth0 192.0.2.1/24}. */
  List<String> addresses() throws IOException, InterruptedException {
    return containers.interfaces().of(CT).stream()
        .flatMap(link ->
            link.addresses().stream()
                .map(one -> link.name() + " " + one.address() + "/" + one.prefix()))
        .toList();
  }

  /** The option for a script that appends each phase to {@link #phases}, then runs the commands. */
  String hookScript(String commands) throws IOException {
    Path script = Files.createDirectories(dir.resolve("files/snippets")).resolve("hook");
    Files.writeString(script, "#!/bin/sh\necho $2 >>" + phases() + "\n" + commands + "\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return "hookscript: files:snippets/hook";
  }

  Path phases() {
    return dir.resolve("phases");
  }
}
