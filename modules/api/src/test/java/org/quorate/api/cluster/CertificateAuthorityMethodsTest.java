package org.quorate.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.token.ApiTokens;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.forward.HttpsNodes;
import org.quorate.api.rest.TestNode;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.TrustReport;
import org.quorate.cluster.pki.CertificateAuthorityRenewer;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.cluster.pki.TicketKeyFiles;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.operations.journal.Journal;
import org.quorate.tree.Tree;

/** Two nodes renew their CA over real TLS; a third was removed earlier and still has its keys. */
class CertificateAuthorityMethodsTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final List<String> LOOPBACK = List.of("127.0.0.1");

  @TempDir Path root;
  private Path etcPve;
  private Journal journal;
  private final List<TestNode> nodes = new ArrayList<>();
  private final List<String> said = new ArrayList<>();
  private boolean present = true;

  @BeforeEach
  void aClusterOfTwo() throws IOException {
    etcPve = root.resolve("pve");
    journal = Journal.in(root);
    for (NodeName name : List.of(NODE1, NODE2)) {
      int place = nodes.size();
      nodes.add(
          new TestNode(
              name.value(),
              etcPve,
              root.resolve("logs"),
              new CertificateAuthorityMethods(
                  renewer(
                      name, () -> nodes.get(place).tls.trustReport(), Duration.ofSeconds(60)))));
    }
    for (TestNode node : nodes) {
      nodes.forEach(other -> node.peers.put(other.name, other.address()));
    }
  }

  private CertificateAuthorityRenewer renewer(
      NodeName self, Supplier<Optional<TrustReport>> own, Duration limit) {
    return new CertificateAuthorityRenewer(
        etcPve,
        new ClusterState(this::info, () -> true),
        self,
        own,
        NodeReports.trust((node, request) -> nodes.getFirst().others.ask(node, request)),
        journal,
        new ClusterClock(InstantSource.system(), List::of),
        limit);
  }

  private ClusterInfo info() {
    List<ClusterNode> members =
        List.of(
            new ClusterNode(NODE1, 1, true, true, "127.0.0.1"),
            new ClusterNode(NODE2, 2, present, true, "127.0.0.1"));
    return new ClusterInfo(NODE1, 1, true, true, true, false, "demo", 1, 3, members);
  }

  @AfterEach
  void end() {
    nodes.forEach(TestNode::close);
  }

  /** Does what each node's daemon does when a file changes. */
  private void takeUp() throws IOException {
    for (TestNode node : nodes) {
      new ClusterKeys(etcPve).ensure(node.name, LOOPBACK, Instant.now());
      if (node.tls.reload()) {
        node.others.forgetConnections();
      }
    }
  }

  private static Object ask(HttpsNodes from, NodeName node) {
    return from.ask(
        node,
        new Request(
            Verb.GET, "/nodes/" + node + "/quorate/authority", Map.of(), Caller.LOCAL_ROOT));
  }

  @Test
  void whatARemovedNodeKeptIsWorthNothingAfterwardsAndNobodyElseNotices() throws Exception {
    Path kept = root.resolve("kept");
    copy(etcPve, kept);
    NodeTls itsIdentity = NodeTls.load(new ClusterKeys(kept), NODE2);
    HttpsNodes removed =
        new HttpsNodes(itsIdentity, name -> Optional.of(nodes.getFirst().address()));
    assertThat(ask(removed, NODE1)).isNotNull(); // and the connection stays open

    CertificateAuthorityRenewer impatient =
        renewer(NODE1, nodes.getFirst().tls::trustReport, Duration.ofMillis(1));
    present = false;
    assertThatThrownBy(() -> impatient.renew(log))
        .hasMessageContaining("nothing was changed")
        .hasMessageContaining("node2");
    present = true;
    String before = Files.readString(etcPve.resolve("pve-root-ca.pem"));
    assertThatThrownBy(() -> impatient.renew(log))
        .hasMessageContaining("still waiting for node1, node2");
    assertThat(Files.readString(etcPve.resolve("pve-root-ca.pem"))).startsWith(before);

    AtomicBoolean ended = new AtomicBoolean();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> daemons = threads.submit(() -> untilEnded(ended, this::takeUp));
      Future<?> traffic = threads.submit(() -> untilEnded(ended, this::everyoneAsksTheOther));
      try {
        CertificateAuthorityRenewer restarted =
            renewer(NODE1, nodes.getFirst().tls::trustReport, Duration.ofSeconds(60));
        restarted.registerRecovery();
        restarted.check();
        journal.recoverNow(CertificateAuthorityRenewer.KIND);
        assertThat(journal.pending()).isEmpty();
      } finally {
        ended.set(true);
      }
      daemons.get();
      traffic.get();
    }
    takeUp();
    everyoneAsksTheOther();
    assertThat(said).containsExactly("created a new CA; adding it to each node's trusted CAs");
    assertThat(Files.readString(etcPve.resolve("pve-root-ca.pem")))
        .containsOnlyOnce("BEGIN CERTIFICATE")
        .isNotEqualTo(before);
    assertThat(etcPve.resolve("authkey.pub"))
        .content()
        .isNotEqualTo(Files.readString(kept.resolve("authkey.pub")));
    assertThatThrownBy(() -> ask(removed, NODE1))
        .isInstanceOf(ApiException.class)
        .hasMessageFindingMatch("No ticket|not issued by this cluster's CA");
    assertThat(nodes.getFirst().tls.isNode(new Certificate[] {itsIdentity.certificate()}))
        .isFalse();
  }

  @Test
  void aRenewalReplacesEveryKeyAndRefusesOldTicketsAndCsrfTokens() throws Exception {
    Files.copy(etcPve.resolve("authkey.pub"), etcPve.resolve("authkey.pub.old"));
    Files.copy(
        etcPve.resolve("nodes/node2/pve-ssl.key"), etcPve.resolve("nodes/node2/pveproxy-ssl.key"));
    Path exposed = root.resolve("exposed");
    copy(etcPve, exposed);
    String ticket = sessions(exposed).ticket(UserId.ROOT);
    String csrf = sessions(exposed).csrf(UserId.ROOT);
    assertThat(sessions(etcPve).user(ticket)).isEqualTo(UserId.ROOT);
    sessions(etcPve).requireCsrf(UserId.ROOT, csrf);

    AtomicBoolean ended = new AtomicBoolean();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> daemons = threads.submit(() -> untilEnded(ended, this::takeUp));
      try {
        renewer(NODE1, nodes.getFirst().tls::trustReport, Duration.ofMinutes(3)).renew(log);
      } finally {
        ended.set(true);
      }
      daemons.get();
    }
    takeUp();

    for (String key :
        List.of(
            "priv/pve-root-ca.key",
            "priv/authkey.key",
            "pve-www.key",
            "nodes/node1/pve-ssl.key",
            "nodes/node2/pve-ssl.key")) {
      assertThat(Files.mismatch(etcPve.resolve(key), exposed.resolve(key))).as(key).isNotNegative();
    }
    assertThatThrownBy(() -> sessions(etcPve).user(ticket)).isInstanceOf(Refused.class);
    assertThatThrownBy(() -> sessions(etcPve).requireCsrf(UserId.ROOT, csrf))
        .isInstanceOf(Refused.class);
    for (NodeName owner : List.of(NODE1, NODE2)) {
      Certificate[] old = {new ClusterKeys(exposed).readCertificate(owner)};
      assertThat(nodes).noneMatch(node -> node.tls.isNode(old));
    }
    assertThat(said).last().asString().startsWith("the custom certificate of node2");
  }

  private static Sessions sessions(Path directory) {
    AccessStore users =
        new AccessStore(
            new Tree(directory, Tree.LIMIT), (file, edit) -> edit.call(), InstantSource.system());
    return new Sessions(
        new TicketKeyFiles(directory),
        users,
        new ApiTokens(users, () -> false),
        InstantSource.system());
  }

  private interface Work {
    void run() throws IOException;
  }

  private static Void untilEnded(AtomicBoolean ended, Work work) throws Exception {
    while (!ended.get()) {
      work.run();
      Thread.sleep(200);
    }
    return null;
  }

  private void everyoneAsksTheOther() {
    assertThat(ask(nodes.getFirst().others, NODE2)).isNotNull();
    assertThat(ask(nodes.getLast().others, NODE1)).isNotNull();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private final Progress log =
      new Progress() {
        @Override
        public void line(String text) {
          said.add(text);
        }

        @Override
        public void warn(String text) {
          said.add(text);
        }
      };
}
