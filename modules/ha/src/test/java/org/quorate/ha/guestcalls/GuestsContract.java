package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The contract that the LRM relies on, whatever starts and stops guests: job results reflect the
 * actual state, not the reported one. Guests are real processes, managed by a fake {@code qm} or
 * {@code pct}.
 */
abstract class GuestsContract {
  static final NodeName SELF = new NodeName("node1");

  @TempDir Path directory;

  /** The failure reasons reported to the daemon. */
  final List<String> failures = new CopyOnWriteArrayList<>();

  /** The guest; each test has its own, because all tests see each other's processes. */
  private final ServiceId guest;

  private Guests guests;

  GuestsContract(ServiceId guest) {
    this.guest = guest;
  }

  /** The implementation under test, on the files below {@link #etcPve} and {@link #run}. */
  abstract Guests guests() throws IOException;

  Path etcPve() {
    return directory.resolve("pve");
  }

  Path run() {
    return directory.resolve("guests");
  }

  /** Where a running container has a directory. */
  Path groups() {
    return directory.resolve("groups");
  }

  /** Runs as {@code qm} of this node; {@code pct} is beside it. */
  Path qm() {
    return directory.resolve("bin/qm");
  }

  Path config(String node) {
    String kind = guest.type().equals("ct") ? "lxc" : "qemu-server";
    return etcPve().resolve("nodes/" + node + "/" + kind + "/" + guest.name() + ".conf");
  }

  @BeforeEach
  void aGuestThatIsOff() throws IOException {
    for (String node : List.of("node1", "node2")) {
      Files.createDirectories(config(node).getParent());
    }
    Files.createDirectories(etcPve().resolve("ha"));
    Files.createDirectories(run());
    Files.writeString(config("node1"), "memory: 96\n");
    Files.createDirectories(qm().getParent());
    play("qm");
    play("pct");
    guests = guests();
  }

  private void play(String program) throws IOException {
    Path played = directory.resolve("played").resolve(program);
    Files.createDirectories(played.getParent());
    try (InputStream script = GuestsContract.class.getResourceAsStream("qm")) {
      Files.write(played, Objects.requireNonNull(script).readAllBytes());
    }
    Path called = qm().resolveSibling(program);
    Files.writeString(
        called,
        "#!/bin/sh\nexport QM_ETC=%s QM_RUN=%s QM_GROUPS=%s QM_NODE=node1\nexec bash %s \"$@\"\n"
            .formatted(etcPve(), run(), groups(), played));
    Files.setPosixFilePermissions(called, PosixFilePermissions.fromString("rwx------"));
  }

  @AfterEach
  void off() throws IOException {
    if (Files.exists(run().resolve(guest.name() + ".pid"))) {
      ProcessHandle.of(
              Long.parseLong(Files.readString(run().resolve(guest.name() + ".pid")).strip()))
          .ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void aGuestIsStartedAndStopped() throws IOException {
    assertThat(guests.start(guest)).isTrue();
    assertThat(guests.running(Set.of(guest))).containsExactly(guest);
    assertThat(guests.start(guest)).as("it runs already").isTrue();
    assertThat(guests.stop(guest, 5)).isTrue();
    assertThat(guests.running(Set.of(guest))).isEmpty();
    assertThat(guests.stop(guest, 0)).as("it is off already").isTrue();
    assertThat(guests.startUnderWay(guest)).isFalse();
  }

  @Test
  void whatCannotStartIsToldWithItsReason() throws IOException {
    Files.writeString(config("node1"), "args: fails\n");
    assertThat(guests.start(guest)).isFalse();
    assertThat(guests.running(Set.of(guest))).isEmpty();
    assertThat(failures).singleElement().asString().contains("exited with code 1");
  }

  @Test
  void aGuestThatIsOffMovesWithItsConfiguration() {
    assertThat(guests.move(guest, new NodeName("node2"), true)).isTrue();
    assertThat(config("node2")).exists();
    assertThat(config("node1")).doesNotExist();
  }

  @Test
  void aRunningGuestMovesLive() throws IOException {
    assertThat(guests.start(guest)).isTrue();
    assertThat(guests.move(guest, new NodeName("node2"), true)).isTrue();
    assertThat(config("node2")).exists();
    assertThat(guests.running(Set.of(guest))).isEmpty();
  }

  @Test
  void aGuestThatCannotLeaveStaysAsItWas() throws IOException {
    assertThat(guests.start(guest)).isTrue();
    assertThat(guests.move(guest, new NodeName("node9"), true)).isFalse();
    assertThat(config("node1")).exists();
    assertThat(guests.running(Set.of(guest))).containsExactly(guest);
  }
}
