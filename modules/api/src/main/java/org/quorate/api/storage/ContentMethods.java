package org.quorate.api.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rights.StorageRights;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.Attribution;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeName;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeActivations;
import org.quorate.storage.node.VolumeRemoval;
import org.quorate.storage.node.VolumeUses;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.storage.usage.VolumeContents;
import org.quorate.tree.Tree;

/** {@code /nodes/{node}/storage/{storage}/content}: the volumes of a storage. */
final class ContentMethods implements MethodSet {
  private static final String CONTENT = StorageMethods.ONE + "/content";
  private static final String VOLUME = CONTENT + "/{volume}";
  private static final List<String> VOLUME_KINDS =
      List.of(Content.IMAGES.word(), Content.ROOTDIR.word());

  /** They travel in a header. 'pvesm verify' shows all. */
  private static final int MAX_WARNINGS = 3;

  private final Storages storages;
  private final Tree tree;
  private final VolumeUses uses;
  private final PreallocatedDisks earlyDisks;
  private final NameClaim unrecorded;
  private final VolumeActivations activations;

  ContentMethods(
      Storages storages,
      Tree tree,
      VolumeUses uses,
      PreallocatedDisks earlyDisks,
      NameClaim unrecorded) {
    this.tree = tree;
    this.storages = storages;
    this.uses = uses;
    this.unrecorded = unrecorded;
    this.earlyDisks = earlyDisks;
    this.activations = new VolumeActivations(storages);
  }

  @Override
  public List<Method> methods() {
    StorageRights rights = new StorageRights(storages);
    return List.of(
        new Method(
                Verb.GET,
                CONTENT,
                "List the volumes on a storage.",
                Parameters.builder()
                    .optional("content", Type.text(20), "Only list volumes of this content type")
                    .optional("vmid", Type.VMID, "Only list volumes of this guest")
                    .build(),
                StorageMethods.MAY_LOOK.and(rights.visibleVolumes()),
                Answering.withList(StorageVolume.class, this::list))
            .waitingFor(Method.Wait.STORAGE),
        new Method(
            Verb.POST,
            CONTENT,
            "Allocate an empty disk.",
            Parameters.builder()
                .required("vmid", Type.VMID, "ID of the guest that owns the volume")
                .required(
                    "filename",
                    Type.text(200),
                    "Volume name (vm-ID-NAME); empty for the next free vm-ID-disk-N")
                .required(
                    "size",
                    Type.matching("[0-9]+[KMGT]?"),
                    "Size in KiB, or with the suffix M, G or T")
                .optional("format", Type.oneOf("raw", "qcow2"), "Image format (default: raw)")
                .build(),
            Permission.on("/storage/{storage}", "Datastore.AllocateSpace"),
            this::allocate),
        new Method(
                Verb.GET,
                VOLUME,
                "Get a volume's path, size and format.",
                Parameters.none(),
                rights.view(ContentMethods::volume),
                Answering.with(StorageVolume.class, this::read))
            .waitingFor(Method.Wait.STORAGE),
        new Method(
            Verb.PUT,
            VOLUME,
            "Set a backup's notes or protection.",
            Parameters.builder()
                .optional("notes", Type.text(16_384), "Notes for the backup")
                .emptyAs("protected", "0")
                .optional("protected", Type.BOOLEAN, "Protect the backup from pruning and removal")
                .build(),
            rights.backup(ContentMethods::volume),
            this::change),
        new Method(
            Verb.DELETE,
            VOLUME,
            "Remove a volume.",
            Parameters.builder()
                .optional(
                    "delay", Type.integer(1, 30), "Time in seconds to wait for the task to finish")
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Allow removing a stale copy of another node's local disk")
                .build(),
            rights.removal(ContentMethods::volume),
            this::delete),
        new Method(
            Verb.POST,
            StorageMethods.ONE + "/activation",
            "Activate a volume on this node, or deactivate it unless it is in use.",
            Parameters.builder()
                .required("volume", Type.text(300), "STORAGE:NAME")
                .required("active", Type.BOOLEAN, "1 activates the volume, 0 deactivates it")
                .optional(
                    "use",
                    Type.oneOf("read", "write"),
                    "Reserve the volume for this use, until a deactivation that names it too")
                .build(),
            Permission.rootOnly(),
            this::activation));
  }

  private @Nullable Object activation(Call call) throws IOException {
    VolumeId volume = volume(call, call.string("volume"));
    Optional<VolumeActivations.Use> use =
        call.optional("use")
            .map(word -> VolumeActivations.Use.valueOf(word.toUpperCase(Locale.ROOT)));
    if (call.flag("active", true)) {
      activations.activate(volume, use);
    } else {
      activations.deactivate(volume, use);
    }
    return null;
  }

  private List<StorageVolume> list(Call call) throws IOException {
    StorageDefinition storage = storages.definition(new StorageId(call.path("storage")));
    Optional<String> kind = call.optional("content");
    Optional<VmId> vmid = call.optional("vmid").map(VmId::parse);
    List<StorageVolume> rows = new ArrayList<>();
    if (kind.map(VOLUME_KINDS::contains).orElse(true)) {
      VolumeContents contents = VolumeContents.of(storage, tree);
      for (Volume volume : storages.list(storage.id())) {
        Content content = contents.of(volume.id());
        if (kind.map(content.word()::equals).orElse(true)
            && (vmid.isEmpty() || volume.id().owner().equals(vmid))) {
          rows.add(StorageVolume.of(volume, content));
        }
      }
    }
    if (storages.hasFiles(storage)) {
      for (Content content : Content.values()) {
        boolean wanted = kind.map(content.word()::equals).orElse(true);
        if (wanted && storage.content().contains(content.word())) {
          rows.addAll(fileRows(storages.stored(storage.id()), content, vmid));
        }
      }
    }
    // The names are those of any guest's backups.
    if (storage.has(StorageTrait.DEDUPLICATED)
        && kind.map(Content.BACKUP.word()::equals).orElse(true)
        && call.may("/storage/" + storage.id(), "Datastore.Allocate")) {
      storages.datastores().openWithoutKey(storage.id()).unaccounted().stream()
          .limit(MAX_WARNINGS)
          .forEach(call::warn);
    }
    return rows;
  }

  /** The list for an existing guest lacks the backups that are known to be another's. */
  private List<StorageVolume> fileRows(StoredFiles files, Content content, Optional<VmId> vmid)
      throws IOException {
    BackupOwners owners = storages.backupOwners();
    boolean exists = vmid.isPresent() && owners.guests(vmid.get()).present().isPresent();
    List<StorageVolume> rows = new ArrayList<>();
    for (StoredFile file : files.list(content)) {
      if (vmid.isEmpty()
          || (content == Content.BACKUP
              && BackupName.parse(file.id().name()).map(BackupName::vmid).equals(vmid))) {
        Optional<Attribution> owner = owner(owners, files, file);
        if (!exists || owner.filter(Attribution::mayBeCurrent).isPresent()) {
          rows.add(StorageVolume.of(file, owner));
        }
      }
    }
    return rows;
  }

  private static Optional<Attribution> owner(
      BackupOwners owners, StoredFiles files, StoredFile file) throws IOException {
    return file.content() == Content.BACKUP
        ? Optional.of(owners.of(files, file.id()))
        : Optional.empty();
  }

  private Optional<StorageVolume> fileRow(VolumeId volume) throws IOException {
    StoredFiles files = storages.stored(volume.storage());
    Optional<StoredFile> file = files.find(volume);
    return file.isEmpty()
        ? Optional.empty()
        : Optional.of(
            StorageVolume.of(file.get(), owner(storages.backupOwners(), files, file.get())));
  }

  private Object allocate(Call call) throws IOException, InterruptedException {
    StorageId storage = new StorageId(call.path("storage"));
    VmId vmid = call.vmid();
    String typed = call.string("filename").strip();
    String size = call.string("size");
    DiskSize bytes = DiskSize.parse(size.matches("[0-9]+") ? size + "K" : size);
    if (bytes.bytes() == 0) {
      throw ApiException.parameter(
          "size", Message.of("volume.zero-size", "The size must be greater than 0."));
    }
    DiskFormat format = format(call, typed);
    Volume made =
        typed.isEmpty()
            ? storages.allocate(storage, vmid, format, bytes, unrecorded)
            : storages.create(
                storage, vmid, VolumeName.of(vmid, typed), format, bytes, this::requireUnrecorded);
    if (call.may("/vms/" + vmid, "VM.Allocate", "VM.Config.Disk")) {
      earlyDisks.tryAdd(vmid, made.id(), call.user(), call.node());
    } else {
      earlyDisks.add(vmid, made.id(), call.user(), call.node());
    }
    return made.id().toString();
  }

  private boolean requireUnrecorded(VolumeId volume) throws IOException {
    if (!unrecorded.claim(volume)) {
      throw ApiException.parameter(
          "filename",
          Message.of(
              "volume.name-reserved",
              "An unfinished operation has reserved this name: choose another, or see 'quorate operations'."));
    }
    return true;
  }

  private static DiskFormat format(Call call, String typed) {
    Optional<DiskFormat> wanted = call.optional("format").map(DiskFormat::parse);
    Optional<DiskFormat> named =
        typed.matches(".*\\.(raw|qcow2)")
            ? Optional.of(DiskFormat.parse(typed.replaceFirst(".*\\.", "")))
            : Optional.empty();
    if (wanted.isPresent() && named.isPresent() && !wanted.equals(named)) {
      throw ApiException.parameter(
          "format",
          Message.of(
              "volume.format-mismatch", "The format does not match the file name extension."));
    }
    return wanted.or(() -> named).orElse(DiskFormat.RAW);
  }

  /** The volume of the path, which may leave the storage's name out. */
  static VolumeId volume(Call call) {
    return volume(call, call.path("volume"));
  }

  /** As {@link #volume(Call)}, of a volume that a parameter names. */
  static VolumeId volume(Call call, String text) {
    StorageId storage = new StorageId(call.path("storage"));
    VolumeId volume = VolumeId.on(storage, text);
    if (!volume.storage().equals(storage)) {
      throw ApiException.parameter(
          "volume",
          Message.of(
              "volume.other-storage", "The volume is not on the storage given in the path."));
    }
    return volume;
  }

  private StorageVolume read(Call call) throws IOException {
    VolumeId volume = volume(call);

    Optional<Content> content = DirectoryLayout.content(volume);
    StorageVolume row =
        content.isPresent() ? fileRow(volume).orElse(null) : volumeRow(volume).orElse(null);
    if (row == null) {
      throw ObjectKind.VOLUME.missing(volume);
    }
    return row.at(storages.address(volume));
  }

  private Optional<StorageVolume> volumeRow(VolumeId volume) throws IOException {
    Content content = VolumeContents.of(storages.definition(volume.storage()), tree).of(volume);
    return storages.find(volume).map(found -> StorageVolume.of(found, content));
  }

  private @Nullable Object change(Call call) throws IOException {
    VolumeId volume = volume(call);

    if (call.optional("notes").isPresent()) {
      storages.stored(volume.storage()).note(volume, call.string("notes"));
    }
    if (call.optional("protected").isPresent()) {
      storages.stored(volume.storage()).keep(volume, call.flag("protected", false));
    }
    return null;
  }

  private Object delete(Call call) throws IOException {
    VolumeId volume = volume(call);

    VolumeRemoval removal = new VolumeRemoval(storages, uses);
    removal.check(volume, call.flag("force", false));
    return call.tasks()
        .start(
            "imgdel",
            volume.owner().map(VmId::toString).orElse(""),
            call.user(),
            log -> removal.remove(volume, log))
        .toString();
  }
}
