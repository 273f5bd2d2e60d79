package org.quorate.api.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.storage.StorageMethods;
import org.quorate.host.command.HostCommands;
import org.quorate.host.disks.DiskManagement;
import org.quorate.host.disks.ZfsLayout;
import org.quorate.model.NodeName;
import org.quorate.storage.config.StorageFile;
import org.quorate.tree.Tree;

/** Tests the disk methods with canned program output; see {@code LoopDisksTest}. */
class DiskMethodsTest {
  private static final String LSBLK =
      """
      {"blockdevices": [
        {"name":"/dev/zram0", "pkname":null, "type":"disk", "subsystems":"block", "size":1024},
        {"name":"/dev/sda", "pkname":null, "type":"disk", "subsystems":"block:scsi:pci",
         "size":4096, "rota":true, "model":"QEMU HARDDISK   ", "pttype":"gpt", "fstype":null},
        {"name":"/dev/sda1", "pkname":"/dev/sda", "type":"part", "subsystems":"block:scsi:pci",
         "size":2048, "rota":true, "pttype":"gpt", "fstype":"ext4", "mountpoint":"/"},
        {"name":"/dev/nvme0n1", "pkname":null, "type":"disk", "subsystems":"block:nvme:pci",
         "size":8192, "rota":false, "fstype":"LVM2_member", "mountpoint":null},
        {"name":"/dev/mapper/ceph--a-b", "pkname":"/dev/nvme0n1", "type":"lvm",
         "subsystems":"block", "size":512},
        {"name":"/dev/sdb", "pkname":null, "type":"disk", "subsystems":"block:scsi:pci",
         "size":1024, "rota":false, "fstype":null},
        {"name":"/dev/sdc", "pkname":null, "type":"disk", "subsystems":"block:scsi:pci",
         "size":1024, "rota":false, "fstype":"zfs_member"},
        {"name":"/dev/sdd", "pkname":null, "type":"disk", "subsystems":"block:scsi:pci",
         "size":1024, "rota":false, "fstype":null}]}
      """;

  private static final String STATUS =
      """
        pool: tank
       state: DEGRADED
      status: One or more devices could not be used
      \tbecause of a label.
        scan: resilvered 3G
      config:

      \tNAME          STATE     READ WRITE CKSUM
      \ttank          DEGRADED     0     0     0
      \t  mirror-0    DEGRADED     0     0     0
      \t    /dev/sdc  ONLINE       0     0     0
      \t    /dev/sdx  UNAVAIL      0     3     0  was /dev/sdx1

      errors: No known data errors
      """;

  @TempDir private Path root;
  private final List<String> ran = new ArrayList<>();
  private final List<String> logged = new ArrayList<>();
  private final Map<String, String> says = new LinkedHashMap<>();
  private MethodTable table;

  @BeforeEach
  void start() throws IOException {
    Files.createDirectories(root.resolve("pve"));
    says.put("lsblk", LSBLK);
    says.put("zpool status -L", STATUS);
    says.put("zpool status", STATUS);
    says.put("zpool list", "tank\t1000\t10\t990\t-\t1.00\tDEGRADED\n");
    says.put("pvs --noheadings --separator", "  /dev/sdd|data\n");
    HostCommands host =
        argv -> {
          String line = String.join(" ", argv);
          String known =
              says.keySet().stream().filter(line::startsWith).findFirst().orElse("nothing");
          if (!line.matches("(lsblk|pvs|vgs|lvs|zpool (status|list)|smartctl|wipefs --no).*")) {
            ran.add(line);
          }
          return says.getOrDefault(known, "");
        };
    StorageFile file =
        StorageMethods.storageFile(
            new Tree(root.resolve("pve"), Tree.LIMIT), (name, edit) -> edit.call());
    table =
        new MethodTable(
            List.of(new DiskMethods(DiskManagement.of(host, file, new NodeName("node1"), root))));
  }

  private @Nullable Object call(Verb verb, String path, String... pairs) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      parameters.put(pairs[i], pairs[i + 1]);
    }
    return table.answer(
        verb,
        "/nodes/node1/disks/" + path,
        parameters,
        new TasksAtOnce(new NodeName("node1"), logged));
  }

  private String storages() throws IOException {
    return Files.readString(root.resolve("pve/storage.cfg"));
  }

  @Test
  void disksAndWhatUsesThem() {
    says.put("lvs", "  /dev/nvme0n1(0)|ceph.cluster_name=ceph,ceph.osd_id=4,ceph.type=block\n");
    assertThat((List<?>) call(Verb.GET, "list", "skipsmart", "1"))
        .extracting(row -> ((Map<?, ?>) row).get("devpath"))
        .asString()
        .isEqualTo("[/dev/sda, /dev/nvme0n1, /dev/sdb, /dev/sdc, /dev/sdd]");
    assertThat((List<?>) call(Verb.GET, "list", "include-partitions", "1"))
        .extracting(row -> String.valueOf(((Map<?, ?>) row).get("used")))
        .containsExactly("partitions", "mounted", "LVM", "null", "ZFS", "null");
    assertThat(call(Verb.GET, "list", "type", "unused"))
        .asString()
        .contains("devpath=/dev/sdb")
        .doesNotContain("sda", "nvme", "sdc");
    assertThat(call(Verb.GET, "list", "type", "journal_disks"))
        .asString()
        .contains("devpath=/dev/sda", "model=QEMU HARDDISK", "osdid=4", "osdid-list=[4]");
    says.put("lsblk", "lsblk: failed");
    assertThatThrownBy(() -> call(Verb.GET, "list")).hasMessageContaining("invalid JSON");
  }

  @Test
  void aDiskTellsOfItsHealth() {
    says.put(
        "smartctl --json",
        """
        {"smart_status": {"passed": false}, "endurance_used": {"current_percent": 93},
         "ata_smart_attributes": {"table": [
          {"id": 5, "name": "Reallocated_Sector_Ct", "value": 1, "worst": 1, "thresh": 10,
           "when_failed": "now", "flags": {"string": "PO--CK "}, "raw": {"string": "4088"}}]}}
        """);
    assertThat(call(Verb.GET, "list"))
        .asString()
        .contains("devpath=/dev/sda", "health=FAILED", "wearout=7");
    assertThat(call(Verb.GET, "smart", "disk", "/dev/sda"))
        .asString()
        .contains("health=FAILED", "type=ata", "id=5", "threshold=10", "fail=now", "raw=4088");
    assertThat(call(Verb.GET, "smart", "disk", "/dev/sda", "healthonly", "1"))
        .isEqualTo(Map.of("health", "FAILED"));
    says.put("smartctl --json", "{}");
    says.put("smartctl --health", "SMART Health Status: OK\nwear: 3%\n");
    assertThat(call(Verb.GET, "smart", "disk", "/dev/sda"))
        .asString()
        .contains("health=OK", "type=text", "wear: 3%");
  }

  @Test
  void whatIsInUseStays() {
    Map<String, String> used =
        Map.of(
            "/dev/sda", "'/dev/sda1' is in use: mounted at '/'",
            "/dev/nvme0n1",
                "'/dev/mapper/ceph--a-b' is in use: it is a virtual device on top of '/dev/nvme0n1'",
            "/dev/sdc", "'/dev/sdc' is in use: it belongs to a ZFS pool",
            "/dev/sdd", "'/dev/sdd' is in use: it belongs to volume group 'data'",
            "/dev/nosuch", "is not a disk of this node",
            "/dev/mapper/ceph--a-b", "is not a disk of this node");
    used.forEach((disk, why) -> {
      assertThatThrownBy(() -> call(Verb.PUT, "wipedisk", "disk", disk)).hasMessageContaining(why);
      assertThatThrownBy(() -> call(Verb.POST, "initgpt", "disk", disk)).hasMessageContaining(why);
      for (String kind : List.of("lvm", "lvmthin", "directory")) {
        assertThatThrownBy(() -> call(Verb.POST, kind, "name", "new", "device", disk))
            .hasMessageContaining(why);
      }
      assertThatThrownBy(
              () -> call(Verb.POST, "zfs", "name", "new", "raidlevel", "single", "devices", disk))
          .hasMessageContaining(why);
    });
    says.put("wipefs --noheadings", "ext4\n");
    assertThatThrownBy(() -> call(Verb.POST, "lvm", "name", "new", "device", "/dev/sdb"))
        .hasMessageContaining("is not empty, it contains ext4");
    assertThat(ran).isEmpty();
  }

  @Test
  void aDiskBecomesAStorageOfItsNode() throws IOException {
    call(Verb.POST, "lvmthin", "name", "fast", "device", "/dev/sdb", "add_storage", "1");
    assertThat(ran)
        .containsExactly(
            "pvcreate --yes /dev/sdb",
            "vgcreate fast /dev/sdb",
            "lvcreate --yes --type thin-pool --extents 98%FREE --name fast fast");
    assertThat(storages()).contains("lvmthin: fast", "vgname fast", "thinpool fast", "nodes node1");
    Files.writeString(
        root.resolve("pve/storage.cfg"), storages().replace("nodes node1", "nodes node1,node2"));
    says.put("lvs", "  fast|fast|thin,pool|\n");
    call(Verb.DELETE, "lvmthin/fast", "volume-group", "fast", "cleanup-config", "1");
    assertThat(storages()).contains("nodes node2").doesNotContain("node1");
    says.put("lvs", "  fast|fast|thin,pool|\n  fast|vm-100-disk-0|thin,sparse|fast\n");
    assertThatThrownBy(() -> call(Verb.DELETE, "lvmthin/fast", "volume-group", "fast"))
        .hasMessageContaining("still contains vm-100-disk-0");
  }

  @Test
  void aDirectoryIsMountedByAUnitOfItsOwn() throws IOException {
    call(Verb.POST, "directory", "name", "big-1", "device", "/dev/sdb", "add_storage", "1");
    Path unit = root.resolve("etc/systemd/system/mnt-pve-big\\x2d1.mount");
    assertThat(unit).content().contains("Where=/mnt/pve/big-1\n", "Type=ext4\n");
    assertThat(ran.getLast()).isEqualTo("systemctl enable --now mnt-pve-big\\x2d1.mount");
    assertThat(call(Verb.GET, "directory")).asString().contains("path=/mnt/pve/big-1");
    assertThatThrownBy(() -> call(Verb.POST, "directory", "name", "big-1", "device", "/dev/sdb"))
        .hasMessageContaining("already used by another disk");
    call(Verb.DELETE, "directory/big-1", "cleanup-config", "1");
    assertThat(unit).doesNotExist();
    assertThat(storages()).doesNotContain("big-1");
  }

  @Test
  void aPoolTellsOfItsDisks() {
    assertThat(call(Verb.GET, "zfs")).asString().contains("name=tank", "frag=0", "alloc=10");
    assertThat(call(Verb.GET, "zfs/tank"))
        .asString()
        .contains("status=One or more devices could not be used because of a label.")
        .contains("children=[{name=tank, state=DEGRADED")
        .contains("name=/dev/sdx, state=UNAVAIL, read=0, write=3, cksum=0, msg=was /dev/sdx1");
    says.put("zfs list", "tank\ntank/vm-100-disk-0\n");
    assertThatThrownBy(() -> call(Verb.DELETE, "zfs/tank"))
        .hasMessageContaining("still contains tank/vm-100-disk-0");
    assertThatThrownBy(() -> call(Verb.DELETE, "zfs/other")).hasMessageContaining("no ZFS pool");
    assertThat(ZfsLayout.of("raid10", "", List.of("a", "b", "c", "d")))
        .containsExactly("mirror", "a", "b", "mirror", "c", "d");
    assertThat(ZfsLayout.of("draid2", "data=2,spares=1", List.of("a", "b", "c", "d", "e")))
        .startsWith("draid2:2d:1s", "a");
    assertThatThrownBy(() -> ZfsLayout.of("raidz", "", List.of("a", "b")))
        .hasMessageContaining("Parameter verification failed");
  }
}
