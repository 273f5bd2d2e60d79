package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.api.Request;
import org.quorate.api.remote.replicas.ClusterReplicas;
import org.quorate.api.remote.replicas.LocalActivation;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.offsite.store.RemoteReplicaStore;
import org.quorate.offsite.store.StoreContext;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.ClaimFiles;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.RemoteReplicas;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A replica in a whole daemon, as administrators and the cluster's other nodes use it. */
@Tag(Suite.GUESTS)
class RemoteReplicaCommandsTest {
  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final Path directory = SHARED.directory();
  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  @BeforeAll
  static void start() throws IOException {
    west.run("quorate remote set east --replica-reserve 0");
  }

  private static Path disk(Site site, int vmid, int index) {
    return site.storage().resolve("images/%d/vm-%d-disk-%d.raw".formatted(vmid, vmid, index));
  }

  /** Creates a VM, and returns two points in which its disk begins with 1 and with 2. */
  private static List<String> replicate(int vmid) throws IOException {
    east.run("qm create " + vmid + " --name web --memory 32 --scsi0 local:0.001,format=raw");
    for (byte value = 1; value <= 2; value++) {
      Files.write(disk(east, vmid, 0), new byte[] {value}, StandardOpenOption.WRITE);
      east.run("quorate remote sync " + vmid + " west");
    }
    return points(vmid).reversed();
  }

  private static List<String> points(int vmid) throws IOException {
    return west.json("quorate remote points " + vmid)
        .valueStream()
        .map(row -> row.path("point").asString())
        .toList();
  }

  @Test
  void anAdministratorListsVerifiesAndRemovesAReplica() throws Exception {
    List<String> points = replicate(100);
    assertThat(west.run("quorate remote replicas"))
        .containsPattern("100 +web +east +100 +west1 +2 .* ok");
    assertThat(west.run("quorate remote points 100")).contains(points).contains("stopped");
    assertThat(west.run("pvesh get /cluster/nextid")).doesNotContain("100");
    assertThat(west.refusal("qm create 100")).contains("reserved");
    assertThat(west.refusal("quorate remote remove east")).contains("replica remove 100");
    assertThat(west.refusal("quorate remote set east --replica-keep weekly"))
        .contains("keep-minutes=15");
    assertThat(west.refusal("quorate remote replica activate 100 " + points.getFirst()))
        .contains("does not own");
    assertThatThrownBy(() ->
            east.api(west)
                .call(
                    "POST", "/cluster/remote-replicas/100/remove", Map.of(), Duration.ofMinutes(1)))
        .hasMessageContaining("Permission check failed");

    assertThat(west.run("quorate remote replica verify 100"))
        .contains("verified 2 recovery points");
    assertThat(west.run("quorate remote replica prune 100")).contains("2 recovery points remain");
    west.run("quorate remote replica remove 100 --point " + points.getLast());
    assertThat(points(100)).containsExactly(points.getFirst());

    assertThat(west.run("quorate remote replica remove 100")).contains("freed 'local:100/");
    assertThat(west.refusal("quorate remote points 100")).contains("does not exist");
    west.run("qm create 100");
  }

  @Test
  void anotherNodeCopiesAndActivatesIt() throws Exception {
    List<String> points = replicate(200);
    RemoteReplicas replicas = onAnotherNode();
    GuestIdentity guest =
        replicas.all().stream()
            .filter(one -> one.vmid().value() == 200)
            .findAny()
            .orElseThrow()
            .identity();
    String older = points.getFirst();
    assertThat(replicas.bridges(guest, older)).isEmpty();
    replicas.requireUsable(guest, older, NameMapping.SAME);
    assertThatThrownBy(
            () -> replicas.activate(guest, older, NameMapping.SAME, "first", Progress.SILENT))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("does not own");

    VmId copy = replicas.copy(guest, older, NameMapping.SAME, "drill", Progress.SILENT);
    assertThat(Files.readAllBytes(disk(west, copy.value(), 0))[0]).isEqualTo((byte) 1);
    west.run("qm destroy " + copy);

    Path claim = west.etcPve().resolve(ClaimFiles.of(new VmId(200)));
    Files.writeString(claim, Files.readString(claim).replace("standby", "owner"));
    assertThat(
            replicas
                .activate(guest, points.getLast(), NameMapping.SAME, "first", Progress.SILENT)
                .config())
        .contains("scsi0: local:200/vm-200-disk-0.raw");
    assertThat(Files.readAllBytes(disk(west, 200, 0))[0]).isEqualTo((byte) 2);

    west.run("qm destroy 200");
    Path pending = west.etcPve().resolve("recovery/activations.json");
    Files.createDirectories(pending.getParent());
    Files.writeString(pending, "{\"takeovers\":{\"" + guest + "\":\"plan\"}}");
    west.run("quorate remote replica activate 200 " + older);
    assertThat(Files.readAllBytes(disk(west, 200, 0))[0]).isEqualTo((byte) 1);

    assertThat(pending).doesNotExist();
    assertThat(
            replicas
                .activate(guest, points.getLast(), NameMapping.SAME, "plan", Progress.SILENT)
                .config())
        .as("the plan's takeover keeps the guest")
        .contains("scsi0: local:200/vm-200-disk-0.raw");
  }

  /** It shares /etc/pve with the daemon, and forwards its requests there. */
  private static RemoteReplicas onAnotherNode() {
    NodeName second = new NodeName("west2");
    ClusterPeers cluster =
        new ClusterPeers() {
          @Override
          public boolean quorate() {
            return true;
          }

          @Override
          public Set<NodeName> online() {
            return Set.of(west.node(), second);
          }

          @Override
          public Optional<String> address(NodeName node) {
            return Optional.empty();
          }

          @Override
          public TargetNode target(NodeName node) {
            return ClusterPeers.ALONE.target(node);
          }
        };
    GuestModulesWiring guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(second, west.etcPve(), directory.resolve("west2")),
            new Storages(west.etcPve().resolve("storage.cfg"), second),
            cluster,
            Quorum.of(cluster::quorate));
    RemoteReplicaStore store =
        new RemoteReplicaStore(
            new StoreContext(
                guests.offsite.replicaNode,
                null,
                null,
                null,
                null,
                _ -> ArrivalCheck.Risks.NONE,
                null,
                null,
                null,
                0));
    return new ClusterReplicas(
        second, new LocalActivation(store, null, null), RemoteReplicaCommandsTest::forward);
  }

  private static Object forward(Request request) {
    try {
      JsonNode answer =
          west.call(
              request.verb().name(), request.path().replace("%3A", ":"), request.parameters());
      assertThat(answer.path("status").asInt()).as(answer.toString()).isEqualTo(200);
      return JsonMapper.shared().treeToValue(answer.path("data"), Object.class);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
