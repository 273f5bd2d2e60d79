package org.quorate.storage.iscsi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.image.ImageStorage;

/**
 * The LUNs of an iSCSI target: {@code san:lun1}, or {@code san:0.0.1.scsi-36001405…} with the
 * host's initiator. They are created, resized and removed on the server.
 */
public final class IscsiStorage implements ImageStorage {
  private static final Path DISKS = Path.of("/dev/disk");
  private static final List<Path> HOST_PROGRAM =
      List.of(
          Path.of("/usr/sbin/iscsiadm"), Path.of("/sbin/iscsiadm"), Path.of("/usr/bin/iscsiadm"));

  private final StorageDefinition definition;
  private final Initiator initiator;

  private IscsiStorage(StorageDefinition definition, Initiator initiator) {
    this.definition = definition;
    this.initiator = initiator;
  }

  /**
   * @throws InvalidInput when storage.cfg names no target
   */
  public static IscsiStorage of(StorageDefinition definition, ProgramRunner programs) {
    boolean host =
        definition.type().equals("iscsi") && HOST_PROGRAM.stream().anyMatch(Files::exists);
    return host ? ofHost(definition, programs, DISKS) : ofQemu(definition, programs);
  }

  /** LUNs that QEMU opens directly. */
  static IscsiStorage ofQemu(StorageDefinition definition, ProgramRunner programs) {
    return new IscsiStorage(definition, new QemuInitiator(programs, IscsiTarget.of(definition)));
  }

  /** LUNs that are block devices of the host. */
  static IscsiStorage ofHost(StorageDefinition definition, ProgramRunner programs, Path disks) {
    return new IscsiStorage(
        definition, new HostInitiator(programs, IscsiTarget.of(definition), disks));
  }

  /** Logs in, so that the physical volumes of volume groups appear on the host. */
  public static void login(StorageDefinition definition, ProgramRunner programs)
      throws IOException {
    new HostInitiator(programs, IscsiTarget.of(definition), DISKS).login();
  }

  private static LunName name(VolumeId volume) {
    return LunName.parse(volume.name())
        .filter(LunName::isAddressable)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "storage.iscsi.invalid-volume",
                    "'{volume}' is not a valid volume name for an iSCSI storage: use {storage}:lunN, see 'pvesm list {storage}'",
                    volume,
                    volume.storage())));
  }

  @Override
  public String address(VolumeId volume) {
    return initiator.address(name(volume).number(), name(volume).id());
  }

  @Override
  public Path path(VolumeId volume) {
    String address = address(volume);
    if (!address.startsWith("/")) {
      throw new InvalidInput(
          Message.of(
              "storage.iscsi.no-path",
              "'{volume}' has no path on this node: QEMU opens it directly, as {address}",
              volume,
              address));
    }
    return Path.of(address);
  }

  @Override
  public void activate(VolumeId volume) throws IOException {
    if (find(volume).isEmpty()) {
      throw new IOException(
          "the target of storage '"
              + definition.id()
              + "' has no LUN '"
              + volume.name()
              + "': see 'pvesm list "
              + definition.id()
              + "'");
    }
  }

  @Override
  public Optional<Volume> find(VolumeId volume) throws IOException {
    String id = name(volume).id();
    return initiator
        .lun(name(volume).number())
        // If the server renumbers its LUNs, a guest must not get a different disk.
        .filter(lun -> id.isEmpty() || lun.id().isEmpty() || lun.id().equals(id))
        .map(lun -> new Volume(volume, DiskFormat.RAW, lun.size()));
  }

  @Override
  public List<Volume> list() throws IOException {
    List<Volume> volumes = new ArrayList<>();
    initiator.rediscover();
    initiator
        .luns()
        .forEach((number, lun) ->
            volumes.add(new Volume(id(number, lun.id()), DiskFormat.RAW, lun.size())));
    return volumes;
  }

  private VolumeId id(int number, String id) {
    String placed = "0.0." + number + (id.isEmpty() ? "" : "." + id);
    boolean direct = definition.type().equals("iscsidirect");
    return new VolumeId(definition.id(), direct ? "lun" + number : placed);
  }

  private InvalidInput refused(Message what) {
    return new InvalidInput(
        Message.of(
            "storage.iscsi.managed-on-target",
            "the LUNs of storage '{storage}' are managed on the iSCSI target: {remedy} there; 'pvesm list {storage}' shows them",
            definition.id(),
            what));
  }

  @Override
  public Volume allocate(VmId vmid, DiskFormat format, DiskSize size, NameClaim claim) {
    throw refused(Message.of("storage.iscsi.create-lun", "create a LUN"));
  }

  @Override
  public Volume create(VmId vmid, String name, DiskFormat format, DiskSize size) {
    throw refused(Message.of("storage.iscsi.create-lun", "create a LUN"));
  }

  @Override
  public Volume seed(VmId vmid, DiskFormat format, DiskSize size) {
    throw refused(Message.of("storage.iscsi.create-lun", "create a LUN"));
  }

  @Override
  public Volume link(VolumeId base, VmId vmid, NameClaim claim) {
    throw refused(Message.of("storage.iscsi.create-lun", "create a LUN"));
  }

  @Override
  public void free(VolumeId volume) {
    throw refused(Message.of("storage.iscsi.remove-lun", "remove the LUN"));
  }

  @Override
  public Volume grow(VolumeId volume, DiskSize size, boolean inUse) throws IOException {
    Volume now = find(volume).orElseThrow(() -> new IOException("'" + volume + "' does not exist"));
    if (size.compareTo(now.size()) > 0) {
      throw refused(Message.of("storage.iscsi.resize-lun", "resize the LUN"));
    }
    return now;
  }

  @Override
  public boolean links() {
    return false;
  }

  @Override
  public Volume renamed(VolumeId from, VolumeId to) {
    throw refused(Message.of("storage.iscsi.rename-lun", "rename the LUN"));
  }

  @Override
  public Volume give(VolumeId disk, VmId to, NameClaim claim) {
    throw refused(Message.of("storage.iscsi.rename-lun", "rename the LUN"));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(VolumeId disk) {
    return Optional.empty();
  }

  /** All capacity of the target counts as allocated. */
  @Override
  public Space space() throws IOException {
    long total = initiator.luns().values().stream().mapToLong(lun -> lun.size().bytes()).sum();
    return new Space(total, total, 0);
  }

  @Override
  public List<Path> verifyDataPath() throws IOException {
    return initiator.hostDevices();
  }

  /** A target may show each host LUNs of its own beside the shared ones. */
  @Override
  public Map<String, String> sharedIdentities(StorageId storage) throws IOException {
    Map<String, String> identities = new TreeMap<>();
    initiator
        .luns()
        .forEach((number, lun) -> {
          if (!lun.id().isEmpty()) {
            identities.put(storage + ":lun" + number, lun.id());
            identities.put(storage + ":0.0." + number, lun.id());
          }
        });
    return identities;
  }
}
