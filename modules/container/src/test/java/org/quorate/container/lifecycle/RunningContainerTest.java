package org.quorate.container.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.container.lifecycle.ContainerHost.CT;
import static org.quorate.container.lifecycle.ContainerHost.LIMIT;
import static org.quorate.container.lifecycle.ContainerHost.NET;
import static org.quorate.container.lifecycle.ContainerHost.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.config.ContainerConfig;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.StartOptions;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.testing.Suite;
import org.quorate.tree.remote.StartGate;

/** The life of a real container, from its start to the cleanup. */
@Tag(Suite.CONTAINERS)
class RunningContainerTest {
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
  void anUnprivilegedContainerRunsWithItsLimitsAndShutsDownRightAfterItsStart() throws Exception {
    host.start(
        "unprivileged: 1",
        "hostname: web",
        "memory: 64",
        "cores: 1",
        NET + ",mtu=1400",
        host.hookScript(""));
    assertThat(host.inside("hostname; cat /etc/hostname; nproc; cat /sys/class/net/eth0/mtu"))
        .isEqualTo("web\nweb\n1\n1400");
    assertThat(host.inside("cat /proc/self/uid_map")).containsPattern("0 +100000 +65536");
    assertThat(Path.of("/sys/class/net/ctbr0/brif/veth100i0")).exists();
    assertThat(Path.of("/sys/class/net/ctbr0/mtu")).hasContent("1500");
    var run = host.driver.list().getFirst().run().orElseThrow();
    assertThat(run.pid()).isEqualTo(host.wiring.run.processes.initPid(CT));
    assertThat(run.memoryBytes()).isBetween(1L, 64L << 20);
    assertThatThrownBy(() -> host.driver.start(CT, StartOptions.DEFAULT, host))
        .hasMessage("CT 100 already running");

    assertThat(host.driver.shutdown(CT, LIMIT, false, false, host)).isTrue();
    host.assertStopped();
    assertThat(host.phases()).hasContent("pre-start\npost-start\npre-stop\npost-stop");
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void liveChangesSurviveARebootFromInside() throws Exception {
    host.start("unprivileged: 1", "memory: 64", "cores: 1");
    ContainerConfig changed =
        host.configure(
            "unprivileged: 1",
            "memory: 2048",
            NET + ",host-managed=1,ip=198.51.100.7/24,gw=198.51.100.1");
    LiveChanges live = host.wiring.run.live;
    live.limits(CT, changed);
    assertThat(live.connect(CT, changed, Optional.empty(), changed.nets().getFirst())).isEmpty();
    assertThat(host.inside("ping -c 1 -W 30 198.51.100.1")).contains("1 packets received");

    ContainerProcesses processes = host.wiring.run.processes;
    long before = processes.initPid(CT);
    ContainerCgroup cgroup = processes.cgroup(CT);
    host.endFromInside("reboot", "-f");
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          assertThat(cgroup.isRunning()).as("runs throughout its reboot").isTrue();
          long now = processes.files(CT).lastInitPid();
          return now != 0 && now != before;
        });
    await()
        .untilAsserted(() ->
            assertThat(host.inside("ping -c 1 -W 30 198.51.100.1")).contains("1 packets received"));
    boolean unified = ContainerCgroup.isUnified(ContainerCgroup.ROOT);
    assertThat(cgroup.read(unified ? "memory.max" : "memory.limit_in_bytes"))
        .contains("2147483648");

    live.disconnect(CT, host.configure("unprivileged: 1"), changed.nets().getFirst());
    assertThat(host.addresses()).noneMatch(address -> address.startsWith("eth0"));
  }

  @Test
  void aRebootAppliesPendingChangesUnlessTheStartWouldFail() throws Exception {
    host.start("unprivileged: 1", "hostname: old");
    host.configure("unprivileged: 1", "[pve:pending]", "net0: name=eth0,bridge=absent0");
    assertThatThrownBy(() -> host.driver.reboot(CT, LIMIT, host))
        .hasMessageContaining("would fail to start again")
        .hasMessageContaining("absent0");
    assertThat(host.inside("hostname")).isEqualTo("old");

    host.configure("unprivileged: 1", "hostname: old", "[pve:pending]", "hostname: new");
    host.driver.reboot(CT, LIMIT, host);
    assertThat(host.inside("hostname")).isEqualTo("new");
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aLaterDaemonCleansUpAfterAPoweroffFromInside() throws Exception {
    host.start(NET, host.hookScript(""));
    host.restartDaemon();
    assertThat(host.driver.runningHere()).containsExactly(CT);
    Semaphore woken = new Semaphore(0);
    try (ChangeWatch watch = new ChangeWatch(woken::release)) {
      assertThat(host.wiring.run.cleanup.isSettled(watch)).isTrue();
      Duration delay = watch.idleDelay(Duration.ZERO);
      host.endFromInside("poweroff", "-f");
      await().until(() -> delay.isZero() || woken.tryAcquire()); // cgroup v1 has no events
      await().until(() -> !host.wiring.run.cleanup.isSettled(watch));
    }
    await()
        .untilAsserted(() -> {
          host.wiring.run.exitWatcher.run();
          assertThat(host.phases()).hasContent("pre-start\npost-start\npost-stop");
        });
    host.assertStopped();
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aFrozenContainerWhoseMonitorWasKilledStillRunsAndCanBeStopped() throws Exception {
    host.start(
        "unprivileged: 1",
        "entrypoint: /bin/sh -c 'exec sleep 600'",
        "lxc.init.uid: 1000",
        "lxc.init.gid: 1000");
    host.driver.pause(CT);
    assertThat(host.driver.status(CT).run().orElseThrow().runState()).isEqualTo("paused");
    assertThatThrownBy(() -> host.inside("true")).hasMessageContaining("pct resume 100");
    ContainerProcesses processes = host.wiring.run.processes;
    ProcessHandle.of(processes.initPid(CT)).orElseThrow().parent().orElseThrow().destroyForcibly();
    await().until(() -> Files.exists(processes.files(CT).run("ended")));
    assertThat(host.driver.running(CT)).isTrue();
    host.driver.stop(CT, false, host);
    Path profiles = Path.of("/sys/kernel/security/apparmor/profiles");
    assertThat(Files.exists(profiles) ? Files.readString(profiles) : "")
        .doesNotContain(dir.toString());
    host.assertStopped();
  }

  @Test
  void aSuspendedContainerIsFrozenUntilItIsResumedOrShutDown() throws Exception {
    host.start("unprivileged: 1");
    host.inside("setsid sh -c 'while [ ! -e /go ]; do :; done; : >/went' >/dev/null 2>&1 &");
    host.driver.pause(CT);
    Files.createFile(host.root().resolve("go"));
    await()
        .during(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(host.root().resolve("went")).doesNotExist());

    host.driver.resume(CT);
    await().until(() -> Files.exists(host.root().resolve("went")));
    assertThat(host.driver.status(CT).run().orElseThrow().runState()).isEqualTo("running");

    host.driver.pause(CT);
    assertThat(host.driver.shutdown(CT, LIMIT, false, false, host)).isTrue();
    host.assertStopped();
  }

  @Test
  void aShutdownDoesNotThawAContainerThatAnotherClusterOwns() throws Exception {
    host.start("unprivileged: 1");
    host.driver.pause(CT);
    host.containers.guards.claims =
        _ -> Optional.of(new StartGate.Closed(true, Message.verbatim("away")));

    assertThatThrownBy(() -> host.driver.shutdown(CT, LIMIT, false, false, host))
        .hasMessageEndingWith("cannot shut down: cannot resume guest " + CT + ": away");
    assertThat(host.driver.status(CT).run().orElseThrow().runState()).isEqualTo("paused");

    assertThat(host.driver.shutdown(CT, LIMIT, true, false, host)).isFalse();
    host.assertStopped();
  }

  @Test
  void aFailedStartShowsTheReasonAndLeavesNothing() throws Exception {
    assertThatThrownBy(() -> host.start("unprivileged: 1", NET, "entrypoint: /missing"))
        .hasMessageContaining("start failed")
        .hasMessageContaining("/missing");
    host.assertStopped();
    assertThatThrownBy(() -> host.start("unprivileged: 1", "lxc.tty.max: many"))
        .hasMessageContaining("lxc.tty.max");
    host.assertStopped();
  }

  @Test
  void aHookScriptCanProvideWhatIsMissingOrPreventTheStart() throws Exception {
    assertThatThrownBy(() -> host.start("unprivileged: 1", host.hookScript("exit 3")))
        .isInstanceOf(Refused.class);
    host.assertStopped();
    Path share = dir.resolve("share");
    host.start(
        "unprivileged: 1",
        "mp0: " + share + ",mp=/share",
        host.hookScript("mkdir -p " + share + "/made"));
    assertThat(host.inside("ls /share")).isEqualTo("made");
  }

  @Test
  void aShutdownThatIsIgnoredFailsOrEndsByForce() throws Exception {
    host.start("unprivileged: 1", "entrypoint: /bin/sleep 600", "lxc.environment.runtime: A=b c");
    assertThat(host.inside("tr '\\0' '\\n' </proc/1/environ")).contains("A=b c");
    assertThatThrownBy(() -> host.driver.shutdown(CT, Duration.ofSeconds(1), false, false, host))
        .hasMessage("CT 100 did not shut down within 1 s: wait longer or stop it");
    assertThat(host.driver.shutdown(CT, Duration.ZERO, true, false, host)).isFalse();
    host.assertStopped();
  }

  @Test
  void aNodeThatLosesQuorumDuringAStartDoesNotKeepTheContainer() throws Exception {
    Path lost = dir.resolve("lost");
    host.quorate = () -> !Files.exists(lost);
    assertThatThrownBy(() -> host.start("unprivileged: 1", host.hookScript("touch " + lost)))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("cannot start CT 100")
        .hasMessageContaining("quorum");
    assertThat(host.root().resolve("etc/hostname"))
        .as("nothing was written to the volume")
        .doesNotExist();

    Path init = host.wiring.run.processes.files(CT).run("init");
    host.quorate = () -> !Files.exists(init);
    assertThatThrownBy(() -> host.start("unprivileged: 1"))
        .hasMessageContaining("was stopped right after its start, because this node lost quorum");
    host.assertStopped();
  }

  @Test
  void aContainerWhoseConfigurationHasMovedIsReportedAndCanBeStopped() throws Exception {
    host.start("unprivileged: 1");
    Path other = Files.createDirectories(dir.resolve("pve/nodes/node2/lxc"));
    Files.move(dir.resolve("pve/nodes/node1/lxc/100.conf"), other.resolve("100.conf"));
    assertThat(host.containers.misplaced().find())
        .containsEntry(CT, Optional.of(new NodeName("node2")));
    host.driver.stop(CT, false, host);
    host.assertStopped();
    assertThatThrownBy(() -> host.driver.start(CT, StartOptions.DEFAULT, host))
        .isInstanceOf(Refused.class);
  }
}
