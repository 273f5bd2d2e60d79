package org.quorate.container.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.container.lifecycle.ContainerHost.CT;
import static org.quorate.container.lifecycle.ContainerHost.LIMIT;
import static org.quorate.container.lifecycle.ContainerHost.NET;
import static org.quorate.container.lifecycle.ContainerHost.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.WiredContainers;
import org.quorate.container.launch.LaunchFiles;
import org.quorate.guest.StartOptions;
import org.quorate.model.Progress;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** The process that starts a container is killed with its process group, and another takes over. */
@Tag(Suite.CONTAINERS)
class KilledDaemonTest {
  /** Starts the container, and stops responding at the phase that the second argument names. */
  static final class Daemon {
    private Daemon() {}

    public static void main(String[] arguments) throws Exception {
      Path dir = Path.of(arguments[0]);

      // The start asks for quorum again when it has mounted the volumes.
      WiredContainers containers =
          ContainerHost.daemon(
              dir, () -> !(arguments[1].equals("mounted") && isMounted(dir)) || hang(dir));
      containers.driver().start(CT, StartOptions.DEFAULT, Progress.SILENT);
      hang(dir);
    }

    private static boolean isMounted(Path dir) {
      try {
        return Files.readString(Path.of("/proc/self/mountinfo")).contains(dir.toString());
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }

    private static boolean hang(Path dir) {
      try {
        Files.createFile(dir.resolve("reached"));
        return System.in.read() >= 0;
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  @TempDir Path dir;
  private ContainerHost host;

  @BeforeEach
  void aStoppedContainer() throws Exception {
    host = new ContainerHost(dir);
    host.install(
        BusyboxTemplate.archive(),
        host.configure("unprivileged: 1", NET + ",ip=198.51.100.7/24", host.hookScript("")));
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    host.close();
  }

  private void killADaemonAt(String phase) throws Exception {
    Process daemon =
        new ProcessBuilder(
                "setsid",
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Daemon.class.getName(),
                dir.toString(),
                phase)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("daemon.log").toFile())
            .start();
    try {
      await().until(() -> Files.exists(dir.resolve("reached")) || !daemon.isAlive());
      assertThat(daemon.isAlive()).as(Files.readString(dir.resolve("daemon.log"))).isTrue();
      run("kill", "-KILL", "--", "-" + daemon.pid());
      daemon.waitFor();
    } finally {
      daemon.destroyForcibly();
    }
  }

  @Test
  void theContainerRunsOnRebootsWithoutADaemonAndIsShutDownByTheNext() throws Exception {
    killADaemonAt("started");
    LaunchFiles files = host.wiring.run.processes.files(CT);
    long before = files.lastInitPid();
    assertThat(host.driver.status(CT).run().orElseThrow().pid()).isEqualTo(before);

    host.endFromInside("reboot", "-f");
    await().until(() -> files.lastInitPid() != 0 && files.lastInitPid() != before);
    await()
        .untilAsserted(() ->
            assertThat(host.inside("ping -c 1 -W 30 198.51.100.1")).contains("1 packets received"));

    assertThat(host.driver.shutdown(CT, LIMIT, false, false, host)).isTrue();
    host.assertStopped();
    assertThat(host.phases()).hasContent("pre-start\npost-start\npre-stop\npost-stop");
  }

  @Test
  void theNextDaemonReleasesWhatAnInterruptedStartHasMounted() throws Exception {
    killADaemonAt("mounted");
    assertThat(host.driver.running(CT)).isFalse();
    assertThat(host.wiring.run.cleanup.mounts().isMounted(CT)).isTrue();
    await()
        .untilAsserted(() -> {
          host.wiring.run.exitWatcher.run();
          host.assertStopped();
        });
    host.driver.start(CT, StartOptions.DEFAULT, host);
    assertThat(host.phases()).hasContent("pre-start\npre-start\npost-start");
  }

  @Test
  void theNextDaemonRunsTheHooksOfAStartThatWasNotCompleted() throws Exception {
    host.driver.start(CT, StartOptions.DEFAULT, host);
    Files.delete(host.wiring.run.processes.paths().runFile(CT, "started"));
    Files.writeString(host.phases(), "pre-start\n");
    host.wiring.run.exitWatcher.run();
    await().untilAsserted(() -> assertThat(host.phases()).hasContent("pre-start\npost-start"));
    host.driver.stop(CT, false, host);
    assertThat(host.phases()).hasContent("pre-start\npost-start\npre-stop\npost-stop");
  }
}
