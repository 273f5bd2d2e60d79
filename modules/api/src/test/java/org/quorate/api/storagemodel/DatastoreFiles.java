package org.quorate.api.storagemodel;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A datastore's directory, read as docs/reference/datastore-format.md specifies it, without the
 * product's code and past the page cache.
 */
final class DatastoreFiles implements Space {
  static final int CHUNK_MIB = 4;
  static final int DIGEST_BYTES = 32;

  private static final String MANIFEST = "index.json.blob";
  private static final int INDEX_HEADER = 4096;

  /** Patterns compress so well that a backup needs only this fraction of a disk's space. */
  private static final int COMPRESSION = 32;

  /**
   * @param disks with {@link Content#unknown} in the place of damaged chunks; none for a damaged
   *     container
   * @param damaged the chunks and other files that cannot be read
   */
  record Backup(
      String manifest,
      String configuration,
      Map<String, Content> disks,
      Set<Path> chunks,
      Set<Path> damaged) {
    boolean isOfTemplate() {
      return configuration.contains("template: ");
    }

    boolean has(Map<String, Model.Disk> expected) {
      boolean unreadable = disks.isEmpty() && !damaged.isEmpty();
      return unreadable
          || (disks.keySet().equals(expected.keySet())
              && disks.keySet().stream()
                  .allMatch(key -> matches(disks.get(key), expected.get(key).content())));
    }

    private boolean matches(Content stored, Content expected) {
      return stored.mayBe(configuration.contains("rootfs: ") ? expected.trimmed() : expected);
    }

    Set<Path> intactChunks() {
      return chunks.stream().filter(chunk -> !damaged.contains(chunk)).collect(Collectors.toSet());
    }
  }

  /** What happens to a file behind the product's back. */
  enum Damage {
    REMOVE,
    TRUNCATE,
    FLIP;

    void apply(Path chunk) throws IOException {
      for (Path file : copies(chunk)) {
        change(file);
      }
    }

    private void change(Path file) throws IOException {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - 1] ^= 1;
      FileTime modified = Files.getLastModifiedTime(file);
      switch (this) {
        case REMOVE -> Files.delete(file);
        case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        case FLIP -> Files.setLastModifiedTime(Files.write(file, bytes), modified);
      }
    }
  }

  private final Path root;
  private final Blobs format;
  private final Optional<FaultyFileSystem> fileSystem;

  /** What files decode to, by their bytes: every observation reads them again. */
  private final Map<Blobs.Payload, Content> contents = new HashMap<>();

  private final Map<Blobs.Payload, String> texts = new HashMap<>();
  private final Map<List<Object>, Map<String, Content>> containers = new HashMap<>();

  DatastoreFiles(Path root, Optional<FaultyFileSystem> fileSystem, Blobs format) {
    this.root = root;
    this.format = format;
    this.fileSystem = fileSystem;
  }

  Path root() {
    return root;
  }

  /** Every backup by its name. */
  Map<String, Backup> read() {
    Map<String, Backup> backups = new TreeMap<>();
    Map<Path, Optional<Blobs.Payload>> blobs = new HashMap<>();
    try {
      for (String type : List.of("vm", "ct")) {
        for (Path directory : grandchildren(root.resolve(type))) {
          backups.put(root.relativize(directory).toString(), backup(directory, blobs));
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return backups;
  }

  List<Path> unusedChunks() {
    try {
      List<Path> chunks = grandchildren(root.resolve(".chunks"));
      read().values().forEach(backup -> chunks.removeAll(backup.chunks()));
      return chunks;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static List<Path> grandchildren(Path directory) throws IOException {
    List<Path> all = new ArrayList<>();
    for (Path child : Host.list(directory)) {
      all.addAll(Host.list(child));
    }
    all.removeIf(path -> path.getFileName().toString().startsWith("."));
    return all;
  }

  private Backup backup(Path directory, Map<Path, Optional<Blobs.Payload>> blobs)
      throws IOException {
    Backup backup =
        new Backup(
            text(directory.resolve(MANIFEST)),
            text(
                directory.resolve(
                    directory.startsWith(root.resolve("ct"))
                        ? "pct.conf.blob"
                        : "qemu-server.conf.blob")),
            new TreeMap<>(),
            new LinkedHashSet<>(),
            new TreeSet<>());
    for (Path file : Host.list(directory)) {
      String name = file.getFileName().toString();
      if (name.endsWith(".blob") && blob(file).isEmpty()) {
        backup.damaged().add(file);
      } else if (name.matches(".*\\.[fd]idx")) {
        ByteBuffer index = ByteBuffer.wrap(bytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        List<Optional<Blobs.Payload>> parts = new ArrayList<>();
        for (Path chunk : chunks(index, name.endsWith(".didx") ? Long.BYTES : 0)) {
          parts.add(blobs.computeIfAbsent(chunk, this::chunk));
          backup.chunks().add(chunk);
          if (parts.getLast().isEmpty()) {
            backup.damaged().add(chunk);
          }
        }
        if (name.startsWith("drive-scsi")) {
          backup.disks().put(name.split("[-.]", -1)[1], disk(index, parts));
        }
      }
    }
    if (directory.startsWith(root.resolve("ct")) && backup.damaged().isEmpty()) {
      backup.disks().putAll(volumes(directory, backup, blobs));
    }
    return backup;
  }

  private Map<String, Content> volumes(
      Path directory, Backup backup, Map<Path, Optional<Blobs.Payload>> blobs) throws IOException {
    ByteBuffer index = ByteBuffer.wrap(bytes(directory.resolve("root.catalog.didx")));
    Map<String, Blobs.Payload> indexed = new HashMap<>(); // a collection keeps no others
    backup
        .chunks()
        .forEach(
            chunk -> indexed.put(chunk.getFileName().toString(), blobs.get(chunk).orElseThrow()));
    return containers.computeIfAbsent(
        List.of(index, indexed),
        _ -> {
          ByteArrayOutputStream catalog = new ByteArrayOutputStream();
          chunks(index, Long.BYTES)
              .forEach(chunk -> catalog.writeBytes(blobs.get(chunk).orElseThrow().content()));
          return ContainerCatalog.volumes(
              backup.configuration(),
              ByteBuffer.wrap(catalog.toByteArray()),
              digest -> indexed.get(digest).content());
        });
  }

  private List<Path> chunks(ByteBuffer index, int bytesBeforeDigest) {
    List<Path> chunks = new ArrayList<>();
    for (int at = INDEX_HEADER + bytesBeforeDigest;
        at < index.limit();
        at += DIGEST_BYTES + bytesBeforeDigest) {
      String digest = HexFormat.of().formatHex(index.array(), at, at + DIGEST_BYTES);
      chunks.add(root.resolve(".chunks", digest.substring(0, 4), digest));
    }
    return chunks;
  }

  private Content disk(ByteBuffer index, List<Optional<Blobs.Payload>> parts) {
    long left = index.getLong(64);
    StringBuilder blocks = new StringBuilder();
    for (Optional<Blobs.Payload> part : parts) {
      long length = Math.min(left, index.getLong(72));
      blocks.append(
          part.map(blob -> contents.computeIfAbsent(blob, _ -> Content.of(blob.content())))
              .orElse(Content.unknown(length))
              .blocks());
      left -= length;
    }
    return left == 0 ? new Content(blocks.toString()) : Content.UNREADABLE;
  }

  private String text(Path file) {
    Blobs.Payload blob =
        blob(file)
            .orElseThrow(() ->
                new Invariant.Violation(Invariant.BACKUP_CONTENT, file + " is damaged or missing"));
    return texts.computeIfAbsent(blob, _ -> new String(blob.content(), StandardCharsets.UTF_8));
  }

  private byte[] bytes(Path file) throws IOException {
    return fileSystem.isPresent() ? Host.readDirect(file) : Files.readAllBytes(file);
  }

  private Optional<Blobs.Payload> chunk(Path chunk) {
    return blob(chunk)
        .or(() -> copies(chunk).stream().flatMap(file -> blob(file).stream()).findFirst());
  }

  /** Its own file, and those in the trash of unfinished collections. */
  private static List<Path> copies(Path chunk) {
    try {
      return Host.list(chunk.getParent()).stream()
          .filter(
              file -> file.toString().startsWith(chunk.toString()) && file.toFile().length() > 0)
          .toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Decrypted; empty if the file is missing or damaged. */
  private Optional<Blobs.Payload> blob(Path file) {
    try {
      return (file.endsWith(MANIFEST) ? Blobs.UNENCRYPTED : format).open(bytes(file));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  @Override
  public boolean fill(int freeKib) throws IOException {
    if (fileSystem.isPresent()) {
      fileSystem.get().fill(freeKib / COMPRESSION);
    }
    return fileSystem.isPresent();
  }

  @Override
  public boolean failWrites(int afterKib) throws IOException {
    if (fileSystem.isPresent()) {
      fileSystem.get().failWrites(afterKib / COMPRESSION);
    }
    return fileSystem.isPresent();
  }

  @Override
  public void heal() throws IOException {
    fileSystem.orElseThrow().heal();
  }
}
