package org.quorate.storage.usage;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestFileLine;

/**
 * Finds the other guests that have a guest's disks. Unlike {@link VolumeUsage}, it compares only
 * names, so that no storage can delay a start: two volumes with one name count as one disk.
 *
 * @param nodes normally {@code /etc/pve/nodes}
 */
public record DiskSharing(Path nodes, VmId guest) {
  private static final Pattern VOLUME_IN_PATH = Pattern.compile("(vm|subvol)-[0-9]+-[\\w.+-]+");

  private static final Pattern FORMAT_OR_PARTITION =
      Pattern.compile("(\\.(raw|qcow2|vmdk|subvol)|-part[0-9]+|(?<=[0-9])p[0-9]+)$");

  /**
   * The other guests' references to the disks that the guest gets or gives up. Nearly every disk
   * that it gets was just allocated for it, so those with its own ID in their name are left out.
   */
  public List<Reference> atChange(String before, String after) throws IOException {
    Set<String> old = names(targets(before));
    Set<String> next = names(targets(after));
    return others(
        Stream.concat(
            old.stream().filter(name -> !next.contains(name)),
            next.stream().filter(name -> !old.contains(name) && !isOwn(name))),
        _ -> true);
  }

  /** The other guests' references to the disks that were not allocated for the guest. */
  public List<Reference> atStart(String config) throws IOException {
    Set<String> names = names(targets(config).flatMap(DiskSharing::withLinkTarget));
    return others(names.stream().filter(name -> !isOwn(name)), _ -> true);
  }

  /** The references of these guests to any of these volumes. */
  public List<Reference> among(List<String> volumes, Predicate<VmId> guests) throws IOException {
    return others(names(volumes.stream()).stream(), guests);
  }

  private List<Reference> others(Stream<String> disks, Predicate<VmId> guests) throws IOException {
    Set<String> names = disks.collect(Collectors.toSet());
    return names.isEmpty()
        ? List.of()
        : GuestReferences.read(nodes, guests.and(other -> !other.equals(guest))).stream()
            .filter(one -> !one.cdrom() && name(one.target()).filter(names::contains).isPresent())
            .toList();
  }

  private boolean isOwn(String name) {
    return name.startsWith("vm-" + guest + "-") || name.startsWith("subvol-" + guest + "-");
  }

  private static Stream<String> targets(String config) {
    return GuestFileLine.in(config)
        .filter(line -> !line.raw().contains("media=cdrom"))
        .flatMap(line -> line.option().stream())
        .flatMap(option -> GuestReferences.targets(option).stream());
  }

  private static Stream<String> withLinkTarget(String target) {
    try {
      return target.startsWith("/")
          ? Stream.of(target, Path.of(target).toRealPath().toString())
          : Stream.of(target);
    } catch (IOException | InvalidPathException absent) {
      return Stream.of(target); // the start fails, or activates the device first
    }
  }

  private static Set<String> names(Stream<String> targets) {
    return targets.flatMap(target -> name(target).stream()).collect(Collectors.toSet());
  }

  /** Empty for a template's disk, which is immutable, and for a path that names no volume. */
  private static Optional<String> name(String target) {
    Optional<String> name =
        target.startsWith("/")
            ? VOLUME_IN_PATH
                .matcher(target.replace("--", "-")) // as in /dev/mapper
                .results()
                .map(MatchResult::group)
                .findFirst()
            : Optional.of(target.replaceFirst(".*[:/]", ""));
    return name.filter(one -> !one.matches("base(vol)?-.*"))
        .map(one -> FORMAT_OR_PARTITION.matcher(one).replaceFirst(""));
  }
}
