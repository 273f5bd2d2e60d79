package org.quorate.backup.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.backup.StoppedGuestsWithBackups;
import org.quorate.backup.WiredBackups;
import org.quorate.guest.restore.GuestConfigRestore;
import org.quorate.model.GuestType;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.restore.RestoreMode;
import org.quorate.tree.restore.SavedGuest;
import org.quorate.vm.StoppedGuests;

class GuestConfigRestoreTest {
  private static final VmId ID = VmId.parse("100");
  private static final String OLD = "store:100/vm-100-disk-0.raw";
  private static final String NEW = "other:100/vm-100-disk-0.raw";

  @TempDir Path dir;
  private GuestType type;
  private GuestConfigRestore<?> restores;
  private Path file;
  private String key;

  private void given(GuestType guestType, String... storages) throws IOException {
    WiredBackups guests = new StoppedGuestsWithBackups(dir).guests;
    type = guestType;
    restores =
        type == GuestType.VM
            ? guests.restores().configuration()
            : guests.containers().restores().configuration();
    key = type == GuestType.VM ? "scsi0: " : "rootfs: ";
    file = dir.resolve("pve").resolve(type.configPath(StoppedGuests.NODE, ID));
    guests.configs().makeDirectory();
    for (String storage : storages) {
      Files.write(
          Files.createDirectories(dir.resolve(storage + "/images/100"))
              .resolve("vm-100-disk-0.raw"),
          new byte[512]);
    }
  }

  private String restore(String saved, boolean force) throws Exception {
    return restores
        .restore(
            new SavedGuest(type, ID, saved),
            Files.exists(file),
            new RestoreMode(false, force, false))
        .notes()
        .toString();
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void movedDisksAndNewSnapshotsStay(GuestType any) throws Exception {
    given(any, "store", "other");
    String disks = "parent: s\n" + key + NEW + "\nunused0: " + OLD + "\n\n[s]\n" + key + NEW + "\n";
    Files.writeString(file, "memory: 64\n" + disks);
    String saved = "lock: backup\nmemory: 32\n" + key + OLD + "\n";
    assertThat(restore(saved, false)).contains("stay as they are");
    assertThat(file).hasContent("memory: 32\n" + disks);
    assertThat(restores.traces(new SavedGuest(type, ID, saved)).others()).containsExactly(NEW);
    assertThat(restore(saved, true)).contains("no longer uses '" + NEW);
    assertThat(file).hasContent("memory: 32\n" + key + OLD);
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void aDeletedGuestNeedsItsVolumesForItself(GuestType any) throws Exception {
    given(any, "store");
    assertThatThrownBy(() -> restore(key + NEW, false))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("other");
    Path other = Files.writeString(file.resolveSibling("101.conf"), key + OLD);
    assertThatThrownBy(() -> restore(key + OLD, false)).hasMessageContaining("in use as");
    Files.delete(other);
    assertThat(
            restore("lock: suspended\nvmstate: store:100/vm-100-state-s.raw\n" + key + OLD, false))
        .contains("hibernated");
    assertThat(file).hasContent(key + OLD);
  }

  @Test
  void aLockedGuestAndAnotherGuestAreLeftAlone() throws Exception {
    given(GuestType.VM);
    Files.writeString(file, "lock: migrate\n");
    assertThatThrownBy(() -> restore("memory: 32\n", true)).hasMessageContaining("locked");
    Files.writeString(file, "smbios1: uuid=aa\n");
    assertThatThrownBy(() -> restore("smbios1: uuid=bb\n", false))
        .hasMessageContaining("another guest");
  }

  @Test
  void aSuccessorWithTheSameHostNameIsAnotherGuest() throws Exception {
    given(GuestType.CONTAINER);
    GuestIdentities identities = new GuestIdentities(dir.resolve("pve"));
    String web = "hostname: web\nmemory: %d\nnet0: name=eth0,hwaddr=BC:24:11:00:00:0%d\n";
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, web.formatted(32, 1));
    GuestUid former = identities.require(ID);
    identities.remove(ID, () -> Files.delete(file));
    Files.writeString(file, web.formatted(64, 2));
    identities.created(ID);

    assertThatThrownBy(() -> restore(web.formatted(32, 1), false))
        .hasMessageContaining("another guest");
    restore(web.formatted(128, 3), false); // an address that no other guest has had
    assertThat(file).hasContent(web.formatted(128, 3));

    restore(web.formatted(32, 1), true);
    assertThat(identities.require(ID)).isEqualTo(former);
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void theHistoryRestoresAGuestWithAMissingVolumeUnlessAnotherNamesIt(GuestType any)
      throws Exception {
    given(any, "store");
    SavedGuest saved = new SavedGuest(type, ID, key + NEW);
    RestoreMode undo = new RestoreMode(false, false, true);
    Path other = Files.writeString(file.resolveSibling("101.conf"), key + NEW);
    assertThatThrownBy(() -> restores.restore(saved, false, undo))
        .hasMessageContaining("in use as");
    Files.delete(other);
    assertThat(restores.restore(saved, false, undo).notes())
        .singleElement()
        .asString()
        .startsWith(key);
    assertThat(file).hasContent(key + NEW);
  }
}
