package org.quorate.vm.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.PartialFile;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.Drive;

/** New disks with {@code import-from}, and images that try to reach other files. */
class ImportFromTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);

  private static final StorageId STORE = new StorageId("store");

  @TempDir Path dir;
  private StoppedGuests node;
  private Path imports;
  private Path raw;

  @BeforeEach
  void anImage() throws Exception {
    node = new StoppedGuests(dir);
    imports = Files.createDirectories(dir.resolve("store/import"));
    raw = Files.write(dir.resolve("disk.raw"), new byte[4 << 20]);
    run("qemu-io", "-f", "raw", "-c", "write -P 5 1M 64k", raw);
  }

  private static void run(Object... argv) throws Exception {
    Program.Result result =
        Program.run(Arrays.stream(argv).map(String::valueOf).toList(), Duration.ofSeconds(30));
    assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
  }

  private Path converted(String format, Path target) throws Exception {
    run("qemu-img", "convert", "-f", "raw", "-O", format, raw, target);
    return target;
  }

  private void set(String key, String value) throws Exception {
    node.guests.changes().set(VM, ConfigChange.set(Map.of(key, value)), Progress.SILENT);
  }

  private void assertCopyOf(Path expected, String key) throws Exception {
    String value = node.guests.config(VM).get(key).orElseThrow();
    assertThat(value).doesNotContain("import-from");
    VolumeId volume = Drive.of(key, value).orElseThrow().volume().orElseThrow();
    String format = volume.name().replaceFirst(".*\\.", "");
    run(
        "qemu-img",
        "compare",
        "-f",
        "raw",
        "-F",
        format,
        expected,
        node.wiring().runtime.storages.path(volume));
  }

  @Test
  void everyKindOfSourceIsCopied() throws Exception {
    for (String format : List.of("raw", "qcow2", "vmdk")) {
      converted(format, imports.resolve("cloud." + format));
    }
    Path cloud = converted("qcow2", dir.resolve("a \"b\".img"));
    node.create(OTHER, Map.of("scsi0", "store:0,import-from=" + raw));
    Map<String, String> drives =
        Map.of(
            "scsi0", "other:0,import-from=store:import/cloud.qcow2,discard=on",
            "scsi1", "store:0,import-from=store:import/cloud.raw,format=qcow2",
            "scsi2", "store:0,import-from=store:import/cloud.vmdk,format=raw",
            "scsi3", "store:0,import-from=" + cloud,
            "scsi4", "store:0,import-from=store:101/vm-101-disk-0.raw",
            "efidisk0", "store:0,efitype=4m,import-from=store:import/cloud.raw",
            "tpmstate0", "store:0,import-from=store:import/cloud.qcow2");
    node.create(VM, drives);
    for (String key : drives.keySet()) {
      assertCopyOf(raw, key);
    }
    Map<String, String> values = node.guests.config(VM).values();
    assertThat(values.get("scsi0")).isEqualTo("other:100/vm-100-disk-0.raw,discard=on,size=4M");
    assertThat(values.get("scsi1")).contains(".qcow2");
    assertThat(values.get("scsi2")).contains(".raw");
    assertThat(values.get("tpmstate0")).contains(".raw");
    set("scsi5", "store:0,import-from=other:100/vm-100-disk-0.raw");
    assertCopyOf(raw, "scsi5");
  }

  @Test
  void theVolumeMayBeNamedWithFileAndASizeIsIgnored() throws Exception {
    converted("qcow2", imports.resolve("cloud.qcow2"));
    String drive = "file=store:0,import-from=store:import/cloud.qcow2,size=1073741824,aio=io_uring";
    node.create(VM, Map.of("scsi0", drive));
    set("scsi1", drive);
    for (String key : List.of("scsi0", "scsi1")) {
      assertCopyOf(raw, key);
      assertThat(node.guests.config(VM).get(key).orElseThrow()).contains("size=4M", "aio=io_uring");
    }
  }

  @Test
  void aDiskInsideAnOvaIsReadInPlace() throws Exception {
    Path export = Files.createDirectories(dir.resolve("export"));
    String name = "my " + "long".repeat(30) + ".vmdk";
    run(
        "qemu-img",
        "convert",
        "-f",
        "raw",
        "-O",
        "vmdk",
        "-o",
        "subformat=streamOptimized",
        raw,
        export.resolve(name));
    Files.writeString(
        export.resolve("web.ovf"),
        """
        <Envelope><File href="%s" id="f"/><Disk diskId="d" fileRef="f"/><VirtualSystem id="web">
        <Item><HostResource>/disk/d</HostResource><ResourceType>17</ResourceType></Item>
        </VirtualSystem></Envelope>\
        """
            .formatted(name));
    node.create(VM, Map.of());
    for (String format : List.of("gnu", "pax")) {
      Path ova = imports.resolve("web.ova");
      run("tar", "-cf", ova, "--format=" + format, "-C", export, "web.ovf", name);
      assertThat(node.guests.ovf().read(ova).disks()).hasSize(1);
      set("scsi0", "store:0,import-from=store:import/web.ova/" + name.replace(' ', '_'));
      assertCopyOf(raw, "scsi0");
    }
  }

  @Test
  void imagesThatReferToOtherFilesAreRefusedAtUploadAndAtUse() throws Exception {
    run(
        "qemu-img",
        "create",
        "-f",
        "qcow2",
        "-F",
        "raw",
        "-b",
        raw,
        imports.resolve("backed.qcow2"));
    run(
        "qemu-img",
        "create",
        "-f",
        "qcow2",
        "-o",
        "data_file=" + dir.resolve("data"),
        imports.resolve("data.qcow2"),
        "4M");
    run(
        "qemu-img",
        "create",
        "-f",
        "vmdk",
        "-o",
        "subformat=monolithicFlat",
        imports.resolve("text.vmdk"),
        "4M");
    Path child = imports.resolve("child.vmdk");
    run(
        "qemu-img",
        "create",
        "-f",
        "vmdk",
        "-F",
        "vmdk",
        "-b",
        converted("vmdk", dir.resolve("parent.vmdk")),
        child);
    byte[] hidden = Files.readAllBytes(child);
    Arrays.fill(hidden, 28, 36, (byte) 0); // QEMU finds the parent without the descriptor's offset
    Files.write(imports.resolve("hidden.vmdk"), hidden);
    byte[] extents = Files.readAllBytes(dir.resolve("parent.vmdk"));
    Arrays.fill(extents, 12, 20, (byte) 0);
    Files.write(imports.resolve("extents.vmdk"), extents);
    node.create(VM, Map.of());
    for (String name :
        List.of(
            "backed.qcow2",
            "data.qcow2",
            "text.vmdk",
            "child.vmdk",
            "hidden.vmdk",
            "extents.vmdk")) {
      Path ova = imports.resolve("all.ova");
      run("tar", "-cf", ova, "-C", imports, name);
      for (String source :
          List.of("store:import/" + name, "store:import/all.ova/" + name, imports + "/" + name)) {
        assertThatThrownBy(() -> set("scsi0", "store:0,import-from=" + source), source)
            .hasMessageContaining("refers to another file");
      }
      assertUploadRefused(Content.IMPORT, "new.ova", ova, "refers to another file");
      for (String as : List.of("new.qcow2", "new.raw", "new.vmdk")) {
        assertUploadRefused(Content.IMPORT, as, imports.resolve(name), "refers to another file");
      }
      assertUploadRefused(Content.ISO, "new.img", imports.resolve(name), "refers to another file");
    }
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  private void assertUploadRefused(Content content, String name, Path file, String why)
      throws Exception {
    try (PartialFile upload =
        node.wiring().runtime.storages.files(new StorageId("store")).receive(content, name)) {
      Files.copy(file, upload.out());
      assertThatThrownBy(upload::keep, name).hasMessageContaining(why);
      assertThat(upload.replaces()).isFalse();
    }
  }

  @Test
  void linksAndPathsAreNotFollowed() throws Exception {
    node.create(VM, Map.of());
    Files.createSymbolicLink(imports.resolve("link.raw"), raw);
    assertThatThrownBy(() -> set("scsi0", "store:0,import-from=store:import/link.raw"))
        .hasMessageContaining("points outside");
    Path ova = imports.resolve("bad.ova");
    run("tar", "-cf", ova, "-C", imports, "link.raw");
    assertThatThrownBy(() -> set("scsi0", "store:0,import-from=store:import/bad.ova/link.raw"))
        .hasMessageContaining("is not a regular file");
    assertUploadRefused(Content.IMPORT, "new.ova", ova, "is not a regular file");
    run("tar", "-cPf", ova, "-C", imports, "../../disk.raw");
    assertUploadRefused(Content.IMPORT, "new.ova", ova, "is a path");
    run("tar", "-cf", ova, "-C", dir, "disk.raw");
    Files.write(ova, Arrays.copyOf(Files.readAllBytes(ova), 1 << 20));
    assertUploadRefused(Content.IMPORT, "new.ova", ova, "truncated");
  }

  @Test
  void aRawImageIsNeverReadAsAnotherFormat() throws Exception {
    Path disguised = imports.resolve("disguised.raw");
    run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", raw, disguised);
    node.create(VM, Map.of("scsi0", "store:0,import-from=store:import/disguised.raw"));
    assertCopyOf(disguised, "scsi0");
  }

  @Test
  void wrongRequestsAreRefusedBeforeAnythingIsMade() throws Exception {
    converted("raw", imports.resolve("ok.raw"));
    Map.of(
            "store:8,import-from=store:import/ok.raw", "use STORAGE:0",
            "store:0,media=cdrom,import-from=store:import/ok.raw", "use STORAGE:0",
            "store:0,import-from=store:import/none.raw", "does not exist",
            "store:0,import-from=store:101/vm-101-disk-0.raw", "does not exist",
            "store:0,import-from=store:backup/vzdump-qemu-101.tar", "content type 'backup'",
            "store:0,import-from=store:snippets/vm-100-disk-0.raw", "content type 'snippets'",
            "store:0,import-from=/dev/zero", "neither a regular file",
            "store:0,import-from=json:{}", "is not a volume",
            "store:0", "is not a disk size")
        .forEach((value, why) ->
            assertThatThrownBy(
                    () -> node.guests.creation().check(VM, Map.of("scsi0", value)), value)
                .isInstanceOf(InvalidInput.class)
                .hasMessageContaining(why));
  }

  @Test
  void aTruncatedImageIsNotCompletedWithZeros() throws Exception {
    run("truncate", "-s", "-64K", converted("qcow2", imports.resolve("cut.qcow2")));
    Map<String, String> drive = Map.of("scsi0", "store:0,import-from=store:import/cut.qcow2");
    assertThatThrownBy(() -> node.create(VM, drive)).hasMessageContaining("is truncated");
  }

  @Test
  void nothingIsLeftWhenTheCopyFails() throws Exception {
    converted("raw", imports.resolve("ok.raw"));
    Path broken = imports.resolve("broken.vmdk");
    run(
        "qemu-img",
        "convert",
        "-f",
        "raw",
        "-O",
        "vmdk",
        "-o",
        "subformat=streamOptimized",
        raw,
        broken);
    byte[] bytes = Files.readAllBytes(broken);
    Arrays.fill(bytes, 64 << 10, bytes.length - 1024, (byte) 7);
    Files.write(broken, bytes);
    Map<String, String> drives =
        Map.of(
            "scsi0", "store:0,import-from=store:import/ok.raw",
            "scsi1", "store:0,import-from=store:import/broken.vmdk");
    assertThatThrownBy(() -> node.create(VM, drives)).hasMessageContaining("cannot copy");
    assertThat(node.guests.configs().everywhere()).isEmpty();
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  @Test
  void theDiskOfAGuestThatRunsOrMayRunIsRefused() throws Exception {
    node.create(OTHER, Map.of("scsi0", "store:0.01", "memory", "32", "kvm", "0"));
    Map<String, String> drive = Map.of("scsi0", "store:0,import-from=store:101/vm-101-disk-0.raw");
    node.guests.driver().start(OTHER, StartOptions.DEFAULT, Progress.SILENT);
    try {
      assertThatThrownBy(() -> node.create(VM, drive)).hasMessageContaining("is running");
    } finally {
      node.guests.driver().stop(OTHER, false, Progress.SILENT);
    }
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: store\n\tpath " + dir.resolve("store") + "\n\tcontent images\n\tshared 1\n",
        StandardCharsets.UTF_8);
    Path elsewhere = Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    Files.move(node.file(OTHER), elsewhere.resolve("101.conf"));
    assertThatThrownBy(() -> node.create(VM, drive)).hasMessageContaining("is on node 'node2'");
  }

  private interface Action {
    void run() throws Exception;
  }

  /** Runs the action when the source has been checked and the copy is about to begin. */
  private static Progress beforeTheCopy(Action action) {
    return new Progress() {
      @Override
      public void line(String text) {
        if (text.contains("importing")) {
          assertThatCode(action::run).doesNotThrowAnyException();
        }
      }

      @Override
      public void warn(String text) {}
    };
  }

  private static Progress replacing(Path file, Path with) {
    return beforeTheCopy(() -> Files.move(with, file, StandardCopyOption.ATOMIC_MOVE));
  }

  private Path emptyVmdk() throws Exception {
    Path empty = Files.createDirectories(dir.resolve("next")).resolve("a.vmdk");
    run("qemu-img", "create", "-f", "vmdk", empty, "4M");
    return empty;
  }

  @Test
  void theFileThatWasCheckedIsCopiedAlthoughAnUploadReplacesIt() throws Exception {
    node.create(VM, Map.of());
    Path image = imports.resolve("a.vmdk");
    Path ova = imports.resolve("a.ova");
    Path next = dir.resolve("next.ova");
    for (String source : List.of("store:import/a.vmdk", image.toString())) {
      converted("vmdk", image);
      var change = ConfigChange.set(Map.of("scsi0", "store:0,import-from=" + source));
      node.guests.changes().set(VM, change, replacing(image, emptyVmdk()));
      assertCopyOf(raw, "scsi0");
    }
    String unused =
        node.guests
            .imports()
            .take(
                VM,
                converted("vmdk", image),
                STORE,
                Optional.empty(),
                replacing(image, emptyVmdk()));
    set("scsi1", node.guests.config(VM).get(unused).orElseThrow());
    assertCopyOf(raw, "scsi1");

    run("tar", "-cf", ova, "-C", imports, converted("vmdk", image).getFileName());
    run("tar", "-cf", next, "-C", emptyVmdk().getParent(), "a.vmdk");
    var change = ConfigChange.set(Map.of("scsi2", "store:0,import-from=store:import/a.ova/a.vmdk"));
    node.guests.changes().set(VM, change, replacing(ova, next));
    assertCopyOf(raw, "scsi2");

    assertThatThrownBy(() -> set("scsi3", "store:0,import-from=store:import/a.ova/none.vmdk"))
        .hasMessageContaining("contains no file");
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        assertThat(target(descriptor)).doesNotStartWith(imports.toString());
      }
    }
  }

  private static String target(Path descriptor) throws IOException {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (NoSuchFileException closed) {
      return "";
    }
  }

  @Test
  void aVmdkWithoutTheSparseHeaderIsRefusedAtUpload() throws Exception {
    Path text =
        Files.writeString(
            dir.resolve("text.vmdk"),
            "version=1\ncreateType=\"monolithicFlat\"\nRW 8192 FLAT \"" + raw + "\" 0\n");
    assertUploadRefused(Content.IMPORT, "new.vmdk", text, "single-file VMDK");
    run("tar", "-cf", dir.resolve("text.ova"), "-C", dir, "text.vmdk");
    assertUploadRefused(Content.IMPORT, "new.ova", dir.resolve("text.ova"), "single-file VMDK");
  }

  /** QEMU takes twice the grain size for each read of a compressed VMDK. */
  @Test
  void anImageCannotMakeQemuImgTakeGigabytesOfMemory() throws Exception {
    Path image = imports.resolve("grains.vmdk");
    run("qemu-img", "convert", "-O", "vmdk", "-o", "subformat=streamOptimized", raw, image);
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(image)).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putLong(20, 1 << 20); // sectors per grain
    int table = bytes.getInt((int) bytes.getLong(56) * 512) * 512;
    bytes.putInt(table, bytes.getInt(table + 16 * 4)); // the only grain becomes the first
    Files.write(image, bytes.array());
    node.create(VM, Map.of());
    assertThatThrownBy(() -> set("scsi0", "store:0,import-from=store:import/grains.vmdk"))
        .hasMessageContaining("failed to allocate");
    assertThatThrownBy(
            () -> node.guests.imports().take(VM, image, STORE, Optional.empty(), Progress.SILENT))
        .hasMessageContaining("failed to allocate");
  }

  private Map<String, String> fromATemplate() throws Exception {
    node.create(OTHER, Map.of("scsi0", "store:0,import-from=" + raw));
    node.guests.clones().template(OTHER, Progress.SILENT);
    return Map.of("scsi0", "store:0,import-from=store:101/base-101-disk-0.raw");
  }

  @Test
  void aTemplateIsLockedWhileItsDiskIsCopied() throws Exception {
    Map<String, String> drive = fromATemplate();
    GuestLocks locks = node.wiring().runtime.locks;
    node.guests
        .creation()
        .create(VM, drive, beforeTheCopy(() -> assertThat(locks.holder(OTHER)).isPresent()));
    assertCopyOf(raw, "scsi0");
    assertThat(locks.holder(OTHER)).isEmpty();
  }

  @Test
  void theCopyIsDiscardedIfAnotherNodeReplacedTheTemplateMeanwhile() throws Exception {
    Map<String, String> drive = fromATemplate();
    Path elsewhere =
        Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server")).resolve("101.conf");
    Files.move(node.file(OTHER), elsewhere);
    Progress replaced =
        beforeTheCopy(() ->
            Files.writeString(elsewhere, "template: 1\nscsi0: store:101/base-101-disk-0.raw\n"));
    assertThatThrownBy(() -> node.guests.creation().create(VM, drive, replaced))
        .hasMessageContaining("changed during the copy");
    assertThat(dir.resolve("store/images/100")).doesNotExist();
    node.create(VM, drive);
    assertCopyOf(raw, "scsi0");
  }

  @Test
  void theDiskOfALockedGuestIsRefused() throws Exception {
    Map<String, String> base = fromATemplate();
    VmId plain = new VmId(102);
    node.create(plain, Map.of("scsi0", "store:0.01"));
    for (VmId source : List.of(OTHER, plain)) {
      node.guests
          .changes()
          .set(source, ConfigChange.set(Map.of("lock", "rollback")), Progress.SILENT);
    }
    assertThatThrownBy(() -> node.create(VM, base)).hasMessageContaining("is locked (rollback)");
    assertThatThrownBy(() ->
            node.create(VM, Map.of("scsi0", "store:0,import-from=store:102/vm-102-disk-0.raw")))
        .hasMessageContaining("is locked (rollback)");
  }
}
