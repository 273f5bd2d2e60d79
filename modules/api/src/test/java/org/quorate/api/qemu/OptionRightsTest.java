package org.quorate.api.qemu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.access.users.PrivilegeResolver;
import org.quorate.access.users.Privileges;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.VmConfig;

/** Tests which options of VM 100 a user other than root@pam may change. */
class OptionRightsTest {
  private static final VmConfig PRESENT =
      VmConfig.parse(
          """
          args: -S
          scsi1: /dev/sdb
          scsi2: shared:100/vm-100-disk-0.qcow2,size=1G
          ide2: none,media=cdrom
          usb1: host=1234:5678
          usb2: spice
          """
              .getBytes(StandardCharsets.UTF_8));

  private static final Map<VmId, VmConfig> OTHERS =
      Map.of(
          new VmId(200),
          VmConfig.parse(
              """
              cicustom: user=shared:snippets/theirs.yml,vendor=shared:snippets/common.yml
              hookscript: shared:snippets/hook.sh
              """
                  .getBytes(StandardCharsets.UTF_8)));

  private static final Privileges GIVEN =
      user -> {
        PrivilegeResolver decision =
            new PrivilegeResolver(
                UserFile.parse(
                    """
                    role:Disks:VM.Config.Disk:
                    role:Iso:VM.Config.CDROM:
                    acl:1:/vms:admin@pve:PVEVMAdmin:
                    acl:1:/storage/shared:admin@pve,disks@pve,iso@pve:PVEDatastoreUser:
                    acl:1:/vms:disks@pve:Disks:
                    acl:1:/vms:iso@pve:Iso:
                    acl:1:/vms:token@pve:PVEVMAdmin:
                    token:root@pam!all:0:0::
                    acl:1:/vms/100:own@pve,store@pve:PVEVMAdmin:
                    acl:1:/vms/101:own@pve:PVEVMAdmin:
                    acl:1:/storage/shared:own@pve:PVEDatastoreUser:
                    acl:1:/storage/shared:store@pve:PVEDatastoreAdmin:
                    acl:1:/sdn/zones/localnetwork/vmbr1:own@pve:PVESDNUser:
                    acl:0:/sdn/zones/localnetwork/vmbr2:own@pve:PVESDNUser:
                    acl:1:/sdn/zones/localnetwork/vmbr0/10:own@pve:PVESDNUser:
                    acl:1:/sdn/zones/localnetwork/vmbr0/11:own@pve:PVESDNUser:
                    acl:1:/sdn/zones/localnetwork:store@pve:PVESDNUser:
                    acl:1:/mapping/pci/gpu:own@pve:PVEMappingUser:
                    acl:1:/mapping/dir/data:own@pve:PVEMappingUser:
                    """));
        return Optional.of((path, privilege) -> decision.on(user, path).containsKey(privilege));
      };

  private static Storages storages;

  @BeforeAll
  static void theGuestsHaveUnusedDisks(@TempDir Path pve) throws IOException {
    Path guests = Files.createDirectories(pve.resolve("nodes/node1/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "unused1: shared:100/vm-100-disk-3.raw\n");
    Files.writeString(guests.resolve("101.conf"), "unused1: shared:101/vm-101-disk-0.raw\n");
    storages = new Storages(pve.resolve("storage.cfg"), new NodeName("node1"));
  }

  private static final MethodTable TABLE =
      new MethodTable(
          List.of(() ->
              List.of(
                  new Method(
                      Verb.PUT,
                      "/guests/{vmid}",
                      "Checks.",
                      GuestOptions.declare(
                              Parameters.builder()
                                  .optional("delete", Type.LIST, "Away")
                                  .optional("revert", Type.LIST, "Back"))
                          .build(),
                      Permission.guarded(
                          "options",
                          call ->
                              new OptionRights(
                                      call,
                                      call.vmid(),
                                      "/vms/100",
                                      () -> OTHERS,
                                      () -> storages.attribution())
                                  .requireChange(PRESENT)),
                      call -> null))),
          GIVEN);

  @ParameterizedTest(name = "{0} {1}: {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          admin@pve    | memory=2048                       | yes
          admin@pve    | args=-S                           | only root@pam may change 'args'
          admin@pve    | delete=args                       | only root@pam may change 'args'
          admin@pve    | hookscript=shared:snippets/x.pl   | only root@pam may change 'hookscript'
          admin@pve    | hostpci0=01:00.0                  | only root@pam may change 'hostpci0'
          admin@pve    | affinity=0-3                      | only root@pam may change 'affinity'
          admin@pve    | usb0=host=1234:5678               | only root@pam may change 'usb0'
          admin@pve    | usb0=1234:5678                    | only root@pam may change 'usb0'
          admin@pve    | usb0=spice                        | yes
          admin@pve    | usb1=spice                        | only root@pam may change 'usb1'
          admin@pve    | delete=usb2                       | yes
          admin@pve    | serial0=socket                    | yes
          admin@pve    | serial0=/dev/ttyS0                | only root@pam may change 'serial0'
          admin@pve    | scsi0=/dev/sda                    | only root@pam may change 'scsi0'
          admin@pve    | cdrom=cdrom                       | only root@pam may change 'ide2'
          disks@pve    | delete=cdrom                      | (/vms/100, VM.Config.CDROM
          admin@pve    | delete=scsi1                      | only root@pam may change 'scsi1'
          admin@pve    | revert=args                       | only root@pam may change 'args'
          admin@pve    | scsi0=shared:8                    | yes
          admin@pve    | scsi0=other:8                     | (/storage/other, Datastore.AllocateSpace)
          admin@pve    | scsi0=shared:200/vm-200-disk-0.raw | (/storage/shared, Datastore.Allocate)
          admin@pve    | scsi0=shared:100/vm-100-disk-1.raw | yes
          admin@pve    | cicustom=user=shared:snippets/a.yml | yes
          admin@pve    | cicustom=user=other:snippets/a.yml | (/storage/other, Datastore.Alloc
          disks@pve    | scsi0=shared:8                    | yes
          disks@pve    | delete=scsi2                      | yes
          disks@pve    | memory=2048                       | (/vms/100, VM.Config.Memory)
          disks@pve    | cores=2                           | (/vms/100, VM.Config.CPU)
          disks@pve    | net0=virtio                       | (/vms/100, VM.Config.Network)
          disks@pve    | name=web                          | (/vms/100, VM.Config.Options)
          disks@pve    | ide2=shared:iso/a.iso,media=cdrom | (/vms/100, VM.Config.CDROM
          iso@pve      | ide2=shared:iso/a.iso,media=cdrom | yes
          iso@pve      | scsi0=shared:8                    | (/vms/100, VM.Config.Disk)
          iso@pve      | delete=scsi2                      | (/vms/100, VM.Config.Disk)
          root@pam!all | memory=2048                       | yes
          root@pam!all | args=-S                           | only root@pam may change 'args'
          root@pam     | args=-S                           | yes
          own@pve   | ide2=shared:backup/vzdump-qemu-200-2026_01_02-03_04_05.tar,media=cdrom | not an ISO
          store@pve | ide2=shared:backup/vzdump-qemu-200-2026_01_02-03_04_05.tar,media=cdrom | not an ISO
          own@pve   | cdrom=shared:import/far.qcow2                    | not an ISO
          own@pve   | ide2=shared:snippets/theirs.yml,media=cdrom      | not an ISO
          own@pve   | ide2=shared:vztmpl/a.tar.gz,media=cdrom          | not an ISO
          own@pve   | ide2=shared:200/vm-200-disk-0.raw,media=cdrom    | not an ISO
          own@pve   | ide2=shared:200/vm-200-cloudinit.qcow2,media=cdrom | Datastore.Allocate)
          own@pve   | ide2=shared:100/vm-100-cloudinit.qcow2,media=cdrom | yes
          own@pve   | ide2=other:iso/a.iso,media=cdrom                 | (/storage/other, Datastore.Audit
          iso@pve   | ide2=shared:8,media=cdrom                        | (/vms/100, VM.Config.Disk)
          own@pve   | scsi0=shared:import/vm-100-x.qcow2               | not a disk
          own@pve   | scsi0=shared:iso/vm-100-disk-0.img               | not a disk
          own@pve   | scsi0=shared:200/vm-100-disk-0.raw               | Datastore.Allocate)
          own@pve   | scsi0=shared:0.0.0.scsi-3600                     | Datastore.Allocate)
          own@pve   | efidisk0=shared:200/vm-200-disk-0.raw            | Datastore.Allocate)
          own@pve   | tpmstate0=volume=shared:200/vm-200-disk-0.raw    | Datastore.Allocate)
          own@pve   | unused0=shared:200/vm-200-disk-0.raw             | Datastore.Allocate)
          own@pve   | unused0=shared:100/vm-100-disk-3.raw,volume=shared:200/vm-200-disk-0.raw | Datastore.Allocate)
          own@pve   | unused0=shared:100/vm-100-disk-3.raw             | yes
          own@pve   | unused0=shared:100/vm-100-disk-4.raw             | not allocated for this guest
          store@pve | scsi0=shared:200/vm-200-disk-0.raw               | yes
          own@pve   | scsi0=shared:0,import-from=shared:import/a.qcow2 | yes
          own@pve   | scsi0=shared:0,import-from=other:import/a.qcow2  | (/storage/other,
          own@pve   | scsi0=shared:0,import-from=shared:101/vm-101-disk-0.raw | yes
          own@pve   | scsi0=shared:0,import-from=shared:200/vm-200-disk-0.raw | (/vms/200,
          own@pve   | scsi0=shared:0,import-from=shared:0.0.0.scsi-3600 | Datastore.Allocate)
          own@pve   | scsi0=shared:0,import-from=/root/disk.raw        | only root@pam
          own@pve   | scsi0=shared:0,import-from=shared:snippets/theirs.yml | not an import
          own@pve   | cicustom=user=shared:200/vm-200-disk-0.raw       | snippet
          own@pve   | cicustom=meta=shared:snippets/a.yml,user=shared:iso/a.iso | snippet
          own@pve   | cicustom=vendor=shared:snippets/theirs.yml       | a guest that you cannot access
          own@pve   | cicustom=user=shared:snippets/hook.sh            | a guest that you cannot access
          own@pve   | cicustom=vendor=shared:snippets/common.yml       | yes
          admin@pve | cicustom=user=shared:snippets/theirs.yml         | yes
          own@pve   | vmstatestorage=other                             | (/storage/other, Datastore.AllocateSpace)
          own@pve   | net0=virtio,bridge=vmbr0                         | localnetwork/vmbr0, SDN.Use)
          own@pve   | net0=virtio,bridge=vmbr0,tag=10                  | yes
          own@pve   | net0=virtio,bridge=vmbr0,tag=010                 | yes
          own@pve   | net0=virtio,bridge=vmbr0,tag=99                  | vmbr0/99, SDN.Use)
          own@pve   | net0=virtio,bridge=vmbr0,tag=10,trunks=11        | yes
          own@pve   | net0=virtio,bridge=vmbr0,tag=10,trunks=10-12     | vmbr0/12, SDN.Use)
          own@pve   | net0=virtio,bridge=vmbr0,tag=10,trunks=11;99     | vmbr0/99, SDN.Use)
          own@pve   | net0=virtio,bridge=vmbr0,trunks=10               | localnetwork/vmbr0, SDN.Use)
          own@pve   | net0=virtio,bridge=vmbr0v99                      | vmbr0v99, SDN.Use)
          own@pve   | net0=virtio,bridge=vmbr1,tag=99,trunks=2-4094    | yes
          own@pve   | net0=virtio,bridge=vmbr2                         | yes
          own@pve   | net0=virtio,bridge=vmbr2,tag=5                   | vmbr2/5, SDN.Use)
          own@pve   | net0=virtio                                      | own networks
          own@pve   | net0=virtio,link_down=1                          | own networks
          store@pve | net0=virtio                                      | yes
          own@pve   | hostpci0=mapping=gpu,pcie=1                      | yes
          own@pve   | hostpci0=mapping=nic                             | (/mapping/pci/nic, Mapping.Use)
          own@pve   | hostpci0=01:00.0,mapping=gpu                     | only root@pam
          own@pve   | hostpci0=mapping=gpu,romfile=a.bin               | only root@pam
          own@pve   | usb0=host=spice,mapping=key                      | (/mapping/usb/key, Mapping.Use)
          own@pve   | virtiofs0=data                                   | yes
          own@pve   | virtiofs0=data,path=/etc                         | only root@pam
          own@pve   | rng0=/dev/hwrng                                  | only root@pam
          own@pve   | rng0=source=/dev/urandom                         | yes
          """)
  void everyOptionHasItsPrivilege(String who, String option, String answer) {
    int equals = option.indexOf('=');
    Map<String, String> given = new LinkedHashMap<>();
    given.put(option.substring(0, equals), option.substring(equals + 1));
    Caller caller = new Caller(UserId.parse(who), "127.0.0.1", null, null, false);
    Tasks none =
        (type, id, user, body) -> {
          throw new AssertionError("nothing is to be done");
        };
    var call = TABLE.find(Verb.PUT, "/guests/100");
    if (answer.equals("yes")) {
      assertThatCode(() -> TABLE.answer(call, caller, given, none)).doesNotThrowAnyException();
    } else {
      assertThatThrownBy(() -> TABLE.answer(call, caller, given, none))
          .isInstanceOfSatisfying(
              ApiException.class,
              refused -> assertThat(refused.sentence() + refused.errors()).contains(answer));
    }
  }
}
