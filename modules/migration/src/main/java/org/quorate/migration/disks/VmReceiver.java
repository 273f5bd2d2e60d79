package org.quorate.migration.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.guest.volume.ImageName;
import org.quorate.migration.arrival.CopyState;
import org.quorate.migration.arrival.IncomingCopies;
import org.quorate.migration.arrival.IncomingCopies.Copy;
import org.quorate.migration.arrival.VolumeReceiver;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.VolumeRequest;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.ReceivedDisks;

/** Receives the disks of VMs over NBD: into a storage daemon, or into the waiting QEMU. */
public final class VmReceiver extends VolumeReceiver<VmConfig> {

  /**
   * This many characters of the migration ID distinguish the volumes of two migrations on a shared
   * storage.
   */
  private static final int ID_LENGTH = 8;

  private final Storages storages;
  private final QemuProcesses processes;
  private final MigrationRecords live;
  private final DiskCopy diskCopy;
  private final ReceivedDisks received;
  private final CurrentDisks current;

  public VmReceiver(
      Node<VmConfig> node,
      QemuProcesses processes,
      MigrationRecords live,
      DiskCopy diskCopy,
      ReceivedDisks received,
      CurrentDisks current) {
    super(node);
    this.storages = node.storages();
    this.processes = processes;
    this.live = live;
    this.diskCopy = diskCopy;
    this.received = received;
    this.current = current;
  }

  /**
   * Allocates empty disks.
   *
   * @param config the guest's configuration on the source
   * @param rooms the requested disks, by option
   * @param confirms whether the source will call {@link #confirm}, as 0.3.0 does not
   */
  public void allocateDisks(
      Migration migration, VmConfig config, SortedMap<String, DiskRequest> rooms, boolean confirms)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    supersede(migration);
    boolean done = false;
    try {
      CopyState state = confirms ? CopyState.RECEIVING : CopyState.UNVERIFIED;
      List<Copy> copies = plan(migration, config, rooms);
      begin(
          new IncomingCopies(GuestType.VM, migration, copies, state, false),
          disk -> make(vmid, disk, new DiskSize(disk.request().orElseThrow().bytes())));
      done = true;
    } catch (InvalidInput no) {
      throw new Refused(ErrorText.message(no));
    } finally {
      if (!done) {
        drop(vmid, migration.id());
      }
    }
  }

  private void make(VmId vmid, Copy disk, DiskSize size) throws IOException, InterruptedException {
    StorageId storage = disk.temporary().storage();
    DiskFormat format = DirectoryLayout.format(disk.temporary());
    if (disk.isGenerated()) {
      var seed = storages.seed(storage, vmid, format, size);
    } else {
      String name = file(disk.temporary()).replaceFirst("\\.(raw|qcow2)$", "");
      var made = storages.create(storage, vmid, name, format, size);
    }
  }

  /** Chooses the temporary and the final names of the disks. */
  private List<Copy> plan(
      Migration migration, VmConfig config, SortedMap<String, DiskRequest> rooms)
      throws IOException {
    VmId vmid = migration.vmid();
    Set<VolumeId> taken = new HashSet<>(ConfiguredDisks.references(config));
    List<Copy> disks = new ArrayList<>();
    for (Map.Entry<String, DiskRequest> room : rooms.entrySet()) {
      String key = room.getKey();
      VolumeId old = ConfiguredDisks.volume(config, key).own();
      StorageId to = room.getValue().storage().orElse(old.storage());
      DiskFormat format = storages.format(to, DirectoryLayout.format(old));
      var request = Optional.of(new VolumeRequest(old, room.getValue().bytes(), to));
      if (isSeed(config, key)) {
        VolumeId seed = named(to, vmid, "cloudinit", format);
        disks.add(new Copy(key, request, seed, seed));
        continue;
      }
      String way = ImageName.arriving(key, migration.id().value().substring(0, ID_LENGTH));
      VolumeId end = to.equals(old.storage()) ? old : free(to, vmid, format, taken);
      requireFreeName(end);
      taken.add(end);
      disks.add(new Copy(key, request, named(to, vmid, way, format), end));
    }
    return disks;
  }

  /** The disk gets this name after the migration has committed, when a conflict is too late. */
  private void requireFreeName(VolumeId end) throws IOException {
    if (storages.find(end).isPresent()) {
      throw new Refused(
          Message.of(
              "migration.volume-exists",
              "'{volume}' already exists on node '{node}': mark the storage as shared if both nodes access the same data, or remove the volume there with 'pvesm free --force 1'",
              end,
              node.name()));
    }
    if (storages.reservedNames(end.storage()).contains(end.name())) {
      throw new Refused(
          Message.of(
              "migration.volume-name-taken",
              "cannot create '{volume}' on node '{node}': another volume of the volume group has that name. Remove or rename that volume, or choose another target storage",
              end,
              node.name()));
    }
  }

  private static boolean isSeed(VmConfig config, String key) {
    return config.get(key).flatMap(value -> Drive.of(key, value)).filter(Drive::isSeed).isPresent();
  }

  private VolumeId named(StorageId storage, VmId vmid, String rest, DiskFormat format)
      throws IOException {
    String name = "vm-" + vmid + "-" + rest;
    return new VolumeId(
        storage,
        storages.definition(storage).isDirectory()
            ? vmid + "/" + name + "." + format.word()
            : name);
  }

  /** The next free name that the configuration does not reference. */
  private VolumeId free(StorageId storage, VmId vmid, DiskFormat format, Set<VolumeId> taken)
      throws IOException {
    List<String> names = new ArrayList<>(storages.reservedNames(storage));
    storages.list(storage).forEach(volume -> names.add(file(volume.id())));
    for (VolumeId volume : taken) {
      if (storages.shareNames(volume.storage(), storage)) {
        names.add(file(volume));
      }
    }
    return named(storage, vmid, "disk-" + DirectoryLayout.nextDisk(vmid, names), format);
  }

  private static String file(VolumeId volume) {
    return volume.name().substring(volume.name().lastIndexOf('/') + 1);
  }

  /** The incoming drives of a migration, with their temporary names. */
  public List<Drive> in(VmId vmid, MigrationId id, VmConfig config) throws IOException {
    List<Drive> drives = new ArrayList<>();
    for (Copy disk : read(vmid, id).map(IncomingCopies::copies).orElse(List.of())) {
      Optional<Drive> drive = config.get(disk.key()).flatMap(value -> Drive.of(disk.key(), value));
      Optional<Volume> volume = storages.find(disk.temporary());
      if (drive.isPresent() && volume.isPresent()) {
        drives.add(drive.get().allocated(volume.get().id(), volume.get().size()));
      }
    }
    return drives;
  }

  /**
   * Exports the disks to the source of an offline migration.
   *
   * @return the port at that address
   */
  public int open(Migration migration, VmConfig config, String address)
      throws IOException, InterruptedException {
    List<Drive> drives = in(migration.vmid(), migration.id(), config);
    if (drives.isEmpty() || require(migration).state() == CopyState.COMPLETE) {
      throw new Refused(Message.of("migration.unknown", "no such migration"));
    }
    return received.listen(
        migration.vmid(), drives.stream().filter(drive -> !drive.isSeed()).toList(), address);
  }

  /** The keys of the disks that were newly allocated as zeros for that migration. */
  public Set<String> zeroed(VmId vmid, MigrationId id) throws IOException {
    Set<String> keys = new TreeSet<>();
    for (Copy disk : read(vmid, id).map(IncomingCopies::copies).orElse(List.of())) {
      if (!disk.isGenerated() && storages.allocatesZeroed(disk.temporary().storage())) {
        keys.add(disk.key());
      }
    }
    return keys;
  }

  /** Records that a QEMU is started to receive the guest, instead of any earlier migration. */
  public void expectLive(Migration migration) throws IOException, InterruptedException {
    Optional<IncomingCopies> incoming = read(migration.vmid(), migration.id());
    if (incoming.isEmpty()) {
      supersede(migration);
    } else {
      var unused = write(incoming.get().asLive());
    }
  }

  /** The configuration with the incoming disks, for the waiting QEMU. */
  public VmConfig named(VmId vmid, MigrationId id, VmConfig config) throws IOException {
    VmConfig named = config;
    for (Drive drive : in(vmid, id, config)) {
      named = named.with(drive.key(), flushing(drive));
    }
    return named;
  }

  /** With cache=unsafe QEMU would ignore the flush after which the source is freed. */
  public static String flushing(Drive drive) {
    return drive.toString().replaceFirst("(^|,)cache=unsafe(?=,|$)", "$1cache=writeback");
  }

  /**
   * QEMU has loaded the guest's state, whose end the source sends after it has flushed the disks.
   */
  public void loaded(VmId vmid, MigrationId id) throws IOException, InterruptedException {
    recordComplete(vmid, id);
  }

  /**
   * The source asks to resume a guest that has no QEMU here. In an offline migration, a source that
   * does not confirm its copies asks only after it has flushed them and handed the guest over.
   */
  public void handedOver(VmId vmid, MigrationId id) throws IOException, InterruptedException {
    if (read(vmid, id)
        .filter(one -> one.state() == CopyState.UNVERIFIED && !one.live())
        .isPresent()) {
      recordComplete(vmid, id);
    }
  }

  /** An NBD server does not know whether its client has finished. */
  @Override
  protected boolean stopReceiving(VmId vmid) throws IOException {
    received.close(vmid);
    return false;
  }

  /**
   * The source has flushed the disks through a process, which must still be the one that has them.
   */
  @Override
  protected boolean finishReceiving(IncomingCopies incoming) throws IOException {
    VmId vmid = incoming.vmid();
    if (live.incoming(vmid)
        .filter(mark -> mark.id().equals(incoming.migration().id()))
        .isPresent()) {
      return processes.find(vmid).isPresent();
    }
    boolean exported = received.isOpen(vmid);
    received.close(vmid);
    return exported;
  }

  @Override
  protected Optional<VolumeId> original(VmConfig config, Copy copy) {
    return drive(config, copy)
        .flatMap(Drive::volume)
        .filter(volume -> copy.isGenerated() || !volume.equals(copy.temporary()))
        .filter(volume -> copy.request().map(one -> volume.isSameAs(one.volume())).orElse(true));
  }

  private static Optional<Drive> drive(VmConfig config, Copy copy) {
    return config.get(copy.key()).flatMap(value -> Drive.of(copy.key(), value));
  }

  /** A linked clone becomes a full disk. */
  @Override
  protected VmConfig adopt(VmId vmid, VmConfig config, Copy copy, Volume named) throws IOException {
    if (processes.find(vmid).isEmpty()) {
      diskCopy.deactivate(copy.end());
    }
    current.add(vmid, List.of(copy.end()));
    Drive drive = drive(config, copy).orElseThrow();
    return drive.volume().equals(Optional.of(copy.end()))
        ? config
        : config.with(copy.key(), drive.allocated(copy.end(), named.size()).toString());
  }

  @Override
  protected List<StartObstacle> obstacles(NodeName other, VmId vmid) throws IOException {
    return node.cluster().target(other).startObstacles(vmid);
  }

  @Override
  protected boolean awaitsSource(VmId vmid) throws IOException {
    return live.has(vmid);
  }

  @Override
  protected Use use(IncomingCopies incoming) throws IOException {
    VmId vmid = incoming.vmid();
    Optional<QemuProcess> process = processes.find(vmid);
    if (live.outgoing(vmid).isPresent() || (process.isPresent() && live.has(vmid))) {
      return Use.MIGRATION;
    }
    String command = process.isEmpty() ? "" : String.join(" ", process.get().argv());
    return incoming.copies().stream()
            .anyMatch(copy -> !copy.isGenerated() && command.contains(file(copy.temporary())))
        ? Use.GUEST
        : Use.NONE;
  }
}
