package org.quorate.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.FakeHost;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.cluster.link.LinkOptions;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.removal.NodeCleanup;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Recovery;
import org.quorate.tree.Tree;

/**
 * Tests creating a cluster and admitting nodes, with fake services and a fake file system status.
 */
class ClusterMembershipTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");

  @TempDir Path root;
  private final FakeHost host = new FakeHost();
  private ClusterFiles files;
  private boolean quorate = true;
  private final List<ClusterNode> members =
      new ArrayList<>(List.of(new ClusterNode(NODE1, 1, true, true, "127.0.0.1")));

  /** How many more changes are refused; negative once they were accepted. */
  private int refusals;

  @BeforeEach
  void directories() throws IOException {
    files =
        new ClusterFiles(
            Files.createDirectory(root.resolve("pve")),
            root.resolve("corosync"),
            Files.createDirectory(root.resolve("db")));
  }

  private ClusterState state() {
    return new ClusterState(
        () ->
            new ClusterInfo(
                NODE1,
                1,
                Files.exists(files.localConf()),
                quorate,
                true,
                false,
                "demo",
                1,
                3,
                List.copyOf(members)),
        () -> refusals-- <= 0);
  }

  private static SortedMap<Integer, LinkAddress> links(String... addresses) {
    SortedMap<Integer, LinkAddress> links = new TreeMap<>();
    for (int i = 0; i < addresses.length; i++) {
      links.put(i, new LinkAddress(addresses[i]));
    }
    return links;
  }

  private void createDemo() throws Exception {
    CorosyncConf conf =
        CorosyncConf.create(NewCluster.of("demo", NODE1, links("10.0.1.1", "10.0.2.1")));
    creation().run(conf, host);
  }

  private ClusterCreation creation() {
    return new ClusterCreation(
        files, host, state(), () -> host.line("certificate"), new FormationState(files.database()));
  }

  private static JoinAdmission.Applicant applicant(NodeName name, String... addresses) {
    return new JoinAdmission.Applicant(
        name, links(addresses), Optional.empty(), 1, false, Optional.empty());
  }

  private NodeCleanup cleanup() {
    return new NodeCleanup(
        new Tree(files.etcPve(), Tree.LIMIT),
        (file, edit) -> {
          host.line("editing " + file);
          var unused = edit.call();
        });
  }

  private JoinAdmission admission() {
    return new JoinAdmission(files, state(), new ClusterKeys(files.etcPve()), cleanup());
  }

  @Test
  void aNewClusterHasItsConfigurationInBothPlacesAndASecretKey() throws Exception {
    createDemo();
    assertThat(files.sharedConf()).hasSameBinaryContentAs(files.localConf());
    assertThat(Files.size(files.authKey())).isEqualTo(256);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.authKey())))
        .isEqualTo("r--------");
    assertThat(host.services).containsExactly("restart corosync", "restart quorate-clusterfs");
  }

  @Test
  void aNewClusterPowersFencedNodesOnUnlessThatIsConfigured() throws Exception {
    Path fence = files.etcPve().resolve("ha/fence.cfg");
    createDemo();
    assertThat(fence).hasContent("options power-on=1");

    Files.writeString(fence, "# rack 1\noptions delay=9\n");
    creation().complete(host);
    assertThat(fence).hasContent("# rack 1\noptions delay=9 power-on=1");

    for (String kept : List.of("options power-on=0", "options power-on=never")) {
      Files.writeString(fence, kept);
      creation().complete(host);
      assertThat(fence).hasContent(kept);
    }
  }

  /** The groups are notified of a new membership before all nodes have counted its votes. */
  @Test
  void aNewClusterIsReadyWhenItTakesChanges() throws Exception {
    refusals = 3;
    createDemo();
    assertThat(refusals).isNegative();
    assertThat(host.log).endsWith("certificate", "Cluster demo is quorate");
  }

  @Test
  void aClusterThatCannotStartIsUndone() {
    host.corosyncStarts = false;
    assertThatThrownBy(this::createDemo).hasMessage("corosync does not start");
    assertThat(files.sharedConf()).doesNotExist();
    assertThat(files.localConf()).doesNotExist();
    assertThat(files.authKey()).doesNotExist();
    assertThat(host.log).anyMatch(line -> line.startsWith("rolled back"));
  }

  @Test
  void aFullDiskIsNamedBeforeAnythingChanges() {
    FormationState formation = new FormationState(files.database(), 1L << 60);
    CorosyncConf conf = CorosyncConf.create(NewCluster.of("demo", NODE1, links("10.0.1.1")));
    assertThatThrownBy(
            () -> new ClusterCreation(files, host, state(), () -> {}, formation).run(conf, host))
        .hasMessageStartingWith("nothing was changed: the file system of " + files.database());
    assertThat(files.localConf()).doesNotExist();
    assertThat(host.services).isEmpty();
  }

  /**
   * Cuts the power at each step: the restarted daemon completes the creation, or the node stays
   * standalone.
   */
  @Test
  void afterAPowerCutAClusterIsMadeOrNotBegun() throws Exception {
    int cuts = 0;
    while (isMadeAfterAPowerCutAt(cuts)) {
      cuts++;
    }
    assertThat(cuts).isGreaterThan(5);
  }

  /** Returns whether the command reached that step. */
  private boolean isMadeAfterAPowerCutAt(int step) throws Exception {
    files.removeLocal();
    Files.deleteIfExists(files.sharedConf());
    host.untilPowerCut = step;
    boolean cut = false;
    try {
      createDemo();
    } catch (FakeHost.PowerCut now) {
      cut = true;
      host.untilPowerCut = -1;
      FormationState formation = new FormationState(files.database());
      LocalMembership none = new LocalMembership(files, host, state(), NODE1, () -> {}, formation);
      assertThat(
              new FormationRecovery(files, host, formation, creation(), none)
                  .recover(Progress.SILENT))
          .isEqualTo(Recovery.Outcome.DONE);
      assertThat(Files.exists(files.sharedConf())).isEqualTo(Files.exists(files.localConf()));
      if (!Files.exists(files.localConf())) {
        createDemo();
      }
    }
    assertThat(files.sharedConf()).hasSameBinaryContentAs(files.localConf());
    assertThat(new FormationState(files.database()).work()).isEmpty();
    return cut;
  }

  @Test
  void whatCannotBeEndedYetIsTriedAgain() throws Exception {
    createDemo();
    FormationState formation = new FormationState(files.database());
    String backup = files.backupFor(Instant.EPOCH).toString();
    formation.begin(
        new FormationState.Work(FormationState.Kind.JOIN, "node2", Secret.of("secret"), 1, backup));
    boolean[] ready = {false};
    CertificateIssuer certificate =
        () -> {
          if (!ready[0]) {
            throw new IllegalStateException("the key is not that of the certificate yet");
          }
        };
    LocalMembership membership =
        new LocalMembership(files, host, state(), NODE1, certificate, formation);
    FakeHost task = new FakeHost();
    FormationRecovery recovery =
        new FormationRecovery(files, host, formation, creation(), membership);
    assertThatThrownBy(() -> recovery.recover(task)).isInstanceOf(IllegalStateException.class);
    assertThat(formation.work()).isPresent();
    ready[0] = true;
    assertThat(recovery.recover(task)).isEqualTo(Recovery.Outcome.DONE);
    assertThat(formation.work()).isEmpty();
    assertThat(task.log).isNotEmpty();
  }

  @Test
  void aJoinWhoseVoteIsNotAppliedFailsAndLeavesNothingToRollBack() throws Exception {
    createDemo();
    FormationState formation = new FormationState(files.database());
    FormationState.Work work =
        new FormationState.Work(FormationState.Kind.JOIN, "node2", Secret.of("secret"), 1, "");
    formation.begin(work);
    AppliedVotes late = new AppliedVotes(_ -> false, Duration.ZERO);
    LocalMembership membership =
        new LocalMembership(files, host, state(), NODE1, () -> {}, formation, late);
    assertThatThrownBy(() -> membership.complete(work, host))
        .isInstanceOf(LocalMembership.VoteNotApplied.class);
    assertThat(formation.work()).isEmpty();
  }

  @Test
  void aJoinImportsItsGuestsAfterTheReloadThatGivesItAVote() throws Exception {
    createDemo();
    Path backup = Files.createDirectories(files.backupFor(Instant.EPOCH).resolve("qemu-server"));
    Files.writeString(backup.resolve("100.conf"), "memory: 512\n");
    // Writes fail until this node has been asked twice whether it accepts them.
    Path blocked =
        Files.createDirectories(files.etcPve().resolve("nodes/node1")).resolve("qemu-server");
    Files.deleteIfExists(blocked);
    Files.createFile(blocked);
    AtomicInteger queries = new AtomicInteger();
    ClusterState reloading =
        new ClusterState(
            state()::now,
            () -> {
              if (queries.incrementAndGet() == 2) {
                Files.delete(blocked);
              }
              return false;
            });
    new LocalMembership(
            files, host, reloading, NODE1, () -> {}, new FormationState(files.database()))
        .complete(
            new FormationState.Work(
                FormationState.Kind.JOIN,
                "node2",
                Secret.of("secret"),
                1,
                backup.getParent().toString()),
            host);
    assertThat(blocked.resolve("100.conf")).hasContent("memory: 512");
  }

  @Test
  void aCreationThatAReleasedVersionLeftIsCompleted() throws Exception {
    files.writeLocal(
        CorosyncConf.create(NewCluster.of("demo", NODE1, links("10.0.1.1"))).bytes(),
        ClusterFiles.newAuthKey());
    recover("secret=\nbackup=\nkind=CREATE\nvotes=1\ntarget=demo\n");
    assertThat(files.sharedConf()).hasSameBinaryContentAs(files.localConf());
    assertThat(files.database().resolve("quorate-unfinished")).doesNotExist();
  }

  @Test
  void aJoinThatAReleasedVersionLeftIsRolledBack() throws Exception {
    Path database = Files.writeString(files.database().resolve("config.db"), "mine");
    Path backup = files.backupFor(Instant.EPOCH);
    files.moveDatabaseToBackup(backup);
    recover(
        "secret=%s\nbackup=%s\nkind=JOIN\nvotes=1\ntarget=10.0.1.2\n"
            .formatted("0f".repeat(32), backup));
    assertThat(database).hasContent("mine");
  }

  private void recover(String marker) throws Exception {
    Files.writeString(files.database().resolve("quorate-unfinished"), marker);
    Journal journal = Journal.in(root);
    new ClusterFormation(
            files,
            host,
            state(),
            NODE1,
            () -> {},
            HostNetwork.OF_THIS_HOST,
            0,
            new IsolationReason(root),
            journal,
            _ -> {})
        .registerRecovery();
    assertThat(journal.pending()).hasSize(1);
    journal.recoverNow(ClusterFormation.KIND);
    assertThat(journal.pending()).isEmpty();
  }

  @Test
  void aNodeIsLetInUnderTheNextIdAndGetsTheKey() throws Exception {
    createDemo();
    Map<String, Object> answer = admission().admit(applicant(NODE2, "10.0.1.2", "10.0.2.2"));
    CorosyncConf conf = CorosyncConf.parse((String) answer.get("corosync_conf"));
    assertThat(conf.node(NODE2).orElseThrow().nodeId()).isEqualTo(2);
    assertThat(conf.configVersion()).isEqualTo(2);
    assertThat(files.sharedConf()).hasContent(conf.text());
    assertThat((String) answer.get("corosync_authkey")).hasSizeGreaterThan(256);
    assertThat(files.etcPve().resolve("priv/lock/file-corosync_conf")).doesNotExist();
  }

  @Test
  void aNameThatExistsIsRefusedAndNothingChanges() throws Exception {
    createDemo();
    byte[] before = Files.readAllBytes(files.sharedConf());
    assertThatThrownBy(() -> admission().admit(applicant(NODE1, "10.0.1.9")))
        .isInstanceOf(InvalidInput.class);
    assertThat(Files.readAllBytes(files.sharedConf())).isEqualTo(before);
  }

  @Test
  void withoutQuorumNobodyIsLetIn() throws Exception {
    createDemo();
    quorate = false;
    assertThatThrownBy(() -> admission().admit(applicant(NODE2, "10.0.1.2")))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("not quorate");
  }

  @Test
  void aRunningNodeIsNotRemoved() throws Exception {
    createDemo();
    assertThatThrownBy(() -> admission().remove(NODE1)).hasMessageContaining("is still online");
  }

  @Test
  void aRemovalOutlastsAReloadThatMakesTheFilesReadOnly() throws Exception {
    createDemo();
    var unused = admission().admit(applicant(NODE2, "10.0.1.2", "10.0.2.2"));
    Path storages = files.etcPve().resolve("storage.cfg");
    Files.writeString(storages, "dir: a\n\tnodes node1,node2\n");
    AtomicInteger refusals = new AtomicInteger(2);
    NodeCleanup cleanup =
        new NodeCleanup(
            new Tree(files.etcPve(), Tree.LIMIT),
            (file, edit) -> {
              if (refusals.getAndDecrement() > 0) {
                throw new AccessDeniedException(file);
              }
              var none = edit.call();
            });
    JoinAdmission admission =
        new JoinAdmission(files, state(), new ClusterKeys(files.etcPve()), cleanup);
    assertThat(admission.remove(NODE2)).isEmpty();
    assertThat(storages).content().doesNotContain("node2");
    for (ExposedKey key : ExposedKey.values()) {
      assertThat(key.removal(files.etcPve())).isPresent();
    }
  }

  @Test
  void onlyTheReplacementOfAHostMakesTheRenewalOfKeysDue() throws Exception {
    createDemo();
    for (String secret : List.of("first", "first", "second")) {
      assertThat(ExposedKey.COROSYNC.removal(files.etcPve())).isEmpty();
      var unused =
          admission()
              .admit(
                  new JoinAdmission.Applicant(
                      NODE2,
                      links("10.0.1.2", "10.0.2.2"),
                      Optional.empty(),
                      1,
                      true,
                      Optional.of(Secret.of(secret))));
    }
    for (ExposedKey key : ExposedKey.values()) {
      assertThat(key.removal(files.etcPve())).isPresent();
    }
  }

  @Test
  void aRemovalWhoseVotesAreNotAppliedFailsAndStillEndsTheNodesKeys() throws Exception {
    createDemo();
    var unused = admission().admit(applicant(NODE2, "10.0.1.2", "10.0.2.2"));
    ClusterKeys keys = new ClusterKeys(files.etcPve());
    Files.createDirectories(keys.key(NODE2).resolveSibling(""));
    Files.writeString(keys.key(NODE2), "key");
    JoinAdmission late =
        new JoinAdmission(
            files, state(), keys, cleanup(), new AppliedVotes(_ -> false, Duration.ZERO));
    assertThatThrownBy(() -> late.remove(NODE2))
        .hasMessageContaining("has not applied the new votes");
    for (ExposedKey key : ExposedKey.values()) {
      assertThat(key.removal(files.etcPve())).isPresent();
    }
    assertThat(keys.key(NODE2)).doesNotExist();
  }

  /** Cuts the power at each step: repeating the command removes the rest. */
  @Test
  void afterAPowerCutTheSameCommandRemovesTheRestOfANode() throws Exception {
    createDemo();
    int cuts = 0;
    while (isRemovedAfterAPowerCutAt(cuts)) {
      cuts++;
    }
    assertThat(cuts).isEqualTo(3);
    assertThatThrownBy(() -> admission().remove(NODE2))
        .hasMessageContaining("Node node2 is not in the cluster");
  }

  private boolean isRemovedAfterAPowerCutAt(int step) throws Exception {
    var unused = admission().admit(applicant(NODE2, "10.0.1.2", "10.0.2.2"));
    Files.createDirectories(files.etcPve().resolve("nodes/node2"));
    Files.createDirectories(files.etcPve().resolve("priv"));
    Files.writeString(files.etcPve().resolve("storage.cfg"), "dir: a\n\tnodes node1,node2\n");
    Files.writeString(files.etcPve().resolve("priv/known_hosts"), "node2 ssh-rsa AAA\n");
    host.untilPowerCut = step;
    boolean cut = false;
    try {
      assertThat(admission().remove(NODE2)).isEmpty();
    } catch (FakeHost.PowerCut now) {
      cut = true;
      host.untilPowerCut = -1;
      assertThat(admission().remove(NODE2)).isEmpty();
    }
    assertThat(files.etcPve().resolve("nodes/node2")).doesNotExist();
    assertThat(files.etcPve().resolve("storage.cfg")).content().doesNotContain("node2");
    assertThat(files.etcPve().resolve("priv/known_hosts")).isEmptyFile();
    return cut;
  }

  @Test
  void anotherHostTakesTheNameOfADeadNodeAndItsGuestsButNotItsId() throws Exception {
    createDemo();
    var first = admission().admit(applicant(NODE2, "10.0.1.2", "10.0.2.2"));
    Path node2 = Files.createDirectories(files.etcPve().resolve("nodes/node2/qemu-server"));
    Files.writeString(node2.resolve("100.conf"), "memory: 96\n");
    Files.writeString(node2.resolveSibling("pve-ssl.pem"), "the old host's");
    var again =
        admission()
            .admit(
                new JoinAdmission.Applicant(
                    NODE2,
                    links("10.0.1.2", "10.0.2.2"),
                    Optional.empty(),
                    1,
                    true,
                    Optional.of(Secret.of("0f".repeat(32)))));
    assertThat(again).isNotEqualTo(first);
    assertThat(CorosyncConf.parse(Files.readAllBytes(files.sharedConf())).node(NODE2).orElseThrow())
        .returns(3, ConfNode::nodeId)
        .returns(0, ConfNode::votes);
    assertThat(node2.resolve("100.conf")).exists();
    assertThat(node2.resolveSibling("pve-ssl.pem")).doesNotExist();
  }

  /** The witness breaks ties; a node that has no vote yet causes no tie. */
  @Test
  void theWitnessRestsWhileTheNumberOfNodesIsOdd() throws Exception {
    createDemo();
    NodeName node3 = new NodeName("node3");
    var second = admission().admit(applicant(NODE2, "10.0.1.2", "10.0.2.2"));
    Path keys = Files.createDirectories(files.etcPve().resolve("priv/qdevice"));
    Files.writeString(keys.resolve("qnetd-cacert.crt"), "authority");
    Files.writeString(keys.resolve("qdevice-net-node.p12"), "keys");
    members.add(new ClusterNode(NODE2, 2, true, true, "127.0.0.2"));
    files.writeShared(shared().withWitness("10.0.9.9"));

    assertThat(admission().admit(applicant(node3, "10.0.1.3", "10.0.2.3")).get("warnings"))
        .asString()
        .contains("10.0.9.9 is inactive");
    assertThat(shared().witness()).isEmpty();
    assertThat(admission().remove(node3)).containsExactly("the QDevice 10.0.9.9 is active again");
    assertThat(shared().witness()).contains("10.0.9.9");
    assertThat(shared().deviceVotes()).isEqualTo(1);
    assertThat(second).isNotEmpty();
  }

  private CorosyncConf shared() throws IOException {
    return CorosyncConf.parse(Files.readAllBytes(files.sharedConf()));
  }

  @Test
  void anAddressOfAnotherHostIsNamed() {
    assertThatThrownBy(() -> LinkOptions.requireLocal(links("127.0.0.1", "192.0.2.77")))
        .hasMessageContaining("--link1 192.0.2.77 is not an address of this host");
  }

  @Test
  void theDatabaseOfAJoinComesBackWhenItFails() throws IOException {
    Files.writeString(root.resolve("db/config.db"), "mine");
    Path backup = files.backupFor(Instant.EPOCH);
    files.moveDatabaseToBackup(backup);
    assertThat(root.resolve("db/config.db")).doesNotExist();
    Files.writeString(root.resolve("db/config.db"), "half");
    Files.writeString(root.resolve("db/config.db-wal"), "half");
    files.restoreDatabase(backup);
    assertThat(root.resolve("db/config.db")).hasContent("mine");
    assertThat(root.resolve("db/config.db-wal")).doesNotExist();
  }
}
