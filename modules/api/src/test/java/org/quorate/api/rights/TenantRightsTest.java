package org.quorate.api.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.AccessControl;
import org.quorate.access.pool.PoolEditor;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.VmidClaims;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.NotManaged;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.access.AccessApi;
import org.quorate.api.access.TestAccess;
import org.quorate.api.backup.BackupJobMethods;
import org.quorate.api.backup.BackupMethods;
import org.quorate.api.backup.VerifyMethods;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.RemovalWiring;
import org.quorate.api.history.LocalRestore;
import org.quorate.api.pools.PoolMethods;
import org.quorate.api.qemu.VmMethodsWiring;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupRunner;
import org.quorate.cluster.restore.RestoreSelection;
import org.quorate.cluster.restore.SavedFiles;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.ConfigurationTargets;
import org.quorate.storage.node.Storages;
import org.quorate.storage.transfer.Checksum;
import org.quorate.storage.transfer.FileTransfers;
import org.quorate.testing.VmaSample;
import org.quorate.tree.FileLock;
import org.quorate.tree.Quorum;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.restore.RestoreMode;

/** Two tenants, each with a pool and a VLAN, share a storage. Real handlers, files and images. */
class TenantRightsTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final String ROOT = "root@pam";
  private static final String ANNA = "anna@pve";
  private static final String BERT = "bert@pve";
  private static final String USER = "user@pve";
  private static final String CONTENT = "/storage/local/content";

  @TempDir Path dir;
  private Path pve;
  private MethodTable table;
  private GuestModulesWiring guests;
  private GuestRegistrations registrations;

  /** Gets the file whose lock is about to be taken. */
  private Consumer<String> beforeLock = _ -> {};

  private Runnable beforeArchive = () -> {};

  private Instant now = Instant.parse("2026-01-02T03:04:05Z");

  @BeforeEach
  void annaHasAGuest() throws IOException {
    pve = Files.createDirectories(dir.resolve("pve"));
    Files.writeString(
        pve.resolve("storage.cfg"),
        "dir: local\n\tpath " + dir.resolve("store") + "\n\tcontent images,iso,backup\n");
    Files.writeString(
        pve.resolve("user.cfg"),
        """
        user:anna@pve:1:0::::::
        user:bert@pve:1:0::::::
        user:user@pve:1:0::::::
        pool:anna::::
        pool:bert::150::
        pool:empty::::
        acl:1:/pool/anna:anna@pve:PVEVMAdmin:
        acl:1:/pool/anna:user@pve:PVEVMUser:
        acl:1:/pool/bert:bert@pve:PVEVMAdmin:
        acl:1:/pool/empty:bert@pve:PVEVMAdmin:
        acl:1:/vms/151:user@pve:PVEVMUser:
        acl:1:/storage/local:anna@pve,bert@pve,user@pve:PVEDatastoreUser:
        acl:1:/sdn/zones/localnetwork/vmbr0/10:anna@pve,user@pve:PVESDNUser:
        acl:1:/sdn/zones/localnetwork/vmbr0/20:bert@pve:PVESDNUser:
        """);
    Tree tree = new Tree(pve, Tree.LIMIT);
    FileLock lock =
        (file, edit) -> {
          beforeLock.accept(file);
          edit.call();
        };
    registrations = new GuestRegistrations(tree, lock);
    AccessControl access = TestAccess.withoutLogins(tree, lock);
    AccessStore users = access.store();
    Storages storages = new Storages(pve.resolve("storage.cfg"), NODE);
    guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE, pve, dir.resolve("run")),
            storages,
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    BackupRunner backups =
        new BackupRunner(
            List.of(
                new BackupRunner.Source(
                    guests.vms.driver,
                    (vmid, options, time, log) -> {
                      beforeArchive.run();
                      return guests.backups.backups.take(vmid, options, time, log);
                    })),
            storages,
            guests.shared.journal,
            NODE,
            vmid -> false,
            pool -> List.of(),
            () -> "",
            () -> now,
            BackupDefaults.in(dir.resolve("vzdump.conf")),
            (_, _) -> {});
    table =
        new MethodTable(
            List.of(
                new VmMethodsWiring(guests, new NotManaged(), sid -> true, () -> "", registrations),
                new StorageMethods(storages, NODE, tree, lock, v -> Optional.empty()),
                new BackupMethods(backups, storages, NODE),
                new VerifyMethods(storages),
                new BackupJobMethods(new SectionFile(tree, lock, "jobs.cfg"), () -> now),
                new PoolMethods(users, new PoolEditor(users), call -> List.of()),
                () ->
                    AccessApi.methods(access, Optional::empty).stream()
                        .flatMap(set -> set.methods().stream())
                        .toList()),
            users);
    call(ANNA, "POST /qemu vmid=110 pool=anna scsi0=local:0.01 net0=virtio,bridge=vmbr0,tag=10");
  }

  /** Calls {@code VERB PATH NAME=VALUE...} below the node; a task must succeed. */
  private @Nullable Object call(String user, String request) {
    List<String> words = List.of(request.split(" "));
    Map<String, String> given = new LinkedHashMap<>();
    words.stream().skip(2).map(word -> word.split("=", 2)).forEach(kv -> given.put(kv[0], kv[1]));
    String path =
        (words.get(1).matches("/pools.*|/access/.*|/cluster/.*|/storage(/[^/]+(/quorate/key.*)?)?")
                ? ""
                : "/nodes/node1")
            + words.get(1);
    List<String> log = new ArrayList<>();
    Object answer =
        table.answer(
            table.find(Verb.valueOf(words.getFirst()), path),
            new Caller(UserId.parse(user), "192.0.2.9", null, null, false),
            given,
            new TasksAtOnce(NODE, log));
    assertThat(log).noneMatch(line -> line.startsWith("TASK ERROR"));
    return answer;
  }

  private void denied(String user, String request, String reason) {
    assertThatThrownBy(() -> call(user, request))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(403))
        .hasMessageContaining(reason);
  }

  private List<String> volumes(String user, String request) {
    return ((List<?>) call(user, request))
        .stream().map(row -> String.valueOf(((Map<?, ?>) row).get("volid"))).toList();
  }

  private String backUp(String user) {
    now = now.plusSeconds(60);
    call(user, "POST /vzdump vmid=110 storage=local");
    return volumes(ROOT, "GET " + CONTENT + " content=backup").stream().sorted().toList().getLast();
  }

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

  @Test
  void aReusedVmidDoesNotOpenTheEarlierGuestsBackups() throws IOException {
    String old = backUp(ANNA);
    Path file = dir.resolve("store/dump/" + old.substring(old.indexOf('/') + 1));
    call(ANNA, "DELETE /qemu/110");
    call(BERT, "POST /qemu vmid=110 pool=bert");
    long claimed = VmidClaims.seconds(Files.readString(dir.resolve("pve/priv/vmid-claims/110")));
    Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(claimed)));
    String own = backUp(BERT);

    assertThat(volumes(BERT, "GET " + CONTENT)).containsExactly(own);
    denied(BERT, "GET /vzdump/extractconfig volume=" + old, "former guest");
    denied(BERT, "DELETE " + CONTENT + "/" + old, "former guest");
    denied(BERT, "POST /qemu vmid=110 force=1 archive=" + old, "former guest");
    call(BERT, "POST /qemu vmid=110 force=1 archive=" + own);
    call(BERT, "DELETE /storage/local/prunebackups vmid=110 prune-backups=keep-last=1");
    assertThat(volumes(BERT, "GET " + CONTENT)).containsExactly(own);
    call(ROOT, "PUT /storage/local prune-backups=keep-last=1");
    String newest = backUp(BERT);
    assertThat(volumes(ROOT, "GET " + CONTENT)).containsExactlyInAnyOrder(old, newest);

    call(BERT, "DELETE /qemu/110");
    call(ROOT, "POST /qemu vmid=110 pool=bert");
    assertThat(volumes(BERT, "GET " + CONTENT)).doesNotContain(old);
    call(BERT, "DELETE /qemu/110");
    call(ROOT, "POST /qemu vmid=110 pool=anna archive=" + old);
    assertThat(volumes(ANNA, "GET " + CONTENT)).contains(old);
  }

  @Test
  void neitherASlowClockNorACopiedUuidOpensTheEarlierGuestsBackups() throws IOException {
    String old = backUp(ANNA);
    String uuid = String.valueOf(((Map<?, ?>) call(ANNA, "GET /qemu/110/config")).get("smbios1"));
    call(ANNA, "DELETE /qemu/110");
    Files.writeString(pve.resolve("priv/former-guests/110"), "1000 1\n");
    call(ROOT, "POST /qemu vmid=110 smbios1=" + uuid);
    call(ROOT, "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser");
    call(ROOT, "PUT /storage/local prune-backups=keep-last=1");

    denied(BERT, "GET /vzdump/extractconfig volume=" + old, "former guest");
    String own = backUp(BERT);

    assertThat(volumes(BERT, "GET " + CONTENT)).containsExactly(own);
    assertThat(volumes(ROOT, "GET " + CONTENT + " vmid=110")).containsExactly(own);
    assertThat(volumes(ROOT, "GET " + CONTENT)).containsExactly(old, own);
    assertThat(((List<?>) call(ROOT, "GET " + CONTENT)).getFirst())
        .asString()
        .contains("former-guest");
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

  private void lockTimesOut(String locked) {
    beforeLock =
        file -> {
          if (file.equals(locked)) {
            throw new Refused(Message.verbatim("timeout"));
          }
        };
  }

  /** The last line of a task of root@pam. */
  private String outcome(Verb verb, String path, Map<String, String> parameters) {
    List<String> log = new ArrayList<>();
    table.answer(verb, "/nodes/node1" + path, parameters, new TasksAtOnce(NODE, log));
    return log.getLast();
  }

  private void recover() throws Exception {
    beforeLock = _ -> {};
    Journal journal = guests.shared.journal;
    registrations.registerRecovery(journal, guests.vms.clones, guests.containers.clones);
    new RemovalWiring(guests, new NotManaged(), registrations).register();
    for (OperationKind kind : journal.kinds()) {
      journal.recoverNow(kind);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"user.cfg", "jobs.cfg"})
  void aDestructionKeepsTheVmidUntilTheJournalHasCompletedIt(String locked) throws Exception {
    call(ROOT, "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser");
    call(ROOT, "POST /cluster/backup id=a schedule=daily storage=local vmid=110");
    lockTimesOut(locked);
    assertThat(outcome(Verb.DELETE, "/qemu/110", Map.of("purge", "1"))).startsWith("TASK ERROR");
    assertThat(call(ROOT, "GET /qemu/110/config")).asString().contains("lock=destroyed");

    recover();
    assertThat((List<?>) call(ROOT, "GET /qemu")).isEmpty();
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("110");
    assertThat(pve.resolve("jobs.cfg")).content().doesNotContain("110");
  }

  @Test
  void anUnlockedGuestIsNotDestroyedByTheJournal() throws Exception {
    lockTimesOut("user.cfg");
    outcome(Verb.DELETE, "/qemu/110", Map.of());
    call(ROOT, "PUT /qemu/110/config delete=lock skiplock=1");
    recover();
    assertThat((List<?>) call(ANNA, "GET /qemu")).hasSize(1);
    assertThat(guests.shared.journal.pending()).isEmpty();
  }

  @Test
  void aNewGuestJoinsItsPoolFromTheJournal() throws Exception {
    lockTimesOut("user.cfg");
    assertThat(outcome(Verb.POST, "/qemu", Map.of("vmid", "120", "pool", "bert")))
        .startsWith("TASK ERROR");
    recover();
    assertThat((List<?>) call(BERT, "GET /qemu")).hasSize(1);
  }

  @Test
  void aNewGuestInheritsNothingFromOneWhoseFileWasRemoved() throws IOException {
    call(ROOT, "POST /qemu vmid=151");
    call(ROOT, "PUT /access/acl path=/vms/110 users=user@pve roles=PVEVMAdmin");
    for (String vmid : List.of("110", "151")) {
      Files.delete(pve.resolve("nodes/node1/qemu-server/" + vmid + ".conf"));
    }
    denied(USER, "PUT /access/acl path=/vms/110 users=anna@pve roles=PVEVMAdmin", "/vms/110");
    call(ROOT, "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser");
    call(ROOT, "POST /qemu vmid=110");
    call(ROOT, "POST /qemu/110/clone newid=151");

    assertThat((List<?>) call(ANNA, "GET /qemu")).isEmpty();
    assertThat((List<?>) call(USER, "GET /qemu")).isEmpty();
    assertThat((List<?>) call(BERT, "GET /qemu")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGuestThatReturnsFromItsBackupKeepsItsPoolAndPermissions(boolean destroyed)
      throws IOException {
    call(ROOT, "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser");
    String backup = backUp(ROOT);
    if (destroyed) {
      String saved = Files.readString(pve.resolve("user.cfg"));
      call(ROOT, "DELETE /qemu/110");
      assertThat(restoredUsers(saved)).contains("/vms/110");
    } else {
      Files.delete(pve.resolve("nodes/node1/qemu-server/110.conf"));
    }
    call(ROOT, "POST /qemu vmid=110 archive=" + backup);
    assertThat(registrations.pools().poolOf(new VmId(110))).contains("anna");
    assertThat((List<?>) call(BERT, "GET /qemu")).hasSize(1);
  }

  @Test
  void aRestoreReturnsNothingThatWasRevokedOrIsAnotherGuests() throws IOException {
    String grant = "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser";
    Path config = pve.resolve("nodes/node1/qemu-server/110.conf");
    String backup = backUp(ROOT);
    call(ROOT, grant);
    call(ROOT, grant + " delete=1");
    Files.delete(config);
    call(ROOT, "POST /qemu vmid=110 archive=" + backup);
    assertThat((List<?>) call(BERT, "GET /qemu")).isEmpty();

    Files.delete(config);
    call(ROOT, "POST /qemu vmid=110");
    call(ROOT, grant);
    Files.delete(config);
    call(ROOT, "POST /qemu vmid=110 archive=" + backup);
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("110");
  }

  @Test
  void anImportInheritsNothingThatWasGivenInAnEditor() throws Exception {
    VmId vmid = new VmId(110);
    Files.writeString(
        pve.resolve("user.cfg"), "acl:1:/vms/110:bert@pve:PVEVMUser:\n", StandardOpenOption.APPEND);
    registrations.pools().recordGrants(List.of(vmid));
    Files.delete(pve.resolve("nodes/node1/qemu-server/110.conf"));
    new RemovalWiring(guests, new NotManaged(), registrations).register();
    guests.vms.configuration.guestCreation.create(vmid, Map.of(), Progress.SILENT);
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("110");
  }

  /** Restores user.cfg as 'quorate history --restore' does. */
  private String restoredUsers(String saved) throws IOException {
    LocalRestore.in(pve)
        .runLogged(
            SavedFiles.of("user.cfg", saved.getBytes(StandardCharsets.UTF_8)),
            new RestoreSelection(
                List.of("user.cfg"),
                new RestoreMode(false, false, true),
                false,
                Optional.empty(),
                Set.of()),
            Progress.SILENT);
    return Files.readString(pve.resolve("user.cfg"));
  }

  @Test
  void aRestoredUserFileGivesTheNextGuestToNobodyButANewGrantDoes() throws IOException {
    String grant = "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser";
    call(ROOT, grant);
    String saved = Files.readString(pve.resolve("user.cfg"));
    call(ROOT, "DELETE /qemu/110");
    Files.writeString(pve.resolve("user.cfg"), saved);
    call(ROOT, "POST /qemu vmid=110");
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("110");

    assertThat(restoredUsers(saved)).doesNotContain("110").contains("/vms/151");

    call(ROOT, grant);
    assertThat(restoredUsers(saved)).contains("/vms/110").doesNotContain("::110");
    call(ROOT, "DELETE /qemu/110");
    call(ROOT, grant);
    call(ROOT, "PUT /pools/anna vms=110");
    call(ROOT, "POST /qemu vmid=110");
    assertThat((List<?>) call(BERT, "GET /qemu")).hasSize(1);
    assertThat((List<?>) call(ANNA, "GET /qemu")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT /access/acl path=/vms/110 users=bert@pve roles=PVEVMUser",
        "PUT /pools/empty vms=110 allow-move=1"
      })
  void aGrantThatWaitsForTheLockDoesNotOutliveItsGuest(String grant) {
    beforeLock =
        _ -> {
          beforeLock = _ -> {};
          call(ROOT, "DELETE /qemu/110");
        };
    assertThatThrownBy(() -> call(ROOT, grant)).hasMessageContaining("destroyed");
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("110");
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
  void aUserAdministratorDoesNotInheritARemovedUsersPermissions() throws IOException {
    Files.writeString(
        pve.resolve("user.cfg"), "acl:1:/:gone@pve:Administrator:\n", StandardOpenOption.APPEND);
    call(ROOT, "PUT /access/acl path=/access users=anna@pve roles=PVEUserAdmin");
    call(ANNA, "POST /access/users userid=fresh@pve");
    denied(ANNA, "POST /access/users userid=gone@pve", "(/, Permissions.Modify)");
  }

  @Test
  void aDeletedStorageOrGroupLeavesNoPermissions() {
    call(ROOT, "POST /storage storage=old type=dir path=" + dir.resolve("old"));
    call(ROOT, "POST /access/groups groupid=old");
    call(ROOT, "PUT /pools/empty storage=old");
    call(ROOT, "PUT /access/acl path=/storage/old users=anna@pve roles=PVEDatastoreUser");
    call(ROOT, "PUT /access/acl path=/access/groups/old users=anna@pve roles=PVEUserAdmin");
    assertThat(pve.resolve("user.cfg")).content().contains("/storage/old", "/groups/old", ":old:");
    call(ROOT, "DELETE /storage/old");
    call(ROOT, "DELETE /access/groups/old");
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("old");
  }

  @Test
  void aStorageStaysUntilItsPermissionsAreRevoked() {
    call(ROOT, "POST /storage storage=old type=dir path=" + dir.resolve("old"));
    call(ROOT, "PUT /access/acl path=/storage/old users=anna@pve roles=PVEDatastoreUser");
    lockTimesOut("user.cfg");
    assertThatThrownBy(() -> call(ROOT, "DELETE /storage/old")).hasMessageContaining("timeout");
    beforeLock = _ -> {};
    call(ROOT, "DELETE /storage/old");
    assertThat(pve.resolve("user.cfg")).content().doesNotContain("old");
  }

  @Test
  void aDeletedPoolLeavesNoPermissions() {
    call(ROOT, "DELETE /pools/empty");
    call(ROOT, "POST /pools poolid=empty");
    denied(BERT, "POST /qemu vmid=120 pool=empty", "VM.Allocate");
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

  @Test
  void firewallRulesEndWithTheirGuestAndThoseForAFutureGuestApply() throws IOException {
    Path rules = Files.createDirectories(pve.resolve("firewall")).resolve("111.fw");
    Path config = pve.resolve("nodes/node1/qemu-server/111.conf");
    Files.writeString(pve.resolve("firewall/110.fw"), "# of the source");
    String clone = "POST /qemu/110/clone newid=111";
    for (String next :
        List.of("POST /qemu vmid=111", clone, "POST /qemu vmid=111 archive=" + backUp(ROOT))) {
      Files.writeString(rules, "# for a future guest");
      call(ROOT, clone);
      assertThat(rules).hasContent("# for a future guest");
      Files.delete(config);

      call(ROOT, next);

      assertThat(Files.exists(rules) ? Files.readString(rules) : "")
          .as(next)
          .isEqualTo(next.endsWith("vmid=111") ? "" : "# of the source");
      assertThat(pve.resolve("firewall/111.fw.former")).hasContent("# for a future guest");
      Files.delete(config);
    }
  }

  @Test
  void aRestoredGuestKeepsItsRulesIfItsBackupHasNone() throws IOException {
    String backup = backUp(ROOT);
    guests.vms.runtime.store.rules(new VmId(110)).set(Optional.of(FileText.of(new byte[] {'#'})));
    Files.delete(pve.resolve("nodes/node1/qemu-server/110.conf"));
    call(ROOT, "POST /qemu vmid=110 archive=" + backup);
    assertThat(pve.resolve("firewall/110.fw")).hasContent("#");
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

  @Test
  void aBackupsLogDoesNotTellWhetherTheDatastoreHadTheData() throws IOException {
    call(ROOT, "POST /storage type=datastore storage=ds path=" + dir.resolve("ds"));
    byte[] data = new byte[11 << 20];
    new Random(1).nextBytes(data);
    Files.write(dir.resolve("store/images/110/vm-110-disk-0.raw"), data);
    call(ROOT, "POST /qemu/110/clone newid=111");

    assertThat(sizesInBackupLog(110)).isNotEmpty().isEqualTo(sizesInBackupLog(111));
  }

  private List<String> sizesInBackupLog(int vmid) {
    List<String> log = new ArrayList<>();
    var unused =
        table.answer(
            table.find(Verb.POST, "/nodes/node1/vzdump"),
            new Caller(UserId.parse(ROOT), "192.0.2.9", null, null, false),
            Map.of("vmid", String.valueOf(vmid), "storage", "ds"),
            new TasksAtOnce(NODE, log));
    return log.stream()
        .filter(line -> line.matches(".*(: read|transferred) .*"))
        .map(line -> line.replaceFirst(" in [0-9]+ seconds.*", ""))
        .toList();
  }

  @Test
  void aDatastoresBackupsHaveTheRightsOfArchives() {
    call(ROOT, "POST /storage type=datastore storage=ds path=" + dir.resolve("ds"));
    call(ROOT, "PUT /access/acl path=/storage/ds users=anna@pve,bert@pve roles=PVEDatastoreUser");
    call(ROOT, "POST /vzdump vmid=110 storage=ds");
    call(ANNA, "DELETE /qemu/110");
    call(ANNA, "POST /qemu vmid=110 pool=anna");
    String former = volumes(ROOT, "GET /storage/ds/content").getFirst();
    now = Instant.now();
    call(ANNA, "POST /vzdump vmid=110 storage=ds");

    assertThat(volumes(BERT, "GET /storage/ds/content")).isEmpty();
    assertThat(volumes(ANNA, "GET /storage/ds/content")).hasSize(1).doesNotContain(former);
    String own = volumes(ANNA, "GET /storage/ds/content").getFirst();
    denied(ANNA, "POST /qemu vmid=111 pool=anna archive=" + former, "former guest");
    denied(BERT, "POST /qemu vmid=120 pool=bert archive=" + own, "VM.Backup");
    call(ANNA, "POST /qemu vmid=111 pool=anna archive=" + own);
    for (String request :
        List.of(
            "GET /vzdump/extractconfig volume=",
            "POST /storage/ds/quorate/verify-backup volume=",
            "DELETE /storage/ds/content/")) {
      denied(BERT, request + own, "VM.Backup");
      call(ANNA, request + own);
    }
    assertThat(volumes(ROOT, "GET /storage/ds/content")).containsExactly(former);
  }

  @Test
  void keysAndBackupsOfTheClusterAreForRootOnly() throws IOException {
    call(ROOT, "PUT /access/acl path=/ users=bert@pve roles=Administrator");
    call(
        ROOT,
        "POST /storage type=datastore storage=ds encryption-key=autogen path=" + dir.resolve("ds"));
    String backup = "ds:backup/host/demo/2026-01-01T00:00:00Z";
    try (BackupWriter writer = Datastore.open(dir.resolve("ds"), Optional.empty()).begin()) {
      writer.commit(VolumeId.parse(backup).backupId().orElseThrow());
    }
    call(ROOT, "POST /cluster/backup id=a schedule=daily storage=ds cluster-config=1");

    assertThat(volumes(BERT, "GET /storage/ds/content")).isEmpty();
    assertThat(volumes(BERT, "GET /storage/ds/prunebackups prune-backups=keep-last=1")).isEmpty();
    for (String request :
        List.of(
            "DELETE /storage/ds/content/" + backup,
            "GET /vzdump/extractconfig volume=" + backup,
            "POST /vzdump storage=ds cluster-config=1",
            "POST /cluster/backup schedule=daily storage=ds cluster-config=1",
            "PUT /cluster/backup/a storage=local",
            "PUT /cluster/backup/a storage=",
            "POST /storage/ds/quorate/key/export",
            "POST /storage/ds/quorate/key force=1",
            "PUT /storage/ds delete=encryption-key")) {
      denied(BERT, request, "root");
    }
    call(BERT, "PUT /cluster/backup/a schedule=weekly storage=ds cluster-config=1");
    assertThat(call(BERT, "GET /storage/ds/quorate/key")).asString().contains("unexported");
  }

  @Test
  void onlyRootCanReplaceTheDatastoreThatGetsTheClustersSecrets() {
    call(ROOT, "PUT /access/acl path=/storage users=bert@pve roles=PVEDatastoreAdmin");
    String add = "POST /storage type=datastore path=" + dir + "/";
    call(ROOT, add + "first storage=ds encryption-key=autogen");
    call(ROOT, "POST /cluster/backup id=a schedule=daily storage=ds cluster-config=1");
    denied(BERT, "DELETE /storage/ds", "root");
    call(ROOT, "DELETE /storage/ds");

    denied(BERT, add + "second storage=ds", "root");
    call(BERT, add + "second storage=other");
    call(BERT, "DELETE /storage/other");
    call(ROOT, add + "third storage=ds");
  }

  @Test
  void onlyRootCanRedirectUnencryptedBackupsOfTheCluster() throws IOException {
    call(ROOT, "PUT /access/acl path=/storage users=bert@pve roles=PVEDatastoreAdmin");
    // Everything is disabled, so that nothing is mounted.
    String nfs = "POST /storage type=nfs disable=1 server=127.0.0.1 export=/a storage=";
    call(BERT, nfs + "nas");
    call(BERT, "POST /storage type=datastore disable=1 storage=ds path=/mnt/pve/nas/ds");
    call(BERT, "POST /storage type=datastore disable=1 storage=copy path=/mnt/pve/later/ds");
    call(BERT, "PUT /storage/nas options=vers=3");
    call(ROOT, "POST /cluster/backup id=a schedule=daily storage=ds cluster-config=1");
    new ConfigurationTargets(pve).add(new StorageId("copy"), Progress.SILENT);

    for (String request :
        List.of(
            "PUT /storage/nas server=127.0.0.2",
            "PUT /storage/nas options=addr=127.0.0.2",
            "PUT /storage/nas delete=options",
            "DELETE /storage/nas",
            "DELETE /storage/copy",
            nfs + "later",
            nfs + "inside path=/mnt/pve/nas/ds/.running",
            nfs + "alias path=/proc/self/root/mnt/pve/nas/ds",
            "POST /storage type=dir disable=1 storage=inside path=/mnt/pve/nas/x/../ds/.chunks")) {
      denied(BERT, request, "root@pam");
    }
    call(BERT, "PUT /storage/nas server=127.0.0.1 options=vers=3 content=iso nodes=node2");
    call(BERT, nfs + "other path=/mnt/pve/other");
    call(BERT, "PUT /storage/other server=127.0.0.2");
    call(BERT, "DELETE /storage/other");
    call(ROOT, "PUT /storage/nas server=127.0.0.2");
    call(ROOT, "DELETE /storage/copy");
    call(BERT, nfs + "later");
  }

  @Test
  void onlyRootsNewJobsIncludeTheConfigurationWithoutEncryption() {
    call(ROOT, "PUT /access/acl path=/ users=bert@pve roles=Administrator");
    call(ROOT, "POST /storage type=datastore storage=ds path=" + dir.resolve("ds"));
    String create = "POST /cluster/backup schedule=daily ";
    call(ROOT, create + "id=a all=1 storage=ds");
    call(ROOT, create + "id=b all=1 storage=ds cluster-config=0");
    call(ROOT, create + "id=c all=1 storage=local");
    call(BERT, create + "id=d all=1 storage=ds");

    assertThat(List.of("a", "b", "c", "d"))
        .filteredOn(id ->
            String.valueOf(call(ROOT, "GET /cluster/backup/" + id)).contains("cluster-config=1"))
        .containsExactly("a");
    assertThatThrownBy(() -> call(ROOT, create + "storage=ds")).hasMessageContaining("no guests");
  }
}
