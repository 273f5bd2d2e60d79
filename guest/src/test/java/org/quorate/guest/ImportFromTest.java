package org.quorate.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.config.Drive;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.Receiving;
import org.quorate.storage.process.Program;

/** New disks with {@code import-from}, and images that try to reach other files. */
class ImportFromTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);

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
    node.guests.set(VM, ConfigChange.set(Map.of(key, value)), Progress.SILENT);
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
        node.at().storages().path(volume));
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
    assertThat(values.get("scsi0")).isEqualTo("other:100/vm-100-disk-0.qcow2,discard=on,size=4M");
    assertThat(values.get("scsi1")).contains(".qcow2");
    assertThat(values.get("scsi2")).contains(".raw");
    assertThat(values.get("tpmstate0")).contains(".raw");
    set("scsi5", "store:0,import-from=other:100/vm-100-disk-0.qcow2");
    assertCopyOf(raw, "scsi5");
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
        </VirtualSystem></Envelope>"""
            .formatted(name));
    node.create(VM, Map.of());
    for (String format : List.of("gnu", "pax")) {
      Path ova = imports.resolve("web.ova");
      run("tar", "-cf", ova, "--format=" + format, "-C", export, "web.ovf", name);
      assertThat(node.guests.descriptors().read(ova).disks()).hasSize(1);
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
    try (Receiving upload =
        node.at().storages().files(new StorageId("store")).receive(content, name)) {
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
        .hasMessageContaining("leads out of");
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
        .forEach(
            (value, why) ->
                assertThatThrownBy(() -> node.guests.checkCreate(VM, Map.of("scsi0", value)), value)
                    .isInstanceOf(InvalidInput.class)
                    .hasMessageContaining(why));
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
    assertThatThrownBy(() -> node.create(VM, drives)).hasMessageContaining("could not be copied");
    assertThat(node.guests.everywhere()).isEmpty();
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  @Test
  void theDiskOfAGuestThatRunsOrMayRunIsRefused() throws Exception {
    node.create(OTHER, Map.of("scsi0", "store:0.01", "memory", "32", "kvm", "0"));
    Map<String, String> drive = Map.of("scsi0", "store:0,import-from=store:101/vm-101-disk-0.raw");
    node.guests.start(OTHER, false, Progress.SILENT);
    try {
      assertThatThrownBy(() -> node.create(VM, drive)).hasMessageContaining("is running");
    } finally {
      node.guests.stop(OTHER, false, Progress.SILENT);
    }
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: store\n\tpath " + dir.resolve("store") + "\n\tcontent images\n\tshared 1\n",
        StandardCharsets.UTF_8);
    Path elsewhere = Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    Files.move(node.file(OTHER), elsewhere.resolve("101.conf"));
    assertThatThrownBy(() -> node.create(VM, drive)).hasMessageContaining("is on node 'node2'");
  }
}
