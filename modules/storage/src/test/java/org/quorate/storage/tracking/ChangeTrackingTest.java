package org.quorate.storage.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

class ChangeTrackingTest {
  private static final VmId VM = new VmId(100);

  @TempDir Path pve;

  private static Manifest backup(long time, long epoch, int increments, long fullRead) {
    return new Manifest(
        Manifest.FORMAT,
        "vm/100/" + Instant.ofEpochSecond(time),
        UUID.randomUUID().toString(),
        List.of(),
        Map.of(
            "tracking.scsi0", "" + epoch,
            "increments.scsi0", "" + increments,
            "full-read.scsi0", "" + fullRead),
        "",
        "");
  }

  private static MissedWrite write(long since, long found, long epoch) {
    return new MissedWrite("scsi0", since, found, epoch, "ds", "node1");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the last full read, 1000, 0, 0, 1000, false",
    "an increment after it, 1500, 0, 1, 1000, true",
    "that increment with a clock that was behind, 900, 0, 1, 1000, true",
    "an increment before it, 900, 0, 1, 800, false",
    "a later increment in another datastore, 1500, 0, 3, 800, true",
    "a later full read in another datastore, 1500, 0, 0, 1500, false",
    "an increment of the new epoch, 2000, 7, 1, 2000, false",
    "an increment in the cluster that has the guest later, 900000, 0, 1, 800000, false"
  })
  void whichBackupsAreSuspect(
      String which, long time, long epoch, int increments, long fullRead, boolean suspect) {
    assertThat(write(1000, 2000, 7).affects(backup(time, epoch, increments, fullRead)))
        .isEqualTo(suspect);
  }

  @Test
  void manyMissedWritesKeepTheRecordSmallAndTheFirstBackupsSuspect() throws IOException {
    ChangeTracking tracking = new ChangeTracking(pve);
    for (int i = 1; i <= 30; i++) {
      long since = i * 1_000_000L;
      var unused = tracking.missed(VM, epoch -> write(since, since + 10, epoch));
    }
    tracking.retire(VM);
    assertThat(tracking.read(VM).missed()).hasSize(8);
    assertThat(tracking.read(VM).affecting(backup(1_000_005, 0, 1, 5))).isPresent();
  }

  @Test
  void aResizeConcernsOneDiskAndAResetAll() throws IOException {
    ChangeTracking tracking = new ChangeTracking(pve);
    tracking.resized(VM, "scsi0", VolumeId.parse("store:100/vm-100-disk-0.raw"));
    long resized = tracking.read(VM).epoch("scsi0");
    assertThat(resized).isPositive();
    assertThat(tracking.read(VM).generation("guest", "scsi1")).isEqualTo("guest");
    tracking.reset(VM);
    assertThat(tracking.read(VM).epoch("scsi0")).isGreaterThan(resized);
    assertThat(tracking.read(VM).generation("guest", "scsi1")).isNotEqualTo("guest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{}", "{\"reset\":1", "{\"reset\":1,\"missed\":[null]}"})
  void aDamagedRecordIsOneReset(String text) throws IOException {
    ChangeTracking tracking = new ChangeTracking(pve);
    tracking.reset(VM);
    long before = tracking.read(VM).epoch("scsi0");
    Files.writeString(pve.resolve("priv/quorate-change-tracking/100"), text);
    assertThat(tracking.read(VM).epoch("scsi0"))
        .isNotIn(0L, before)
        .isEqualTo(tracking.read(VM).epoch("scsi0"));
  }
}
