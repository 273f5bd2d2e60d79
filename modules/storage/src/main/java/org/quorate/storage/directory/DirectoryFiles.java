package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.linux.process.Fsync;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.io.DurableFile;
import org.quorate.storage.BackupDetails;
import org.quorate.storage.BackupName;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.FileRange;
import org.quorate.storage.image.ImportVolumes;

/** The files of a file-based storage other than disks. */
public final class DirectoryFiles implements StoredFiles {
  /** Suffixes of a backup's companion files: its notes and its protection marker. */
  private static final String NOTES = ".notes";

  private static final String KEPT = ".protected";
  private static final String LOG = ".log";
  private static final String OWNER = ".owner";

  /** The storage in the IDs of {@link #ofDumpDirectory}. */
  public static final StorageId DUMP_DIRECTORY = new StorageId("dumpdir");

  private static final int MAX_NAME = 200;

  private final StorageDefinition definition;
  private final NodeName node;
  private final Path root;
  private final DirectoryLayout layout;

  private final Guard guard;

  /** Throws {@link InvalidInput} for a file that must be neither removed nor replaced. */
  public interface Guard {
    void require(VolumeId file) throws IOException;
  }

  public DirectoryFiles(StorageDefinition definition, NodeName node, Guard guard) {
    this(
        definition,
        node,
        guard,
        DirectoryLayout.with(definition.option("content-dirs").orElse("")));
  }

  private DirectoryFiles(
      StorageDefinition definition, NodeName node, Guard guard, DirectoryLayout layout) {
    this.node = node;
    this.guard = guard;
    this.definition = definition;
    this.root = definition.directory().normalize();
    this.layout = layout;
  }

  /**
   * The backups in a directory that is no storage. Their IDs mean nothing outside the result. Like
   * the directory of a shared storage, it is never created.
   */
  public static DirectoryFiles ofDumpDirectory(Path directory, NodeName node) {
    StorageDefinition definition =
        new StorageDefinition(
            DUMP_DIRECTORY,
            "dir",
            directory.toString(),
            Set.of(Content.BACKUP.word()),
            Set.of(),
            true,
            false,
            Map.of());
    return new DirectoryFiles(definition, node, _ -> {}, DirectoryLayout.DUMP);
  }

  @Override
  public String label(VolumeId id) {
    return layout.equals(DirectoryLayout.DUMP) ? path(id).toString() : id.toString();
  }

  @Override
  public Path directory(Content content) {
    return root.resolve(layout.directory(content)).normalize();
  }

  @Override
  public Path log(VolumeId id, String text) throws IOException {
    // As on Proxmox VE, the suffix takes the place of the archive's.
    Path archive = backup(id);
    Path file =
        BackupName.parse(id.name())
            .map(name -> archive.resolveSibling(name + LOG))
            .orElseGet(() -> beside(archive, LOG));
    replace(file, text.getBytes(StandardCharsets.UTF_8));
    return file;
  }

  @Override
  public List<StoredFile> list(Content content) throws IOException {
    List<StoredFile> files = new ArrayList<>();
    for (String name : DirectoryStorage.names(root.resolve(layout.directory(content)))) {
      if (content.takes(name)) {
        try {
          find(new VolumeId(definition.id(), content.word() + "/" + name)).ifPresent(files::add);
        } catch (InvalidInput noVolume) {
          // No configuration could reference it; see notices().
        }
      }
    }
    return files;
  }

  @Override
  public Optional<StoredFile> find(VolumeId id) throws IOException {
    Content content = content(id);
    Path path = path(id);
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      if (!file.isRegularFile()) {
        return Optional.empty();
      }
      boolean backup = content == Content.BACKUP;
      return Optional.of(
          new StoredFile(
              id,
              content,
              file.size(),
              file.lastModifiedTime().toMillis() / 1000,
              backup ? BackupNotes.read(beside(path, NOTES)) : "",
              backup && !Files.notExists(beside(path, KEPT), LinkOption.NOFOLLOW_LINKS),
              backup ? ArchiveDamage.details(path) : BackupDetails.NONE));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /** The files that no list shows and the notes that are not shown whole, by absolute path. */
  public List<FileNotice> notices() throws IOException {
    List<FileNotice> notices = new ArrayList<>();
    for (Content content : Content.values()) {
      if (!definition.content().contains(content.word())) {
        continue;
      }
      Path directory = root.resolve(layout.directory(content));
      for (String name : DirectoryStorage.names(directory)) {
        problem(content, directory, name)
            .ifPresent(why ->
                notices.add(
                    new FileNotice(directory + "/" + name.replaceAll("\\p{Cc}", "?"), 0, why)));
      }
    }
    return notices;
  }

  private Optional<Message> problem(Content content, Path directory, String name) {
    boolean notes = content == Content.BACKUP && name.endsWith(NOTES);
    if (!notes && !content.takes(name)) {
      return Optional.empty();
    }
    try {
      var valid = new VolumeId(definition.id(), content.word() + "/" + name);
    } catch (InvalidInput noVolume) {
      return Optional.of(
          Message.of(
              "storage.unlisted-file",
              "storage '{id}' does not list this file: rename it, using only letters, digits and . _ + -",
              definition.id()));
    }
    return notes ? BackupNotes.problem(directory.resolve(name)) : Optional.empty();
  }

  /**
   * Opens the file of a volume of content {@code import}; for a disk inside an OVA, the archive.
   *
   * @throws InvalidInput if the storage has no such file
   */
  public FileRange openImport(VolumeId id) throws IOException {
    requireContent(Content.IMPORT);
    VolumeId file = id.archive().orElse(id);
    if (content(file) != Content.IMPORT) {
      throw new InvalidInput(
          Message.of(
              "volume.not-importable", "'{volume}' is not a volume of content type 'import'", id));
    }
    return ImportVolumes.open(file, path(file));
  }

  @Override
  public void note(VolumeId id, String text) throws IOException {
    Path file = beside(backup(id), NOTES);
    if (text.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      replace(file, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * Other nodes may write the same file on a shared storage, so the temporary name is unique. Some
   * network file systems cannot sync a directory, which {@link Fsync} tolerates.
   */
  static void replace(Path file, byte[] content) throws IOException {
    Path temporary = PartialFile.hiddenSibling(file);
    try (DurableFile.Staged staged = DurableFile.stageUnsynced(file, temporary, content)) {
      Fsync.sync(temporary);
      staged.commit();
    }
    Fsync.syncName(file);
  }

  @Override
  public void keep(VolumeId id, boolean kept) throws IOException {
    Path file = beside(backup(id), KEPT);
    if (!kept) {
      Files.deleteIfExists(file);
    } else if (!Files.exists(file)) {
      Files.createFile(file);
    }
  }

  private Path backup(VolumeId id) throws IOException {
    requireContent(content(id));
    if (content(id) != Content.BACKUP || find(id).isEmpty()) {
      throw new InvalidInput(
          Message.of("backup.volume-missing", "backup '{volume}' does not exist", id));
    }
    return path(id);
  }

  @Override
  public void requireRemovable(VolumeId id) throws IOException {
    requireContent(content(id));
    find(id).ifPresent(file -> file.requireUnprotected(node));
    guard.require(id);
  }

  @Override
  public void delete(VolumeId id) throws IOException {
    requireRemovable(id);
    Path path = path(id);
    Files.deleteIfExists(path);
    if (content(id) == Content.BACKUP) {
      Files.deleteIfExists(beside(path, NOTES));
      Files.deleteIfExists(beside(path, LOG));
      Files.deleteIfExists(beside(path, OWNER));
      ArchiveDamage.clear(path);
      // Proxmox VE's log has this ending in place of the archive's.
      Optional<BackupName> name = BackupName.parse(id.name());
      if (name.isPresent() && id.name().matches("[^.]*\\.(tar|vma|tgz)(\\.[a-z]+)?")) {
        Files.deleteIfExists(path.resolveSibling(name.get() + LOG));
      }
    }
  }

  /**
   * The volume that {@link #receive} would write.
   *
   * @param name the sender's file name; characters that are invalid in a volume name become '_',
   *     and "file" is put before a name that then begins with neither a letter nor a digit
   */
  public VolumeId volume(Content content, String name) {
    String file = name.replaceFirst("^.*[/\\\\]", "").replaceAll("[^A-Za-z0-9_.+-]", "_");
    if (file.length() > MAX_NAME) {
      throw new InvalidInput(
          Message.of(
              "volume.name-too-long",
              "the file name '{name}' is longer than {max} characters: shorten it",
              Quoted.of(name),
              MAX_NAME));
    }
    if (!content.takes(file) || file.startsWith(".")) {
      throw new InvalidInput(
          Message.of(
              "volume.invalid-extension",
              "'{name}' does not have a valid file extension for content type '{content}'",
              Quoted.of(name),
              content.word()));
    }
    String prefix = Character.isLetterOrDigit(file.charAt(0)) ? "" : "file";
    return new VolumeId(definition.id(), content.word() + "/" + prefix + file);
  }

  /** Starts receiving a file, as the {@link #volume} of that name. */
  public PartialFile receive(Content content, String name) throws IOException {
    VolumeId id = volume(content, name);
    requireContent(content);
    StorageRoot.require(definition);
    Path path = path(id);
    if (Files.exists(path)) {
      guard.require(id);
    }
    Files.createDirectories(root.resolve(layout.directory(content)));
    PartialFile.sweep(root.resolve(layout.directory(content)));
    return PartialFile.of(id, path);
  }

  @Override
  public void requireContent(Content content) {
    definition.requireContent(content);
  }

  @Override
  public void requireNewBackups() {
    requireContent(Content.BACKUP);
  }

  @Override
  public List<String> backupNames() throws IOException {
    return DirectoryStorage.names(directory(Content.BACKUP)).stream()
        .filter(Content.BACKUP::takes)
        .toList();
  }

  @Override
  public List<VolumeId> groupNames(VolumeId backup) throws IOException {
    Optional<String> group = BackupName.group(backup);
    return backupNames().stream()
        .filter(name -> BackupName.group(name).equals(group) && group.isPresent())
        .map(name -> volume(Content.BACKUP, name))
        .toList();
  }

  @Override
  public Optional<BackupOwner> owner(VolumeId backup) throws IOException {
    return owner(path(backup));
  }

  /** As {@link #owner(VolumeId)}, for an archive anywhere. */
  public static Optional<BackupOwner> owner(Path archive) throws IOException {
    Path file = beside(archive, OWNER);
    return Files.notExists(file)
        ? Optional.empty()
        : Optional.of(BackupOwner.parse(BackupNotes.read(file)));
  }

  /**
   * Gives a complete, flushed backup its name and owner. If another cluster has taken the name
   * meanwhile, it gets the next free second.
   */
  public VolumeId publish(PartialFile archive, BackupOwner owner) throws IOException {
    BackupName name = BackupName.parse(archive.id().name()).orElseThrow();
    String suffix = archive.id().name().substring(archive.id().name().indexOf('.'));
    while (!claim(path(volume(Content.BACKUP, name + suffix)))) {
      name = new BackupName(name.type(), name.vmid(), name.time().plusSeconds(1));
    }
    VolumeId id = volume(Content.BACKUP, name + suffix);
    try {
      replace(beside(path(id), OWNER), owner.text().getBytes(StandardCharsets.UTF_8));
      archive.keepAs(path(id));
    } finally {
      if (Files.notExists(path(id))) {
        Files.deleteIfExists(beside(path(id), OWNER));
      }
    }
    return id;
  }

  /** A rename would replace another writer's archive, whereas only one can create a file. */
  private static boolean claim(Path archive) throws IOException {
    try {
      if (Files.exists(archive)) {
        return false;
      }
      Files.createFile(beside(archive, OWNER));
      return true;
    } catch (FileAlreadyExistsException taken) {
      return false;
    }
  }

  /** Removes the partial files of a daemon that crashed. */
  public void sweep() throws IOException {
    for (Content content : Content.values()) {
      PartialFile.sweep(root.resolve(layout.directory(content)));
    }
    MarkerFile.sweep(root.resolve(layout.directory(Content.IMAGES)));
  }

  private Content content(VolumeId id) {
    return DirectoryLayout.content(id)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of("volume.not-a-file", "'{volume}' is not a file on a storage", id)));
  }

  @Override
  public Path path(VolumeId id) {
    return root.resolve(layout.path(id)).normalize();
  }

  private static Path beside(Path file, String ending) {
    return file.resolveSibling(file.getFileName() + ending);
  }
}
