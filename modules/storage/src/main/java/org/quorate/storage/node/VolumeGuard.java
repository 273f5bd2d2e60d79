package org.quorate.storage.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.Content;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.iscsi.LunName;
import org.quorate.storage.usage.Reference;
import org.quorate.storage.usage.VolumeUsage;

/** Refuses to free, rename or overwrite a volume that a guest or a linked clone depends on. */
record VolumeGuard(Storages storages) {
  static final Predicate<Reference> NO_EXEMPTION = reference -> false;

  /** The owner's configuration gets the new name from the caller; no other reference does. */
  void requireRenamable(VolumeId volume) throws IOException {
    require(
        VolumeAction.RENAME,
        volume,
        volume.owner().map(owner -> VolumeUsage.literally(owner, volume)).orElse(NO_EXEMPTION));
  }

  void require(VolumeAction action, VolumeId volume, Predicate<Reference> exempt)
      throws IOException {
    requireNoNeed(volume);
    Optional<Message> why = refusal(volume, exempt);
    if (why.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "volume.action-refused",
              "cannot {action} '{volume}': {why}",
              action.verb(),
              volume,
              why.get()));
    }
    storages.reservations().requireUnread(volume);
  }

  /** For one operation. A prune reads the configurations once, and not for each of its backups. */
  DirectoryFiles.Guard forFiles() {
    AtomicReference<@Nullable VolumeUsage> read = new AtomicReference<>();
    return file -> {
      VolumeUsage usage = read.get();
      if (usage == null || file.content() != Content.BACKUP) {
        usage = storages.usage();
        read.set(usage);
      }
      requireNoDisk(file, usage);
      storages.reservations().requireUnread(file);
    };
  }

  /** A file that is only in a CD drive may be removed, just as it may be ejected. */
  private static void requireNoDisk(VolumeId file, VolumeUsage usage) throws IOException {
    Optional<Reference> user = usage.first(file, Reference::isMedium);
    if (user.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "volume.file-in-use",
              "cannot remove or replace '{file}': it is in use as {user}; remove it from that VM first",
              file,
              user.get().message()));
    }
  }

  void requireNoBaseOfStorage(VolumeId volume) throws IOException {
    if (!storages.definition(volume.storage()).offersLuns()) {
      return;
    }
    for (StorageDefinition group : storages.config().storages()) {
      if (group.option("base").isPresent() && isSameLun(group.option("base").get(), volume)) {
        throw new InvalidInput(
            Message.of(
                "volume.base-of-storage",
                "'{volume}' is the base volume of storage '{storage}' and cannot be a VM's disk: allocate the disk on '{storage}'",
                volume,
                group.id()));
      }
    }
  }

  /** By its world-wide id, or by its target and number, under whichever storage and spelling. */
  private boolean isSameLun(String base, VolumeId volume) throws IOException {
    String[] parts = base.split(":", 2);
    Optional<LunName> one = parts.length == 2 ? LunName.parse(parts[1]) : Optional.empty();
    Optional<LunName> other = LunName.parse(volume.name());
    if (one.isEmpty() || other.isEmpty()) {
      return false;
    }
    boolean sameId = !one.get().id().isEmpty() && one.get().id().equals(other.get().id());
    return sameId
        || one.get().number() == other.get().number()
            && target(parts[0]).equalsIgnoreCase(target(volume.storage().value()));
  }

  private String target(String storage) throws IOException {
    return storages.config().storages().stream()
        .filter(one -> one.id().value().equals(storage))
        .flatMap(one -> one.option("target").stream())
        .findFirst()
        .orElse(storage);
  }

  /** Why the volume must keep its name and content; empty when nobody else depends on it. */
  private Optional<Message> refusal(VolumeId volume, Predicate<Reference> exempt)
      throws IOException {
    StorageDefinition definition = storages.definition(volume.storage());
    var mounted = storages.storage(definition); // so that paths can be compared
    Optional<Message> why =
        definition.holdsVolumes()
            ? storages
                .usage()
                .first(volume, exempt)
                .map(user ->
                    Message.of(
                        "volume.referenced",
                        "it is in use as {user}; remove it from that VM first",
                        user.message()))
            : Optional.of(Storages.noImages(definition.id()));
    return why.isPresent() && storages.mayExist(volume) ? why : Optional.empty();
  }

  /** As {@link Storages#need}. */
  Optional<Message> need(VolumeId volume) throws IOException {
    List<Volume> clones =
        volume.isBase() ? storages.storage(volume.storage()).clones(volume) : List.<Volume>of();
    String guests =
        clones.stream()
            .flatMap(clone -> clone.id().owner().stream())
            .distinct()
            .sorted()
            .map(vmid -> "VM " + vmid)
            .collect(Collectors.joining(", "));
    return clones.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "volume.has-linked-clones",
                "'{volume}' is in use by linked clones ({guests}): destroy them first, or convert their disks to full copies with 'qm disk move'",
                volume,
                guests));
  }

  void requireNoNeed(VolumeId volume) throws IOException {
    need(volume)
        .ifPresent(why -> {
          throw new InvalidInput(why);
        });
  }
}
