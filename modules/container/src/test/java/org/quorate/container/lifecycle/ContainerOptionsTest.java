package org.quorate.container.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.container.lifecycle.ContainerHost.CT;
import static org.quorate.container.lifecycle.ContainerHost.NET;
import static org.quorate.container.lifecycle.ContainerHost.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.access.ContainerFiles;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.ConfigChange;
import org.quorate.linux.process.Program;
import org.quorate.testing.Suite;

/** What the options of a configuration do in a real container. */
@Tag(Suite.CONTAINERS)
class ContainerOptionsTest {
  @TempDir Path dir;
  private ContainerHost host;

  @BeforeEach
  void aNode() throws Exception {
    host = new ContainerHost(dir);
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    host.close();
  }

  @Test
  void theLimitsReachTheKernelAndCanBeLowered() throws Exception {
    host.start("unprivileged: 1", "memory: 256", "swap: 0", "cpulimit: 0.9", "cpuunits: 300");
    ContainerCgroup cgroup = ContainerCgroup.of(CT);
    boolean unified = ContainerCgroup.isUnified(ContainerCgroup.ROOT);
    assertThat(cgroup.read(unified ? "cpu.max" : "cpu.cfs_quota_us").orElseThrow())
        .startsWith("90000");
    assertThat(cgroup.read(unified ? "cpu.weight" : "cpu.shares")).contains("300");
    String allocate = "dd if=/dev/zero of=/dev/null bs=48M count=1 2>/dev/null; echo $?";
    assertThat(host.inside(allocate)).isEqualTo("0");

    host.containers.changes().set(CT, ConfigChange.set(Map.of("memory", "32")), host);
    assertThat(host.inside(allocate)).as("killed for lack of memory").isEqualTo("137");
    assertThat(host.driver.running(CT)).isTrue();
  }

  @Test
  void execPassesOnTheExitCodeAndNoneOfTheCallersVariables() throws Exception {
    host.start("unprivileged: 1");
    for (boolean keep : List.of(false, true)) {
      List<String> argv = new ArrayList<>(List.of("env", "CALLER=secret"));
      argv.addAll(
          host.containers
              .commands()
              .exec(CT, List.of("/bin/sh", "-c", "echo \"$0:$CALLER\"; exit 7", "a b"), keep));
      Program.Result result = Program.run(argv, ContainerHost.LIMIT);
      assertThat(result.exitCode()).isEqualTo(7);
      assertThat(result.output().strip()).isEqualTo(keep ? "a b:secret" : "a b:");
    }
    host.inside("ln -s " + dir + " /host; [ ! -e /host/pve ]");
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void anIdMapPassesOneUserThroughToABindMount() throws Exception {
    Path share = Files.createDirectory(dir.resolve("share"));
    run("chown", "1000:1000", Files.writeString(share.resolve("mapped"), "").toString());
    Files.writeString(share.resolve("roots"), "");
    host.start(
        "unprivileged: 1",
        "mp0: " + share + ",mp=/srv/share,ro=1",
        "lxc.idmap: u 0 100000 1000",
        "lxc.idmap: u 1000 1000 1",
        "lxc.idmap: g 0 100000 65536");
    assertThat(host.inside("cd /srv/share; stat -c '%u %g' mapped roots"))
        .isEqualTo("1000 65534\n65534 65534");
    assertThat(
            host.inside(
                "mount -o remount,rw /srv/share 2>/dev/null; touch /srv/share/new 2>&1 || :"))
        .contains("Read-only");
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aDeviceGetsItsOwnerAndCanBeReadOnly() throws Exception {
    Path device = Path.of("/dev/shm/quorate-zero" + dir.getFileName());
    run("mknod", device.toString(), "c", "1", "5");
    try {
      host.start("unprivileged: 1", "dev0: " + device + ",gid=44,deny-write=1");
      assertThat(host.inside("stat -c '%u %g %a' " + device + "; head -c 3 " + device + " | wc -c"))
          .isEqualTo("0 44 660\n3");
      assertThat(host.inside("(echo >" + device + ") 2>/dev/null || echo denied"))
          .isEqualTo("denied");
      assertThat(host.inside("echo >/dev/null && echo allowed")).isEqualTo("allowed");
    } finally {
      Files.delete(device);
    }
  }

  /** Busybox cannot call keyctl(2), so the container borrows the host's Perl. */
  private String features(String option) throws Exception {
    host.start("unprivileged: 1", "mp0: /usr,mp=/host,ro=1", option);
    String libraries = "/host/lib/x86_64-linux-gnu";
    String found =
        host.inside(
            ("%1$s/ld-linux-x86-64.so.2 --library-path %1$s /host/bin/perl"
                        + " -e 'print \"keyctl\\n\" if syscall(250, 0, -3, 0) >= 0 || $! != 38';")
                    .formatted(libraries)
                + "[ ! -c /dev/fuse ] || echo fuse; [ ! -d /dev/.lxc/proc/1 ] || echo nesting;"
                + "! grep -q '^sysfs /sys sysfs rw' /proc/mounts || grep -q ' /sys sysfs ro' /proc/mounts || echo rw-sys");
    host.driver.stop(CT, false, host);
    return found;
  }

  /** In the virtual machine, the caller has a seccomp filter of its own, as the daemon does. */
  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void featuresAreOffUnlessTheyAreSet() throws Exception {
    assertThat(features("")).isEmpty();
    assertThat(features("features: keyctl=1,fuse=1,nesting=1,force_rw_sys=1,mknod=1").lines())
        .containsExactly("keyctl", "fuse", "nesting", "rw-sys");
    assertThat(host.log).anyMatch(line -> line.contains("mknod has no effect"));
  }

  @Test
  void a32BitContainerHasItsPersonality() throws Exception {
    host.start("arch: i386");
    assertThat(host.inside("uname -m")).isEqualTo("i686");
  }

  @Test
  void theRateLimitAndTheLinkStateChangeInPlace() throws Exception {
    host.start("unprivileged: 1", NET + ",rate=1");
    assertThat(run("tc", "qdisc", "show", "dev", "veth100i0")).contains("rate 8");
    ContainerNet old = host.containers.config(CT).nets().getFirst();
    ContainerConfig changed = host.configure("unprivileged: 1", NET + ",link_down=1");
    assertThat(
            host.wiring.run.live.connect(CT, changed, Optional.of(old), changed.nets().getFirst()))
        .isEmpty();
    assertThat(run("tc", "qdisc", "show", "dev", "veth100i0")).doesNotContain("tbf");
    assertThat(Path.of("/sys/class/net/veth100i0/operstate")).hasContent("down");
  }

  @Test
  void anInterfaceThatHasLostItsBridgeIsReconnected() throws Exception {
    host.start("unprivileged: 1", NET + ",ip=198.51.100.7/24");
    run("ip", "link", "set", "veth100i0", "nomaster");
    host.nics.repair(host);
    assertThat(host.log).contains("CT 100: net0 is connected to bridge 'ctbr0' again");
    await()
        .untilAsserted(() ->
            assertThat(host.inside("ping -c 1 -W 30 198.51.100.1")).contains("1 packets received"));
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void theHostObtainsAnAddressByDhcp() throws Exception {
    Path server =
        Files.writeString(
            dir.resolve("udhcpd.conf"),
            """
            interface ctbr0
            start 198.51.100.50
            end 198.51.100.50
            max_leases 1
            lease_file %s
            option subnet 255.255.255.0
            option router 198.51.100.1
            """
                .formatted(Files.createFile(dir.resolve("leases"))));
    Process udhcpd =
        new ProcessBuilder("busybox", "udhcpd", "-f", "-a", "10", server.toString()).start();
    try {
      host.start("unprivileged: 1", NET + ",host-managed=1,ip=dhcp");
      await().untilAsserted(() -> assertThat(host.addresses()).contains("eth0 198.51.100.50/24"));
      await()
          .untilAsserted(
              () -> assertThat(host.inside("ip route")).contains("default via 198.51.100.1"));
      String client =
          Files.readString(host.wiring.run.processes.files(CT).run("net0.dhcp")).strip();
      assertThat(Files.readString(Path.of("/proc", client, "status")))
          .contains("Uid:\t65534", "CapPrm:\t0000000000003400");
      assertThat(Path.of("/proc", client, "root/etc")).doesNotExist();

      ContainerNet net = host.containers.config(CT).nets().getFirst();
      host.wiring.run.live.disconnect(CT, host.configure("unprivileged: 1"), net);
      await().until(() -> !Files.exists(Path.of("/proc", client, "root/busybox")));
    } finally {
      udhcpd.destroyForcibly();
    }
  }

  @Test
  void aPulledFileGetsTheModeThatCpWouldGiveIt() throws Exception {
    host.start("unprivileged: 1");
    host.inside("echo key >/key; chmod 600 /key; echo tool >/tool; chmod 6777 /tool");
    assertThat(pull("/key", "key", Optional.empty())).isEqualTo("600");
    assertThat(pull("/tool", "tool", Optional.empty())).isEqualTo("750");
    assertThat(pull("/key", "key", Optional.of("0640"))).isEqualTo("640");

    Files.setAttribute(dir.resolve("key"), "unix:gid", 44);
    assertThat(pull("/tool", "key", Optional.empty())).isEqualTo("640");
    assertThat(Files.getAttribute(dir.resolve("key"), "unix:gid")).isEqualTo(44);
    assertThat(dir.resolve("key")).hasContent("tool");
  }

  @Test
  void aPushedFileGetsTheModeOfItsSourceUnlessItExists() throws Exception {
    host.start("unprivileged: 1");
    host.inside("touch /old; chmod 640 /old");
    Path source = Files.createTempFile(dir, "private", "");
    for (String path : List.of("/new", "/old")) {
      host.containers.files().push(CT, source, path, ContainerFiles.Attributes.DEFAULT);
    }
    Files.setAttribute(source, "unix:mode", 04775);
    host.containers.files().push(CT, source, "/program", ContainerFiles.Attributes.DEFAULT);
    assertThat(host.inside("stat -c %a /new /old /program")).isEqualTo("600\n640\n755");
  }

  /** Returns the copy's mode. */
  private String pull(String path, String name, Optional<String> mode) throws Exception {
    var attributes = new ContainerFiles.Attributes(Optional.empty(), Optional.empty(), mode);
    host.containers.files().pull(CT, path, dir.resolve(name), attributes, 027);
    return Integer.toOctalString((int) Files.getAttribute(dir.resolve(name), "unix:mode") & 07777);
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void filesAreCopiedWithinTheContainersRoot() throws Exception {
    host.start("unprivileged: 1", "arch: i386");
    ContainerFiles files = host.containers.files();
    Path source = Files.writeString(dir.resolve("source"), "text");
    var attributes =
        new ContainerFiles.Attributes(Optional.of("root"), Optional.of("44"), Optional.of("0640"));
    files.push(CT, source, "/tmp/a $file %n", attributes);
    assertThat(host.inside("stat -c '%u %g %a' '/tmp/a $file %n'")).isEqualTo("0 44 640");
    files.pull(CT, "/tmp/a $file %n", dir.resolve("copy"), ContainerFiles.Attributes.DEFAULT, 022);
    assertThat(dir.resolve("copy")).hasContent("text");

    assertThatThrownBy(() -> files.push(CT, source, "/tmp/two\nlines", attributes))
        .hasMessageContaining("control character");

    host.inside("ln -s " + source + " /link");
    assertThatThrownBy(() ->
            files.pull(CT, "/link", dir.resolve("leak"), ContainerFiles.Attributes.DEFAULT, 022))
        .hasMessageContaining("no such regular file");
    assertThat(dir).isDirectoryNotContaining("glob:**/leak*");
    assertThatThrownBy(() ->
            files.push(
                CT, dir.resolve("pve/storage.cfg"), "/link", ContainerFiles.Attributes.DEFAULT))
        .isInstanceOf(IOException.class);
    assertThat(source).hasContent("text");

    host.inside("mkdir -p " + dir + "; ln -s ../../../../../../.." + dir + " /up");
    files.push(CT, source, "/up/pushed", ContainerFiles.Attributes.DEFAULT);
    assertThat(dir.resolve("pushed")).doesNotExist();
    assertThat(host.inside("cat " + dir + "/pushed")).isEqualTo("text");
  }

  /** Types a line on a terminal until the console shows the text. */
  private void assertConsoleShows(String typed, String shown) throws Exception {
    Path screen = dir.resolve("screen");
    String console = String.join(" ", host.containers.commands().consoleOfDaemon(CT));
    Process terminal =
        new ProcessBuilder("script", "-qfc", console, "/dev/null")
            .redirectErrorStream(true)
            .redirectOutput(screen.toFile())
            .start();
    try (var keyboard = terminal.outputWriter()) {
      await()
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> {
            keyboard.append(typed).append('\n').flush();
            assertThat(screen).content().contains(shown);
          });
    } finally {
      terminal.destroyForcibly();
    }
    host.driver.stop(CT, false, host);
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void eachConsoleModeReachesTheContainer() throws Exception {
    host.start("unprivileged: 1");
    assertConsoleShows("", "CT100 login:");
    host.start("unprivileged: 1", "cmode: console", "entrypoint: /bin/sh");
    assertConsoleShows("echo pid $$", "pid 1");
    host.start("unprivileged: 1", "cmode: shell", "arch: i386");
    assertConsoleShows("uname -m", "i686");
  }
}
