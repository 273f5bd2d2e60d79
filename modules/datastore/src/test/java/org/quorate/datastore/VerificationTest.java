package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.datastore.Samples.DISK;
import static org.quorate.datastore.Samples.KEY;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.chunkFiles;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.digest;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;
import static org.quorate.datastore.Samples.rot;
import static org.quorate.datastore.Samples.stage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** What a verification finds, records and has repaired. */
class VerificationTest {
  @TempDir Path root;
  private Datastore store;

  @BeforeEach
  void twoOfThreeBackupsShareAChunk() throws IOException {
    store = newStore(root, KEY);
    backUp(store, 0, 1, 2, 2);
    backUp(store, 1, 2, 3);
    backUp(store, 2, 4);
  }

  private static Verification.Result verify(Datastore store) throws IOException {
    return Verification.all(store, _ -> {});
  }

  private List<String> states() throws IOException {
    List<String> states = new ArrayList<>();
    for (BackupId id : store.list()) {
      states.add(
          Verification.status(store, id).map(status -> status.state().name()).orElse("none"));
    }
    return states;
  }

  private Path chunk(int number) {
    return store.chunkFile(digest(store, number));
  }

  private void refuse(BackupContents backup) {
    if (backup.id().equals(id(1))) {
      throw new InvalidInput(Message.verbatim("it lacks a disk"));
    }
  }

  @Test
  void aBackupThatARestoreRefusesIsDamagedUntilARestoreAcceptsIt() throws IOException {
    var result = Verification.all(store, this::refuse, _ -> {});
    assertThat(result.damaged())
        .singleElement()
        .satisfies(failure -> assertThat(failure.reason().text()).contains("it lacks a disk"));
    assertThat(states()).containsExactly("OK", "DAMAGED", "OK");

    verify(store);
    assertThat(states()).containsOnly("OK");
  }

  @Test
  void aVerificationByAnEarlierVersionProvesNothingAboutARestore() throws IOException {
    Verification.of(store, List.of(id(0), id(1)), this::refuse, _ -> {});
    Optional<String> ok = store.annotation(id(0), "verification");
    for (BackupId id : store.list()) {
      store.annotate(id, "verification", ok);
    }
    assertThat(states()).containsExactly("OK", "DAMAGED", "none");
  }

  @Test
  void aMissingKeyIsNotTakenForARefusal() throws IOException {
    Datastore keyless = Datastore.open(root, Optional.empty());
    assertThat(Verification.all(keyless, this::refuse, _ -> {}).ok()).isTrue();
    assertThatThrownBy(() -> Verification.requireRestorable(keyless.backup(id(1)), this::refuse))
        .isInstanceOf(InvalidInput.class);
    assertThat(states()).containsOnly("CHECKSUMS_ONLY");
  }

  @Test
  void aBackupIsCheckedAsItWasWrittenAndBeforeItIsListed() throws IOException {
    try (BackupWriter writer = store.begin()) {
      writer.addBlob("a.blob", new byte[] {7});
      RestoreCheck.OfStored check =
          staged -> {
            assertThat(staged.blob("a.blob")).containsExactly(7);
            assertThat(store.list()).hasSize(3);
            staged.blob("b.blob");
          };
      assertThatThrownBy(() -> writer.commit(id(3), check))
          .hasMessageContainingAll("discarded", "b.blob");
    }
    assertThat(store.list()).hasSize(3);
    assertThat(store.writers()).isEmpty();
  }

  @Test
  void eachChunkIsReadOnce() throws IOException {
    List<Path> opened = new ArrayList<>();
    var result =
        verify(
            InterceptedFiles.view(
                store,
                (call, path) -> {
                  if (call == Call.OPEN) {
                    opened.add(path);
                  }
                }));
    assertThat(opened).containsOnlyOnceElementsOf(chunkFiles(store));
    assertThat(states()).containsOnly("OK");
    assertThat(Verification.last(store)).contains(result);
  }

  @Test
  void damageMarksEveryUserAndTheNextBackupRepairsIt() throws IOException {
    Files.delete(chunk(1));
    rot(chunk(2));
    assertThat(Verification.of(store, List.of(id(0)), _ -> {}).damagedChunks()).isEqualTo(2);
    assertThat(states()).containsExactly("DAMAGED", "DAMAGED", "none");
    var result = verify(store);
    assertThat(Verification.last(store)).contains(result);
    collect(store);
    backUp(store, 3, 1, 2);
    assertThat(root.resolve(".damaged")).isEmptyDirectory();
    assertThat(verify(store).ok()).isTrue();
    assertThat(states()).containsOnly("OK");
  }

  @Test
  void damageThatARestoreFindsIsRecordedAndNotReused() throws IOException {
    verify(store);
    rot(chunk(4));

    assertThatThrownBy(() -> assertRestores(store, id(2))).hasMessageContaining("is damaged");

    assertRestores(store, backUp(store, 3, 4));
    assertThat(states()).containsExactly("OK", "OK", "DAMAGED", "none");
    assertThat(verify(store).ok()).isTrue();
  }

  @Test
  void aRestoreRecordsNothingInAForeignDatastore() throws IOException {
    rot(chunk(4));
    Files.delete(root.resolve(".quorate-datastore"));
    Datastore foreign = Datastore.open(root, KEY);

    assertThatThrownBy(() -> assertRestores(foreign, id(2))).hasMessageContaining("is damaged");

    assertThat(root.resolve(".damaged")).doesNotExist();
    assertThat(foreign.directory(id(2)).resolve(".verification")).doesNotExist();
  }

  @Test
  void aRunningBackupDoesNotCommitAChunkThatWasFoundDamaged() throws IOException {
    try (BackupWriter writer = store.begin()) {
      stage(writer, 2);
      Files.copy(chunk(3), chunk(2), StandardCopyOption.REPLACE_EXISTING);
      verify(store);
      assertThatThrownBy(() -> writer.commit(id(3))).hasMessageContaining("Run the backup again");
    }
    assertThat(store.contains(id(3))).isFalse();
  }

  @Test
  void withoutTheKeyOnlyCrcsAreCheckedAndNoVerdictIsLifted() throws IOException {
    Datastore keyless = Datastore.open(root, Optional.empty());
    rot(chunk(4));
    Files.copy(chunk(3), chunk(1), StandardCopyOption.REPLACE_EXISTING);
    assertThat(verify(keyless).checksumsOnly()).isEqualTo(2);
    assertThat(states()).containsExactly("CHECKSUMS_ONLY", "CHECKSUMS_ONLY", "DAMAGED");
    verify(store);
    verify(keyless);
    assertThat(states()).containsExactly("DAMAGED", "CHECKSUMS_ONLY", "DAMAGED");
  }

  @Test
  void anIoErrorIsNotDamageButTheNextBackupReplacesTheChunk() throws IOException {
    Path unreadable = chunk(2);
    var result =
        verify(
            InterceptedFiles.view(
                store,
                (_, path) -> {
                  if (path.equals(unreadable)) {
                    throw new IOException("Input/output error");
                  }
                }));
    assertThat(result.unreadable()).hasSize(2);
    assertThat(result.ok()).isFalse();
    assertThat(states()).containsExactly("none", "none", "OK");
    try (BackupWriter writer = store.begin()) {
      Samples.stage(writer, 2);
      assertThat(writer.storedBytes()).isPositive();
    }
    assertThat(store.chunks().damaged()).isEmpty();
  }

  @Test
  void aChunkThatReadsWellAgainLosesItsMarker() throws IOException {
    rot(chunk(2));
    verify(store);
    rot(chunk(2));
    assertThat(verify(store).ok()).isTrue();
    assertThat(store.chunks().damaged()).isEmpty();
  }

  @Test
  void aDamagedManifestOrIndexHarmsNoOtherBackup() throws IOException {
    Files.delete(store.directory(id(0)).resolve(Manifest.FILE));
    rot(store.directory(id(2)).resolve(DISK));
    verify(store);
    assertThat(states()).containsExactly("DAMAGED", "OK", "DAMAGED");
  }

  @Test
  void anUnreadableRecordCountsAsNone() throws IOException {
    for (String text : List.of("", "null", "{}", "[1]", "{\"state\":\"new\"}", "{\"time\":")) {
      store.annotate(id(0), "verification", Optional.of(text));
      assertThat(Verification.status(store, id(0))).as(text).isEmpty();
    }
  }
}
