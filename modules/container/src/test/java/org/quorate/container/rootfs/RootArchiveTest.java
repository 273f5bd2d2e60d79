package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.compression.StreamProcess;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.IdMap;
import org.quorate.testing.Suite;

/** Packs and unpacks with the real tar in its jail. */
@Tag(Suite.CONTAINERS)
class RootArchiveTest {
  @TempDir Path directory;
  private TestRoot guest;

  @BeforeEach
  void createRoot() throws IOException {
    guest = new TestRoot(directory);
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    guest.assertHostUntouched();
    assertThat(Files.readString(Path.of("/proc/self/mountinfo")))
        .doesNotContain(directory.toString());
    assertThat(ProcessHandle.current().children().flatMap(child -> child.info().command().stream()))
        .noneMatch(command -> command.matches(".*/(tar|gzip|zstd|xz|unshare)"));
  }

  private void unpack(Tar tar, ContainerConfig config, boolean ignoreErrors) throws Exception {
    RootArchive.unpack(
        tar.stream(),
        guest.root,
        config,
        UnpackOptions.TEMPLATE.ignoringErrors(ignoreErrors),
        guest);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "xz", "zstd", "bzip2", "lzop"})
  void theCompressionIsTakenFromTheContent(String program) throws Exception {
    Path archive = directory.resolve("misnamed.tar");
    TestRoot.run(
        "tar",
        "-cf",
        archive,
        "-I",
        program,
        "--transform=s/.*/empty/",
        "--no-recursion",
        "-C",
        guest.root,
        ".");
    RootArchive.unpack(archive, guest.root, guest.owned(true), UnpackOptions.TEMPLATE, guest);
    assertThat(Files.getAttribute(guest.at("/empty"), "unix:uid")).isEqualTo(100_000);
  }

  @Test
  void ownersAclsAndCapabilitiesMoveBetweenIdMaps() throws Exception {
    for (String file : List.of("/ping", "/tmp/scratch", "/lost+found/old", "/var/cache/a.log")) {
      guest.write(file, "x");
    }
    TestRoot.run("chown", "33:44", guest.at("/ping"));
    TestRoot.run("chmod", "4750", guest.at("/ping"));
    TestRoot.run("setfacl", "-m", "u:55:r", guest.at("/ping"));
    TestRoot.run("setfattr", "-n", "user.note", "-v", "kept", guest.at("/ping"));
    TestRoot.run("setcap", "cap_net_raw=ep", guest.at("/ping"));
    TestRoot shifted = copy(guest, IdMap.PRIVILEGED, "shifted", true);
    assertThat(shifted.files()).containsExactly("/ping");
    assertThat(TestRoot.run("getfacl", "-n", shifted.at("/ping")))
        .contains("owner: 100033", "group: 100044", "user:100055:r");
    assertThat(TestRoot.run("getcap", "-n", shifted.at("/ping"))).contains("rootid=100000");

    TestRoot back = copy(shifted, IdMap.UNPRIVILEGED, "back", false);
    assertThat(TestRoot.run("getfacl", "-n", back.at("/ping")))
        .contains("owner: 33", "group: 44", "user:55:r");
    assertThat(TestRoot.run("getcap", "-n", back.at("/ping")))
        .contains("cap_net_raw=ep")
        .doesNotContain("rootid");
    assertThat(TestRoot.run("getfattr", "-d", back.at("/ping"))).contains("kept");
    assertThat(back.mode("/ping")).isEqualTo(04750);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--acls", "--xattrs-include=*"})
  void theAclsThatTheHostsTarWroteAreRestored(String option) throws Exception {
    TestRoot from = new TestRoot(Files.createDirectory(directory.resolve("from")));
    String file = "/srv/" + "long".repeat(40);
    from.write(file, "x");
    from.write("/srv/plain", "x");
    TestRoot.run("truncate", "-s", "1M", from.at(file));
    TestRoot.run("chmod", "2700", from.at(file), from.at("/srv"));
    TestRoot.run("setfacl", "-m", "u:33:rw,u:4242:r,g:4:r", from.at(file), from.at("/srv"));
    TestRoot.run("setfacl", "-dm", "g:4:rx", from.at("/srv"));
    Path archive = directory.resolve("foreign.tar");
    TestRoot.run("tar", "-cSf", archive, "--numeric-owner", option, "-C", from.root, ".");

    RootArchive.unpack(archive, guest.root, guest.owned(false), UnpackOptions.BACKUP, guest);

    for (String path : List.of(file, "/srv", "/srv/plain")) {
      assertThat(acl(guest.at(path))).isEqualTo(acl(from.at(path)));
      assertThat(guest.mode(path)).isEqualTo(from.mode(path));
    }
    assertThat(guest.at(file)).hasSameBinaryContentAs(from.at(file));
    assertThat(guest.warnings).isEmpty();
  }

  private static String acl(Path file) throws Exception {
    return TestRoot.run("getfacl", "-ncE", file).strip().replace('\n', ',');
  }

  @ParameterizedTest
  @CsvSource({
    "user:no-such-name:rw-, r--, r--",
    "user:70000:rw-, r--, r--",
    "user:no-such-name:---, ---, ---",
    "group:no-such-name:---, r--, ---",
    "nonsense, ---, ---"
  })
  void anAclEntryThatIsLeftOutWidensNoAccess(String entry, String group, String other)
      throws Exception {
    String stored =
        "user::rw-,user:www-data:rw-,user:bsdtar:r--:77,%s,group::r--,mask::rw-,other::r--";
    unpack(
        new Tar().extended("SCHILY.acl.access", stored.formatted(entry)).file("secret", "x"),
        guest.owned(true),
        false);
    assertThat(acl(guest.at("/secret")))
        .isEqualTo(
            "user::rw-,user:100033:rw-,user:100077:r--,group::%s,mask::rw-,other::%s",
            group, other);
    assertThat(guest.warnings).singleElement().asString().contains("/secret", entry);
  }

  @Test
  void aVolumeWithoutAclsDoesNotGiveTheMaskToTheGroup() throws Exception {
    Tar tar =
        new Tar()
            .extended("SCHILY.acl.access", "user::rwx,user:33:r-x,group::---,mask::r-x,other::r-x")
            .file("secret", "x");
    TestRoot.run("mount", "-t", "ramfs", "volume", guest.root);
    try {
      unpack(tar, guest.owned(false), false);
      assertThat(guest.mode("/secret")).isEqualTo(0705);
      assertThat(guest.warnings).anyMatch(line -> line.contains("secret"));
    } finally {
      TestRoot.run("umount", guest.root);
    }
  }

  @Test
  void aPrivilegedContainerKeepsTheOpaqueDirectoriesOfAnOverlay() throws Exception {
    guest.write("/upper/new", "x");
    TestRoot.run("setfattr", "-n", "trusted.overlay.opaque", "-v", "y", guest.at("/upper"));
    Path synced = directory.resolve("synced");
    new RootCopy(guest.root, synced, IdMap.PRIVILEGED, List.of(), guest).complete(() -> {});
    for (Path root : List.of(synced, copy(guest, IdMap.PRIVILEGED, "restored", false).root)) {
      assertThat(TestRoot.run("getfattr", "-m-", root.resolve("upper"))).contains("overlay.opaque");
    }
    assertThat(copy(guest, IdMap.PRIVILEGED, "converted", true).warnings).isNotEmpty();
  }

  private void writeFilesWithAttributes() throws Exception {
    for (String file : List.of("/a", "/b")) {
      guest.write(file, "x");
      for (String name :
          List.of(
              "user.note",
              "security.NTACL",
              "trusted.note",
              "security.SMACK64",
              "trusted.overlay.origin")) {
        TestRoot.run("setfattr", "-n", name, "-v", "y", guest.at(file));
      }
    }
  }

  private static List<String> attributes(Path file) throws Exception {
    return TestRoot.run("getfattr", "-m-", file).strip().lines().skip(1).toList();
  }

  private static List<String> namesInWarnings(TestRoot root) {
    return root.warnings.stream().map(line -> line.split("'", -1)[1]).toList();
  }

  @Test
  void aRestoreKeepsTheAttributesThatTheContainerCanSetAndNamesEachOtherOnce() throws Exception {
    writeFilesWithAttributes();
    TestRoot restored = copy(guest, IdMap.PRIVILEGED, "restored", false);
    assertThat(attributes(restored.at("/b")))
        .containsOnly("user.note", "security.NTACL", "trusted.note");
    assertThat(namesInWarnings(restored)).containsExactly("security.SMACK64");

    TestRoot converted = copy(guest, IdMap.PRIVILEGED, "converted", true);
    assertThat(attributes(converted.at("/b"))).containsOnly("user.note");
    assertThat(namesInWarnings(converted))
        .containsExactlyInAnyOrder("security.NTACL", "trusted.note", "security.SMACK64");
  }

  @Test
  void aCopyKeepsAndNamesTheSameAttributes() throws Exception {
    writeFilesWithAttributes();
    TestRoot.run("setfattr", "-n", "user.a/b", "-v", "y", guest.at("/b"));
    Path synced = directory.resolve("synced");
    new RootCopy(guest.root, synced, IdMap.PRIVILEGED, List.of(), guest).complete(() -> {});
    assertThat(attributes(synced.resolve("b")))
        .containsOnly("user.note", "user.a/b", "security.NTACL", "trusted.note");
    assertThat(namesInWarnings(guest)).containsExactly("security.SMACK64");
  }

  @Test
  void theSecondPassCopiesAReplacedDirectoryButNoUnchangedFile() throws Exception {
    for (String name : List.of("old", "new", "etc")) {
      guest.write("/" + name + "/file", name);
      TestRoot.run("touch", "-d", "@1", guest.at("/" + name + "/file"));
    }
    guest.link("/link", "/guest/etc");
    Path to = directory.resolve("synced");
    RootCopy copy = new RootCopy(guest.root, to, IdMap.PRIVILEGED, List.of(), guest);
    copy.approximate(0, () -> {});
    Path firstCopy = Files.createLink(directory.resolve("first"), to.resolve("etc/file"));
    Files.move(guest.at("/old"), guest.at("/older"));
    Files.move(guest.at("/new"), guest.at("/old"));
    guest.write("/etc/added", "x");
    Files.delete(guest.at("/link"));
    guest.write("/link/file", "x");

    copy.complete(Duration.ZERO, () -> {});

    assertThat(to.resolve("old/file")).hasContent("new");
    assertThat(to.resolve("link/file")).hasContent("x");
    assertThat(Files.isSameFile(firstCopy, to.resolve("etc/file"))).isTrue();
  }

  @Test
  void anAttributeThatTarCannotSetIsAWarningButAnAbsoluteNameIsNot() throws Exception {
    Tar tar =
        new Tar()
            .extended("SCHILY.xattr.security.capability", "invalid")
            .directory("upper")
            .file("/absolute", "x");
    unpack(tar, guest.owned(true), false);
    assertThat(guest.warnings)
        .isNotEmpty()
        .allSatisfy(line -> assertThat(line).contains("security.capability", "upper"));
  }

  /** The file is larger than the pipe, so tar is still reading it at the first write. */
  @Test
  void aFileThatTarCannotPackCompletelyIsAWarning() throws Exception {
    guest.write("/log", "x".repeat(4 << 20));
    OutputStream truncating =
        new FilterOutputStream(OutputStream.nullOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            Files.writeString(guest.at("/log"), "");
          }
        };
    RootArchive.pack(guest.root, IdMap.PRIVILEGED, List.of(), List.of(), truncating, guest);
    assertThat(guest.warnings).anyMatch(line -> line.contains("./log: File shrank"));
  }

  private TestRoot copy(TestRoot from, IdMap ids, String name, boolean unprivileged)
      throws Exception {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    RootArchive.pack(from.root, ids, List.of(), List.of("/tmp/?*", "*.log"), archive, from);
    archive.writeBytes("data after the end marker".getBytes(UTF_8));
    TestRoot to = new TestRoot(Files.createDirectory(directory.resolve(name)));
    RootArchive.unpack(
        new ByteArrayInputStream(archive.toByteArray()),
        to.root,
        to.owned(unprivileged),
        UnpackOptions.BACKUP,
        to);
    return to;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noLinkLeadsToTheHost(boolean unprivileged) throws Exception {
    ContainerConfig config = guest.owned(unprivileged);
    guest.link("/earlier", guest.host);
    guest.link("/upwards", "../host");
    guest.link("/target", guest.host.resolve("file"));
    Tar tar =
        new Tar()
            .link("now", guest.host)
            .file("target", "replaced")
            .file(guest.host + "/file", "inside");
    for (String link : List.of("earlier", "upwards", "now")) {
      tar.file(link + "/file", "x")
          .file(link + "/new", "x")
          .hardLink(link + "-hard", link + "/file");
    }
    tar.directory("earlier").directory("upwards/.");
    unpack(tar, config, true);
    assertThat(guest.warnings).isNotEmpty();
    assertThat(guest.at("/target")).hasContent("replaced");
    assertThat(guest.at(guest.host + "/file")).hasContent("inside");
  }

  @Test
  void packingStoresALinkAndNotItsTarget() throws Exception {
    guest.link("/soft", guest.host.resolve("file"));
    guest.link("/data", guest.host);
    assertThat(copy(guest, IdMap.PRIVILEGED, "copy", false).at("/soft")).isSymbolicLink();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try {
      RootArchive.pack(guest.root, IdMap.PRIVILEGED, List.of("/data"), List.of(), archive, guest);
    } catch (IOException refused) {
      assertThat(refused).hasMessageContaining("data");
    }
    assertThat(archive.toString(ISO_8859_1)).contains("./soft").doesNotContain(TestRoot.SECRET);
  }

  /** A copy of another container's mount would keep its volume from being released. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theJailHoldsNoOtherMountOfTheHost(boolean unprivileged) throws Exception {
    IdMap ids = guest.owned(unprivileged).idMap();
    try (StreamProcess tar = ConfinedTar.start(guest.root, ids, List.of("--extract"))) {
      assertThat(Files.readAllLines(Path.of("/proc/" + tar.pid() + "/mountinfo")))
          .map(line -> line.split(" ", -1))
          .map(fields -> fields[4] + " " + fields[5].substring(0, 2))
          .containsExactlyInAnyOrder("/ ro", "/usr ro", "/guest rw");
    }
  }

  @Test
  void dotDotIsRefusedEvenIfErrorsAreIgnored() {
    for (Tar tar :
        List.of(
            new Tar().file("../new", "x"),
            new Tar().extended("path", "a/../../host/file").file("a", "x"),
            new Tar().hardLink("a", "../host/file"))) {
      assertThatThrownBy(() -> unpack(tar, guest.owned(false), true))
          .hasMessageContaining("leads out of the root");
    }
  }

  @Test
  void devicesAndTheBackupsConfigurationAreLeftOut() throws Exception {
    unpack(
        new Tar()
            .header("dev/null", '3', 0, "")
            .header("var/spool/random", '3', 0, "")
            .file("./etc/vzdump/pct.conf", "x")
            .file("etc/vzdump.conf", "x"),
        guest.owned(true),
        false);
    assertThat(guest.files()).containsExactly("/etc/vzdump.conf");
    assertThat(guest.warnings).singleElement().asString().contains("/var/spool/random");
  }

  @Test
  void anOwnerOutsideTheMapFailsUnlessErrorsAreIgnored() throws Exception {
    Tar tar = new Tar().extended("uid", "70000").file("foreign", "x");
    assertThatThrownBy(() -> unpack(tar, guest.owned(true), false))
        .hasMessageContainingAll("foreign", "--ignore-unpack-errors");
    unpack(tar, guest.owned(true), true);
    assertThat(guest.warnings).anyMatch(line -> line.contains("foreign"));
  }

  @Test
  void aFullVolumeEndsTheUnpackingAtOnce() throws Exception {
    InputStream archive = new Tar().file("large", new byte[32 << 20]).stream();
    TestRoot.run("mount", "-t", "tmpfs", "-o", "size=1m", "volume", guest.root);
    try {
      assertThatThrownBy(() ->
              RootArchive.unpack(
                  archive,
                  guest.root,
                  guest.owned(true),
                  UnpackOptions.BACKUP.ignoringErrors(true).limitedTo(16 << 20),
                  guest))
          .hasMessageContaining("no space is left");
      assertThat(archive.available()).isPositive();
    } finally {
      TestRoot.run("umount", guest.root);
    }
  }

  @Test
  void aBindMountIsNeitherUnpackedIntoNorWritten() throws Exception {
    ContainerConfig config =
        guest
            .owned(false)
            .with("mp0", guest.host + ",mp=/share")
            .with("mp1", "local:200/vm-200-disk-1.raw,mp=/data");
    guest.link("/data", "/share");
    TestRoot.run("mount", "--bind", guest.host, Files.createDirectory(guest.at("/share")));
    try (GuestRoot files = GuestRoot.open(guest.root, config)) {
      assertThatThrownBy(() -> unpack(new Tar().file("share/file", "x"), config, true))
          .hasMessageContaining("'mp0' is mounted");
      for (String file : List.of("/share/file", "/data/file")) {
        assertThatThrownBy(() -> files.write(file, "x", 0644)).hasMessageContaining("bind mount");
        assertThatThrownBy(() -> files.read(file)).hasMessageContaining("bind mount");
        assertThatThrownBy(() -> files.remove(file)).hasMessageContaining("bind mount");
      }
      assertThatThrownBy(() -> files.removeTree("/share")).hasMessageContaining("bind mount");
    } finally {
      TestRoot.run("umount", guest.at("/share"));
    }
  }

  @Test
  void theLastPassOfACopyFailsOnAFileThatTheFirstMaySkip() throws Exception {
    guest.write("/secret", "x");
    TestRoot.run("chown", "100000:100000", guest.root);
    TestRoot.run("chmod", "600", guest.at("/secret")); // its owner is outside the ID map
    Path synced = directory.resolve("synced");
    RootCopy copy = new RootCopy(guest.root, synced, IdMap.UNPRIVILEGED, List.of(), guest);
    copy.approximate(0, () -> {});
    assertThatThrownBy(() -> copy.complete(() -> {}))
        .hasMessageContainingAll("exit code 23", "secret", "Permission denied");
    TestRoot.run("chown", "100000:100000", guest.at("/secret"));
    copy.complete(() -> {});
    assertThat(synced.resolve("secret")).hasContent("x");
  }

  @Test
  void aCopyFailsOnAFullDisk() throws Exception {
    guest.write("/large", "x".repeat(1 << 20));
    Path small = directory.resolve("small");
    TestRoot.run("mount", "--mkdir", "-t", "tmpfs", "-o", "size=64k", "small", small);
    try {
      RootCopy copy =
          new RootCopy(guest.root, small.resolve("synced"), IdMap.PRIVILEGED, List.of(), guest);
      assertThatThrownBy(() -> copy.complete(() -> {}))
          .hasMessageContainingAll("rsync:", "No space left");
    } finally {
      TestRoot.run("umount", small);
    }
  }
}
