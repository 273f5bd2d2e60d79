package org.quorate.api.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.quorate.api.Caller;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.UserId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.ConfigurationTargets;

/** Who may read a datastore's backups and keys, and those of the cluster. */
class DatastoreRightsTest extends TwoTenants {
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
