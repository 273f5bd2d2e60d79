package org.quorate.api.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.access.AccessControl;
import org.quorate.access.pool.PoolEditor;
import org.quorate.access.store.AccessStore;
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
import org.quorate.api.pools.PoolMethods;
import org.quorate.api.qemu.VmMethodsWiring;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupRunner;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.FileLock;
import org.quorate.tree.Quorum;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** Two tenants, each with a pool and a VLAN, share a storage. Real handlers, files and images. */
abstract class TwoTenants {
  static final NodeName NODE = new NodeName("node1");
  static final String ROOT = "root@pam";
  static final String ANNA = "anna@pve";
  static final String BERT = "bert@pve";
  static final String USER = "user@pve";
  static final String CONTENT = "/storage/local/content";

  @TempDir Path dir;
  Path pve;
  MethodTable table;
  GuestModulesWiring guests;
  GuestRegistrations registrations;

  /** Gets the file whose lock is about to be taken. */
  Consumer<String> beforeLock = _ -> {};

  Runnable beforeArchive = () -> {};

  Instant now = Instant.parse("2026-01-02T03:04:05Z");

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
  @Nullable Object call(String user, String request) {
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

  void denied(String user, String request, String reason) {
    assertThatThrownBy(() -> call(user, request))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(403))
        .hasMessageContaining(reason);
  }

  List<String> volumes(String user, String request) {
    return ((List<?>) call(user, request))
        .stream().map(row -> String.valueOf(((Map<?, ?>) row).get("volid"))).toList();
  }

  String backUp(String user) {
    now = now.plusSeconds(60);
    call(user, "POST /vzdump vmid=110 storage=local");
    return volumes(ROOT, "GET " + CONTENT + " content=backup").stream().sorted().toList().getLast();
  }

  void lockTimesOut(String locked) {
    beforeLock =
        file -> {
          if (file.equals(locked)) {
            throw new Refused(Message.verbatim("timeout"));
          }
        };
  }
}
