package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.health.Finding;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.ClaimFiles;
import org.quorate.tree.remote.ReplicaIndex;

class RemoteReplicaCheckTest {
  private static String index(int vmid, String node, ReplicaIndex.@Nullable Kind kind) {
    return new ReplicaIndex(
            ReplicaIndex.FORMAT,
            "0123456789abcdef",
            "main",
            GuestType.VM,
            vmid,
            vmid,
            "web",
            node,
            "nas",
            0,
            false,
            List.of(),
            kind == null ? null : new ReplicaIndex.Problem(kind, Message.EMPTY),
            List.of(),
            null,
            List.of())
        .text();
  }

  @Test
  void itReportsAReplicaThatCouldNotStartOrGetsNoPoints(@TempDir Path pve) throws IOException {
    Instant taken = Instant.parse("2027-01-04T10:00:00Z");
    ReplicaIndex index =
        new ReplicaIndex(
            ReplicaIndex.FORMAT,
            "0123456789abcdef",
            "main",
            GuestType.VM,
            100,
            100,
            "web",
            "node1",
            "nas",
            0,
            false,
            List.of(new ReplicaIndex.Point("00000000000000aa", taken.toEpochMilli(), false, 0)),
            null,
            List.of(Message.verbatim("it lacks a snippet")),
            3600L,
            List.of());
    Files.writeString(
        Files.createDirectory(pve.resolve(ReplicaIndex.DIRECTORY)).resolve("100"), index.text());
    Files.createDirectory(pve.resolve(ClaimFiles.DIRECTORY));
    Files.writeString(
        pve.resolve(ClaimFiles.of(index.id())), "0123456789abcdef,vmid=100,role=standby,");
    try (Tree tree = new Tree(pve, Tree.LIMIT)) {
      for (int hours : List.of(3, 4)) {
        InstantSource clock = InstantSource.fixed(taken.plus(Duration.ofHours(hours)));
        assertThat(
                new RemoteReplicaCheck(tree, () -> Set.of(new NodeName("node1")), clock)
                    .run()
                    .findings())
            .extracting(Finding::id)
            .isEqualTo(
                List.of("remote-replicas/failover:100", "remote-replicas/stale:100")
                    .subList(0, hours - 2));
      }
    }
  }

  @Test
  void itReportsWhatTheNodesHaveFoundAndWhatTheyCannot(@TempDir Path pve) throws IOException {
    Path directory = Files.createDirectory(pve.resolve(ReplicaIndex.DIRECTORY));
    Files.writeString(directory.resolve("100"), index(100, "node1", null));
    Files.writeString(directory.resolve("101"), index(101, "node1", ReplicaIndex.Kind.DAMAGED));
    Files.writeString(directory.resolve("102"), index(102, "node1", ReplicaIndex.Kind.FULL));
    Files.writeString(directory.resolve("103"), index(103, "node2", null));
    Files.writeString(directory.resolve("104"), "{");
    try (Tree tree = new Tree(pve, Tree.LIMIT)) {
      assertThat(
              new RemoteReplicaCheck(
                      tree, () -> Set.of(new NodeName("node1")), InstantSource.system())
                  .run()
                  .findings())
          .extracting(Finding::id)
          .containsExactlyInAnyOrder(
              "remote-replicas/damaged:101",
              "remote-replicas/full:102",
              "remote-replicas/offline:103",
              "remote-replicas/lost:104");
    }
  }
}
