package org.quorate.api.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.store.VmidClaims;
import org.quorate.api.NotManaged;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.guests.RemovalWiring;
import org.quorate.api.history.LocalRestore;
import org.quorate.cluster.restore.RestoreSelection;
import org.quorate.cluster.restore.SavedFiles;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.tree.restore.RestoreMode;

/** A guest, user, pool or storage that ends leaves nothing to the next one of its name. */
class TenantLeftoversTest extends TwoTenants {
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
}
