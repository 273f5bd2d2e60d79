package org.quorate.storage.usage;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;

/**
 * A snapshot of all guest configurations, which shows who uses a volume of this node. A guest of
 * another node counts when the volume, or the name that the guest has for it, is on a shared
 * storage; otherwise that name means the other node's own volume, and this one is at most a
 * replica.
 */
public final class VolumeUsage {
  private final List<Reference> references;
  private final NodeName node;
  private final StorageConfig config;
  private final Aliases aliases;

  /**
   * @param nodes normally {@code /etc/pve/nodes}
   * @param guests whose configurations are read
   * @throws IOException when a configuration cannot be read
   */
  public VolumeUsage(
      Path nodes, Predicate<VmId> guests, NodeName node, StorageConfig config, Aliases aliases)
      throws IOException {
    this.references = GuestReferences.read(nodes, guests);
    this.node = node;
    this.config = config;
    this.aliases = aliases;
  }

  /** Exempts a guest's references that name the volume by this very id, but no alias. */
  public static Predicate<Reference> literally(VmId guest, VolumeId volume) {
    return reference -> reference.guest().equals(guest) && reference.isLiterally(volume);
  }

  /** Every reference to the volume under any name, also as the base of a linked clone. */
  public List<Reference> of(VolumeId volume) throws IOException {
    List<Reference> found = new ArrayList<>();
    for (Reference reference : references) {
      if (isVisible(volume, reference) && leadsTo(volume, reference)) {
        found.add(reference);
      }
    }
    return found;
  }

  /** The first of {@link #of} that is not exempt. */
  public Optional<Reference> first(VolumeId volume, Predicate<Reference> exempt)
      throws IOException {
    return of(volume).stream().filter(exempt.negate()).findFirst();
  }

  /** The last part of each volume id and path that was read, {@code vm-100-disk-0.raw}. */
  public List<String> fileNames() {
    return references.stream().map(one -> one.target().replaceFirst(".*[:/]", "")).toList();
  }

  /** Whether a guest of this node names a volume of the storage. */
  public boolean isUsedHere(StorageId storage) {
    return references.stream()
        .filter(reference -> reference.node().equals(node))
        .flatMap(reference -> reference.volume().stream())
        .anyMatch(volume -> volume.storage().equals(storage));
  }

  /** Whether both ids are one volume. */
  public boolean same(VolumeId volume, VolumeId other) throws IOException {
    return aliases.same(volume, other);
  }

  private boolean isVisible(VolumeId volume, Reference reference) {
    return reference.node().equals(node)
        || isShared(volume)
        || reference.volume().filter(this::isShared).isPresent();
  }

  private boolean isShared(VolumeId volume) {
    return config.storage(volume.storage()).filter(StorageDefinition::shared).isPresent();
  }

  private boolean leadsTo(VolumeId volume, Reference reference) throws IOException {
    if (reference.isPath()) {
      try {
        return aliases.same(volume, Path.of(reference.target()));
      } catch (InvalidPathException noPath) {
        return false;
      }
    }
    VolumeId named = reference.volume().orElse(null);
    if (named == null) {
      return false;
    }
    Optional<VolumeId> base = named.origin();
    return aliases.same(volume, named) || (base.isPresent() && aliases.same(volume, base.get()));
  }

  /**
   * Whether the guest that owns a volume is protected, whether or not it names the volume.
   *
   * @param nodes normally {@code /etc/pve/nodes}
   */
  public static boolean hasProtectedOwner(Path nodes, VolumeId volume) throws IOException {
    Optional<VmId> owner = volume.owner();
    return owner.isPresent() && GuestReferences.isProtected(nodes, owner.get());
  }
}
