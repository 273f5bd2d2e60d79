package org.quorate.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.guest.moving.MigrationId;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.testing.property.Size;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.transfer.StreamState;
import org.quorate.vm.transfer.TransferStats;

/** Tests the values that a migration reports and receives. */
class ValuesTest {
  private static final String DATACENTER =
      "migration: secure,network=10.0.0.0/24\nbwlimit: migration=2048,clone=1\n";

  @Test
  void linesReadAsAdministratorsKnowThem() {
    TransferStats transfer = sending(1 << 30, 944.4, 10 << 20);
    assertThat(transfer.line())
        .isEqualTo(
            "migration active, transferred 102.4 MiB of 2.0 GiB VM-state, remaining 1.0 GiB,"
                + " 112.6 MiB/s, about 10 s left");
    assertThat(sending(1 << 30, 944.4, 200 << 20).line())
        .endsWith(" 112.6 MiB/s, dirty rate 200.0 MiB/s");
    assertThat(sending(1 << 30, 0, 0).line()).endsWith("remaining 1.0 GiB, 0.0 B/s");
    assertThat(new TransferStats("completed", "", 50 << 20, 0, 0, 0, 0, 3, 34, 1_000).summary())
        .isEqualTo("average migration speed: 50.0 MiB/s - downtime 34 ms");
    assertThat(transfer.sending()).isEqualTo(StreamState.ACTIVE);
  }

  @Test
  void aRaisedDowntimeLimitIsNotBlamedOnTheGuest() {
    assertThat(sending(1 << 20, 944.4, 0).raisedDowntimeLine(200))
        .isEqualTo(
            "migration has not converged in pass 3 through the VM's memory, raising the downtime"
                + " limit to 200 ms");
  }

  private static TransferStats sending(long remainingBytes, double mbps, long dirtiedBytes) {
    return new TransferStats(
        "active", "", 107_374_182, remainingBytes, 2L << 30, mbps, dirtiedBytes, 3, 0, 1_000);
  }

  @Test
  void theAdministratorsWordComesBeforeTheGuestsAndTheDatacenters() {
    VmConfig plain = VmConfig.empty();
    VmConfig tuned = plain.with("migrate_speed", "10").with("migrate_downtime", "0.5");
    assertThat(MigrationOptions.of(-1, Optional.empty(), plain.values(), ""))
        .isEqualTo(new MigrationOptions(0, 100, Optional.empty()));
    assertThat(MigrationOptions.of(-1, Optional.empty(), plain.values(), DATACENTER))
        .isEqualTo(new MigrationOptions(2048 * 1024, 100, Optional.of("10.0.0.0/24")));
    assertThat(MigrationOptions.of(-1, Optional.empty(), tuned.values(), DATACENTER))
        .isEqualTo(new MigrationOptions(10 << 20, 500, Optional.of("10.0.0.0/24")));
    assertThat(MigrationOptions.of(512, Optional.of("10.1.0.0/16"), tuned.values(), DATACENTER))
        .isEqualTo(new MigrationOptions(512 * 1024, 500, Optional.of("10.1.0.0/16")));
    assertThatThrownBy(() ->
            MigrationOptions.of(-1, Optional.empty(), plain.values(), "bwlimit: migration=fast\n"))
        .isInstanceOf(InvalidInput.class)
        .hasMessage("bwlimit 'fast' is not a number");
  }

  @Test
  void theMemoryIsEncryptedUnlessTheClusterSaysOtherwise() {
    for (String secure :
        List.of("", DATACENTER, "migration: secure\n", "migration: type=secure\n")) {
      assertThat(
              MigrationOptions.of(-1, Optional.empty(), VmConfig.empty().values(), secure)
                  .encrypted())
          .isTrue();
    }
    for (String plain :
        List.of("migration: insecure\n", "migration: network=10.0.0.0/24,type=insecure\n")) {
      MigrationOptions options =
          MigrationOptions.of(-1, Optional.empty(), VmConfig.empty().values(), plain);
      assertThat(options.encrypted()).isFalse();
      assertThat(options.withLocalDisks().sending(true, false).stream().encrypted()).isFalse();
    }
  }

  @Test
  void disksGoWhereTheAdministratorSays() {
    StorageId local = new StorageId("local");
    StorageId slow = new StorageId("slow");
    StorageId fast = new StorageId("fast");
    TargetStorages pairs = TargetStorages.parse("local:fast,slow:local");
    assertThat(pairs.of(local, false)).contains(fast);
    assertThat(pairs.of(slow, true)).as("a shared one, by name").contains(local);
    assertThat(pairs.of(fast, false)).as("not named").contains(fast);
    assertThat(TargetStorages.parse("fast").of(slow, false)).contains(fast);
    assertThat(TargetStorages.parse("fast").of(slow, true)).as("every node sees it").isEmpty();
    assertThat(TargetStorages.parse("1")).isEqualTo(TargetStorages.SAME);
    for (String unclear :
        List.of("", "fast,slow", "1,fast", "local:fast,local:slow", "a b:", ":")) {
      assertThatThrownBy(() -> TargetStorages.parse(unclear)).isInstanceOf(InvalidInput.class);
    }
  }

  @Test
  void aBusyGuestMayStandStillLongerAfterManyRounds() {
    MigrationOptions options = new MigrationOptions(0, 100, Optional.empty());
    assertThat(List.of(0L, 4L, 5L, 10L, 1_000L).stream().map(options::downtimeMs))
        .containsExactly(100, 100, 200, 400, MigrationOptions.DOWNTIME_MAX_MS);
    assertThat(new MigrationOptions(0, 2_000, Optional.empty()).downtimeMs(1_000)).isEqualTo(2_000);
  }

  @Test
  void aMoveIsForetoldByWhatTheGuestChanges() {
    MigrationForecast busy = new MigrationForecast(1 << 30, 50 << 20);
    assertThat(busy.seconds(100 << 20)).hasValue(21);
    assertThat(busy.seconds(1 << 30)).hasValue(2);
    assertThat(busy.seconds(50 << 20)).isEmpty();
  }

  @Test
  void theHardwareIsReadOffTheRunningQemu() {
    List<String> argv =
        List.of("qemu", "-machine", "pc-i440fx-7.2,acpi=off", "-accel", "tcg", "-m", "size=98312k");
    assertThat(RunningHardware.of(argv))
        .isEqualTo(new RunningHardware("pc-i440fx-7.2", false, 98_312));
    assertThatThrownBy(() -> RunningHardware.of(List.of("qemu", "-m", "96")))
        .isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> new RunningHardware("pc", true, 1)).hasMessageContaining("no version");
    assertThatThrownBy(() -> new RunningHardware("pc-i440fx-7.2,x=y", true, 1))
        .isInstanceOf(InvalidInput.class);
  }

  @Property
  void anyCommandLineIsReadOrRefused(@ForAll @Size(max = 8) List<String> words) {
    try {
      assertThat(RunningHardware.of(words).memoryKibibytes()).isPositive();
    } catch (InvalidInput refused) {
      assertThat(refused).hasMessageMatching("(?s).+");
    }
  }

  @Property
  void anyDatacenterTextIsReadOrRefused(@ForAll String text) {
    try {
      assertThat(
              MigrationOptions.of(
                      -1, Optional.empty(), VmConfig.empty().values(), "bwlimit: " + text)
                  .downtimeMs())
          .isEqualTo(100);
    } catch (InvalidInput refused) {
      assertThat(refused).hasMessageMatching("(?s).+");
    }
  }

  @Property
  void anIdIsSixteenHexDigits(@ForAll long random, @ForAll String text) {
    MigrationId id = MigrationId.of(random);
    assertThat(new MigrationId(id.value())).isEqualTo(id);
    if (!text.matches("[0-9a-f]{16}")) {
      assertThatThrownBy(() -> new MigrationId(text)).isInstanceOf(InvalidInput.class);
    }
  }
}
