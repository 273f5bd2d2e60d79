package org.quorate.api.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.AnyCalls;
import org.quorate.api.ApiException;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.rest.RawHttps;
import org.quorate.api.rest.TestNode;
import org.quorate.guest.volume.Allocation;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Seeds;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.ClusterIdentity;
import org.quorate.tree.identity.GuestUid;

/** Storages as clients see them, on two nodes that share their definitions. */
class StorageMethodsTest {
  private static final String LOCAL = "/api2/json/nodes/node2/storage/local";
  private static final String ALL = "/api2/json/storage";
  private static final String SHA1_OF_ABC = "a9993e364706816aba3e25717850c26c9cd0d89d";

  @TempDir private Path dir;
  private TestNode first;
  private TestNode second;
  private RawHttps client;

  @BeforeEach
  void twoNodes() throws IOException {
    Path pve = Files.createDirectories(dir.resolve("pve"));
    Files.writeString(
        pve.resolve("storage.cfg"),
        "dir: local\n\tpath " + dir + "/data\n\tcontent images,iso,backup\n\tfuture yes\n");
    first = node("node1", pve);
    second = node("node2", pve);
    first.peers.put(second.name, second.address());
    client = first.client().loggedIn(first);
  }

  private TestNode node(String name, Path pve) throws IOException {
    NodeName node = new NodeName(name);
    return new TestNode(
        name,
        pve,
        dir.resolve("log"),
        new StorageMethods(
            new Storages(pve.resolve("storage.cfg"), node),
            node,
            new Tree(pve, Tree.LIMIT),
            (file, edit) -> edit.call(),
            volume -> volume.owner().filter(new VmId(100)::equals)));
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
  }

  private List<?> rows(String path) {
    return (List<?>) client.get(path).data();
  }

  private static String form(String name, String content, String... fields) {
    StringBuilder form = new StringBuilder();
    for (int i = 0; i < fields.length; i += 2) {
      form.append("--XX\r\nContent-Disposition: form-data; name=\"")
          .append(fields[i])
          .append("\"\r\n\r\n")
          .append(fields[i + 1])
          .append("\r\n");
    }
    return form.append("--XX\r\nContent-Disposition: form-data; name=\"filename\"; filename=\"")
        .append(name)
        .append("\"\r\nContent-Type: application/octet-stream\r\n\r\n")
        .append(content)
        .append("\r\n--XX--\r\n")
        .toString();
  }

  private RawHttps.Reply upload(String form) {
    return client
        .with("Content-Type", "multipart/form-data; boundary=XX")
        .send("POST", LOCAL + "/upload", form);
  }

  private String sum(String text) {
    return "checksum\0" + text + "\0checksum-algorithm\0sha1\0content\0iso";
  }

  private List<String> volumes(String content) {
    return rows(LOCAL + "/content?content=" + content).stream()
        .map(row -> (Map<?, ?>) row)
        .map(row -> row.get("volid") + " " + row.get("content"))
        .toList();
  }

  @Test
  void aContainersVolumesHaveTheContentTypeRootdir() throws IOException {
    for (String id : List.of("100", "200")) {
      Path images = Files.createDirectories(dir.resolve("data/images/" + id));
      Files.write(images.resolve("vm-" + id + "-disk-0.raw"), new byte[512]);
    }
    Files.createDirectories(dir.resolve("data/images/201/subvol-201-disk-0.subvol"));
    Files.createFile(
        Files.createDirectories(dir.resolve("pve/nodes/node1/lxc")).resolve("200.conf"));
    Path storages = dir.resolve("pve/storage.cfg");
    Files.writeString(storages, Files.readString(storages).replace("images,", "images,rootdir,"));

    assertThat(volumes("images")).containsExactly("local:100/vm-100-disk-0.raw images");
    assertThat(volumes("rootdir"))
        .containsExactlyInAnyOrder(
            "local:200/vm-200-disk-0.raw rootdir", "local:201/subvol-201-disk-0.subvol rootdir");

    Files.writeString(storages, Files.readString(storages).replace("images,", ""));
    assertThat(volumes("images")).isEmpty();
    assertThat(volumes("rootdir")).hasSize(3);
  }

  @Test
  void backupsAreNotPrunedWhereTheContentLacksThem() throws IOException {
    Path dump = Files.createDirectories(dir.resolve("data/dump"));
    Path older = Files.createFile(dump.resolve("vzdump-qemu-101-2020_01_01-00_00_00.tar"));
    Files.createFile(dump.resolve("vzdump-qemu-101-2020_01_02-00_00_00.tar"));
    Path storages = dir.resolve("pve/storage.cfg");
    Files.writeString(storages, Files.readString(storages).replace(",backup", ""));

    var reply = client.send("DELETE", LOCAL + "/prunebackups?prune-backups=keep-last%3D1", null);

    assertThat(reply.reason()).contains("not configured for content type 'backup'");
    assertThat(older).exists();
  }

  @Test
  void aDiskCanBeActivatedAndReleased() {
    Object volume = client.send("POST", LOCAL + "/content", "vmid=101&filename=&size=1024").data();
    for (String active : List.of("1", "0")) {
      var reply =
          client.send("POST", LOCAL + "/activation", "volume=" + volume + "&active=" + active);
      assertThat(reply.status()).as(reply.reason()).isEqualTo(200);
    }
    assertThat(client.send("POST", LOCAL + "/activation", "volume=other:x&active=1").status())
        .isEqualTo(400);
  }

  @Test
  void aDiskThatIsImportedOrExportedIsInUse() {
    Object volume = client.send("POST", LOCAL + "/content", "vmid=101&filename=&size=1024").data();
    String url = LOCAL + "/content/" + volume.toString().replace("/", "%2F");
    Function<String, String> activation =
        more -> client.send("POST", LOCAL + "/activation", "volume=" + volume + more).reason();

    var writing = activation.apply("&active=1&use=write");
    assertThat(activation.apply("&active=1&use=read")).contains("is in use by");
    assertThat(client.send("DELETE", url, null).reason()).contains("is in use by");
    var written = activation.apply("&active=0&use=write");

    var reading = activation.apply("&active=1&use=read");
    assertThat(client.send("DELETE", url, null).reason()).contains("is in use by");
    var read = activation.apply("&active=0&use=read");
    assertThat(client.send("DELETE", url, null).status()).isEqualTo(200);
  }

  @Test
  void aFileIsSentToTheOtherNode() {
    var reply = upload(form("a.iso", "abc", sum(SHA1_OF_ABC).split("\0")));
    assertThat(reply.body()).contains(":imgcopy::root@pam:");
    assertThat(dir.resolve("data/template/iso/a.iso")).hasContent("abc");
    assertThat(rows(LOCAL + "/content?content=iso").toString())
        .contains("volid=local:iso/a.iso", "size=3", "format=iso");
    // A prefix of the boundary is content, however long it is.
    String long_ = "x\r\n--X".repeat(200_000);
    assertThat(upload(form("b.iso", long_, "content", "iso")).status()).isEqualTo(200);
    assertThat(dir.resolve("data/template/iso/b.iso")).hasContent(long_);
  }

  @Test
  void whatIsWrongWithAFileLeavesNothing() {
    assertThat(upload(form("a.iso", "abd", sum(SHA1_OF_ABC).split("\0"))).reason())
        .contains("checksum mismatch");
    assertThat(upload(form("a.exe", "abc", "content", "iso")).reason())
        .contains("'a.exe' does not have a valid file extension for content type 'iso'");
    assertThat(upload(form("a.iso", "abc", "content", "vztmpl")).status())
        .isGreaterThanOrEqualTo(400);
    assertThat(upload(form("a.iso", "abc", "other", "iso")).status()).isEqualTo(400);
    assertThat(upload("nothing").status()).isEqualTo(400);
    assertThat(upload(form("a.iso", "abc", "content", "iso").replace("--XX--", "")).reason())
        .contains("interrupted");
    assertThat(dir.resolve("data/template/iso")).isEmptyDirectory();
  }

  @Test
  void aDiskIsMadeLookedAtAndRemovedUnlessItIsAGuests() throws IOException {
    String body = "vmid=101&filename=vm-101-data.raw&size=4M";
    assertThat(client.send("POST", LOCAL + "/content", body).data())
        .isEqualTo("local:101/vm-101-data.raw");
    assertThat(client.send("POST", LOCAL + "/content", body).status()).isGreaterThanOrEqualTo(400);
    assertThat(client.send("POST", LOCAL + "/content", body.replace("vm-101", "vm-9")).status())
        .isGreaterThanOrEqualTo(400);
    assertThat(client.get(LOCAL + "/content/local:101/vm-101-data.raw").data())
        .asString()
        .contains("path=" + dir + "/data/images/101/vm-101-data.raw", "size=4194304");
    assertThat(client.send("DELETE", LOCAL + "/content/local:101%2Fvm-101-data.raw", null).data())
        .asString()
        .contains(":imgdel:101:");
    await().until(() -> rows(LOCAL + "/content").isEmpty());
    client.send("POST", LOCAL + "/content", "vmid=100&filename=&size=1024");
    assertThat(client.send("DELETE", LOCAL + "/content/100/vm-100-disk-0.raw", null).reason())
        .contains("is a disk of VM 100", "--force 1");
    String forced = LOCAL + "/content/100/vm-100-disk-0.raw?force=1";
    Path config =
        Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server")).resolve("100.conf");
    Files.writeString(config, "scsi0: local:100/vm-100-disk-0.raw\n");
    assertThat(client.send("DELETE", forced, null).reason()).contains("qm disk unlink");
    Files.delete(config);
    assertThat(client.send("DELETE", forced, null).data()).asString().contains(":imgdel:100:");
    await().until(() -> rows(LOCAL + "/content").isEmpty());
  }

  @Test
  void storagesAreDefinedChangedAndForgotten() throws IOException {
    String path = dir.resolve("more").toString();
    String define = "storage=more&type=dir&path=" + path + "&content=iso,backup&nodes=node1";
    assertThat(client.send("POST", ALL, define).status()).isEqualTo(200);
    assertThat(client.send("POST", ALL, define).reason()).contains("already defined");
    assertThat(client.send("POST", ALL, "storage=xx&type=dir").body()).contains("path");
    assertThat(client.send("POST", ALL, "storage=xx&type=nfs&vgname=a").status()).isEqualTo(400);
    String digest = String.valueOf(((Map<?, ?>) client.get(ALL + "/more").data()).get("digest"));
    String change = "content=iso&delete=nodes&prune-backups=keep-last=3&digest=";
    assertThat(client.send("PUT", ALL + "/more", change + digest).status()).isEqualTo(200);
    assertThat(client.send("PUT", ALL + "/more", change + digest).reason())
        .contains("detected modified configuration");
    assertThat(client.send("PUT", ALL + "/more", "delete=path").status()).isEqualTo(400);
    assertThat(Files.readString(dir.resolve("pve/storage.cfg")))
        .contains("future yes", "dir: more\n\tpath " + path + "\n\tcontent iso\n\tprune-backups");
    assertThat(client.send("DELETE", ALL + "/more", null).status()).isEqualTo(200);
    assertThat(client.get(ALL + "/more").status()).isGreaterThanOrEqualTo(400);
    assertThat(rows(ALL)).hasSize(1);
  }

  @Test
  void aCopiedBackupKeepsTheTimeInItsName() throws IOException {
    Path dump = Files.createDirectories(dir.resolve("data/dump"));
    FileTime copied = FileTime.fromMillis(1_700_000_000_000L);
    for (String name : List.of("vzdump-qemu-100-2020_01_02-03_04_05.vma", "vzdump-mine.vma")) {
      Files.setLastModifiedTime(Files.createFile(dump.resolve(name)), copied);
    }
    long made =
        LocalDateTime.of(2020, 1, 2, 3, 4, 5).atZone(ZoneId.systemDefault()).toEpochSecond();
    for (String list :
        List.of("/content?content=backup", "/prunebackups?prune-backups=keep-last%3D1")) {
      assertThat(rows(LOCAL + list))
          .extracting(row -> String.valueOf(((Map<?, ?>) row).get("ctime")))
          .containsExactlyInAnyOrder(Long.toString(made), "1700000000");
    }
  }

  @Test
  void backupsArePruned() throws IOException {
    Path dump = Files.createDirectories(dir.resolve("data/dump"));
    String cluster = new ClusterIdentity(dir.resolve("pve")).require();
    BackupOwner owner = new BackupOwner(cluster, Optional.of(GuestUid.random()), 1);
    for (String day : List.of("17", "18", "19")) {
      Path archive = dump.resolve("vzdump-qemu-100-2026_12_" + day + "-18_00_00.vma.zst");
      Files.writeString(Path.of(Files.createFile(archive) + ".owner"), owner.text());
    }
    Files.createFile(dump.resolve("vzdump-qemu-100-2026_12_17-18_00_00.vma.zst.protected"));
    Files.createFile(dump.resolve("vzdump-mine.vma"));
    String prune = LOCAL + "/prunebackups?prune-backups=keep-last%3D1";
    assertThat(rows(prune).stream().map(row -> String.valueOf(((Map<?, ?>) row).get("mark"))))
        .containsExactlyInAnyOrder("keep", "remove", "protected", "renamed");
    assertThat(client.send("DELETE", prune, null).status()).isEqualTo(200);
    await().until(() -> rows(prune).size() == 3);
    assertThat(client.get(LOCAL + "/prunebackups").body()).contains("has no retention options");
    assertThat(Optional.ofNullable(client.get(LOCAL + "/status").data())).isPresent();
  }

  @Test
  void aNameThatARecoveryMayFreeIsNotAllocated() throws IOException {
    VmId vmid = new VmId(101);
    Storages storages = new Storages(dir.resolve("pve/storage.cfg"), first.name);
    try (Journal journal = Journal.ofNode(dir.resolve("state"), dir.resolve("run"), (_, _) -> {})) {
      VolumeId recorded = VolumeId.parse("local:101/vm-101-disk-0.raw");
      journal.write(new Allocation(true, vmid, vmid, List.of(recorded)).toOperation("one"));
      MethodTable table =
          new MethodTable(
              List.of(
                  new StorageMethods(
                      storages,
                      new Tree(dir.resolve("pve"), Tree.LIMIT),
                      (file, edit) -> edit.call(),
                      _ -> Optional.empty(),
                      new StorageStatus(storages, first.name),
                      Allocation.unrecorded(journal, Allocation.KIND))));
      Function<String, Object> allocate =
          name ->
              table.answer(
                  Verb.POST,
                  "/nodes/node1/storage/local/content",
                  Map.of("vmid", "101", "filename", name, "size", "1M"),
                  new TasksAtOnce(first.name, List.of()));
      assertThat(allocate.apply("")).isEqualTo("local:101/vm-101-disk-1.raw");
      assertThatThrownBy(() -> allocate.apply("vm-101-disk-0.raw"))
          .isInstanceOfSatisfying(
              ApiException.class,
              refused -> assertThat(refused.errors().get("filename")).contains("has reserved"));
    }
  }

  /** All methods except those that would scan for other hosts. */
  @Test
  void noCallIsADefect() throws IOException {
    Path pve = dir.resolve("pve");
    NodeName node = new NodeName("node1");
    MethodSet storage =
        new StorageMethods(
            new Storages(pve.resolve("storage.cfg"), node),
            node,
            new Tree(pve, Tree.LIMIT),
            (file, edit) -> edit.call(),
            volume -> Optional.empty());
    MethodSet here =
        () ->
            storage.methods().stream()
                .filter(one -> one.path().startsWith("/nodes/{node}/storage"))
                .filter(one -> !one.path().endsWith("/download-url"))
                .toList();
    assertThat(AnyCalls.defects(new MethodTable(List.of(here)), dir, Seeds.ofRun(), 40))
        .as(Seeds.replay(getClass()))
        .isEmpty();
  }
}
