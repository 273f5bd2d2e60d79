package org.quorate.api.rights;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeAttribution;
import org.quorate.tree.Mount;
import org.quorate.vm.config.Drive;

/**
 * Decides who may use a volume, by its kind, its owner and the use. docs/reference/permissions.md
 * has the table. {@code Datastore.Allocate} permits every use that fits the volume's kind, except
 * of a backup of the cluster configuration.
 */
public final class VolumeRights {
  public static final String ALLOCATE = "Datastore.Allocate";
  public static final String SPACE = "Datastore.AllocateSpace";
  private static final String TEMPLATE = "Datastore.AllocateTemplate";
  private static final String DISK = "VM.Config.Disk";
  private static final String AUDIT = "Datastore.Audit";

  public static final Message HOST_BACKUP =
      Message.of(
          "permission.host-backup",
          "only root@pam can manage backups of the cluster configuration, which contain its secrets");

  /** What a volume is wanted for. */
  public sealed interface Use {
    /** A disk of the guest, attached or unused. */
    record Disk(VmId guest, Supplier<VolumeAttribution> owners) implements Use {}

    /** The medium of one of the guest's CD drives. */
    record Cd(VmId guest) implements Use {}

    /** The archive from which a container is created. */
    record Template() implements Use {}

    /** Custom cloud-init data. */
    record Snippet() implements Use {}

    /** The source of {@code import-from}, or an OVF descriptor. */
    record Import(Supplier<VolumeAttribution> owners) implements Use {}

    /** Restoring, verifying, annotating or removing a backup, or reading its configuration. */
    record Backup(Storages storages) implements Use {}

    /** Seeing its name, size and notes. */
    record View(Storages storages) implements Use {}

    /** Removing it. */
    record Removal(Storages storages) implements Use {}
  }

  private VolumeRights() {}

  /**
   * Refuses unless the caller may use the volume in this way.
   *
   * @throws ApiException status 403
   */
  public static void require(Call call, VolumeId volume, Use use) throws IOException {
    Optional<Message> refusal = refusal(call, volume, use);
    if (refusal.isPresent()) {
      throw ApiException.denied(refusal.get());
    }
  }

  public static boolean may(Call call, VolumeId volume, Use use) throws IOException {
    return refusal(call, volume, use).isEmpty();
  }

  /** Refuses unless the caller may create volumes on the storage. */
  public static void requireSpace(Call call, StorageId storage) {
    call.require("/storage/" + storage, SPACE);
  }

  private static Optional<Message> refusal(Call call, VolumeId volume, Use use) throws IOException {
    if (call.isRoot()) {
      return Optional.empty();
    }
    if (volume.isHostBackup()) {
      return Optional.of(HOST_BACKUP);
    }
    Optional<Message> expected = expectedKind(volume, use);
    if (expected.isPresent()) {
      return Optional.of(
          Message.of(
              "permission.wrong-volume", "'{volume}' is not {expected}", volume, expected.get()));
    }
    String storage = "/storage/" + volume.storage();
    if (call.may(storage, ALLOCATE)) {
      return Optional.empty();
    }
    Optional<Message> needsAllocate = Optional.of(privileges(storage, ALLOCATE));
    Content kind = volume.content();
    return switch (use) {
      case Use.Disk(VmId guest, Supplier<VolumeAttribution> owners) ->
          belongs(volume, guest) ? diskData(call, volume, owners, DISK) : needsAllocate;
      case Use.Cd(VmId guest) when kind == Content.IMAGES ->
          belongs(volume, guest) ? Optional.empty() : needsAllocate;
      case Use.Cd _, Use.Template _ -> lacks(call, storage, AUDIT, SPACE);
      case Use.Snippet() -> lacks(call, storage, SPACE, TEMPLATE);
      case Use.Import(Supplier<VolumeAttribution> owners) when kind == Content.IMAGES ->
          volume.owner().isEmpty() ? needsAllocate : importedDisk(call, volume, owners);
      case Use.Import _ -> lacks(call, storage, AUDIT, SPACE);
      case Use.Backup(Storages storages) -> backup(call, volume, storages);
      case Use.View(Storages storages) when kind == Content.BACKUP ->
          backup(call, volume, storages);
      case Use.View(Storages storages) ->
          volume.owner().isEmpty()
              ? lacks(call, storage, AUDIT, SPACE)
              : visibleDisk(call, volume, storages);
      case Use.Removal(Storages storages) ->
          kind == Content.BACKUP ? backup(call, volume, storages) : needsAllocate;
    };
  }

  /** What the volume would have to be for the use; empty if it is that. */
  private static Optional<Message> expectedKind(VolumeId volume, Use use) {
    Content kind = volume.content();
    return switch (use) {
      case Use.Disk _ ->
          unless(kind == Content.IMAGES, Message.of("permission.volume-kind.disk", "a disk"));
      case Use.Cd _ ->
          unless(
              kind == Content.ISO || (kind == Content.IMAGES && Drive.isSeedVolume(volume)),
              Message.of("permission.volume-kind.cd", "an ISO image or a cloud-init drive"));
      case Use.Template() ->
          unless(
              kind == Content.TEMPLATES,
              Message.of("permission.volume-kind.template", "a container template"));
      case Use.Snippet() ->
          unless(
              kind == Content.SNIPPETS, Message.of("permission.volume-kind.snippet", "a snippet"));
      case Use.Import _ ->
          unless(
              kind == Content.IMPORT || kind == Content.IMAGES,
              Message.of("permission.volume-kind.import", "an import volume or a disk"));
      case Use.Backup _ ->
          unless(kind == Content.BACKUP, Message.of("permission.volume-kind.backup", "a backup"));
      case Use.View _, Use.Removal _ -> Optional.empty();
    };
  }

  private static Optional<Message> backup(Call call, VolumeId volume, Storages storages)
      throws IOException {
    String storage = "/storage/" + volume.storage();
    Optional<VmId> guest = BackupName.parse(volume.name()).map(BackupName::vmid);
    if (guest.isEmpty()) {
      return Optional.of(privileges(storage, ALLOCATE));
    }
    Optional<Message> lacking =
        lacks(call, storage, SPACE).or(() -> lacks(call, "/vms/" + guest.get(), "VM.Backup"));
    if (lacking.isPresent() || BackupAccess.permits(call, storages, volume, guest.get())) {
      return lacking;
    }
    return Optional.of(
        Message.of(
            "permission.former-guest",
            "{path}, {privilege}: the backup belongs to a former guest with this VMID or to another cluster, or its owner is unknown",
            storage,
            ALLOCATE));
  }

  private static Optional<Message> importedDisk(
      Call call, VolumeId volume, Supplier<VolumeAttribution> owners) throws IOException {
    Optional<Message> lacking =
        lacks(call, "/vms/" + volume.owner().orElseThrow(), DISK, "VM.Clone");
    return lacking.isPresent() ? lacking : diskData(call, volume, owners, DISK, "VM.Clone");
  }

  /** A cloud-init drive has a fixed name, and may hold a former guest's data until a start. */
  private static Optional<Message> diskData(
      Call call, VolumeId volume, Supplier<VolumeAttribution> owners, String... onAllGuests)
      throws IOException {
    if (call.may("/vms", onAllGuests)) {
      return Optional.empty();
    }
    return Drive.isSeedVolume(volume)
        ? Optional.of(privileges("/storage/" + volume.storage(), ALLOCATE))
        : unattributed(call, volume, owners.get());
  }

  private static Optional<Message> visibleDisk(Call call, VolumeId volume, Storages storages)
      throws IOException {
    Optional<Message> lacking =
        lacks(call, "/vms/" + volume.owner().orElseThrow(), DISK, "VM.Audit");
    return lacking.isPresent() || call.may("/vms", DISK, "VM.Audit")
        ? lacking
        : unattributed(call, volume, storages.attribution());
  }

  /** Privileges on a guest cover only the volumes that were allocated for it. */
  private static Optional<Message> unattributed(
      Call call, VolumeId volume, VolumeAttribution owners) throws IOException {
    return unless(
        owners.isOfItsGuest(volume) || owners.awaitsGuestOf(volume, call.user()),
        Message.of(
            "permission.foreign-volume",
            "{path}, {privilege}: '{volume}' was not allocated for this guest",
            "/storage/" + volume.storage(),
            ALLOCATE,
            volume));
  }

  /**
   * The guests to which a rescan adds a volume that only has their VMID: the caller could attach
   * it, and no pool or permission would give it to a tenant.
   */
  public static Predicate<VmId> adoptsByName(Call call, Path etcPve) throws IOException {
    if (!call.isRoot() && !call.may("/vms", DISK)) {
      return _ -> false;
    }
    String users = Mount.file(etcPve.resolve(UserFile.PATH)).map(FileText::text).orElse("");
    Set<String> assigned = UserFile.parse(users).assignedVmids();
    return vmid -> !assigned.contains(vmid.toString());
  }

  /** Whose the volumes on the call's node are. */
  public static VolumeAttribution attribution(Call call, Path etcPve) {
    return new Storages(etcPve.resolve(StorageConfig.PATH), call.node()).attribution();
  }

  private static boolean belongs(VolumeId volume, VmId guest) {
    return volume.owner().filter(guest::equals).isPresent();
  }

  private static Optional<Message> lacks(Call call, String path, String... anyOf) {
    return unless(call.may(path, anyOf), privileges(path, anyOf));
  }

  private static Optional<Message> unless(boolean fine, Message refusal) {
    return fine ? Optional.empty() : Optional.of(refusal);
  }

  private static Message privileges(String path, String... anyOf) {
    return Message.of(
        "permission.privileges", "{path}, {privileges}", path, String.join("|", anyOf));
  }
}
