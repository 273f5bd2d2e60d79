package org.quorate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.Content;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StoredFile;
import org.quorate.storage.VolumeId;
import org.quorate.testing.SharedData;

/**
 * Tests files other than disks: they are stored completely or not at all, and backups are managed.
 */
class DirectoryFilesTest {
  @TempDir private Path dir;
  private DirectoryFiles files;

  @BeforeEach
  void aStorage() {
    files = of("content iso,backup\n\tcontent-dirs iso=cds");
  }

  private DirectoryFiles of(String more) {
    StorageConfig config = StorageConfig.parse("dir: store\n\tpath " + dir + "\n\t" + more + "\n");
    return new DirectoryFiles(
        config.storage(new StorageId("store")).orElseThrow(), new NodeName("node2"), file -> {});
  }

  private void write(PartialFile to, String text) throws IOException {
    to.out().write(text.getBytes(StandardCharsets.UTF_8));
    to.sync();
  }

  @Test
  void aFileIsThereWhenItIsWhole() throws IOException {
    try (PartialFile coming = files.receive(Content.ISO, "C:\\my cds\\Débian 13.ISO")) {
      write(coming, "half");
      assertThat(files.list(Content.ISO)).isEmpty();
      coming.keep();
    }
    assertThat(files.list(Content.ISO))
        .extracting(StoredFile::id, StoredFile::bytes)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(VolumeId.parse("store:iso/D_bian_13.ISO"), 4L));
    assertThat(dir.resolve("cds/D_bian_13.ISO")).hasContent("half");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\u00dcbung.iso", "(copy) a.iso", "-a.iso", "\u65e5\u672c.iso", " a.iso"})
  void anUploadsNameIsMadeUsable(String name) throws IOException {
    try (PartialFile coming = files.receive(Content.ISO, name)) {
      coming.keep();
    }
    assertThat(files.list(Content.ISO))
        .singleElement()
        .extracting(file -> file.id().name())
        .asString()
        .matches("iso/file[\\w-]+\\.iso");
  }

  @Test
  void imagesThatWereCopiedByHandAreListedOrNamed() throws IOException {
    Path cds = Files.createDirectory(dir.resolve("cds"));
    for (String name :
        List.of(
            "Windows Server 2022.iso",
            "virtio-win (1).iso",
            "_old.iso",
            "a,b.iso",
            "read me.txt")) {
      Files.createFile(cds.resolve(name));
    }
    assertThat(files.list(Content.ISO))
        .extracting(file -> file.id().name())
        .containsExactly("iso/Windows Server 2022.iso", "iso/_old.iso", "iso/virtio-win (1).iso");
    assertThat(files.notices())
        .singleElement()
        .asString()
        .contains("a,b.iso: storage 'store' does not list");
    files.delete(VolumeId.parse("store:iso/virtio-win (1).iso"));
    assertThat(cds.resolve("virtio-win (1).iso")).doesNotExist();
    for (String name :
        List.of("iso/ a.iso", "iso/a.iso ", "iso/.. ", "iso/a b/../c.iso", "100/vm-100 a.raw")) {
      assertThatThrownBy(() -> VolumeId.parse("store:" + name)).isInstanceOf(InvalidInput.class);
    }
  }

  private Path notesOfABackup() throws IOException {
    Path dump = Files.createDirectories(dir.resolve("dump"));
    String name = "vzdump-qemu-100-2026_01_01-00_00_00.vma.zst";
    Files.createFile(dump.resolve(name));
    return dump.resolve(name + ".notes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "windows-1252", "UTF-16", "x-UTF-16LE-BOM"})
  void notesAreReadInAnyEncoding(String charset) throws IOException {
    Files.write(notesOfABackup(), "B\u00fcro, 5 \u20ac\nzwei".getBytes(charset));
    assertThat(files.list(Content.BACKUP))
        .extracting(StoredFile::notes)
        .containsExactly("B\u00fcro, 5 \u20ac\nzwei");
    assertThat(files.notices()).isEmpty();
  }

  @Test
  void notesThatWereSavedOnWindowsAreShown() throws IOException {
    Path notes = notesOfABackup();
    Files.copy(SharedData.path("cases/files/backup-notes-latin1/" + notes.getFileName()), notes);
    assertThat(files.list(Content.BACKUP))
        .singleElement()
        .extracting(StoredFile::notes)
        .asString()
        .startsWith("B\u00fcro");
  }

  @Test
  void oversizedNotesAreCutAndUnreadableOnesHideNoBackup() throws IOException {
    Path notes = notesOfABackup();
    Files.writeString(notes, "\u20ac".repeat(30_000));
    assertThat(files.list(Content.BACKUP))
        .extracting(StoredFile::notes)
        .containsExactly("\u20ac".repeat(65_536 / 3));
    assertThat(files.notices()).singleElement().asString().contains("only the first 64 KiB");
    Files.delete(notes);
    Files.createDirectory(notes);
    assertThat(files.list(Content.BACKUP)).extracting(StoredFile::notes).containsExactly("");
    assertThat(files.notices()).singleElement().asString().contains("not a readable file");
  }

  @Test
  void whatWasInterruptedLeavesNothing() throws IOException {
    try (PartialFile coming = files.receive(Content.ISO, "a.iso")) {
      write(coming, "half");
      assertThat(dir.resolve("cds")).isNotEmptyDirectory();
    }
    assertThat(dir.resolve("cds")).isEmptyDirectory();
    String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    Path dead = Files.createFile(dir.resolve("cds/.incoming-" + host + "-1-7-1"));
    Path elsewhere = Files.createFile(dir.resolve("cds/.incoming-other." + host + "-1-7-1"));
    files.sweep();
    assertThat(dead).doesNotExist();
    assertThat(elsewhere).exists();
  }

  @Test
  void theMarkerOfAnInterruptedComparisonIsRemoved() throws IOException {
    Path guest = Files.createDirectories(dir.resolve("images/100"));
    String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    Path dead = Files.createFile(guest.resolve(".incoming-" + host + "-1-7-1"));
    try (MarkerFile open = new MarkerFile(dead)) {
      open.create();
      files.sweep();
      assertThat(dead).doesNotExist();
      assertThat(open.isBeside(dead)).isTrue();
    }
    assertThat(guest).isEmptyDirectory();
  }

  @Test
  void whatItCannotBeIsRefused() {
    for (String name : new String[] {"a.exe", "..", ".iso", "x/..", ".a.iso", "a".repeat(300)}) {
      assertThatThrownBy(() -> files.receive(Content.ISO, name)).isInstanceOf(InvalidInput.class);
    }
    assertThatThrownBy(() -> files.receive(Content.TEMPLATES, "a.tar.zst"))
        .hasMessageContaining("not configured for content type 'vztmpl'");
    assertThat(StorageConfig.parse("dir: s1\n\tpath /a\n\tcontent-dirs iso=../b\n").notices())
        .hasSize(1);
  }

  @Test
  void notesAreReplacedAndTheirTemporaryFileIsNoVolume() throws IOException {
    files = of("content backup,snippets\n\tcontent-dirs snippets=dump");
    String name = "vzdump-qemu-100-2026_12_19-18_00_00.vma.zst";
    VolumeId id = VolumeId.parse("store:backup/" + name);
    Path dump = Files.createDirectories(dir.resolve("dump"));
    Path backup = Files.createFile(dump.resolve(name));
    Path notes = dump.resolve(name + ".notes");
    files.note(id, "old");
    Path reader = Files.createLink(dir.resolve("reader"), notes);
    files.note(id, "new");
    assertThat(reader).hasContent("old");
    assertThat(notes).hasContent("new");
    try (Stream<Path> all = Files.list(dump)) {
      assertThat(all).containsExactlyInAnyOrder(backup, notes);
    }

    List<StoredFile> snippets = files.list(Content.SNIPPETS);
    Files.createFile(PartialFile.hiddenSibling(notes));
    assertThat(files.list(Content.BACKUP)).extracting(StoredFile::id).containsExactly(id);
    assertThat(files.list(Content.SNIPPETS)).isEqualTo(snippets);
  }

  @Test
  void aBackupIsDescribedProtectedAndRemovedWithWhatBelongsToIt() throws IOException {
    VolumeId id = VolumeId.parse("store:backup/vzdump-qemu-100-2026_12_19-18_00_00.vma.zst");
    Path dump = Files.createDirectories(dir.resolve("dump"));
    Files.createFile(dump.resolve("vzdump-qemu-100-2026_12_19-18_00_00.vma.zst"));
    Files.createFile(dump.resolve("vzdump-qemu-100-2026_12_19-18_00_00.log"));
    files.note(id, "before the\nupdate");
    files.keep(id, true);
    StoredFile backup = files.find(id).orElseThrow();
    assertThat(backup.notes()).isEqualTo("before the\nupdate");
    assertThat(backup.format()).isEqualTo("vma.zst");
    assertThatThrownBy(() -> files.delete(id))
        .hasMessageContaining("is protected")
        .hasMessageContaining(
            "'pvesh set /nodes/node2/storage/store/content/" + id + " --protected 0'");
    files.keep(id, false);
    files.delete(id);
    assertThat(dump).isEmptyDirectory();
    assertThatThrownBy(() -> files.note(VolumeId.parse("store:iso/a.iso"), "x"))
        .hasMessageContaining("backup 'store:iso/a.iso' does not exist");
  }
}
