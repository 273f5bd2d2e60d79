package org.quorate.backup.vm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.filerestore.BackupBrowser;
import org.quorate.backup.scratch.ScratchSpace;
import org.quorate.backup.verify.RestoreChecks;
import org.quorate.blocks.FailingTargets;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.Verification;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/** Each reader accepts what the product has written, for every kind of drive and every format. */
@Tag(Suite.DATASTORE)
class VmRoundTripTest {
  private static final VmId VM = new VmId(900_571);
  private static final VmId COPY = new VmId(900_572);
  private static final String SMALL = "store:0.002";
  private static final Restores.Request REPLACE =
      new Restores.Request(Optional.empty(), true, false);

  private enum Format {
    TAR,
    VMA,
    COMPRESSED_VMA,
    DATASTORE
  }

  @TempDir Path dir;
  private BackupNode node;
  private Datastore store;

  /** The content of the disks that a backup must have, by option. */
  private final SortedMap<String, byte[]> disks = new TreeMap<>();

  @BeforeEach
  void aNodeWithADatastore() throws Exception {
    node = new BackupNode(dir);
    Path root = Files.createDirectories(dir.resolve("ds"));
    Datastore.create(root);
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "\ndatastore: ds\n\tpath " + root + "\n",
        StandardOpenOption.APPEND);
    store = Datastore.open(root, Optional.empty());
  }

  @AfterEach
  void nothingRuns() throws Exception {
    for (VmId vmid : List.of(VM, COPY)) {
      node.wiring.runtime.processes.kill(vmid);
    }
    node.guests.liveRestores().close();
  }

  private void create(Map<String, String> options) throws Exception {
    Map<String, String> all = new HashMap<>(options);
    all.putAll(Map.of("memory", "64", "vga", "none", "freeze", "1"));
    node.guests.creation().create(VM, all, Progress.SILENT);
    int pattern = 1;
    for (Drive drive : Drive.seen(node.guests.config(VM).values())) {
      if (!drive.cdrom()) {
        node.io(VM, drive.key(), "write -P " + pattern++ + " 4k 1M");
      }
    }
  }

  private void set(Map<String, String> options) throws Exception {
    node.guests.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
  }

  private Path configFile() {
    return dir.resolve("pve/nodes/node1/qemu-server/" + VM + ".conf");
  }

  private void createWithEveryDrive() throws Exception {
    Files.write(
        Files.createDirectories(dir.resolve("store/template/iso")).resolve("a.iso"),
        new byte[2048]);
    create(
        Map.ofEntries(
            Map.entry("bios", "ovmf"),
            Map.entry("efidisk0", "store:1,efitype=4m,format=qcow2"),
            Map.entry("tpmstate0", "store:1,version=v2.0"),
            Map.entry("ide0", SMALL + ",format=raw"),
            Map.entry("ide1", "none,media=cdrom"),
            Map.entry("ide2", "store:cloudinit"),
            Map.entry("ide3", "store:iso/a.iso,media=cdrom"),
            Map.entry("sata5", "other:0.002,format=qcow2"),
            Map.entry("scsi0", SMALL + ",format=raw,ro=1"),
            Map.entry("scsi1", SMALL + ",backup=0"),
            Map.entry("scsi2", SMALL),
            Map.entry("scsi3", SMALL + ",format=raw,snapshot=1"),
            Map.entry("scsi30", SMALL + ",format=raw,shared=1"),
            Map.entry("virtio15", SMALL + ",format=raw")));
    node.wiring.runtime.store.write(
        VM, node.guests.config(VM).with("unused0", "" + node.volume(VM, "scsi2")).without("scsi2"));
    fill("virtio15", (4 << 20) + 512);
  }

  /** Gives a raw disk another size, with data up to its end. */
  private void fill(String key, int bytes) throws Exception {
    byte[] content = new byte[bytes];
    new Random(bytes).nextBytes(content);
    Files.write(node.file(VM, key), content);
  }

  private byte[] content(VmId vmid, String key) throws Exception {
    Path raw = dir.resolve("content.raw");
    String format = DirectoryLayout.format(node.volume(vmid, key)).word();
    FailingTargets.run(
        "qemu-img", "convert", "-U", "-f", format, "" + node.file(vmid, key), raw.toString());
    return Files.readAllBytes(raw);
  }

  private void expect(String... keys) throws Exception {
    for (String key : keys) {
      disks.put(key, content(VM, key));
    }
  }

  private Path backUp(Format format) throws Exception {
    return switch (format) {
      case TAR -> node.backUp(VM);
      case VMA -> node.backUpAsVma(VM, "store", "0", Progress.SILENT);
      case COMPRESSED_VMA -> node.backUpAsVma(VM, "store", "zstd", Progress.SILENT);
      case DATASTORE -> node.backUp(VM, "ds", Progress.SILENT);
    };
  }

  private void requireRestored(String how) throws Exception {
    assertThat(Drive.in(node.guests.config(COPY).values()))
        .filteredOn(drive -> !drive.cdrom())
        .extracting(Drive::key)
        .as(how)
        .containsExactlyInAnyOrderElementsOf(disks.keySet());
    for (Map.Entry<String, byte[]> disk : disks.entrySet()) {
      byte[] restored = content(COPY, disk.getKey());
      // A storage may round the size up.
      byte[] expected =
          Arrays.copyOf(disk.getValue(), Math.max(restored.length, disk.getValue().length));
      assertThat(Arrays.mismatch(restored, expected)).as(how + ", " + disk.getKey()).isEqualTo(-1);
    }
  }

  /** Verifies, restores, exports and restores live. Returns the restored configurations. */
  private List<VmConfig> readInEachWay(Path backup, String how) throws Exception {
    node.restore(backup, COPY);
    requireRestored(how);
    List<VmConfig> restored = new ArrayList<>(List.of(node.guests.config(COPY)));
    node.guests.driver().destroy(COPY, true, false, Progress.SILENT);
    if (Files.isRegularFile(backup)) {
      RestoreChecks.verify(backup, Progress.SILENT);
      return restored;
    }
    assertThat(Verification.all(store, RestoreChecks::run, _ -> {}).damaged()).isEmpty();
    try (BackupExport export =
        BackupExport.start(store.backup(store.list().getLast()), dir.resolve("nbd"))) {
      assertThat(export.keys()).containsExactlyElementsOf(disks.keySet());
      for (String key : export.keys()) {
        Path expected = Files.write(dir.resolve("expected"), disks.get(key));
        assertThat(
                FailingTargets.run(
                    "qemu-img",
                    "compare",
                    "-f",
                    "raw",
                    "-F",
                    "raw",
                    export.uri(key),
                    "" + expected))
            .contains("identical");
      }
    }
    node.guests
        .liveRestores()
        .begin(backup, COPY, REPLACE, 0, (_, _) -> {}, GuestPlacement.NONE, Progress.SILENT);
    node.guests.liveRestores().follow(COPY, Progress.SILENT);
    requireRestored(how + ", live");
    restored.add(node.guests.config(COPY));
    node.guests.driver().destroy(COPY, true, false, Progress.SILENT);
    return restored;
  }

  private List<VmConfig> roundTrips() throws Exception {
    List<VmConfig> restored = new ArrayList<>();
    for (Format format : Format.values()) {
      restored.addAll(readInEachWay(backUp(format), format.name()));
    }
    return restored;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyKindOfDrive(boolean running) throws Exception {
    createWithEveryDrive();
    if (running) {
      node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    } else {
      node.io(VM, "tpmstate0", "write -P 99 0 4k");
    }
    expect("efidisk0", "tpmstate0", "ide0", "sata5", "scsi0", "scsi3", "scsi30", "virtio15");

    assertThat(roundTrips())
        .allSatisfy(config ->
            assertThat(config.text())
                .contains("vm-" + COPY + "-cloudinit", "ide1: none", "ide3: store:iso/a.iso")
                .doesNotContain("unused", "vm-" + VM));
  }

  @Test
  @Tag(Suite.SMOKE)
  void aVmWithATpmRunsDuringItsLiveRestore() throws Exception {
    createWithEveryDrive();
    expect("ide0", "sata5", "scsi0", "scsi3", "scsi30", "virtio15", "efidisk0");
    node.guests
        .liveRestores()
        .begin(
            backUp(Format.DATASTORE),
            COPY,
            REPLACE,
            0,
            (_, _) -> {},
            GuestPlacement.NONE,
            Progress.SILENT);
    node.guests.driver().start(COPY, StartOptions.DEFAULT, Progress.SILENT);
    node.guests.liveRestores().follow(COPY, Progress.SILENT);
    node.guests.driver().stop(COPY, true, Progress.SILENT);

    disks.put("tpmstate0", content(COPY, "tpmstate0")); // swtpm has written to it
    requireRestored("running");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 512, 65_537})
  void aDiskOfAnySize(int bytes) throws Exception {
    create(Map.of("scsi0", SMALL + ",format=raw"));
    fill("scsi0", bytes);
    expect("scsi0");
    roundTrips();
  }

  /** QEMU takes a sparse file for one with blocks of 4 KiB, and then refuses to write to it. */
  @Test
  void aVmStartsFromAnUnalignedDiskThatBeginsWithZeros() throws Exception {
    create(Map.of("scsi0", SMALL + ",format=raw"));
    Files.write(node.file(VM, "scsi0"), new byte[(1 << 20) + 512]);
    for (Format format : Format.values()) {
      node.restore(backUp(format), COPY);
      node.guests.driver().start(COPY, StartOptions.DEFAULT, Progress.SILENT);
      node.guestWrites(COPY, "scsi0", "-P 7 1M 512");
      node.guests.driver().stop(COPY, true, Progress.SILENT);
      node.io(COPY, "scsi0", "read -P 7 1M 512");
    }
  }

  @Test
  void aVmWithoutDisks() throws Exception {
    create(Map.of("name", "diskless"));
    assertThat(roundTrips()).allMatch(config -> config.text().contains("name: diskless"));

    GuestSettings settings =
        GuestSettings.of(StoppedGuests.NODE, dir.resolve("pve"), dir.resolve("run"));
    try (BackupBrowser browser =
        new BackupBrowser(settings, node.wiring.runtime.storages, new ScratchSpace(settings))) {
      assertThat(browser.list(VolumeId.of(new StorageId("ds"), store.list().getLast()), "/"))
          .isEmpty();
    }
  }

  @Test
  void aTemplateWithFirmware() throws Exception {
    create(
        Map.of(
            "bios", "ovmf",
            "efidisk0", "store:1",
            "tpmstate0", "store:1,version=v1.2",
            "ide2", "store:cloudinit",
            "scsi0", SMALL + ",format=qcow2"));
    node.guests.clones().template(VM, Progress.SILENT);
    expect("efidisk0", "tpmstate0", "scsi0");
    try {
      assertThat(roundTrips()).allMatch(VmConfig::isTemplate);
    } finally {
      node.guests.driver().destroy(VM, true, false, Progress.SILENT);
    }
  }

  @Test
  void snapshotsAndPendingChangesAreLeftOutAndNotesAreKept() throws Exception {
    create(Map.of("scsi0", SMALL + ",format=qcow2"));
    String notes =
        "qmdump#map:scsi0:drive-scsi9:x:raw:\n[PENDING]\nscsi1: x\n%0A é € \u2028#qmdump#map:\n"
            + "long ".repeat(1500).strip();
    set(Map.of("description", notes));
    node.guests.snapshots().take(VM, "before", "qmdump#map:x", Progress.SILENT);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    set(Map.of("sata0", SMALL, "cores", "2"));
    assertThat(node.guests.config(VM).pending().values()).containsKeys("sata0", "cores");
    expect("scsi0");
    disks.put("sata0", new byte[2 << 20]);
    String description = node.guests.config(VM).description();

    assertThat(roundTrips())
        .allSatisfy(config -> {
          assertThat(config.description()).isEqualTo(description);
          assertThat(config.values()).doesNotContainKeys("parent", "cores");
          assertThat(config.snapshots()).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "future: option\nno option at all\ncores: many\n#caf\u00e9\r\nargs: -name a\u0085#qmdump#map:\n",
        "scsi1: /dev/disk/by-id/absent\nscsi2: gone:100/vm-100-disk-0.vmdk,backup=0\nide2: cdrom,media=cdrom\n",
        "vmgenid: 1\nsmbios1: nonsense\nnet0: nonsense\nboot: nonsense\nhookscript: gone:snippets/a\n"
      })
  void linesThatWereAddedByHand(String lines) throws Exception {
    create(Map.of("scsi0", SMALL));
    expect("scsi0");
    Files.writeString(configFile(), lines, ISO_8859_1, StandardOpenOption.APPEND);
    roundTrips();
  }

  @Test
  void aLargeConfigurationIsRestoredOrNotBackedUp() throws Exception {
    create(Map.of("scsi0", SMALL));
    expect("scsi0");
    Files.writeString(
        configFile(), ("#" + "x".repeat(99) + "\n").repeat(4000), StandardOpenOption.APPEND);

    readInEachWay(backUp(Format.TAR), "tar");
    readInEachWay(backUp(Format.DATASTORE), "datastore");
    assertThatThrownBy(() -> backUp(Format.VMA)).hasMessageContaining("use the format tar");
  }

  @Test
  void aBackupWhoseDiskARestoreWouldMissIsDiscarded() throws Exception {
    create(Map.of("scsi1", SMALL));
    Files.writeString(configFile(), Files.readString(configFile()).replace("scsi1:", "scsi01:"));

    for (Format format : Format.values()) {
      assertThatThrownBy(() -> backUp(format), "%s", format)
          .hasMessageContainingAll("discarded", "scsi1");
    }
    assertThat(store.list()).isEmpty();
    assertThat(dir.resolve("store/dump")).isEmptyDirectory();
    assertThat(node.guests.config(VM).get("lock")).isEmpty();
  }

  /** The sample's configuration maps drive-tpmstate0-backup, but its index is drive-tpmstate0. */
  @Test
  void aBackupWithTwoNamesForItsTpmStateIsRestored() throws Exception {
    try (InputStream sample = getClass().getResourceAsStream("datastore-with-tpm.tar.gz")) {
      Files.copy(sample, dir.resolve("sample.tar.gz"));
    }
    FailingTargets.run("tar", "-C", "" + store.root(), "-xf", dir + "/sample.tar.gz");
    assertThat(Verification.status(store, store.list().getLast())).isEmpty();
    disks.put("scsi0", patterned(3 << 20, 1));
    disks.put("tpmstate0", patterned(4 << 20, 2));

    readInEachWay(store.directory(store.list().getLast()), "sample");
  }

  private static byte[] patterned(int bytes, int pattern) {
    byte[] content = new byte[bytes];
    Arrays.fill(content, 4096, 4096 + (1 << 20), (byte) pattern);
    return content;
  }
}
