package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.guest.moving.Migration;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.Refused;
import org.quorate.testing.Suite;
import org.quorate.vm.qemu.RunningHardware;

/** The target may be asked to resume a guest that still runs on its source. */
@Tag(Suite.GUESTS)
class EarlyResumeTest extends TwoNodes {
  private void beforeTheStream(Consumer<Migration> action) {
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public StreamAddress prepare(
              Migration migration, RunningHardware hardware, StreamOptions options)
              throws IOException {
            StreamAddress address = super.prepare(migration, hardware, options);
            action.accept(migration);
            return address;
          }
        });
  }

  private void askTooEarly(Migration migration) {
    TargetNode target = new Direct(destination);
    assertThatThrownBy(() -> target.resume(migration))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not belong to this node yet");
  }

  @Test
  void aRequestThatCameTooEarlyDoesNotHinderTheMigration() throws Exception {
    beforeTheStream(this::askTooEarly);

    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);

    assertThat(state(destination)).isEqualTo("running");
    assertThat(source.driver().running(VM)).isFalse();
  }

  @Test
  void aRequestOfAFailedSourceDoesNotReturnARecoveredGuestToIt() throws Exception {
    Path left = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Path recovered = dir.resolve("pve/nodes/node2/qemu-server/100.conf");
    List<TargetNode.Resumption> answers = new ArrayList<>();
    beforeTheStream(migration -> {
      try {
        Files.writeString(left, Files.readString(left).replace("lock: migrate\n", ""));
        Files.move(left, recovered);
        answers.add(new Direct(destination).resume(migration));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
      throw new Refused("the source has failed");
    });

    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("the source has failed");

    assertThat(answers).containsExactly(TargetNode.Resumption.NOTHING);
    assertThat(recovered).exists();
    assertThat(destination.driver().running(VM)).isFalse();
  }

  @Test
  void aGuestThatIsRecoveredWhileARequestWaitsWithoutAQemuStaysHere() {
    Path left = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Path recovered = dir.resolve("pve/nodes/node2/qemu-server/100.conf");
    List<TargetNode.Resumption> answers = new ArrayList<>();
    beforeTheStream(migration -> {
      assertThatCode(
              () -> {
                String pid = Files.readString(dir.resolve("run2/qemu-server/100.pid")).strip();
                ProcessHandle qemu = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
                qemu.destroyForcibly();
                await().atMost(LIMIT).until(() -> !qemu.isAlive());
                Files.writeString(left, Files.readString(left).replace("lock: migrate\n", ""));
                FutureTask<TargetNode.Resumption> request =
                    new FutureTask<>(() -> new Direct(destination).resume(migration));
                Thread asking = Thread.ofPlatform().start(request);
                await().atMost(LIMIT).until(() -> waitsForTheFile(asking));
                Files.move(left, recovered);
                answers.add(request.get());
              })
          .doesNotThrowAnyException();
      throw new Refused("the source has failed");
    });

    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("the source has failed");

    assertThat(answers).containsExactly(TargetNode.Resumption.NOTHING);
    assertThat(recovered).exists();
  }

  private static boolean waitsForTheFile(Thread thread) {
    return Stream.of(thread.getStackTrace()).anyMatch(call -> call.getMethodName().equals("given"));
  }

  @Test
  void noRequestResumesAGuestWhoseSourceDoesNotCommit() throws Exception {
    beforeTheStream(this::askTooEarly);
    way.set(new Disturbed(way.get(), () -> quorate = false, () -> {}));

    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("stays on this node");

    quorate = true;
    assertThat(state(source)).isEqualTo("running");
    assertThat(destination.driver().running(VM)).isFalse();
  }
}
