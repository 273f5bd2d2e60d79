package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.containment.writes.WriteRecorder;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.testing.LingeringWriter;
import org.quorate.testing.Patience;

/** Without quorate-api, the HA manager takes the exit of a QEMU for no proof of the VM's end. */
class PendingWritesOfHaGuestsTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final NodeName TARGET = new NodeName("node2");

  @TempDir Path run;
  private final List<String> failures = new ArrayList<>();
  private final List<NodeName> moves = new ArrayList<>();

  private Path pidFile() {
    return run.resolve("100.pid");
  }

  /** Until its child runs sleep, that has the same command line, and the fence would kill both. */
  private LingeringWriter onFile() throws IOException {
    LingeringWriter qemu = LingeringWriter.onFile(pidFile(), run.resolve("disk"));
    ProcessHandle child =
        ProcessHandle.of(qemu.pid()).orElseThrow().children().findAny().orElseThrow();
    await().until(() -> child.info().command().orElse("").endsWith("/sleep"));
    return qemu;
  }

  private GuestProcesses fence() {
    return GuestProcesses.of(run, new ContainerFence.Foreign(run.resolve("lxc")));
  }

  private ApiGuests guests() {
    return new ApiGuests(
        new LocalApi(run.resolve("absent.sock")),
        run,
        new NodeName("node1"),
        run.resolve("nodes"),
        run.resolve("ha-tasks"),
        (sid, why) -> failures.add(why),
        (sid, target) -> moves.add(target));
  }

  @Test
  void theWatchdogStaysArmedForTheWritesOfAQemuThatHadCrashed() throws IOException {
    try (LingeringWriter qemu = LingeringWriter.overTcp(pidFile());
        GuestProcesses fence = fence()) {
      assertThat(guests().attached(Set.of(VM))).as("each round records it").containsExactly(VM);
      qemu.crash();
      assertThat(fence.stop(Set.of(VM), 200)).isFalse();
      assertThat(fence.stop(Set.of(ServiceId.parse("vm:101")), 0)).isTrue();

      qemu.complete();
      await().until(() -> fence.stop(Set.of(VM), 50));
    }
  }

  @Test
  void aKillDiscardsUnsentDataSoTheHostNeedsNoReset() throws IOException {
    try (LingeringWriter qemu = LingeringWriter.overTcp(pidFile());
        GuestProcesses fence = fence()) {
      await().until(() -> fence.stop(Set.of(VM), 50));
      assertThat(qemu.complete()).as("the data arrives after the proof").isFalse();
    }
  }

  @Test
  void aLocalDiskNeedsNoReset() throws IOException {
    try (LingeringWriter qemu = onFile();
        GuestProcesses fence = fence()) {
      await().until(() -> fence.stop(Set.of(VM), 50));
      qemu.awaitExit();
      assertThat(guests().attached(Set.of(VM))).as("but no restart either").containsExactly(VM);
    }
  }

  @Test
  void aQemuWhoseDisksCannotBeRecordedIsKilledButNeverProvenToHaveEnded() throws IOException {
    Files.createSymbolicLink(run.resolve("100.writes"), run.resolve("nowhere"));
    try (LingeringWriter qemu = onFile();
        GuestProcesses fence = fence()) {
      assertThat(fence.stop(Set.of(VM), 50)).isFalse();
      qemu.awaitExit();
      assertThat(fence.stop(Set.of(VM), 50)).isFalse();
    }
  }

  @Test
  void aVmWithPendingWritesIsNeitherStoppedNorMoved() throws IOException {
    try (LingeringWriter qemu = onFile()) {
      new WriteRecorder(run).record(new VmId(100), qemu.pid());
      qemu.crash();
      ApiGuests guests = guests();
      assertThat(guests.running(Set.of(VM))).isEmpty();
      assertThat(guests.attached(Set.of(VM))).containsExactly(VM);

      Thread.currentThread().interrupt(); // ends the wait for the writes
      assertThat(guests.move(VM, TARGET, false)).isFalse();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(moves).isEmpty();
      assertThat(failures).singleElement().asString().contains("may be pending", "reset the node");

      CompletableFuture<Boolean> stop = CompletableFuture.supplyAsync(() -> guests.stop(VM, 0));
      await().during(Duration.ofMillis(300)).until(() -> !stop.isDone());
      qemu.complete();
      assertThat(stop).succeedsWithin(Patience.LIMIT).isEqualTo(true);
      assertThat(guests.move(VM, TARGET, false)).isTrue();
      assertThat(moves).containsExactly(TARGET);
    }
  }

  @Test
  void aQemuThatWaitsForAMigrationIsNotAttached() throws IOException {
    try (LingeringWriter qemu = onFile()) {
      new WriteRecorder(run).record(new VmId(100), qemu.pid());
      Files.createFile(run.resolve("100.incoming"));
      assertThat(guests().attached(Set.of(VM))).isEmpty();
    }
  }

  @Test
  void aStalePidFileRecordsNoOtherVmsDisks() throws IOException {
    try (LingeringWriter other = LingeringWriter.onFile(run.resolve("101.pid"), run.resolve("d"))) {
      Files.writeString(pidFile(), other.pid() + "\n");
      var unused = guests().attached(Set.of(VM));
      Files.delete(pidFile());
      assertThat(guests().attached(Set.of(VM))).isEmpty();
    }
  }

  @Test
  void aRoundOverManyVmsSeesEachChangeAtOnce() throws IOException {
    Set<ServiceId> all = Set.of(VM, ServiceId.parse("vm:101"));
    ApiGuests guests = guests();
    assertThat(guests.attached(all)).isEmpty();
    try (LingeringWriter qemu = onFile()) {
      assertThat(guests.running(all)).containsExactly(VM);
      Files.setLastModifiedTime(pidFile(), FileTime.fromMillis(1000));
      Path mark = Files.createFile(run.resolve("100.incoming"));
      assertThat(guests.running(all)).isEmpty();
      Files.delete(mark);
      assertThat(guests.attached(all)).containsExactly(VM);
      assertThat(guests.running(all)).containsExactly(VM);
      qemu.crash();
      assertThat(guests.running(all)).isEmpty();
      Files.delete(pidFile());
      assertThat(guests.attached(all)).as("its writes are pending").containsExactly(VM);
    }
  }
}
