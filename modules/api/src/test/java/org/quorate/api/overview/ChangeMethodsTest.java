package org.quorate.api.overview;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Verb;
import org.quorate.cluster.status.ChangeCounter;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A waiting client is notified of a change immediately, even of one that happened between two
 * requests.
 */
class ChangeMethodsTest {
  private static final ClusterEvent NEWS =
      new ClusterEvent.Changed("nodes/a/qemu-server/1.conf", 2);

  private final ChangeCounter changes = new ChangeCounter(5);
  private volatile ClusterInfo info = info(true, true);
  private final MethodTable table =
      new MethodTable(List.of(new ChangeMethods(changes, () -> info)));

  private static ClusterInfo info(boolean clustered, boolean quorate) {
    return new ClusterInfo(
        new NodeName("a"), 1, clustered, quorate, true, false, "demo", 1, 3, List.of());
  }

  private static Map<String, Object> answer(long after, int quorate) {
    return Map.of("after", after, "node", "a", "quorate", quorate);
  }

  private Object ask(String after) {
    return table.answer(
        Verb.GET,
        "/cluster/quorate/changes",
        after.isEmpty() ? Map.of() : Map.of("after", after),
        (type, id, user, body) -> {
          throw ApiException.failed(Message.verbatim("no tasks here"));
        });
  }

  @Test
  void anAnswerComesWithTheNextChange() throws Exception {
    assertThat(ask("")).isEqualTo(answer(5, 1));
    CompletableFuture<Object> waiting = CompletableFuture.supplyAsync(() -> ask("5"));
    changes.see(new ClusterEvent.Changed("priv/lock/ha_agent_a_lock", 1));
    changes.see(NEWS);
    assertThat(waiting.get(15, TimeUnit.SECONDS)).isEqualTo(answer(6, 1));
    changes.see(NEWS);
    assertThat(ask("6")).isEqualTo(answer(7, 1));
  }

  @Test
  void theAnswerTellsTheQuorumAfterTheChange() throws Exception {
    CompletableFuture<Object> waiting = CompletableFuture.supplyAsync(() -> ask("5"));
    info = info(true, false);
    changes.see(NEWS);
    assertThat(waiting.get(15, TimeUnit.SECONDS)).isEqualTo(answer(6, 0));
    info = info(false, false);
    assertThat(ask("")).as("a standalone node needs no quorum").isEqualTo(answer(6, 1));
  }
}
