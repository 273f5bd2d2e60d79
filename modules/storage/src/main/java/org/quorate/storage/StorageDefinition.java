package org.quorate.storage;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.datastore.Datastore;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.StorageTrait;

/**
 * One storage as storage.cfg defines it.
 *
 * @param type {@code dir}, {@code lvmthin}, …
 * @param path the storage's absolute directory; empty if it has none
 * @param content the allowed content types: {@code images}, {@code iso}, …
 * @param nodes the nodes that may use it; empty means all
 * @param shared whether every node sees the same volumes
 * @param options all options of its section
 */
public record StorageDefinition(
    StorageId id,
    String type,
    String path,
    Set<String> content,
    Set<NodeName> nodes,
    boolean shared,
    boolean disabled,
    Map<String, String> options) {
  private static final String DIR = "dir";

  /** Types that the node mounts itself. */
  private static final Set<String> NETWORK = Set.of("nfs", "cifs", "cephfs");

  private static final Set<String> BLOCK = Set.of("lvm", "lvmthin", "zfspool", "rbd");

  private static final Set<String> LUNS = Set.of("iscsi", "iscsidirect");

  /** The default parent directory of their mount points. */
  public static final Path MOUNTS = Path.of("/mnt/pve");

  /** The content types of the built-in storage {@code local}. */
  private static final List<String> LOCAL_CONTENT =
      List.of("images", "rootdir", "vztmpl", "iso", "snippets", "backup");

  public StorageDefinition {
    content =
        StorageTrait.DEDUPLICATED.appliesTo(type)
            ? Set.of(Content.BACKUP.word())
            : Set.copyOf(content);
    nodes = Set.copyOf(nodes);
    options = Map.copyOf(options);
    if (StorageTrait.HOST_DIRECTORY.appliesTo(type) && path.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "storage.no-path",
              "storage '{storage}' has no 'path', which type '{type}' requires",
              id,
              type));
    }
    if (!path.isEmpty() && !path.matches("/[^\\p{Cntrl}]*")) {
      throw new InvalidInput(
          Message.of(
              "storage.relative-path",
              "storage '{storage}': '{path}' is not an absolute path",
              id,
              Quoted.of(path)));
    }
    if (StorageTrait.DEDUPLICATED.appliesTo(type)) {
      var valid = Datastore.namespaceDirectory(MOUNTS, options.getOrDefault("namespace", ""));
    }
    var directories = DirectoryLayout.with(options.getOrDefault("content-dirs", ""));
  }

  /** The default storage of a cluster without storage.cfg: {@code dir: local} at /var/lib/vz. */
  static StorageDefinition local() {
    return new StorageDefinition(
        new StorageId("local"),
        DIR,
        "/var/lib/vz",
        Set.copyOf(LOCAL_CONTENT),
        Set.of(),
        false,
        false,
        Map.of());
  }

  /**
   * Reads one section of storage.cfg.
   *
   * @throws InvalidInput naming what is wrong with it
   */
  public static StorageDefinition of(Section section) {
    Set<NodeName> nodes = new TreeSet<>();
    words(section, "nodes").forEach(name -> nodes.add(new NodeName(name)));
    List<String> content = words(section, "content");
    return new StorageDefinition(
        new StorageId(section.id()),
        section.type(),
        section.get("path").orElse(""),
        Set.copyOf(
            content.isEmpty() ? StorageType.defined(section.type()).defaultContent() : content),
        nodes,
        section.flag("shared", StorageTrait.SHARED.appliesTo(section.type())),
        section.flag("disable", false),
        section.properties());
  }

  public boolean has(StorageTrait trait) {
    return trait.appliesTo(type);
  }

  /** Whether its volumes are files. */
  public boolean isDirectory() {
    return StorageTrait.HOST_DIRECTORY.appliesTo(type) || NETWORK.contains(type);
  }

  /** As {@link #isNetworkFileSystem()}, for a storage of this type. */
  public static boolean isNetworkFileSystem(String type) {
    return NETWORK.contains(type);
  }

  /** Whether it is a network file system that the node mounts. */
  public boolean isNetworkFileSystem() {
    return NETWORK.contains(type);
  }

  /** Whether its {@code content} allows VM disks. */
  public boolean holdsImages() {
    return content.contains(Content.IMAGES.word());
  }

  /** Whether it allows VM disks or container volumes. */
  public boolean holdsVolumes() {
    return holdsImages() || holdsContainers();
  }

  /** Whether its {@code content} allows container volumes. */
  public boolean holdsContainers() {
    return content.contains(Content.ROOTDIR.word());
  }

  /** Refuses a content type that it does not allow. */
  public void requireContent(Content wanted) {
    if (!content.contains(wanted.word())) {
      throw new InvalidInput(
          Message.of(
              "storage.content-not-configured",
              "storage '{storage}' is not configured for content type '{content}'",
              id,
              wanted.word()));
    }
  }

  /** Its content types, sorted and separated by commas. */
  public String contentList() {
    return String.join(",", new TreeSet<>(content));
  }

  /** The disk formats that it supports. */
  public List<String> formats() {
    return isDirectory() ? List.of("qcow2", "raw") : List.of("raw");
  }

  /** Its {@code format} option if that is one of its {@link #formats}, otherwise raw. */
  public String defaultFormat() {
    return option("format").filter(formats()::contains).orElse("raw");
  }

  /** A boolean option; the fallback when it is absent or no boolean. */
  public boolean flag(String key, boolean fallback) {
    return option(key).flatMap(Flag::parse).orElse(fallback);
  }

  /** Whether its disks are the LUNs of an iSCSI target. */
  public boolean offersLuns() {
    return LUNS.contains(type);
  }

  /** Whether writing to an existing volume takes from the free space that the storage reports. */
  public boolean isThin() {
    return switch (type) {
      case "lvm" -> false;
      case "zfspool" -> flag("sparse", false);
      default -> !offersLuns();
    };
  }

  /** The storage's root directory. */
  public Path directory() {
    return path.isEmpty() ? MOUNTS.resolve(id.value()) : Path.of(path);
  }

  /** The value of an option. */
  public Optional<String> option(String key) {
    return Optional.ofNullable(options.get(key)).filter(value -> !value.isEmpty());
  }

  /**
   * The value of a required option.
   *
   * @throws InvalidInput when it is missing
   */
  public String needed(String key) {
    return option(key)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "storage.option-missing",
                    "storage '{storage}' has no '{key}', which type '{type}' requires",
                    id,
                    key,
                    type)));
  }

  /** Whether Quorate has a driver for its type. */
  public boolean isSupported() {
    return isDirectory() || BLOCK.contains(type) || offersLuns();
  }

  /** Why a guest's disk on it cannot be used on that node; empty when it can. */
  public Optional<Message> refusal(NodeName node) {
    if (disabled) {
      return Optional.of(
          Message.of("storage.disabled", "storage '{storage}' is disabled in storage.cfg", id));
    }
    if (!nodes.isEmpty() && !nodes.contains(node)) {
      return Optional.of(
          Message.of(
              "storage.not-on-node",
              "storage '{storage}' is not available on node '{node}'",
              id,
              node));
    }
    return isSupported()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "storage.type-without-driver",
                "storage '{storage}' has type '{type}', which is not supported yet: see docs/guide/storage.md",
                id,
                type));
  }

  private static List<String> words(Section section, String key) {
    return section.get(key).stream()
        .flatMap(text -> Arrays.stream(text.split("[,;\\s\\h]+")))
        .filter(word -> !word.isEmpty())
        .distinct()
        .toList();
  }
}
