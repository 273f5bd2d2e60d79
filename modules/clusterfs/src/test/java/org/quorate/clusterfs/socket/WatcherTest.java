package org.quorate.clusterfs.socket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.Lines;
import org.quorate.model.InvalidInput;

class WatcherTest {
  private static Predicate<String> urgent(String json) {
    return UrgentPaths.of(Lines.parse(json.getBytes(UTF_8)).path("urgent"), "node1");
  }

  @Test
  void patternsSelectTheUrgentPaths() {
    Predicate<String> urgent = urgent("{\"urgent\":[\"ha/*\",\"local/*.conf\",\"user.cfg\"]}");
    assertThat(List.of("", "ha/ledger/a.json", "nodes/node1/lxc/100.conf", "user.cfg"))
        .allMatch(urgent);
    assertThat(List.of("ha/x.tmp.12", "nodes/node10/lxc/100.conf", "user.cfg.old", "priv/lock/x"))
        .noneMatch(urgent);
    assertThat(urgent("{}")).accepts("priv/lock/x");
    for (String bad : List.of("\"ha/*\"", "[1]", "[\"*/*\"]")) {
      assertThatThrownBy(() -> urgent("{\"urgent\":" + bad + "}")).isInstanceOf(InvalidInput.class);
    }
  }

  @Test
  void otherChangesAreMergedAndWrittenTogetherWithTheNextUrgentOne(@TempDir Path dir)
      throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(dir.resolve("socket"));
    try (ServerSocketChannel server =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        SocketChannel client = SocketChannel.open(address)) {
      Watcher watcher = new Watcher(server.accept(), "now"::equals, Duration.ofDays(1));
      Thread writer = Thread.ofPlatform().start(watcher);
      try {
        for (int version = 1; version <= 10_000; version++) {
          assertThat(watcher.changed(version % 2 == 0 ? "a" : "b", version)).isTrue();
        }
        assertThat(watcher.changed("now", 10_001)).isTrue();
        ByteBuffer first = ByteBuffer.allocate(4096);
        client.read(first);
        assertThat(UTF_8.decode(first.flip()).toString().lines())
            .map(line -> Lines.parse(line.getBytes(UTF_8)))
            .map(line ->
                new ClusterEvent.Changed(
                    line.path("path").asString(), line.path("version").asLong()))
            .containsExactly(
                new ClusterEvent.Changed("b", 9_999),
                new ClusterEvent.Changed("a", 10_000),
                new ClusterEvent.Changed("now", 10_001));
      } finally {
        writer.interrupt();
      }
    }
  }
}
