package org.quorate.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.preflight.Verdict.MUST_STAY;
import static org.quorate.preflight.Verdict.NEEDS_CHANGE;
import static org.quorate.preflight.Verdict.UNREADABLE;
import static org.quorate.preflight.Verdict.WORKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.preflight.Reason.Topic;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** An administrator learns from a copy of the site's files what works after the conversion. */
class PreflightTest {
  private static final String VM = "nodes/a/qemu-server/100.conf";
  private static final String CT = "nodes/a/lxc/200.conf";
  private static final String ROOT = "rootfs: ceph:vm-200-disk-0\n";
  private static final String ENABLED = "[OPTIONS]\nenable: 1\n";
  private static final String LINUX = "auto vmbr0\niface vmbr0 inet manual\n\tbridge-ports eno1\n";
  private static final String OVS = "auto vmbr0\niface vmbr0 inet manual\n\tovs_type OVSBridge\n";
  private static final String STORAGES =
      """
      dir: local
      \tpath /var/lib/vz
      \tcontent backup,images,snippets

      rbd: ceph
      \tcontent images,rootdir
      \tpool vms

      lvm: san
      \tvgname san
      \tcontent images
      \tnodes a
      """;

  @TempDir private Path dir;

  private void file(String name, String text) throws IOException {
    Path file = dir.resolve("copy").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  @BeforeEach
  void aSiteThatWorks() throws IOException {
    file("storage.cfg", STORAGES);
    file(VM, "scsi0: ceph:vm-100-disk-0\nnet0: virtio=02:00:00:00:00:01,bridge=vmbr0,firewall=1\n");
    file(CT, ROOT + "net0: name=eth0,bridge=vmbr0,firewall=1\n");
    file("nodes/b/config", "");
    file("jobs.cfg", "vzdump: daily\n\tschedule 02:00\n\tall 1\n\tstorage local\n");
    file("replication.cfg", "local: 100-0\n\ttarget b\n");
  }

  private Report report(String debian, String... networks) throws IOException {
    return Preflight.of("copy", debian, List.of(networks), dir);
  }

  private static Item item(Report report, String id) {
    return report.items().stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();
  }

  private void is(String id, Verdict verdict, Topic topic, String text) throws IOException {
    Item item = item(report("13"), id);
    assertThat(item.verdict()).as("%s", item).isEqualTo(verdict);
    assertThat(item.reasons())
        .as("%s", item)
        .anyMatch(reason -> reason.topic() == topic && reason.text().contains(text));
  }

  private void works(String... ids) throws IOException {
    Report report = report("13");
    for (String id : ids) {
      assertThat(item(report, id).reasons()).as(id).isEmpty();
    }
  }

  @Test
  void everyObjectIsListedAndWhatTheCopyDoesNotShowIsSaid() throws IOException {
    Report report = report("13");
    assertThat(report.items())
        .extracting(Item::id)
        .containsExactly(
            "a", "b", "local", "ceph", "san", "100", "200", "daily", "100-0", "pam", "pve");
    assertThat(report.verdict()).as("%s", report).isEqualTo(WORKS);
    assertThat(report.unchecked()).anyMatch(text -> text.startsWith("the bridges of a, b"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          machine: pc-q35-10.1                      | NEEDS_CHANGE | MACHINE_VERSION | qm set 100 --machine pc-q35-10.0
          bios: ovmf;efidisk0: ceph:vm-100-disk-1   | NEEDS_CHANGE | FIRMWARE | qm set 100 --efidisk0
          bios: ovmf;efidisk0: ceph:vm-100-disk-1   | NEEDS_CHANGE | FIRMWARE | bios ovmf: Debian 13 has no firmware for
          tpmstate0: local:100/vm-100-disk-0.qcow2  | NEEDS_CHANGE | FIRMWARE | qm disk move 100 tpmstate0
          cpu: custom-gone                          | NEEDS_CHANGE | HARDWARE | gone
          arch: aarch64                             | MUST_STAY    | HARDWARE | architecture
          cores: many                               | NEEDS_CHANGE | OPTION   | cores
          hostpci0: mapping=gpu                     | NEEDS_CHANGE | HARDWARE | mapping 'gpu' is not defined
          args: -smbios type=2 Penryn,kvm=on        | NEEDS_CHANGE | OPTION   | disk image
          scsi0: gone:vm-100-disk-0                 | NEEDS_CHANGE | STORAGE  | 'gone'
          scsi0: san:vm-100-disk-0.qcow2            | NEEDS_CHANGE | STORAGE  | cannot be backed up
          scsi0: ceph:base-100-disk-0               | NEEDS_CHANGE | OPTION   | base image
          hookscript: gone:snippets/a.sh            | NEEDS_CHANGE | STORAGE  | 'gone'
          cores: 1;scsi0 ceph:vm-100-disk-0         | NEEDS_CHANGE | FILE     | line 2
          lock: backup                              | NEEDS_CHANGE | STATE    | qm unlock 100
          lock: suspended;vmstate: ceph:vm-100-state-a | NEEDS_CHANGE | STATE | hibernated
          cores: 1;[PENDING];machine: pc-q35-10.1   | NEEDS_CHANGE | MACHINE_VERSION | pc-q35-10.1
          """)
  void aVmNamesItsRemedy(String lines, Verdict verdict, Topic topic, String text)
      throws IOException {
    file(VM, lines.replace(';', '\n') + "\n");
    is("100", verdict, topic, text);
    works("200");
  }

  @Test
  void theStorageLocalNeedsNoSection() throws IOException {
    file("storage.cfg", STORAGES.substring(STORAGES.indexOf("rbd:")));
    works("local", "daily");
  }

  @Test
  void theVerdictDependsOnTheRelease() throws IOException {
    file(VM, "machine: pc-q35-9.2+pve1\n");
    works("100");
    Item old = item(report("12"), "100");
    assertThat(old.verdict()).isEqualTo(NEEDS_CHANGE);
    assertThat(old.notes()).anyMatch(note -> note.startsWith("Debian 13 has"));
  }

  @Test
  void aStorageWithoutADriverKeepsItsGuestsAndJobs() throws IOException {
    file(
        "storage.cfg",
        "pbs: local\n\tserver pbs\n\tdatastore a\n\nzfs: ceph\n\tpool tank\n\nnfs: nas\n\tserver a\n\ndir: broken\n");
    is("local", MUST_STAY, Topic.BACKUP_SERVER, "Proxmox Backup Server");
    is("daily", MUST_STAY, Topic.BACKUP_SERVER, "back up to a datastore, directory");
    for (String id : List.of("ceph", "100", "200")) {
      is(id, MUST_STAY, Topic.STORAGE, "type 'zfs'");
    }
    is("100-0", MUST_STAY, Topic.STORAGE, "guest 100");
    is("nas", NEEDS_CHANGE, Topic.OPTION, "'export'");
    is("broken", NEEDS_CHANGE, Topic.OPTION, "'path'");
  }

  @Test
  void aStorageOptionWithoutEffectIsANote() throws IOException {
    file("storage.cfg", STORAGES.replace("pool vms", "pool vms\n\tkrbd 1"));
    works("ceph");
    assertThat(item(report("13"), "ceph").notes()).anyMatch(note -> note.contains("krbd"));
  }

  @Test
  void aStorageMustBeOnTheGuestsNodeUnlessItHoldsOnlyACd() throws IOException {
    file("nodes/b/qemu-server/101.conf", "scsi0: san:vm-101-disk-0\n");
    file("nodes/b/qemu-server/102.conf", "ide2: gone:iso/a.iso,media=cdrom\n");
    is("101", NEEDS_CHANGE, Topic.STORAGE, "not available on node 'b'");
    works("102");
  }

  @Test
  void enforcedRulesNeedABridge() throws IOException {
    file("nodes/a/qemu-server/101.conf", "net0: virtio=02:00:00:00:00:01,firewall=1\n");
    file("firewall/101.fw", ENABLED);
    works("101");
    file("firewall/cluster.fw", ENABLED);
    is("101", NEEDS_CHANGE, Topic.FIREWALL, "without a bridge");
  }

  @Test
  void firewallRulesThatNoNodeLoadsAreReported() throws IOException {
    file("firewall/cluster.fw", ENABLED);
    file("firewall/100.fw", ENABLED + "[RULES]\nIN DROP -source +sdn/net-all\n");
    is("100", NEEDS_CHANGE, Topic.FIREWALL, "write +dc/name");
    file("firewall/100.fw", ENABLED + "[RULES]\n" + "IN DNS(DROP)\n".repeat(5001));
    is("100", NEEDS_CHANGE, Topic.FIREWALL, "counted for each interface");
  }

  @Test
  void invalidFirewallRulesCountOnlyWhenTheDatacenterEnablesThem() throws IOException {
    String invalid = "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -source +missing\n";
    file("firewall/100.fw", invalid);
    file("firewall/200.fw", ENABLED);
    file("nodes/a/host.fw", invalid);
    works("100", "200", "a");
    file("firewall/cluster.fw", ENABLED);
    is("100", NEEDS_CHANGE, Topic.FIREWALL, "missing");
    is("a", NEEDS_CHANGE, Topic.FIREWALL, "host.fw");
    works("200", "b");
    file("firewall/cluster.fw", invalid);
    is("firewall/cluster.fw", NEEDS_CHANGE, Topic.FIREWALL, "missing");
    is("200", NEEDS_CHANGE, Topic.FIREWALL, "cluster.fw");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nodes/a/network/interfaces",
        "nodes/a/interfaces",
        "interfaces",
        "network/interfaces"
      })
  void openVswitchIsFoundInTheNetworkFile(String place) throws IOException {
    file(place, OVS);
    for (String id : List.of("100", "200", "a")) {
      is(id, MUST_STAY, Topic.OPEN_VSWITCH, "'vmbr0'");
    }
    file(place, LINUX);
    works("100", "200", "a");
  }

  @Test
  void aNetworkFileCanBeNamed() throws IOException {
    file("../ovs", OVS);
    file("../linux", LINUX);
    Report report = report("13", "a=linux", "ovs");
    assertThat(item(report, "100").verdict()).isEqualTo(WORKS);
    assertThat(item(report, "b").verdict()).isEqualTo(MUST_STAY);
    assertThatThrownBy(() -> report("13", "c=linux")).hasMessageContaining("no node 'c'");
    assertThatThrownBy(() -> report("13", "a=gone")).hasMessageContaining("does not exist");
  }

  @Test
  void aBridgeIsMissingOnlyIfAllNetworkFilesWereCopied() throws IOException {
    file("nodes/a/network/interfaces", "source /etc/network/interfaces.d/*\n");
    works("100");
    assertThat(item(report("13"), "100").unchecked()).anyMatch(text -> text.contains("'vmbr0'"));
    file("nodes/a/network/interfaces.d/other", "");
    is("100", NEEDS_CHANGE, Topic.NETWORK, "'vmbr0'");
    file("nodes/a/network/interfaces.d/bridges", LINUX);
    works("100");
  }

  @Test
  void aVnetMustBecomeABridgeOfTheHost() throws IOException {
    file("sdn/vnets.cfg", "vnet: vmbr0\n\tzone one\n");
    file("nodes/a/network/interfaces", "source /etc/network/interfaces.d/*\n");
    file("nodes/a/network/interfaces.d/sdn", LINUX);
    is("100", MUST_STAY, Topic.SDN, "SDN vnet");
    is("200", MUST_STAY, Topic.SDN, "SDN vnet");
    file("nodes/a/network/interfaces", LINUX);
    works("100", "200");
  }

  @Test
  void aJobsScriptAndDirectoryAreNotLookedForOnThisMachine() throws IOException {
    file(
        "jobs.cfg",
        "vzdump: daily\n\tschedule 02:00\n\tall 1\n\tscript /absent/hook\n\tdumpdir /absent/dump\n\tionice 5\n\tlockwait 1\n");
    works("daily");
    Item job = item(report("13"), "daily");
    assertThat(String.join(" ", job.unchecked())).contains("/absent/hook", "/absent/dump");
    assertThat(job.notes()).anyMatch(note -> note.contains("'ionice' has no effect"));
    file("jobs.cfg", "vzdump: daily\n\tschedule 02:00\n\tall 1\n\tscript hook.sh\n");
    is("daily", NEEDS_CHANGE, Topic.OPTION, "not an absolute path");
  }

  @Test
  void jobsThatCannotRunAreNamed() throws IOException {
    file(
        "jobs.cfg",
        "vzdump: never\n\tschedule sometimes\n\tall 1\n\nrealm-sync: sync\n\trealm gone\n");
    file("vzdump.cron", "0 2 * * * root vzdump --all --storage local\n0 3 * * * root rsync a b\n");
    file("replication.cfg", "local: 999-0\n\ttarget b\n\nlocal: 100-0\n\ttarget c\n");
    is("never", NEEDS_CHANGE, Topic.OPTION, "schedule");
    is("sync", NEEDS_CHANGE, Topic.OPTION, "'gone'");
    is("vzdump.cron:2", NEEDS_CHANGE, Topic.OPTION, "ignored");
    is("999-0", NEEDS_CHANGE, Topic.OPTION, "guest 999");
    is("100-0", NEEDS_CHANGE, Topic.OPTION, "'c' is not a node");
    works("vzdump-cron-1");
  }

  @Test
  void realmsAndTheirSecondFactorsAreCheckedWithoutShowingSecrets() throws IOException {
    file(
        "domains.cfg",
        """
        ldap: half
        \tserver1 ldap.example.org

        ad: keys
        \tserver1 dc
        \tdomain example.org
        \ttfa type=yubico,id=1,key=s3cret

        openid: sso
        \tissuer-url https://example.org
        \tclient-id pve
        client-key s3cret
        """);
    file(
        "priv/tfa.cfg",
        "{\"users\":{\"ann@pve\":{\"webauthn\":[{\"id\":\"a\",\"entry\":{\"k\":\"s3cret\"}}]}}}");
    is("half", NEEDS_CHANGE, Topic.OPTION, "'base_dn'");
    is("keys", NEEDS_CHANGE, Topic.SECOND_FACTOR, "Yubico");
    is("pve", NEEDS_CHANGE, Topic.SECOND_FACTOR, "ann@pve");
    is("domains.cfg", NEEDS_CHANGE, Topic.FILE, "line 12");
    works("sso", "pam");
    assertThat(report("13").toString()).doesNotContain("s3cret");
  }

  @Test
  void anAcmeCertificateNeedsOneOrderAndItsHooks() throws IOException {
    file("nodes/b/config", "acmedomain0: b.example.org\n");
    is("b", NEEDS_CHANGE, Topic.ACME, "pvenode acme cert order --force");
    file("nodes/b/config", "acmedomain0: b.example.org,plugin=cloud\n");
    is("b", NEEDS_CHANGE, Topic.ACME, "unless its API is nsupdate");
    file("priv/acme/plugins.cfg", "dns: cloud\n\tapi cf\n");
    is("b", NEEDS_CHANGE, Topic.ACME, "/etc/quorate/acme-hooks/cf");
  }

  /** Each in three ways that also hold for root: a directory, binary data, a link to nowhere. */
  @ParameterizedTest
  @CsvSource({
    VM + ", 100 100-0, 200",
    CT + ", 200, 100",
    "storage.cfg, storage.cfg 100 200 daily, pam",
    "jobs.cfg, jobs.cfg, 100 100-0",
    "vzdump.cron, vzdump.cron, daily",
    "replication.cfg, replication.cfg, 100 daily",
    "domains.cfg, domains.cfg, 100",
    "priv/tfa.cfg, pam pve, 100",
    "sdn/vnets.cfg, 100 200, daily",
    "firewall/cluster.fw, 100 a, 200",
    "firewall/100.fw, 100, 200",
    "nodes/a/host.fw, a, b",
    "nodes/a/interfaces, 100 200 a, b"
  })
  void whatDependsOnAnUnreadableFileNeverWorks(String path, String affected, String others)
      throws IOException {
    file("firewall/cluster.fw", ENABLED);
    file("firewall/100.fw", path.endsWith("cluster.fw") ? ENABLED : "");
    file("nodes/b/host.fw", "[OPTIONS]\nenable: 0\n");
    file(path, "\u0001\0\0\0\u0002\u0003\u0004\u0005\u0006\u0007\0");
    Path file = dir.resolve("copy").resolve(path);
    for (int way = 0; way < 3; way++) {
      for (String id : affected.split(" ")) {
        is(id, UNREADABLE, Topic.FILE, "");
      }
      works(others.split(" "));
      Files.delete(file);
      var unused =
          way == 0 ? Files.createDirectory(file) : Files.createSymbolicLink(file, Path.of("gone"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "<html>404</html>\n"})
  void aGuestsFileWithoutOptionsIsUnreadable(String text) throws IOException {
    file(VM, text);
    is("100", UNREADABLE, Topic.FILE, VM);
  }

  @Test
  void aCopyOfEtcIsFoundAndAnEmptyDirectoryIsRefused() throws IOException {
    Files.createDirectories(dir.resolve("host/etc/network"));
    Files.writeString(dir.resolve("host/etc/network/interfaces"), OVS);
    Files.move(dir.resolve("copy"), dir.resolve("host/etc/pve"));
    assertThat(item(Preflight.of("host", "13", List.of(), dir), "100").verdict())
        .isEqualTo(MUST_STAY);
    assertThatThrownBy(() -> report("13")).hasMessageContaining("is not a directory");
    Files.createDirectory(dir.resolve("copy"));
    assertThatThrownBy(() -> report("13")).hasMessageContaining("specify a copy of /etc/pve");
  }

  @Property(tries = 150)
  void noValueOfAnOptionEndsTheCheck(@ForAll Random random, @ForAll String value)
      throws IOException {
    List<String> keys =
        List.of(
            "args",
            "cpu",
            "efidisk0",
            "hookscript",
            "hostpci0",
            "usb0",
            "virtiofs0",
            "machine",
            "net0",
            "scsi0",
            "mp0",
            "dev0",
            "features",
            "lxc.idmap",
            "cicustom",
            "ostype");
    String line =
        keys.get(random.nextInt(keys.size())) + ": " + value.replaceAll("\\p{Cs}", "") + "\n";
    file(VM, "cores: 1\n" + line);
    file(CT, ROOT + line);
    file("nodes/a/interfaces", line);
    assertThat(report("13").items()).extracting(Item::id).contains("100", "200");
  }
}
