package org.quorate.backup.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.StoppedGuestsWithBackups;
import org.quorate.backup.WiredBackups;
import org.quorate.datastore.Datastore;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.recovery.Restarts;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.recovery.NextDaemon;

/** A guest's firewall file follows its copies, and ends with it. */
class GuestRulesTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);
  private static final Optional<FileText> RULES = text("[RULES]\r\nIN DROP # é");
  private static final Optional<FileText> LATER = text("[RULES]\n");
  private static final Restores.Request REPLACE =
      new Restores.Request(Optional.empty(), true, false);

  @TempDir Path dir;
  private BackupNode node;

  private static Optional<FileText> text(String text) {
    return Optional.of(FileText.of(text.getBytes(StandardCharsets.ISO_8859_1)));
  }

  private GuestRulesFile rules(VmId vmid) {
    return node.guests.configs().rules(vmid);
  }

  private static GuestClones.Request cloneTo(Optional<NodeName> target) {
    return new GuestClones.Request(
        OTHER,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        target);
  }

  /** The same node, whose daemon runs this before it writes a configuration. */
  private WiredBackups beforeWrite(Uninterruptible.Action step) throws IOException {
    return new StoppedGuestsWithBackups(
            dir,
            (nodes, name) ->
                new VmConfigStore(nodes, name) {
                  @Override
                  public void write(VmId vmid, VmConfig config) throws IOException {
                    try {
                      step.run();
                    } catch (InterruptedException unexpected) {
                      throw new AssertionError(unexpected);
                    }
                    super.write(vmid, config);
                  }
                })
        .guests;
  }

  @BeforeEach
  void aGuestWithRules() throws Exception {
    node = new BackupNode(dir);
    node.guests
        .creation()
        .create(VM, Map.of("net0", "virtio,bridge=vmbr0,firewall=1"), Progress.SILENT);
    rules(VM).set(RULES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theyAreRestoredUnderAnyId(boolean vma) throws Exception {
    Path archive = vma ? node.backUpAsVma(VM, "store", "0", Progress.SILENT) : node.backUp(VM);
    rules(VM).set(LATER);
    for (VmId vmid : List.of(VM, OTHER)) {
      beforeWrite(() -> assertThat(rules(vmid).read()).isEqualTo(RULES))
          .restores()
          .restore(archive, vmid, REPLACE, Progress.SILENT);
      assertThat(rules(vmid).read()).isEqualTo(RULES);
    }
    assertThat(node.wiring.runtime.journal.list(Restores.KIND)).isEmpty();
  }

  @Test
  void theyReturnFromADatastoreBeforeALiveRestoreCanStartTheVm() throws Exception {
    Datastore.create(Files.createDirectory(dir.resolve("ds")));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "\ndatastore: ds\n\tpath " + dir.resolve("ds") + "\n\tcontent backup\n",
        StandardOpenOption.APPEND);
    VmId source = new VmId(102);
    node.guests.creation().create(source, Map.of("virtio0", "store:0.001"), Progress.SILENT);
    rules(source).set(RULES);
    Path backup = node.backUp(source, "ds", Progress.SILENT);
    node.guests
        .liveRestores()
        .begin(backup, OTHER, REPLACE, 0, (_, _) -> {}, GuestPlacement.NONE, Progress.SILENT);
    assertThat(UnfinishedRestore.of(node.guests.config(OTHER).values())).isPresent();
    assertThat(rules(OTHER).read()).isEqualTo(RULES);
  }

  @Test
  void aBackupWithoutRulesLeavesThePresentOnes() throws Exception {
    rules(VM).remove();
    Path archive = node.backUp(VM);
    rules(VM).set(LATER);
    node.restore(archive, VM);
    assertThat(rules(VM).read()).isEqualTo(LATER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIncompleteRestoreIsRolledBack(boolean killed) throws Exception {
    Path archive = node.backUp(VM);
    rules(VM).set(LATER);
    WiredBackups failing =
        beforeWrite(() -> {
          if (killed) {
            throw new Restarts.Crash();
          }
          throw new Refused("no");
        });
    assertThatThrownBy(() -> failing.restores().restore(archive, VM, REPLACE, Progress.SILENT))
        .isInstanceOf(killed ? Restarts.Crash.class : Refused.class);
    assertThat(rules(VM).read()).isEqualTo(killed ? RULES : LATER);
    NextDaemon.recoverOnce(node.wiring.recovery(), (_, _) -> {});
    assertThat(rules(VM).read()).isEqualTo(LATER);
  }

  @Test
  void aCloneHasThemBeforeItIsHandedOver() throws Exception {
    beforeWrite(() -> assertThat(rules(OTHER).read()).isEqualTo(RULES))
        .clones()
        .clone(VM, cloneTo(Optional.of(new NodeName("node2"))), Progress.SILENT);
    assertThat(rules(OTHER).read()).isEqualTo(RULES);
  }

  @Test
  void aKilledCloneLeavesNone() throws Exception {
    WiredBackups dying =
        beforeWrite(() -> {
          throw new Restarts.Crash();
        });
    assertThatThrownBy(() -> dying.clones().clone(VM, cloneTo(Optional.empty()), Progress.SILENT))
        .isInstanceOf(Restarts.Crash.class);
    assertThat(rules(OTHER).read()).isPresent();
    NextDaemon.recoverOnce(node.wiring.recovery(), (_, _) -> {});
    assertThat(rules(OTHER).read()).isEmpty();
  }

  @Test
  void aNewGuestKeepsPreparedRulesAndATakenIdLosesNone() throws Exception {
    rules(OTHER).set(RULES);
    Path lastValid =
        Files.createFile(
            Files.createDirectories(dir.resolve("pve/firewall/last-valid")).resolve("101.json"));
    node.guests.creation().create(OTHER, Map.of(), Progress.SILENT);
    assertThat(rules(OTHER).read()).isEqualTo(RULES);
    assertThat(lastValid).doesNotExist();
    assertThatThrownBy(() -> node.guests.creation().create(VM, Map.of(), Progress.SILENT))
        .isInstanceOf(Refused.class);
    assertThat(rules(VM).read()).isEqualTo(RULES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyNeverReplacesPreparedRules(boolean clone) throws Exception {
    rules(OTHER).set(LATER);
    if (clone) {
      node.guests.clones().clone(VM, cloneTo(Optional.empty()), Progress.SILENT);
    } else {
      node.restore(node.backUp(VM), OTHER);
    }
    assertThat(rules(OTHER).read()).isEqualTo(LATER);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aFailedCreationLeavesWhatItFound(boolean prepared, boolean killed) throws Exception {
    Path archive = node.backUp(VM);
    Optional<FileText> before = prepared ? RULES : Optional.empty();
    rules(OTHER).set(before);
    AtomicBoolean first = new AtomicBoolean(true);
    WiredBackups failing =
        beforeWrite(() -> {
          if (killed) {
            throw new Restarts.Crash();
          }
          if (first.getAndSet(false)) {
            throw new IOException("no");
          }
        });
    assertThatThrownBy(() -> failing.restores().restore(archive, OTHER, REPLACE, Progress.SILENT))
        .isInstanceOf(killed ? Restarts.Crash.class : IOException.class);
    if (killed) {
      NextDaemon.recoverOnce(node.wiring.recovery(), (_, _) -> {});
    }
    assertThat(node.guests.configs().read(OTHER)).isEmpty();
    assertThat(rules(OTHER).read()).isEqualTo(before);
  }
}
