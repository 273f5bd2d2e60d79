package org.quorate.api.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.Progress;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.BackupOwner;
import org.quorate.testing.VmaSample;
import org.quorate.tree.identity.GuestIdentities;

/** What a tenant may create, change, copy and restore. */
class TenantRightsTest extends TwoTenants {
  @Test
  void aChangeIsCheckedAgainUnderTheLock() {
    List<String> log = new ArrayList<>();
    var unused =
        table.answer(
            table.find(Verb.POST, "/nodes/node1/qemu/110/config"),
            new Caller(UserId.parse(ANNA), "192.0.2.9", null, null, false),
            Map.of("delete", "serial0"),
            (type, id, user, body) -> {
              call(ROOT, "PUT /qemu/110/config serial0=/dev/ttyS0");
              return new TasksAtOnce(NODE, log).start(type, id, user, body);
            });
    assertThat(log).last().asString().contains("TASK ERROR", "only root@pam");
  }

  @Test
  void aPoolsAdministratorClonesAndRestoresIntoThePool() {
    call(ANNA, "POST /qemu/110/clone newid=111 pool=anna");
    call(ANNA, "POST /qemu vmid=112 pool=anna archive=" + backUp(ANNA));
    assertThat((List<?>) call(ANNA, "GET /qemu")).hasSize(3);
    assertThat((List<?>) call(BERT, "GET /qemu")).isEmpty();
    denied(ANNA, "POST /qemu/110/clone newid=113", "/vms/113, VM.Allocate");
    denied(ANNA, "POST /qemu/110/clone newid=113 pool=bert", "VM.Allocate");
  }

  /** An archive of Proxmox VE for Anna's guest, with one disk. */
  private String vma(String config) throws IOException {
    String name = "vzdump-qemu-110-2026_01_01-00_00_00.vma";
    VmaSample sample =
        new VmaSample()
            .file("qemu-server.conf", "scsi0: local:110/vm-110-disk-0.raw\n" + config)
            .device(1, "drive-scsi0", new byte[4096]);
    Files.write(
        Files.createDirectories(dir.resolve("store/dump")).resolve(name),
        sample.bytes(new Random(1)));
    GuestIdentities identities = new GuestIdentities(pve);
    Files.writeString(
        dir.resolve("store/dump/" + name + ".owner"),
        new BackupOwner(
                identities.cluster().require(), Optional.of(identities.require(new VmId(110))), 1)
            .text());
    return "local:backup/" + name;
  }

  @Test
  void aVmaArchiveIsRestoredWithTheSameRights() throws IOException {
    String restore = "POST /qemu vmid=111 pool=anna archive=";
    denied(BERT, "POST /qemu vmid=120 pool=bert archive=" + vma(""), "/vms/110, VM.Backup");
    denied(ANNA, restore + vma("args: -S\n"), "only root@pam");
    denied(ANNA, restore + vma("scsi1: /dev/sda\n"), "only root@pam");
    denied(ANNA, restore + vma("net0: virtio,bridge=vmbr0,tag=20\n"), "vmbr0/20, SDN.Use");
    denied(ANNA, restore + vma("#qmdump#map:scsi0:drive-scsi0:fast:raw:\n"), "/storage/fast");
    String secret = vma("cipassword: hunter2\n");
    assertThat(call(ANNA, "GET /vzdump/extractconfig volume=" + secret))
        .asString()
        .contains("scsi0: local:110")
        .doesNotContain("hunter2");
    call(ANNA, restore + secret);
    assertThat(call(ANNA, "GET /qemu/111/config"))
        .asString()
        .contains("local:111/vm-111-disk-0.raw");
  }

  @Test
  void aPoolGivesNoVmidThatIsUsedOrReserved() {
    call(BERT, "POST /qemu vmid=120 pool=bert");
    String backup = backUp(ANNA);
    denied(ANNA, "POST /qemu vmid=120 pool=anna force=1 archive=" + backup, "already exists");
    denied(ANNA, "POST /qemu vmid=0120 pool=anna", "already exists");
    denied(ANNA, "POST /qemu vmid=150 pool=anna", "reserved");
    denied(ANNA, "POST /qemu/110/clone newid=151 pool=anna", "reserved");
  }

  @Test
  void aPoolGivesAVmidOnlyWithDisksThatTheCallerAllocated() {
    call(ROOT, "POST " + CONTENT + " vmid=130 filename=vm-130-disk-0.raw size=1M");
    denied(ANNA, "POST /qemu vmid=130 pool=anna", "not yours");
    denied(ANNA, "POST /qemu/110/clone newid=130 pool=anna", "not yours");

    String allocate = "POST " + CONTENT + " vmid=131 filename=vm-131-disk-0.raw size=1M";
    call(ANNA, allocate);
    denied(BERT, "POST /qemu vmid=131 pool=bert", "not yours");
    call(ANNA, "POST /qemu vmid=131 pool=anna scsi0=local:131/vm-131-disk-0.raw");
    call(ANNA, "DELETE /qemu/131");
    call(ROOT, allocate);
    denied(ANNA, "POST /qemu vmid=131 pool=anna", "not yours");
  }

  @Test
  void backupPrivilegeRestoresOverTheGuestAndCreatesNone() {
    String backup = backUp(USER);
    call(USER, "POST /qemu vmid=110 force=1 archive=" + backup);
    assertThat(volumes(USER, "GET " + CONTENT)).contains(backup);
    denied(USER, "POST /qemu vmid=151 archive=" + backup, "/vms/151, VM.Allocate");
    denied(USER, "POST /qemu vmid=151", "/vms/151, VM.Allocate");
  }

  @Test
  void aRestoreNeedsSpaceOnTheStorageOfTheDiskThatItReplaces() throws IOException {
    String restore = "POST /qemu vmid=110 force=1 archive=" + backUp(ANNA);
    Path fast = Files.createDirectory(dir.resolve("fast"));
    Files.writeString(
        pve.resolve("storage.cfg"),
        "\ndir: fast\n\tpath " + fast + "\n\tcontent images\n",
        StandardOpenOption.APPEND);
    call(ROOT, "POST /qemu/110/move_disk disk=scsi0 storage=fast delete=1");
    denied(ANNA, restore, "/storage/fast");
    call(ANNA, restore + " storage=local");
  }

  @Test
  void aNetworkThatWasTakenAwayDoesNotReturnByACopy() {
    call(ROOT, "PUT /qemu/110/config scsi1=local:0.01,format=qcow2 delete=scsi0 force=1");
    call(ROOT, "PUT /qemu/110/config net1=virtio,bridge=vmbr0,tag=99");
    call(ANNA, "POST /qemu/110/snapshot snapname=then");
    call(ANNA, "POST /qemu/110/snapshot/then/rollback");
    String backup = backUp(ANNA);
    denied(ANNA, "POST /qemu/110/clone newid=111 pool=anna", "vmbr0/99, SDN.Use");
    call(ROOT, "PUT /qemu/110/config delete=net1");

    denied(ANNA, "POST /qemu/110/snapshot/then/rollback", "vmbr0/99, SDN.Use");
    denied(ANNA, "POST /qemu/110/clone newid=111 pool=anna snapname=then", "vmbr0/99, SDN.Use");
    denied(ANNA, "POST /qemu vmid=110 force=1 archive=" + backup, "vmbr0/99, SDN.Use");
  }

  @Test
  void aRollbackAndACloneCheckTheConfigurationThatTheirTaskFinds() {
    call(ROOT, "PUT /qemu/110/config scsi1=local:0.01,format=qcow2 delete=scsi0 force=1");
    call(ANNA, "POST /qemu/110/snapshot snapname=then");
    List<TaskBody> waiting = new ArrayList<>();
    Tasks later =
        (type, id, user, body) -> {
          waiting.add(body);
          return new Upid(NODE, 1, 1, 1, type, id, user.toString());
        };
    Caller anna = new Caller(UserId.parse(ANNA), "192.0.2.9", null, null, false);
    String guest = "/nodes/node1/qemu/110";
    table.answer(table.find(Verb.POST, guest + "/snapshot/then/rollback"), anna, Map.of(), later);
    table.answer(
        table.find(Verb.POST, guest + "/clone"),
        anna,
        Map.of("newid", "111", "pool", "anna"),
        later);
    call(ROOT, "PUT /qemu/110/config affinity=0");
    assertThat(waiting).hasSize(2);
    for (TaskBody task : waiting) {
      assertThatThrownBy(() -> task.run(Progress.SILENT)).hasMessageContaining("only root@pam");
    }
  }

  @Test
  void aHostResourceThatWasTakenAwayDoesNotReturnByACopy() {
    call(ROOT, "PUT /qemu/110/config scsi1=local:0.01,format=qcow2 delete=scsi0 force=1");
    call(ROOT, "PUT /qemu/110/config serial1=/dev/ttyS0");
    call(ANNA, "POST /qemu/110/snapshot snapname=then");
    String backup = backUp(ANNA);
    denied(ANNA, "POST /qemu/110/clone newid=111 pool=anna", "only root@pam");
    call(ROOT, "PUT /qemu/110/config delete=serial1");

    denied(ANNA, "POST /qemu/110/snapshot/then/rollback", "only root@pam");
    denied(ANNA, "POST /qemu vmid=111 pool=anna archive=" + backup, "only root@pam");
  }

  @Test
  void aBackupDoesNotBringAnotherGuestsVolumeAsItsCd() throws IOException {
    Files.writeString(
        pve.resolve("nodes/node1/qemu-server/110.conf"),
        "ide2: local:120/vm-120-disk-0.raw,media=cdrom\n",
        StandardOpenOption.APPEND);
    denied(ANNA, "POST /qemu vmid=111 pool=anna archive=" + backUp(ROOT), "not an ISO image");
  }

  @Test
  void aHostResourceIsNotRemovedByACopy() {
    call(ROOT, "PUT /qemu/110/config scsi1=local:0.01,format=qcow2 delete=scsi0 force=1");
    call(ANNA, "POST /qemu/110/snapshot snapname=then");
    String backup = backUp(ANNA);
    call(ROOT, "PUT /qemu/110/config affinity=0");
    denied(ANNA, "POST /qemu/110/snapshot/then/rollback", "only root@pam");
    denied(ANNA, "POST /qemu vmid=110 force=1 archive=" + backup, "only root@pam");
  }

  @Test
  void aTemplatesArgumentsAreClonedAndItsDevicesAreNot() {
    call(ROOT, "PUT /qemu/110/config args=-S");
    denied(ANNA, "POST /qemu/110/clone newid=111 pool=anna", "only root@pam");
    call(ROOT, "POST /qemu/110/template");
    call(ANNA, "POST /qemu/110/clone newid=111 pool=anna");
    call(ROOT, "PUT /qemu/110/config usb0=host=1234:5678");
    denied(ANNA, "POST /qemu/110/clone newid=112 pool=anna", "only root@pam");
  }

  private void datacenter(String options) throws IOException {
    Files.writeString(pve.resolve("datacenter.cfg"), options);
  }

  @Test
  void aTenantAddsAndRemovesOnlyTheTagsThatTheDatacenterAllows() throws IOException {
    String set = "PUT /qemu/110/config tags=";
    call(ROOT, "POST /qemu vmid=120 pool=bert tags=known;prod");
    datacenter("registered-tags: prod;gold\n");
    call(ANNA, set + "any");
    denied(ANNA, set + "any;Prod", "Sys.Modify");
    denied(ANNA, "POST /qemu vmid=111 pool=anna tags=gold", "'gold'");
    call(ROOT, set + "prod");
    call(ANNA, set + "web;prod");
    denied(ANNA, set + "web", "'prod'");
    denied(ANNA, set, "'prod'");
    denied(ANNA, "PUT /qemu/110/config delete=tags", "'prod'");

    datacenter("user-tag-access: user-allow=list,user-allow-list=a;b\nregistered-tags: b\n");
    call(ANNA, set + "web;prod;a");
    denied(ANNA, set + "web;prod;b", "'b'");
    denied(ANNA, set + "web;prod;known", "'known'");
    datacenter("user-tag-access: user-allow=existing,user-allow-list=c\n");
    call(ANNA, set + "known;c");
    denied(ANNA, set + "known;c;unknown", "'unknown'");
    for (String mode : List.of("none", "misspelled")) {
      datacenter("user-tag-access: user-allow=" + mode + ",user-allow-list=a\n");
      denied(ANNA, set + "known;c;a", "'a'");
      call(ANNA, set + "c,known name=unchanged");
    }
    call(ROOT, "PUT /access/acl path=/ users=bert@pve roles=Administrator");
    call(BERT, "POST /qemu vmid=121 tags=any");
  }

  @Test
  void aRegisteredTagNeitherComesNorGoesByACopy() throws IOException {
    datacenter("registered-tags: prod\n");
    call(ROOT, "PUT /qemu/110/config scsi1=local:0.01,format=qcow2 delete=scsi0 force=1");
    call(ANNA, "POST /qemu/110/snapshot snapname=without");
    String without = backUp(ANNA);
    call(ROOT, "PUT /qemu/110/config tags=prod");
    call(ANNA, "POST /qemu/110/snapshot snapname=with");
    String with = backUp(ANNA);

    call(ANNA, "POST /qemu/110/snapshot/with/rollback");
    call(ANNA, "POST /qemu/110/clone newid=111 pool=anna snapname=without");
    denied(ANNA, "POST /qemu/110/clone newid=112 pool=anna", "'prod'");
    denied(ANNA, "POST /qemu vmid=112 pool=anna archive=" + with, "'prod'");
    denied(ANNA, "POST /qemu/110/snapshot/without/rollback", "'prod'");
    denied(ANNA, "POST /qemu vmid=110 force=1 archive=" + without, "'prod'");
    call(ROOT, "POST /qemu/110/snapshot/without/rollback");
    assertThat(call(ROOT, "GET /qemu/110/config")).asString().doesNotContain("prod");
    denied(ANNA, "POST /qemu/110/snapshot/with/rollback", "'prod'");
    denied(ANNA, "POST /qemu vmid=110 force=1 archive=" + with, "'prod'");
  }

  @Test
  void aTenantSharesAGuestAndDemotesNoAdministrator() {
    call(ROOT, "PUT /access/acl path=/vms/152 users=anna@pve roles=PVEVMAdmin");
    call(ROOT, "POST /access/groups groupid=admins");
    call(ROOT, "POST /access/users userid=boss@pve groups=admins");
    call(ROOT, "PUT /access/acl path=/ groups=admins roles=Administrator");
    call(ANNA, "PUT /access/acl path=/vms/152 users=bert@pve roles=PVEVMUser");
    denied(
        ANNA, "PUT /access/acl path=/vms/152 users=boss@pve roles=PVEVMUser", "Permissions.Modify");
    denied(
        ANNA, "PUT /access/acl path=/vms/152 groups=admins roles=PVEVMUser", "Permissions.Modify");
  }

  @Test
  void aTenantNeitherChoosesAHookScriptNorWritesToADumpDirectory() throws Exception {
    Path hook = Files.writeString(dir.resolve("hook"), "echo $1 >>" + dir.resolve("phases"));
    Files.writeString(dir.resolve("vzdump.conf"), "dumpdir: " + dir + "\nscript: /bin/sh " + hook);
    for (String options :
        List.of(
            "",
            " dumpdir=" + dir,
            " storage=local script=/bin/true",
            " storage=local script=",
            " storage=local stop=1")) {
      assertThatThrownBy(() -> call(ANNA, "POST /vzdump vmid=110" + options))
          .as(options)
          .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(403));
    }
    call(ANNA, "POST /vzdump vmid=110 storage=local");
    assertThat(dir.resolve("phases")).content().contains("backup-end");
  }

  @Test
  void aRestoreChangesTheFirewallOnlyWithTheRightToTheNetwork() throws IOException {
    Path rules = Files.createDirectories(pve.resolve("firewall")).resolve("110.fw");
    Files.writeString(rules, "# then");
    String restore = "POST /qemu vmid=110 force=1 archive=" + backUp(ANNA);
    Files.writeString(rules, "# now");
    call(USER, restore);
    assertThat(rules).hasContent("# now");

    call(ROOT, "PUT /qemu/110/config net0=virtio,bridge=vmbr0,tag=10,firewall=1");
    denied(USER, restore, "VM.Config.Network");
    call(ANNA, restore);
    assertThat(rules).hasContent("# then");
  }
}
