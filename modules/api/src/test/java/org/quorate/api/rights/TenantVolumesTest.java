package org.quorate.api.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.model.StorageId;
import org.quorate.storage.Content;
import org.quorate.storage.transfer.Checksum;
import org.quorate.storage.transfer.FileTransfers;

/** Which volumes belong to a guest, and who may use, replace or free them. */
class TenantVolumesTest extends TwoTenants {
  @Test
  void aVolumeOfAnotherVmidNeedsTheRightToAllVolumesAlsoInARollback() {
    call(ROOT, "POST " + CONTENT + " vmid=9999 filename=vm-9999-pvc.qcow2 format=qcow2 size=1M");
    call(ANNA, "POST /qemu vmid=111 pool=anna");
    String attach = "POST /qemu/111/config scsi1=local:9999/vm-9999-pvc.qcow2";
    denied(ANNA, attach, "/storage/local, Datastore.Allocate");
    denied(ANNA, attach + ",shared=1", "/storage/local, Datastore.Allocate");
    call(ROOT, "PUT /access/acl path=/storage/local users=bert@pve roles=PVEDatastoreAdmin");
    call(ROOT, "PUT /access/acl path=/vms/111 users=bert@pve roles=PVEVMAdmin");
    call(BERT, attach);
    call(ANNA, "POST /qemu/111/snapshot snapname=first");
    call(ANNA, "POST /qemu/111/snapshot/first/rollback");
    call(BERT, "PUT /qemu/111/unlink idlist=scsi1");
    denied(ANNA, "POST /qemu/111/snapshot/first/rollback", "/storage/local, Datastore.Allocate");
  }

  @Test
  void aReassignmentTakesTheParametersOfAMoveThatChangeNothing() {
    call(ANNA, "POST /qemu vmid=111 pool=anna");
    String there = "POST /qemu/110/move_disk disk=scsi0 target-vmid=111";
    assertThatThrownBy(() -> call(ANNA, there + " format=qcow2"))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.errors()).containsOnlyKeys("format"));
    call(ANNA, there + " delete=0 bwlimit=0");
    assertThat(volumes(ANNA, "GET " + CONTENT)).containsExactly("local:111/vm-111-disk-0.raw");
    String back = "POST /qemu/111/move_disk disk=scsi0 target-vmid=110";
    call(ANNA, back + " delete=1 bwlimit=100 storage=local format=raw");
    assertThat(volumes(ANNA, "GET " + CONTENT)).containsExactly("local:110/vm-110-disk-0.raw");
  }

  @Test
  void anUploadReplacesNoImageOfAnotherTenantsGuest() throws IOException {
    Path images = Files.createDirectories(dir.resolve("store/template/iso"));
    Files.writeString(images.resolve("a_b.iso"), "image");
    call(ANNA, "PUT /qemu/110/config ide2=local:iso/a_b.iso,media=cdrom");
    call(ROOT, "POST /access/roles roleid=Upload privs=Datastore.AllocateTemplate");
    call(ROOT, "PUT /access/acl path=/storage/local users=anna@pve,bert@pve roles=Upload");
    String upload = "POST /storage/local/upload content=iso filename=x/a?b.iso";
    denied(BERT, upload, "another guest uses");
    // The call reaches the handler, which then fails to find the file.
    assertThatThrownBy(() -> call(ANNA, upload))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.errors()).containsKey("filename"));
  }

  @Test
  void anotherTenantsVolumesAreNeitherListedNorUsable() {
    String backup = backUp(ANNA);
    assertThat(volumes(ANNA, "GET " + CONTENT))
        .containsExactlyInAnyOrder("local:110/vm-110-disk-0.raw", backup);
    assertThat(volumes(BERT, "GET " + CONTENT)).isEmpty();
    assertThat(volumes(BERT, "GET /storage/local/prunebackups prune-backups=keep-last=1"))
        .isEmpty();
    denied(BERT, "PUT " + CONTENT + "/" + backup + " protected=0", "/vms/110, VM.Backup");
    denied(BERT, "POST /qemu vmid=120 pool=bert archive=" + backup, "/vms/110, VM.Backup");
  }

  private static String allocate(int vmid, String name) {
    return "POST " + CONTENT + " vmid=%d filename=vm-%d-%s.raw size=1M".formatted(vmid, vmid, name);
  }

  /** A volume that was out of sight when its VMID was taken, as one on another node is. */
  private Path stranger(String name) throws IOException {
    return Files.write(dir.resolve("store/images/110/vm-110-" + name + ".raw"), new byte[4096]);
  }

  @Test
  void aTenantUsesNoVolumeThatOnlyHasTheGuestsVmid() throws IOException {
    stranger("data");
    String volume = "local:110/vm-110-data.raw";
    String reason = "not allocated for this guest";
    denied(ANNA, "PUT /qemu/110/config scsi1=" + volume, reason);
    denied(ANNA, "PUT /qemu/110/config unused0=" + volume, reason);
    denied(ANNA, "POST /qemu vmid=111 pool=anna scsi0=local:0,import-from=" + volume, reason);
    call(ANNA, "POST /qemu/110/quorate/rescan");
    call(ROOT, "POST /quorate/rescan");
    assertThat(call(ANNA, "GET /qemu/110/config")).asString().doesNotContain("data");
    assertThat(volumes(ANNA, "GET " + CONTENT)).doesNotContain(volume);

    call(ROOT, "PUT /qemu/110/config unused0=" + volume);
    call(ANNA, "PUT /qemu/110/config scsi1=" + volume);
    call(ROOT, allocate(110, "given"));
    call(ANNA, "PUT /qemu/110/config scsi2=local:110/vm-110-given.raw");
  }

  @Test
  void aRescanFindsWhatWasAllocatedForTheGuestAndAllOfAGuestWithoutTenants() throws IOException {
    stranger("data");
    call(ROOT, allocate(110, "given"));
    call(ANNA, "POST /qemu/110/quorate/rescan");
    assertThat(call(ROOT, "GET /qemu/110/config")).asString().contains("given");
    call(ROOT, "PUT /pools/anna vms=110 delete=1");
    call(ROOT, "POST /quorate/rescan");
    assertThat(call(ROOT, "GET /qemu/110/config")).asString().contains("data");
  }

  @Test
  void aDestructionFreesOnlyTheVolumesOfItsGuest() throws IOException {
    call(ROOT, allocate(130, "earlier").replace("1M", "2M"));
    call(ROOT, "PUT /access/acl path=/vms/130 users=anna@pve roles=PVEVMAdmin");
    call(ANNA, allocate(130, "first"));
    call(ANNA, "POST /qemu vmid=130");
    call(ROOT, allocate(130, "later"));
    call(ANNA, "DELETE /qemu/130 destroy-unreferenced-disks=1");
    stranger("data");
    call(ROOT, "DELETE /qemu/110 destroy-unreferenced-disks=1");
    assertThat(volumes(ROOT, "GET " + CONTENT))
        .containsExactlyInAnyOrder("local:130/vm-130-earlier.raw", "local:110/vm-110-data.raw");
  }

  @Test
  void aNameOnOneNodeGivesNoRightToAnotherNodesVolumeOfThatName() throws IOException {
    call(ANNA, allocate(110, "data"));
    Path record = pve.resolve("priv/quorate-early-disks.cfg");
    Files.writeString(record, Files.readString(record).replace("node1", "node2"));
    denied(ANNA, "PUT /qemu/110/config scsi1=local:110/vm-110-data.raw", "not allocated");

    Files.move(
        pve.resolve("nodes/node1/qemu-server/110.conf"),
        Files.createDirectories(pve.resolve("nodes/node2/qemu-server")).resolve("110.conf"));
    String copy = "scsi0=local:0,import-from=local:110/vm-110-disk-0.raw";
    denied(ANNA, "POST /qemu vmid=111 pool=anna " + copy, "not allocated");
  }

  @Test
  void aCloudInitDriveThatMayBeAFormerGuestsIsNotReadAsADisk() throws IOException {
    stranger("cloudinit");
    call(ANNA, "PUT /qemu/110/config ide2=local:cloudinit,format=raw");
    String seed = "local:110/vm-110-cloudinit.raw";
    denied(ANNA, "PUT /qemu/110/config scsi1=local:0,import-from=" + seed, "Datastore.Allocate");
    call(ANNA, "PUT /qemu/110/config ide2=" + seed + ",media=cdrom");
  }

  @Test
  void aStorageIsNotRemovedWhileAFileIsWrittenToIt() throws IOException {
    call(ROOT, "POST /storage type=dir storage=nas content=backup,iso path=" + dir.resolve("nas"));
    List<Throwable> refusals = new ArrayList<>();
    Runnable removal = () -> refusals.add(catchThrowable(() -> call(ROOT, "DELETE /storage/nas")));
    beforeArchive = removal;
    call(ROOT, "POST /vzdump vmid=110 storage=nas");
    new FileTransfers(guests.vms.runtime.storages)
        .upload(
            new InputStream() {
              @Override
              public int read() {
                removal.run();
                return -1;
              }
            },
            new FileTransfers.Target(new StorageId("nas"), Content.ISO, "a.iso"),
            Checksum.of("", ""));

    assertThat(refusals)
        .hasSize(2)
        .allSatisfy(one -> assertThat(one).hasMessageContaining("storage 'nas' is in use"));
    call(ROOT, "DELETE /storage/nas");
  }

  @Test
  void aVolumeOnADisabledStorageStaysWithItsGuest() {
    call(ROOT, "POST /storage type=dir storage=nas content=images path=" + dir.resolve("nas"));
    String backup = backUp(ROOT);
    call(ROOT, "PUT /qemu/110/config scsi0=nas:0.01");
    call(ROOT, "PUT /storage/nas disable=1");
    String volume = "nas:110/vm-110-disk-0.raw";

    call(ROOT, "POST /qemu vmid=110 force=1 storage=local archive=" + backup);
    assertThat(pve.resolve("nodes/node1/qemu-server/110.conf")).content().contains(volume);
    assertThatThrownBy(() -> call(ROOT, "DELETE /qemu/110"))
        .hasMessageContainingAll(volume, "is disabled");

    call(ROOT, "PUT /storage/nas disable=0");
    call(ROOT, "DELETE /qemu/110");
    assertThat(volumes(ROOT, "GET /storage/nas/content")).isEmpty();
  }
}
