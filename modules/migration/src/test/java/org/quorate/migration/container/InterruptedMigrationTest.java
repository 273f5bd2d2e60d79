package org.quorate.migration.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.StartOptions;
import org.quorate.guest.moving.Migration;
import org.quorate.migration.arrival.IncomingCopies;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;

/** Whatever fails, one node has the container with its data, and no volume is left over. */
class InterruptedMigrationTest extends ContainerNodes {
  private byte[] content;

  @BeforeEach
  void aContainerWithALocalImage() throws IOException {
    content = image("own", RAW);
    configure("rootfs: own:" + RAW + ",size=1M");
  }

  private void assertOnlyOn(NodeName owner) throws IOException {
    assertSettledOn(owner);
    assertThat(path(owner, "own", RAW)).hasBinaryContent(content);
    assertThat(files(owner, "own")).containsExactly(RAW);
    assertThat(files(owner.equals(NODE1) ? NODE2 : NODE1, "own")).isEmpty();
  }

  /** An error passes the migration's cleanup by, like the end of its daemon. */
  private static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  private void crashAt(String step) {
    hook =
        now -> {
          if (now.equals(step)) {
            throw new Crash();
          }
        };
    assertThatThrownBy(() -> migrate(NODE1, NODE2))
        .satisfiesAnyOf(
            one -> assertThat(one).isInstanceOf(Crash.class),
            one -> assertThat(one).hasRootCauseInstanceOf(Crash.class));
    hook = now -> {};
    restart(NODE1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "before allocate",
        "after allocate",
        "after open",
        "before confirm",
        "after confirm"
      })
  void aCrashBeforeTheRenameIsRolledBack(String step) throws Exception {
    crashAt(step);
    recover(NODE2);
    assertThat(containers(NODE1).config(CT).get("lock")).contains("migrate");

    recover(NODE1);

    assertOnlyOn(NODE1);
    migrate(NODE1, NODE2);
    assertOnlyOn(NODE2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"before arrive", "after arrive"})
  void aCrashAfterTheRenameIsCompletedByEachSide(String step) throws Exception {
    crashAt(step);
    restart(NODE2);

    recover(NODE2);
    assertThat(containers(NODE2).config(CT).get("lock")).isEmpty();
    assertThat(files(NODE1, "own")).containsExactly(RAW);
    recover(NODE1);

    assertOnlyOn(NODE2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"after allocate", "after open", "before confirm", "after confirm"})
  void theTargetFreesItsCopiesAfterTheConnectionWasLost(String step) throws Exception {
    AtomicBoolean lost = new AtomicBoolean();
    hook =
        now -> {
          if (lost.get() || now.equals(step)) {
            lost.set(true);
            throw new IOException("connection reset");
          }
        };

    assertThatThrownBy(() -> migrate(NODE1, NODE2)).hasMessage("connection reset");
    assertThat(files(NODE2, "own")).singleElement().asString().contains("-arriving-");
    hook = now -> {}; // a complete copy is freed only after the source has answered
    recover(NODE2);

    assertOnlyOn(NODE1);
  }

  @Test
  void aTargetThatRestartedDoesNotConfirmWhatItCannotKnow() throws Exception {
    hook =
        now -> {
          if (now.equals("after allocate")) {
            Migration migration =
                IncomingCopies.of(
                        wiring(NODE2)
                            .node
                            .journal
                            .list(containers(NODE2).incoming().kind())
                            .getFirst())
                    .migration();
            restart(NODE2);
            containers(NODE2).incoming().confirm(migration);
          }
        };

    assertThatThrownBy(() -> migrate(NODE1, NODE2))
        .hasMessageContaining("not all volumes have arrived");

    assertOnlyOn(NODE1);
  }

  @Test
  void aCancelledCopyIsRolledBack() throws Exception {
    hook =
        now -> {
          if (now.equals("after open")) {
            Thread.currentThread().interrupt();
          }
        };

    assertThatThrownBy(() -> migrate(NODE1, NODE2)).isInstanceOf(InterruptedException.class);

    assertThat(Thread.interrupted()).isFalse();
    assertOnlyOn(NODE1);
  }

  @Test
  void anIncompleteCopyIsNotAdoptedWhenSomebodyElseMovesTheFile() throws Exception {
    crashAt("after allocate");
    Files.move(file(NODE1), file(NODE2));

    recover(NODE2);
    recover(NODE1);

    assertThat(files(NODE2, "own")).isEmpty();
    assertThat(path(NODE1, "own", RAW)).hasBinaryContent(content);
  }

  private void assertStartIsRefused(String reason) {
    assertThatThrownBy(() ->
            containers(NODE2)
                .driver()
                .start(CT, StartOptions.DEFAULT.withIgnoreLock(true), Progress.SILENT))
        .hasMessageContaining(reason)
        .hasMessageContaining("The original data is on node 'node1' ('own:" + RAW + "')");
  }

  @Test
  void aContainerWithoutItsCopyIsToldWhereItsVolumeIsAndCanGoBack() throws Exception {
    crashAt("after allocate");
    Files.move(file(NODE1), file(NODE2));

    assertStartIsRefused("an incomplete copy is never used");

    Files.move(file(NODE2), file(NODE1));
    recover(NODE1);
    recover(NODE2);
    assertOnlyOn(NODE1);
  }

  @Test
  void aCopyThatTheTargetHasSeenCompleteIsAdoptedWithoutTheSource() throws Exception {
    crashAt("before confirm");
    Files.move(file(NODE1), file(NODE2));

    recover(NODE2);

    assertThat(path(NODE2, "own", RAW)).hasBinaryContent(content);
    assertThat(containers(NODE2).config(CT).get("lock")).isEmpty();
  }

  @Test
  void aCompleteCopyIsKeptButNotUsedWhenTheContainerArrivesUnlocked() throws Exception {
    crashAt("after confirm");
    wiring(NODE1).store.write(CT, containers(NODE1).config(CT).without("lock"));
    Files.move(file(NODE1), file(NODE2));

    recover(NODE2);

    assertStartIsRefused("attach the complete copy");
    assertThat(path(NODE2, "own", files(NODE2, "own").getFirst())).hasBinaryContent(content);
  }

  @Test
  void aCompleteCopyIsKeptWhenTheSourceHasLostTheOriginal() throws Exception {
    crashAt("after confirm");
    wiring(NODE1).store.write(CT, containers(NODE1).config(CT).without("lock"));
    Files.delete(path(NODE1, "own", RAW));

    recover(NODE2);

    assertThat(files(NODE2, "own")).hasSize(1);
    assertThat(path(NODE2, "own", files(NODE2, "own").getFirst())).hasBinaryContent(content);
  }

  @Test
  void theOriginalStaysWhileTheTargetLacksItsCopy() throws Exception {
    crashAt("after arrive");
    Files.delete(path(NODE2, "own", RAW));

    recover(NODE1);

    assertThat(operations(NODE1)).containsExactly("container-departure handing-over");
    assertThat(path(NODE1, "own", RAW)).hasBinaryContent(content);
  }

  /** Without its file system, the cluster's directory is empty and the node has no quorum. */
  @Test
  void nothingIsDecidedWhileTheClusterFileSystemIsAway() throws Exception {
    crashAt("before arrive");
    Path away = Files.move(etcPve().resolve("nodes"), dir.resolve("unmounted"));
    quorate = false;

    recover(NODE1);
    recover(NODE2);

    assertThat(operations(NODE1)).hasSize(1);
    assertThat(files(NODE2, "own")).hasSize(1);
    Files.move(away, etcPve().resolve("nodes"));
    quorate = true;
    recover(NODE1);
    assertOnlyOn(NODE2);
  }

  @Test
  void aContainerThatWasUnlockedMeanwhileStays() throws Exception {
    hook =
        now -> {
          if (now.equals("after confirm")) {
            wiring(NODE1).store.write(CT, containers(NODE1).config(CT).without("lock"));
          }
        };

    assertThatThrownBy(() -> migrate(NODE1, NODE2))
        .hasMessageContaining("was changed during its migration");

    assertOnlyOn(NODE1);
  }
}
