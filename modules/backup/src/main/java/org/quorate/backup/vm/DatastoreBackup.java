package org.quorate.backup.vm;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.quorate.blocks.CopyProgress;
import org.quorate.datastore.BackupContents;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.config.FileText;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.storage.vma.VmaDevice;
import org.quorate.storage.vma.VmaExtent;
import org.quorate.vm.config.VmConfig;

/**
 * A VM's backup in a datastore. Proxmox VE names and maps its disks as in a VMA archive, whose
 * classes therefore read the configuration and write the volumes.
 */
public final class DatastoreBackup implements VmBackup {
  public static final String CONFIG = BackupId.VM_CONFIG;
  static final String FIREWALL = "fw.conf.blob";
  private static final String INDEX = ".img.fidx";

  private final StoredBackup stored;
  private final byte[] configFile;
  private final List<VmaDevice> devices;

  private DatastoreBackup(StoredBackup stored) throws IOException {
    this.stored = stored;
    configFile = stored.blob(CONFIG);
    devices = devices(stored.manifest().files());
  }

  private static List<VmaDevice> devices(List<Manifest.Entry> files) {
    List<VmaDevice> devices = new ArrayList<>();
    for (Manifest.Entry file : files) {
      String name = file.filename();
      if (name.endsWith(INDEX)) {
        devices.add(
            new VmaDevice(
                devices.size() + 1,
                name.substring(0, name.length() - INDEX.length()),
                file.size()));
      }
    }
    return devices;
  }

  /** The {@link RestoreCheck} of a VM's backup in a datastore. */
  public static void requireRestorable(BackupContents backup) throws IOException {
    var restorable = saved(backup);
  }

  /** As {@link #requireRestorable}, for a backup that was just written. */
  static void requireComplete(BackupContents backup) throws IOException {
    saved(backup).requireComplete();
  }

  /** The indexes confirm the manifest's sizes before a volume is allocated. */
  private static SavedVm saved(BackupContents backup) throws IOException {
    VmaConfig parsed =
        VmaConfig.parse(backup.id().toString(), backup.blob(CONFIG), devices(backup.files()));
    for (VmaDevice disk : parsed.disks().values()) {
      var intact = backup.index(disk.name() + INDEX);
    }
    if (backup.has(FIREWALL)) {
      var intact = backup.blob(FIREWALL);
    }
    return new SavedVm(parsed.config(), parsed.sizes());
  }

  /** Reads the configuration; refuses a backup of anything but a VM. */
  public static DatastoreBackup of(StoredBackup stored) throws IOException {
    return switch (stored.id().type()) {
      case BackupId.VM -> new DatastoreBackup(stored);
      case BackupId.CONTAINER -> throw Restores.ofContainer(stored.id().toString());
      default ->
          throw new InvalidInput(
              Message.of(
                  "restore.no-vm-backup",
                  "'{name}' is not a VM's backup: list the backups with 'pvesm list STORAGE'",
                  stored.id()));
    };
  }

  public StoredBackup stored() {
    return stored;
  }

  /** The disks' index files, by option. */
  public SortedMap<String, String> indexNames() {
    SortedMap<String, String> names = new TreeMap<>();
    parsed().disks().forEach((key, device) -> names.put(key, device.name() + INDEX));
    return names;
  }

  private VmaConfig parsed() {
    return VmaConfig.parse(stored.id().toString(), configFile, devices);
  }

  @Override
  public byte[] configFile() {
    return configFile.clone();
  }

  @Override
  public Optional<FileText> firewallRules() throws IOException {
    return stored.file(FIREWALL).isEmpty()
        ? Optional.empty()
        : Optional.of(FileText.of(stored.blob(FIREWALL)));
  }

  @Override
  public VmConfig config() {
    return parsed().config();
  }

  @Override
  public Map<String, DiskSize> disks() {
    return parsed().sizes();
  }

  @Override
  public void requireRestorable() throws IOException {
    requireRestorable(BackupContents.of(stored));
  }

  @Override
  public BackupArchive.Verification verify(Progress progress)
      throws IOException, InterruptedException {
    requireRestorable();
    for (VmaDevice device : devices) {
      copy(device, VmaVolumes.DISCARD, "verifying " + device.name(), progress);
    }
    return BackupArchive.Verification.VERIFIED;
  }

  @Override
  public void prepareRestore(Progress progress) {
    parsed().warnOfOmissions(devices, progress);
  }

  @Override
  public void extract(SequencedMap<String, Volume> volumes, RestoreTarget target, Progress progress)
      throws IOException, InterruptedException {
    Map<String, VmaDevice> disks = parsed().disks();
    try (VmaVolumes sink = new VmaVolumes(target)) {
      for (Map.Entry<String, Volume> disk : volumes.entrySet()) {
        VmaDevice device = requireNonNull(disks.get(disk.getKey()));
        sink.open(disk.getKey(), device, disk.getValue());
        copy(device, sink, disk.getKey(), progress);
      }
      sink.finish();
    }
  }

  private void copy(VmaDevice device, VmaExtent.Sink sink, String activity, Progress progress)
      throws IOException, InterruptedException {
    IntConsumer percent = CopyProgress.percent(activity, progress);
    new ChunkCopy(stored, device, sink)
        .run(index(device), 0, offset -> percent.accept((int) (100 * offset / device.bytes())));
  }

  /** The disk of one of the options in {@link #disks}. */
  public VmaDevice device(String key) {
    return requireNonNull(parsed().disks().get(key));
  }

  public ChunkIndex index(VmaDevice device) throws IOException {
    return stored.index(device.name() + INDEX);
  }
}
