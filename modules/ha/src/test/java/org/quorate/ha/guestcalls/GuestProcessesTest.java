package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.ServiceId;
import org.quorate.testing.Patience;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Real local processes that look like guests are killed, and only the intended ones. */
class GuestProcessesTest {
  private static final ServiceId VM = ServiceId.parse("vm:987654");
  private static final ServiceId OTHER = ServiceId.parse("vm:987655");
  private static final ServiceId CONTAINER = ServiceId.parse("ct:200");

  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void end() {
    started.forEach(Process::destroyForcibly);
  }

  /** A process with the relevant /proc entries of the guest's QEMU. */
  private Process qemu(ServiceId guest) throws IOException {
    return qemu(directory.resolve(guest.name() + ".pid"));
  }

  private Process qemu(Path file) throws IOException {
    Process process =
        new ProcessBuilder("sh", "-c", "while :; do sleep 60; done", "-pidfile", file.toString())
            .start();
    started.add(process);
    Files.writeString(file, process.pid() + "\n");
    // The kernel shows the new command line a moment after the program began.
    Path line = Path.of("/proc/" + process.pid() + "/cmdline");
    await().until(() -> Files.readString(line).contains(file.toString()));
    return process;
  }

  private GuestProcesses processes() {
    return new GuestProcesses(
        directory, Path.of("/proc"), new ContainerFence.Foreign(directory.resolve("lxc")));
  }

  @Test
  void theGuestsAreProvenGoneAndOthersLive() throws IOException {
    Process meant = qemu(VM);
    Process other = qemu(OTHER);
    GuestProcesses processes = processes();
    await().until(() -> processes.stop(Set.of(VM), 50));
    assertThat(meant.onExit()).succeedsWithin(Patience.LIMIT);
    assertThat(other.isAlive()).isTrue();
  }

  @Test
  void aGuestIsFoundWithoutItsPidFile() throws IOException {
    Process meant = qemu(VM);
    Files.delete(directory.resolve("987654.pid"));
    GuestProcesses processes = processes();
    await().until(() -> processes.stop(Set.of(VM), 50));
    assertThat(meant.onExit()).succeedsWithin(Patience.LIMIT);
  }

  @Test
  void aPidFileThatNamesAnotherProcessEndsNobody() throws IOException {
    Process other = qemu(OTHER);
    Files.writeString(directory.resolve("987654.pid"), other.pid() + "\n");
    assertThat(processes().stop(Set.of(VM), 0)).isTrue();
    assertThat(other.isAlive()).isTrue();
  }

  @Test
  void aGuestOfTheSameNumberElsewhereIsNotThisNodes() throws IOException {
    Path elsewhere = Files.createDirectories(directory.resolve("another"));
    Process other = qemu(elsewhere.resolve("987654.pid"));
    assertThat(processes().stop(Set.of(VM), 0)).isTrue();
    assertThat(other.isAlive()).isTrue();
  }

  @Test
  void whereNothingRunsThereIsNothingToProve() {
    assertThat(processes().stop(Set.of(VM, OTHER, CONTAINER), 0)).isTrue();
  }

  @Test
  void aContainerIsNeverProvenGone() throws IOException {
    Files.createDirectories(directory.resolve("lxc/200"));
    assertThat(processes().stop(Set.of(CONTAINER), 0)).isFalse();
  }

  @Test
  void theGuestStandsInItsPidFilesName() {
    GuestProcesses processes =
        GuestProcesses.of(
            Path.of("/run/qemu-server"), new ContainerFence.Foreign(directory.resolve("lxc")));
    assertThat(processes.vmid(List.of("kvm", "-pidfile", "/run/qemu-server/100.pid")))
        .contains("100");
    assertThat(processes.vmid(List.of("kvm", "-pidfile", "/var/run/qemu-server/100.pid")))
        .contains("100");
    assertThat(processes.vmid(List.of("kvm", "-pidfile", "/tmp/100.pid"))).isEmpty();
    assertThat(processes.vmid(List.of("kvm", "-pidfile"))).isEmpty();
    assertThat(processes.vmid(List.of("kvm", "-pidfile", "/run/qemu-server/x.pid"))).isEmpty();
  }

  @Property(tries = 200)
  void anyCommandLineIsReadOrNobodys(@ForAll List<String> words, @ForAll String file) {
    List<String> line = new ArrayList<>(words);
    line.add("-pidfile");
    line.add("/run/qemu-server/" + file);
    GuestProcesses processes =
        GuestProcesses.of(
            Path.of("/run/qemu-server"), new ContainerFence.Foreign(directory.resolve("lxc")));
    assertThat(processes.vmid(line).orElse("100")).matches("[1-9][0-9]{2,8}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"proc/42/cmdline", "proc/42/stat", "987654.pid"})
  void aGuestIsNotProvenGoneWhileAFileCannotBeRead(String file) throws IOException {
    Path proc = directory.resolve("proc");
    Files.createDirectories(proc.resolve("42"));
    Files.writeString(directory.resolve("987654.pid"), "42\n");
    GuestProcesses processes =
        new GuestProcesses(directory, proc, new ContainerFence.Foreign(directory.resolve("lxc")));
    RunningGuests running = new RunningGuests(directory, proc);
    assertThat(processes.stop(Set.of(VM), 0)).isTrue();
    assertThat(running.mayWrite(VM)).isFalse();

    Files.deleteIfExists(directory.resolve(file));
    Files.createDirectory(directory.resolve(file));
    assertThat(processes.stop(Set.of(VM), 0)).isFalse();
    assertThat(running.mayWrite(VM)).isTrue();
    assertThat(running.awaitWrites(VM)).isPresent();
  }
}
