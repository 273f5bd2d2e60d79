package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** Commands, statements and findings say only what has been checked. */
@Tag(Suite.CONTAINERS)
class TrueStatementsTest {
  @RegisterExtension static final SharedClusters SHARED = SharedClusters.unpaired();
  @RegisterExtension static final Bridges BRIDGES = new Bridges(List.of("vmbr0"));

  private static final Site site = SHARED.clusters().east();

  @BeforeAll
  static void prepare() throws Exception {
    Files.copy(
        BusyboxTemplate.archive(),
        Files.createDirectories(site.storage().resolve("template/cache")).resolve("box.tar.zst"));
    site.run(
        "pvesm add datastore chunks --path " + Files.createDirectories(site.storage("chunks")));
    site.run("pvesh set /cluster/firewall/options --enable 1");
  }

  private static void create(String tool, int vmid, String options) throws IOException {
    String base =
        tool.equals("qm")
            ? " --memory 32 --kvm 0 --vga none --scsi0 local:0.002,format=qcow2 "
            : " local:vztmpl/box.tar.zst --unprivileged 1 --rootfs local:0.02 ";
    site.run((tool + " create " + vmid + base + options).strip());
  }

  private static List<String> backups(String storage, int vmid) throws IOException {
    return site.json(
            "pvesh get /nodes/east1/storage/%s/content --content backup".formatted(storage))
        .valueStream()
        .filter(backup -> backup.path("vmid").asInt(0) == vmid)
        .map(backup -> backup.path("volid").asString())
        .toList();
  }

  private static String restore(String tool, String backup, int vmid) throws IOException {
    return site.said(
        (tool.equals("qm") ? "qmrestore %1$s %2$d" : "pct restore %2$d %1$s")
                .formatted(backup, vmid)
            + " --force 1");
  }

  @ParameterizedTest
  @CsvSource({"qm,local,100", "qm,chunks,101", "pct,local,102", "pct,chunks,103"})
  void aBackupBelongsToItsGuestAndNotToItsId(String tool, String storage, int vmid)
      throws IOException {
    String backUp = "vzdump %d --storage %s --prune-backups keep-last=1".formatted(vmid, storage);
    create(tool, vmid, "");
    site.run(backUp);
    String former = backups(storage, vmid).getFirst();
    await().until(() -> site.run("quorate protection " + vmid).contains(former));
    site.run(tool + " destroy " + vmid + " --purge");
    create(tool, vmid, "");

    assertThat(site.run("quorate protection " + vmid)).contains("no backup").doesNotContain(former);
    site.run(backUp);
    site.run(backUp);
    site.run("pvesm prune-backups " + storage + " --keep-last 1 --vmid " + vmid);
    assertThat(backups(storage, vmid)).hasSize(2).contains(former);

    await().until(() -> isPast(storage, vmid));
    var unused = restore(tool, former, vmid);
    site.run(backUp);
    assertThat(backups(storage, vmid)).hasSize(2).doesNotContain(former);
  }

  @ParameterizedTest
  @CsvSource({"qm,local,140", "qm,chunks,142", "pct,local,144", "pct,chunks,146"})
  void aBackupIsKeptWhileItIsRestored(String tool, String storage, int vmid) throws Exception {
    create(tool, vmid, "");
    if (tool.equals("qm")) {
      String disk = site.run("pvesm path local:%d/vm-%1$d-disk-0.qcow2".formatted(vmid)).strip();
      ObservedGuest.program("qemu-io", "-c", "write -P 7 0 2M", disk);
    }
    String backUp = "vzdump %d --storage %s --prune-backups keep-last=1".formatted(vmid, storage);
    site.run(backUp);
    String backup = backups(storage, vmid).getFirst();
    await().until(() -> isPast(storage, vmid));
    String command = tool.equals("qm") ? "qmrestore %1$s %2$d" : "pct restore %2$d %1$s";
    FutureTask<String> restore =
        new FutureTask<>(() -> site.run(command.formatted(backup, vmid + 1) + " --bwlimit 200"));
    Thread.startVirtualThread(restore);
    await().until(() -> Files.isDirectory(site.storage().resolve("images/" + (vmid + 1))));

    assertThat(site.refusal("pvesm free " + backup)).contains("is in use by");
    site.run(backUp);
    site.run("pvesm prune-backups " + storage + " --keep-last 1 --vmid " + vmid);

    var log = restore.get();
    assertThat(backups(storage, vmid)).contains(backup);
    site.run("pvesm free " + backup);
  }

  @ParameterizedTest
  @CsvSource({"qm,148,qcow2", "pct,149,raw"})
  void aGuestKeepsAVolumeThatIsBeingExported(String tool, int vmid, String format)
      throws IOException {
    create(tool, vmid, "");
    String activation =
        "pvesh create /nodes/east1/storage/local/activation --volume local:%d/vm-%1$d-disk-0.%s --use read --active "
            .formatted(vmid, format);
    site.run(activation + 1);
    assertThat(site.refusal(tool + " destroy " + vmid)).contains("is in use by");
    site.run(activation + 0);
    site.run(tool + " destroy " + vmid);
  }

  @ParameterizedTest
  @CsvSource({"qm,104", "pct,106"})
  void aGuestThatIsRestoredOverAnotherDoesNotInheritItsBackups(String tool, int vmid)
      throws IOException {
    String backUp = "vzdump %d --storage local --prune-backups keep-last=1";
    for (int id : List.of(vmid, vmid + 1)) {
      create(tool, id, "");
      site.run(backUp.formatted(id));
    }
    String replaced = backups("local", vmid).getFirst();
    Path dump = site.storage().resolve("dump");
    Path file = dump.resolve(replaced.replace("local:backup/", ""));
    Path renamed =
        Files.copy(
            file,
            site.storage()
                .resolve("copy" + tool + file.getFileName().toString().replaceFirst("[^.]*", "")));

    Files.copy(Path.of(file + ".owner"), Path.of(renamed + ".owner"));

    var other = restore(tool, backups("local", vmid + 1).getFirst(), vmid);
    assertThat(site.run("quorate protection " + vmid)).doesNotContain(replaced);
    await().until(() -> isPast("local", vmid));
    site.run(backUp.formatted(vmid));
    assertThat(backups("local", vmid)).hasSize(2).contains(replaced);

    await().until(() -> isPast("local", vmid));
    var again = restore(tool, renamed.toString(), vmid);
    site.run(backUp.formatted(vmid));
    assertThat(backups("local", vmid)).hasSize(2).doesNotContain(replaced);
  }

  @Test
  void aStatementNamesTheDisksThatItsBackupLacks() throws IOException {
    create("qm", 108, "--scsi1 local:0.001,backup=0");
    site.run("vzdump 108 --storage local");
    site.run("qm set 108 --scsi2 local:0.001 --scsi1 local:108/vm-108-disk-1.raw");
    assertThat(site.run("quorate protection 108")).contains("scsi1, scsi2 are not in this copy");
    site.run("vzdump 108 --storage local");
    assertThat(site.run("quorate protection 108")).doesNotContain("not covered");
  }

  /** Backups in quick succession get the names of later seconds. */
  private static boolean isPast(String storage, int vmid) throws IOException {
    return site.json("pvesh get /nodes/east1/storage/" + storage + "/content --vmid " + vmid)
        .valueStream()
        .allMatch(backup -> backup.path("ctime").asLong(0) < System.currentTimeMillis() / 1000);
  }

  @Test
  void aBackupFromBeforeTheFirstGuestIsListedAndKept() throws IOException {
    create("qm", 110, "");
    site.run("vzdump 110 --storage local");
    Path dump = site.storage().resolve("dump");
    String made = backups("local", 110).getFirst().replace("local:backup/", "");
    Files.move(
        dump.resolve(made), dump.resolve(made.replaceFirst("\\d{4}_\\d\\d_\\d\\d", "2020_01_01")));
    site.run("qm destroy 110");
    create("qm", 110, "");
    assertThat(backups("local", 110)).hasSize(1);

    site.run("vzdump 110 --storage local --prune-backups keep-last=1");
    assertThat(backups("local", 110)).hasSize(2).anyMatch(name -> name.contains("2020_"));
  }

  @Test
  void aCommandThatDoesNothingFails() throws IOException {
    Path other = Files.createDirectories(site.etcPve().resolve("nodes/east2/qemu-server"));
    Files.writeString(other.resolve("120.conf"), "memory: 32\n");
    Files.writeString(other.resolve("121.conf"), "memory: 32\n");
    create("qm", 122, "");

    for (String guests : List.of("120", "120 121", "120,121", "120 999")) {
      assertThat(site.refusal("vzdump " + guests + " --storage local")).contains("'east2'");
    }
    assertThat(site.refusal("vzdump 120 122 --storage local")).contains("incomplete", "guest 120");
    site.run("vzdump 120 122 --storage local --node east1");
    for (String node : List.of("", " --node east1")) {
      assertThat(site.refusal("vzdump 122 999 --storage local" + node))
          .contains("incomplete", "guest 999 does not exist")
          .doesNotContain("add --node");
    }
    for (String action : List.of("startall", "stopall", "suspendall")) {
      assertThat(site.refusal("pvesh create /nodes/east1/" + action + " --vms 120,999"))
          .contains("failed for guest 120, 999");
    }
    assertThat(site.refusal("pvenode stopall --vms 120,122")).contains("failed for guest 120:");
    assertThat(site.refusal("pvenode startall --vms 122")).contains("--force");
    assertThat(site.refusal("vzdump --pool none --storage local")).contains("does not exist");
    assertThat(site.refusal("vzdump 122 --node east2 --storage local"))
        .contains("run vzdump there");
    Files.delete(other.resolve("120.conf"));
    Files.delete(other.resolve("121.conf"));
  }

  @ParameterizedTest
  @CsvSource({"qm,qemu,130,'virtio,'", "pct,lxc,131,'name=eth0,'"})
  void aRestoreNamesWhatItsGuestNoLongerFinds(String tool, String type, int vmid, String card)
      throws Exception {
    ObservedGuest.program("ip", "link", "add", "br" + vmid, "up", "type", "bridge");
    create(tool, vmid, "--net0 " + card + "firewall=1,bridge=br" + vmid);
    String firewall = "/nodes/east1/%s/%d/firewall".formatted(type, vmid);
    site.run("pvesh create /cluster/firewall/groups --group web" + vmid);
    site.run("pvesh create " + firewall + "/rules --type group --enable 1 --action web" + vmid);
    site.run("pvesh set " + firewall + "/options --enable 1");
    site.run("vzdump " + vmid + " --storage local");
    String backup = backups("local", vmid).getFirst();
    assertThat(restore(tool, backup, vmid)).doesNotContain("invalid", "cannot start");
    assertThat(site.run("quorate protection " + vmid)).doesNotContain("cluster.fw");

    site.run(
        "pvesh create /cluster/firewall/groups --group www%1$d --rename web%1$d".formatted(vmid));
    assertThat(site.run("quorate protection " + vmid)).contains("use group web" + vmid);
    ObservedGuest.program("ip", "link", "delete", "br" + vmid);
    assertThat(restore(tool, backup, vmid)).contains("'web" + vmid + "'", "br" + vmid);
    site.run(tool + " destroy " + vmid);
  }

  @ParameterizedTest
  @CsvSource({
    "qm,qemu,140,'--net0 virtio,bridge=vmbr0,firewall=1 --ipconfig0 ip=dhcp'",
    "pct,lxc,141,'--net0 name=eth0,bridge=vmbr0,firewall=1,ip=dhcp'"
  })
  void aFirewallThatBlocksDhcpIsReportedWhenItBegins(
      String tool, String type, int vmid, String options) throws IOException {
    create(tool, vmid, options);
    String set = "pvesh set /nodes/east1/%s/%d/firewall/options".formatted(type, vmid);
    assertThat(site.said(set + " --enable 1")).doesNotContain("dhcp");
    assertThat(site.said(set + " --dhcp 0")).contains("blocks 'ip=dhcp'");
    await().until(() -> doctor().contains(vmid + " blocks 'ip=dhcp'"));
  }

  private static String doctor() throws IOException {
    return site.attempt("quorate doctor").output();
  }

  @ParameterizedTest
  @CsvSource({"qm,qemu-server,150,memory", "pct,lxc,151,swap"})
  void aRepeatedOptionIsReported(String tool, String directory, int vmid, String key)
      throws IOException {
    create(tool, vmid, "");
    Path file = site.etcPve().resolve("nodes/east1/%s/%d.conf".formatted(directory, vmid));
    Files.writeString(file, Files.readString(file) + key + ": 64\n" + key + ": 96\n");
    await().until(() -> doctor().contains(vmid + ".conf has no effect"));
    assertThat(site.run("pvesh get /cluster/quorate/notices --output-format json"))
        .contains("'" + key + "' is given twice");
  }

  @Test
  void aStatementNamesDisabledJobs() throws IOException {
    create("qm", 160, "");
    site.run("vzdump 160 --storage local");
    site.run("pvesh create /cluster/backup --id night --schedule 02:00 --storage local --vmid 160");
    assertThat(site.run("quorate protection 160")).doesNotContain("disabled");

    site.run("pvesh set /cluster/backup/night --enabled 0");
    Files.writeString(
        site.etcPve().resolve("replication.cfg"), "local: 160-0\n\ttarget east2\n\tdisable 1\n");
    assertThat(site.run("quorate protection 160"))
        .contains("backup job 'night' is disabled", "replication job '160-0' is disabled");
  }

  @Test
  void anEmptyDiskIsNotCalledUnmounted() throws Exception {
    String mount = Files.createDirectories(site.storage("usb")).toString();
    create("qm", 170, "");
    ObservedGuest.program("mount", "-t", "tmpfs", "monday", mount);
    site.run("pvesm add datastore usb --path %1$s/store --is_mountpoint %1$s".formatted(mount));
    ObservedGuest.program("umount", "--lazy", mount);
    assertThat(site.refusal("vzdump 170 --storage usb")).doesNotContain("is mounted for");
    ObservedGuest.program("mount", "-t", "tmpfs", "tuesday", mount);
    try {
      assertThat(site.refusal("vzdump 170 --storage usb"))
          .contains("is mounted for", "pvesm init usb");
      site.run("pvesm init usb");
      site.run("vzdump 170 --storage usb");
    } finally {
      site.run("pvesm remove usb");
      ObservedGuest.program("umount", "--lazy", mount);
    }
  }
}
