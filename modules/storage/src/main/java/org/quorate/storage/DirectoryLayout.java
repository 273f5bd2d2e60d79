package org.quorate.storage;

import java.io.IOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.PropertyString;

/**
 * Maps the volumes of a file-based storage to paths relative to its directory: {@code
 * 100/vm-100-disk-0.raw} to {@code images/100/vm-100-disk-0.raw}, {@code iso/x.iso} to {@code
 * template/iso/x.iso}, {@code snippets/x.sh} to itself. A linked clone's name is prefixed with its
 * base, {@code 100/base-100-disk-0.qcow2/101/vm-101-disk-0.qcow2}, but it is stored with its own
 * guest's disks. Every result stays below the storage's directory: the parts of a {@link VolumeId}
 * cannot be "..", and no other volume name is accepted.
 */
public final class DirectoryLayout {
  private static final String GUEST = "[1-9][0-9]{2,8}";
  private static final Pattern IMAGE =
      Pattern.compile(
          "(?:"
              + GUEST
              + "/base-[^/]+\\.(?:raw|qcow2)/)?("
              + GUEST
              + "/(?:(?:vm|base)-[^/]+\\.(?:raw|qcow2)|(?:sub|base)vol-[^/@]+\\.subvol))");
  private static final Pattern FILE = Pattern.compile("([a-z]+)/([^/]+)");
  private static final Pattern DISK =
      Pattern.compile("(?:vm|base|subvol|basevol)-([0-9]+)-disk-([0-9]{1,6})(?:[.@].*)?");
  private static final String PART = "[A-Za-z0-9][A-Za-z0-9_.+-]*";
  private static final Pattern DIRECTORY = Pattern.compile(PART + "(?:/" + PART + ")*");
  private static final DirectoryLayout USUAL = new DirectoryLayout(Map.of());

  /** Backups lie in the directory itself. */
  public static final DirectoryLayout DUMP = new DirectoryLayout(Map.of(Content.BACKUP, "."));

  private final Map<Content, String> directories;

  private DirectoryLayout(Map<Content, String> directories) {
    this.directories = Map.copyOf(directories);
  }

  /**
   * The layout with storage.cfg's {@code content-dirs}, such as {@code iso=cds,backup=kept/here}.
   *
   * @throws InvalidInput when a directory is outside the storage
   */
  public static DirectoryLayout with(String contentDirectories) {
    Map<Content, String> directories = new EnumMap<>(Content.class);
    PropertyString.parse(contentDirectories, "")
        .asMap()
        .forEach((word, directory) -> {
          Content content =
              Content.of(word)
                  .orElseThrow(() ->
                      new InvalidInput(
                          Message.of(
                              "storage.content-dirs.type",
                              "content-dirs: '{value}' is not a content type",
                              Quoted.of(word))));
          if (!DIRECTORY.matcher(directory).matches()) {
            throw new InvalidInput(
                Message.of(
                    "storage.content-dirs.outside",
                    "content-dirs: '{directory}' is not a directory below the storage's path",
                    Quoted.of(directory)));
          }
          directories.put(content, directory);
        });
    return directories.isEmpty() ? USUAL : new DirectoryLayout(directories);
  }

  /** The directory of a content type, relative to the storage's path. */
  public String directory(Content content) {
    return directories.getOrDefault(content, content.directory());
  }

  /** The path of the volume below the storage's directory, without a leading slash. */
  public static String relativePath(VolumeId volume) {
    return USUAL.path(volume);
  }

  /** As {@link #relativePath}, with this layout's directories. */
  public String path(VolumeId volume) {
    Matcher image = IMAGE.matcher(volume.name());
    if (image.matches()) {
      return directory(Content.IMAGES) + "/" + image.group(1);
    }
    Content content =
        content(volume)
            .filter(_ -> volume.backupId().isEmpty())
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "volume.invalid-file-name",
                        "'{volume}' is not a valid volume name for a directory storage: use ID/vm-ID-disk-N.raw, .qcow2 or iso/NAME",
                        volume)));
    return directory(content) + volume.name().substring(volume.name().indexOf('/'));
  }

  /** The volume's content type; empty for disks and for invalid volume names. */
  public static Optional<Content> content(VolumeId volume) {
    if (volume.backupId().isPresent()) {
      return Optional.of(Content.BACKUP);
    }
    Matcher file = FILE.matcher(volume.name());
    return file.matches()
        ? Content.of(file.group(1)).filter(content -> content.takes(file.group(2)))
        : Optional.empty();
  }

  /** The format by the file name; an ISO image is raw. */
  public static DiskFormat format(VolumeId volume) {
    if (volume.isSubvolume()) {
      return DiskFormat.SUBVOL;
    }
    return volume.name().endsWith(".qcow2") ? DiskFormat.QCOW2 : DiskFormat.RAW;
  }

  /** The volume's name for a file {@code images/vmid/file}; empty for files that are not disks. */
  public static Optional<String> imageName(String directory, String file) {
    String name = directory + "/" + file;
    return IMAGE.matcher(name).matches() ? Optional.of(name) : Optional.empty();
  }

  /** The lowest disk number that no file of the guest uses, whatever its format. */
  public static int nextDisk(VmId vmid, Collection<String> files) {
    int number = 0;
    while (used(vmid, number, files)) {
      number++;
    }
    return number;
  }

  /**
   * The guest's first disk name that no file has and that the claim accepts.
   *
   * @param id makes the ID from a name such as {@code vm-100-disk-0}
   */
  public static VolumeId claimNext(
      VmId vmid,
      DiskFormat format,
      Collection<String> files,
      Function<String, VolumeId> id,
      NameClaim claim)
      throws IOException {
    String prefix = (format == DiskFormat.SUBVOL ? "subvol-" : "vm-") + vmid + "-disk-";
    for (int number = 0; true; number++) {
      VolumeId volume = id.apply(prefix + number);
      if (!used(vmid, number, files) && claim.claim(volume)) {
        return volume;
      }
    }
  }

  /** Whether one of the files has this disk's guest and number, whatever its format. */
  public static boolean isNumberUsed(VolumeId disk, Collection<String> files) {
    Matcher name = DISK.matcher(disk.name().replaceFirst(".*/", ""));
    return name.matches()
        && used(VmId.parse(name.group(1)), Integer.parseInt(name.group(2)), files);
  }

  private static boolean used(VmId vmid, int number, Collection<String> files) {
    return files.stream()
        .map(DISK::matcher)
        .anyMatch(m ->
            m.matches()
                && m.group(1).equals(vmid.toString())
                && Integer.parseInt(m.group(2)) == number);
  }
}
