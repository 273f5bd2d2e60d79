package org.quorate.storage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The options that storage.cfg allows for each storage type (pvesm(1)).
 *
 * @param needed the required options
 * @param possible the optional ones, in addition to {@link #COMMON}
 * @param content the supported content types; the first is the default for a new storage
 */
public record StorageType(
    String name, List<String> needed, Set<String> possible, List<String> content) {
  private static final Set<String> COMMON =
      Set.of("content", "nodes", "disable", "bwlimit", "format");
  private static final Set<String> OF_FILES =
      Set.of(
          "content-dirs",
          "create-base-path",
          "create-subdirs",
          "max-protected-backups",
          "mkdir",
          "preallocation",
          "prune-backups",
          "snapshot-as-volume-chain");
  private static final List<String> FILES =
      List.of("images", "rootdir", "vztmpl", "iso", "snippets", "backup", "import", "none");
  private static final List<String> DISKS = List.of("images", "rootdir", "none");

  /** Options that locate the backing store; changing them would define a different storage. */
  private static final Set<String> FIXED =
      Set.of("base", "export", "path", "portal", "share", "target", "thinpool", "vgname");

  private static final Map<String, String> PACKAGES =
      Map.of(
          "btrfs", "btrfs-progs",
          "cephfs", "ceph-common",
          "cifs", "cifs-utils",
          "iscsi", "open-iscsi",
          "lvmthin", "thin-provisioning-tools",
          "nfs", "nfs-common",
          "rbd", "ceph-common",
          "zfspool", "zfs-dkms and zfsutils-linux");

  private static final Map<String, StorageType> TYPES =
      Map.ofEntries(
          files("dir", List.of("path"), "shared", "is_mountpoint"),
          Map.entry(
              "datastore",
              new StorageType(
                  "datastore",
                  List.of("path"),
                  Set.of(
                      "shared",
                      "is_mountpoint",
                      "create-base-path",
                      "max-protected-backups",
                      "prune-backups",
                      "encryption-key",
                      "namespace",
                      "verify-schedule",
                      "gc-schedule",
                      "sync-to",
                      "sync-schedule"),
                  List.of("backup"))),
          files("btrfs", List.of("path"), "shared", "is_mountpoint", "nocow"),
          files("nfs", List.of("server", "export"), "path", "options"),
          files(
              "cifs",
              List.of("server", "share"),
              "path",
              "options",
              "username",
              "domain",
              "subdir",
              "smbversion"),
          files(
              "cephfs",
              List.of(),
              "path",
              "options",
              "monhost",
              "username",
              "subdir",
              "fs-name",
              "fuse"),
          disks(
              "lvm",
              List.of("vgname"),
              "shared",
              "base",
              "saferemove",
              "saferemove-stepsize",
              "saferemove_throughput",
              "tagged_only",
              "snapshot-as-volume-chain"),
          disks("lvmthin", List.of("vgname", "thinpool")),
          disks("zfspool", List.of("pool"), "blocksize", "sparse", "mountpoint"),
          disks(
              "rbd",
              List.of(),
              "pool",
              "monhost",
              "username",
              "krbd",
              "data-pool",
              "namespace",
              "authsupported"),
          disks("iscsi", List.of("portal", "target")),
          disks("iscsidirect", List.of("portal", "target")));

  private static Map.Entry<String, StorageType> files(
      String name, List<String> needed, String... possible) {
    List<String> all = new ArrayList<>(OF_FILES);
    all.addAll(List.of(possible));
    return Map.entry(name, new StorageType(name, needed, Set.copyOf(all), FILES));
  }

  private static Map.Entry<String, StorageType> disks(
      String name, List<String> needed, String... possible) {
    return Map.entry(name, new StorageType(name, needed, Set.of(possible), DISKS));
  }

  /**
   * Looks up a type by name.
   *
   * @throws InvalidInput when the type is not supported
   */
  public static StorageType of(String name) {
    return Optional.ofNullable(TYPES.get(name))
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "storage.unknown-type",
                    "type '{type}' is not supported: use one of {types}",
                    Quoted.of(name),
                    TYPES.keySet().stream().sorted().toList())));
  }

  /** The type of a defined storage; a minimal one if only other nodes support that type. */
  public static StorageType defined(String name) {
    return TYPES.getOrDefault(name, new StorageType(name, List.of(), Set.of(), FILES));
  }

  public static boolean isSupported(String name) {
    return TYPES.containsKey(name);
  }

  /** The content types of a storage whose section has no {@code content}. */
  public List<String> defaultContent() {
    return switch (name) {
      case "dir", "btrfs", "lvmthin", "zfspool" -> List.of("images", "rootdir");
      case "cephfs", "datastore", "pbs" -> List.of("backup");
      case "esxi" -> List.of("import");
      default -> List.of("images");
    };
  }

  /** The packages that this type needs, and that Quorate's package does not bring. */
  public Optional<String> packages() {
    return Optional.ofNullable(PACKAGES.get(name));
  }

  /** All options of this type. */
  public List<String> options() {
    return Stream.of(COMMON, needed, possible).flatMap(Collection::stream).toList();
  }

  /** Why a value is invalid for a storage of this type; empty if it is valid. */
  public Optional<Message> refusal(String key, String value) {
    if (!COMMON.contains(key) && !possible.contains(key) && !needed.contains(key)) {
      return Optional.of(
          Message.of(
              "storage.unknown-option", "a storage of type '{type}' has no such property", name));
    }
    if (key.equals("content")) {
      for (String word : value.split("[,; ]+")) {
        if (!content.contains(word)) {
          return Optional.of(
              Message.of(
                  "storage.unsupported-content",
                  "type '{type}' does not support content type '{value}': use {supported}",
                  name,
                  Quoted.of(word),
                  content));
        }
      }
    }
    return Optional.empty();
  }

  /** Whether the option is immutable once the storage is defined. */
  public static boolean isFixed(String key) {
    return FIXED.contains(key);
  }
}
