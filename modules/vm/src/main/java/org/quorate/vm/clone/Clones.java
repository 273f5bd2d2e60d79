package org.quorate.vm.clone;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.clone.GuestTemplates;
import org.quorate.guest.config.Net;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.snapshot.SnapshotTree;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeChains.Operation;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.Smbios;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.snapshot.DiskSnapshots;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.PendingDisks;
import org.quorate.vm.volume.QemuVolumes;

/** Clones VMs, also while they run. */
public final class Clones extends GuestClones<VmConfig> {
  public static final OperationKind TEMPLATE_CONVERSION =
      OperationKind.persistent("template-conversion", "converting")
          .retriedEvery(GuestTemplates.RETRY_INTERVAL);

  private final ConfigStore<VmConfig> store;
  private final QemuProcesses processes;
  private final DiskSnapshots diskSnapshots;
  private final DiskCopy diskCopy;
  private final RunningSource runningSource;
  private final VmTemplates templates;

  public Clones(
      QemuVolumes vms,
      DiskSnapshots diskSnapshots,
      DiskCopy diskCopy,
      RunningSource runningSource) {
    super(vms);
    this.store = vms.store();
    this.processes = vms.processes();
    this.diskSnapshots = diskSnapshots;
    this.diskCopy = diskCopy;
    this.runningSource = runningSource;
    this.templates = new VmTemplates(vms);
  }

  @Override
  protected VmConfig source(VmConfig config, Optional<String> snapshot) {
    return VmConfig.empty()
        .withValues(
            SnapshotTree.options(snapshot.flatMap(config::snapshot).orElse(config.values())));
  }

  @Override
  protected SortedMap<String, VolumeId> volumes(VmConfig source) {
    SortedMap<String, VolumeId> disks = new TreeMap<>();
    for (Drive drive : Drive.in(source.values())) {
      drive.volume().filter(_ -> !drive.cdrom()).ifPresent(disk -> disks.put(drive.key(), disk));
    }
    return disks;
  }

  @Override
  public boolean canCopy(VmConfig config) {
    return Drive.in(config.values()).stream().noneMatch(Clones::isHostDisk);
  }

  private static boolean isHostDisk(Drive drive) {
    return drive.device().isPresent() && !drive.cdrom();
  }

  @Override
  protected void requireClonable(VmId vmid, VmConfig source, Request request) throws IOException {
    if (request.storage().isPresent()) {
      storages.requireImages(request.storage().get());
    }
    for (Drive drive : Drive.in(source.values())) {
      if (isHostDisk(drive)) {
        throw new Refused(
            Message.of(
                "clone.host-device",
                "{key} is a host device, which two VMs cannot share: remove it first",
                drive.key()));
      }
      if (drive.cdrom() && drive.volume().isPresent()) {
        Optional<StorageId> moved = request.storage().filter(_ -> drive.isSeed());
        requireReachable(drive.key(), moved.orElse(drive.volume().get().storage()), request);
      }
    }
  }

  @Override
  protected VmConfig copy(VmConfig source, CloneJob job) throws IOException, InterruptedException {
    VmId vmid = job.original();
    Request request = job.request();
    if (request.snapshot().isEmpty()) {
      PendingDisks.reportOmitted(vmid, store.require(vmid), job.progress());
    }
    DiskCopy copies = diskCopy.limitedTo(job.bytesPerSecond());
    SortedMap<String, String> values = new TreeMap<>(source.values());
    boolean running = request.snapshot().isEmpty() && processes.findUnlessEnded(vmid).isPresent();
    List<Drive> inUse = new ArrayList<>();
    for (Drive drive : Drive.in(values)) {
      Optional<VolumeId> volume = drive.volume();
      if (running && volume.isPresent() && !drive.isSeed() && !drive.cdrom()) {
        inUse.add(drive);
      } else if (volume.isPresent() && (drive.isSeed() || !drive.cdrom())) {
        put(values, drive, copyDisk(drive, volume.get(), copies, job));
      }
    }
    if (!inUse.isEmpty()) {
      RunningSource.Targets targets =
          (drive, volume, size) -> {
            Volume made =
                copies.allocate(
                    drive.key(),
                    volume,
                    size,
                    request.vmid(),
                    request.storage().orElse(volume.id().storage()),
                    format(drive, request),
                    job.allocated(),
                    job.progress());
            put(values, drive, made);
            return made;
          };
      runningSource.copy(vmid, source, inUse, targets, copies, job.progress());
    }
    values.put(
        "name",
        request.name().orElse("Copy-of-VM-" + values.getOrDefault("name", vmid.toString())));
    renew(settings, values);
    return source.withValues(values);
  }

  private static void put(SortedMap<String, String> values, Drive drive, Volume copy) {
    values.put(drive.key(), drive.allocated(copy.id(), copy.size()).toString());
  }

  private static Optional<DiskFormat> format(Drive drive, Request request) {
    return drive.isRawOnly() ? Optional.of(DiskFormat.RAW) : request.format();
  }

  private Volume copyDisk(Drive drive, VolumeId volume, DiskCopy copies, CloneJob job)
      throws IOException, InterruptedException {
    Request request = job.request();
    Progress progress = job.progress();
    StorageId target = request.storage().orElse(volume.storage());
    if (drive.isSeed()) { // regenerated at each start
      return job.allocated()
          .create(claim ->
              storages.seed(target, request.vmid(), DiskFormat.RAW, Drive.SEED_SIZE, claim));
    }
    if (request.links(volume) && drive.bus().isVisibleToGuest() && storages.links(target)) {
      Volume linked = job.allocated().create(claim -> storages.link(volume, request.vmid(), claim));
      progress.line(drive.key() + ": '" + linked.id() + "' is a linked clone of '" + volume + "'");
      return linked;
    }
    if (request.snapshot().isPresent()) {
      requireReadable(drive, volume, request.snapshot().get());
    }
    return copies.copy(
        drive.key(),
        volume,
        request.snapshot(),
        request.vmid(),
        target,
        format(drive, request),
        job.allocated(),
        progress);
  }

  /** qemu-img reads a snapshot inside a qcow2 file only up to the file's present size. */
  private void requireReadable(Drive drive, VolumeId volume, String snapshot)
      throws IOException, InterruptedException {
    diskSnapshots.requireUnchained(Operation.CLONE_SNAPSHOT, volume, snapshot);
    Optional<DiskSize> then = drive.properties().get("size").map(DiskSize::parse);
    Optional<DiskSize> now = storages.find(volume).map(Volume::size);
    if (then.isPresent()
        && now.isPresent()
        && then.get().compareTo(now.get()) > 0
        && diskSnapshots.of(volume).inside()) {
      throw new Refused(
          Message.of(
              "clone.volume-shrunk",
              "cannot clone {key} at snapshot '{snapshot}': volume '{volume}' is now smaller than at that snapshot. Enlarge it to {size} with 'qm disk resize' first",
              drive.key(),
              snapshot,
              volume,
              then.get()));
    }
  }

  /** Generates new MAC addresses and identifiers for a guest. */
  public static void renew(GuestSettings settings, SortedMap<String, String> values) {
    String uuid = UUID.randomUUID().toString();
    values.merge(
        "smbios1",
        Smbios.of(UUID.fromString(uuid)).toString(),
        (old, fresh) -> PropertyString.parse(old, "uuid").with("uuid", uuid).toString());
    values.computeIfPresent(
        "vmgenid", (key, old) -> Flag.isOff(old) ? old : UUID.randomUUID().toString());
    String made = "ctime=" + Instant.now().getEpochSecond();
    values.computeIfPresent("meta", (key, old) -> old.replaceFirst("\\bctime=[0-9]+", made));
    for (Net net : Net.in(values)) {
      values.put("net" + net.index(), net.with(randomMac(settings)).toString());
    }
  }

  public GuestTemplates<VmConfig> templates() {
    return templates;
  }

  /** As {@link GuestTemplates#convert}. */
  public void template(VmId vmid, Progress progress) throws IOException, InterruptedException {
    templates.convert(vmid, progress);
  }
}
