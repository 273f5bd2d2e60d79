package org.quorate.cluster.restore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.sqlite.SavedDatabase;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.Mount;
import org.quorate.tree.replication.ReplicaCatalog;

/** The files of a copy of {@code /etc/pve}, by their paths. */
public final class SavedFiles {
  /** The cluster file system's limit for one file. */
  static final ReadLimit FILE_LIMIT = ReadLimit.mebibytes(1);

  private final SortedMap<String, byte[]> files;
  private final Map<VmId, List<GuestFile>> guests;

  /** False for a single file, which says nothing about the others. */
  private final boolean whole;

  private final Optional<StorageId> source;

  private final OmittedSecrets omitted;

  private SavedFiles(SortedMap<String, byte[]> files, boolean whole) {
    this(files, whole, Optional.empty());
  }

  SavedFiles(SortedMap<String, byte[]> files, boolean whole, Optional<StorageId> source) {
    this.source = source;
    this.files = files;
    this.whole = whole;
    omitted =
        Optional.ofNullable(files.get(OmittedSecrets.PATH))
            .map(OmittedSecrets::parse)
            .orElse(OmittedSecrets.NONE);
    guests =
        files.keySet().stream()
            .flatMap(path -> GuestFile.of(path).stream())
            .collect(Collectors.groupingBy(GuestFile::vmid));
  }

  /** One version of one file. */
  public static SavedFiles of(String path, byte[] content) {
    return new SavedFiles(new TreeMap<>(Map.of(path, content)), false);
  }

  /** Reads a database, a directory with a {@code config.db}, or a directory with the files. */
  public static SavedFiles read(Path copy) {
    Path database = Files.isDirectory(copy) ? copy.resolve("config.db") : copy;
    try {
      if (Files.isRegularFile(database)) {
        return new SavedFiles(SavedDatabase.files(database), true);
      }
      if (!Files.isDirectory(copy)) {
        throw new Refused(
            Message.of(
                "config-restore.copy-missing",
                "'{copy}' is neither a file nor a directory on this node",
                copy));
      }
      if (Stream.of("nodes", "storage.cfg", "user.cfg", "datacenter.cfg", "ha")
          .noneMatch(name -> Files.exists(copy.resolve(name)))) {
        throw new Refused(
            Message.of(
                "config-restore.not-a-copy",
                "'{copy}' is not a copy of /etc/pve: name a saved file, or the directory that contains 'nodes' or 'config.db'",
                copy));
      }
      return new SavedFiles(walk(copy.toRealPath()), true);
    } catch (IOException | UncheckedIOException failed) {
      throw new Refused(
          Message.of(
              "config-restore.copy-unreadable",
              "cannot read the copy: {cause}",
              ErrorText.message(failed)),
          failed);
    }
  }

  private static SortedMap<String, byte[]> walk(Path root) throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    long bytes = 0;
    try (Stream<Path> found =
        Files.find(root, Integer.MAX_VALUE, (_, about) -> about.isRegularFile())) {
      for (Path file : found.limit(View.Usage.ENTRIES_MAX + 1).toList()) {
        byte[] content = FILE_LIMIT.readBytes(file);
        bytes += content.length;
        files.put(root.relativize(file).toString(), content);
        if (bytes > View.Usage.BYTES_MAX || files.size() > View.Usage.ENTRIES_MAX) {
          throw new IOException("'" + root + "' holds more than fits into /etc/pve");
        }
      }
    }
    // A copy that followed the links in the root has a node's files twice.
    files.keySet().removeIf(path -> path.matches("(?s)(local|qemu-server|lxc|openvz)/.*"));
    return files;
  }

  /** The datastore that holds this copy. */
  Optional<StorageId> source() {
    return source;
  }

  OmittedSecrets omitted() {
    return omitted;
  }

  /** This copy with other contents for some of its files. */
  SavedFiles with(Map<String, byte[]> contents) {
    SortedMap<String, byte[]> changed = new TreeMap<>(files);
    changed.putAll(contents);
    return new SavedFiles(changed, whole, source);
  }

  /** The omitted files that these files and directories stand for; all if there are none. */
  List<String> omittedAmong(List<String> names) {
    return omitted.files().stream()
        .filter(path ->
            names.isEmpty() || names.stream().anyMatch(name -> (path + "/").startsWith(name + "/")))
        .toList();
  }

  /** Whether the file is in this copy and, with the same content, in the directory. */
  public boolean hasSame(String path, Path etcPve) throws IOException {
    return has(path)
        && Mount.file(etcPve.resolve(path))
            .filter(file -> Arrays.equals(file.bytes(), content(path)))
            .isPresent();
  }

  boolean has(String path) {
    return files.containsKey(path);
  }

  byte[] content(String path) {
    return Objects.requireNonNull(files.get(path));
  }

  /** More than one if a directory was copied while the guest migrated. */
  List<GuestFile> guest(VmId vmid) {
    return guests.getOrDefault(vmid, List.of());
  }

  boolean isReplicated(VmId vmid) {
    return files.containsKey(ReplicaCatalog.path(vmid));
  }

  /** Whether the guest is known to have been created after the copy. */
  boolean predates(VmId vmid) {
    return whole && !guests.containsKey(vmid);
  }

  /** The members of the cluster when it was saved; a removed node has no certificate. */
  List<NodeName> members() {
    return files.keySet().stream()
        .filter(path -> path.matches("nodes/[^/]+/pve-ssl\\.pem"))
        .flatMap(path -> NodeName.of(path.split("/", -1)[1]).stream())
        .toList();
  }

  /**
   * The paths that these files, directories and VMIDs stand for; all if there are none. A file that
   * is never restored is included only if it is named itself, so that it gets an answer. A guest
   * includes its firewall rules.
   */
  SortedSet<String> select(List<String> names) {
    SortedSet<String> selected = new TreeSet<>(names.isEmpty() ? below("") : List.of());
    for (String name : names) {
      Optional<VmId> vmid =
          VmId.isValid(name)
              ? Optional.of(VmId.parse(name))
              : GuestFile.of(name).map(GuestFile::vmid);
      List<String> paths =
          files.containsKey(name)
              ? List.of(name)
              : vmid.map(id -> guest(id).stream().map(GuestFile::path).toList())
                  .orElseGet(() -> below(name + "/"));
      boolean secret =
          has(OmittedSecrets.PATH)
              && (name.equals("priv") || !omittedAmong(List.of(name)).isEmpty());
      if (paths.isEmpty() && !secret) {
        throw new Refused(
            Message.of(
                "config-restore.no-match",
                "the copy has nothing to restore for '{name}': name a file or directory below /etc/pve, or a VMID",
                Quoted.of(name)));
      }
      selected.addAll(paths);
      vmid.map(GuestFile::rulesPath).filter(files::containsKey).ifPresent(selected::add);
    }
    return selected;
  }

  private List<String> below(String prefix) {
    return files.keySet().stream()
        .filter(path -> path.startsWith(prefix))
        .filter(
            path -> GuestFile.of(path).isPresent() || FileKind.of(path).refusal(false).isEmpty())
        .toList();
  }
}
