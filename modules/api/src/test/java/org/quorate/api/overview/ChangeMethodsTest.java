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

/**
 * A waiting client is notified of a change immediately, even of one that happened between two
 * requests.
 */
class ChangeMethodsTest {
  private static final ClusterEvent NEWS =
      new ClusterEvent.Changed("nodes/a/qemu-server/1.conf", 2);

  private final ChangeCounter changes = new ChangeCounter(5);
  private final MethodTable table = new MethodTable(List.of(new ChangeMethods(changes)));

  private Object ask(String after) {
    return table.answer(
        Verb.GET,
        "/cluster/quorate/changes",
        after.isEmpty() ? Map.of() : Map.of("after", after),
        (type, id, user, body) -> {
          throw ApiException.failed("no tasks here");
        });
  }

  @Test
  void anAnswerComesWithTheNextChange() throws Exception {
    assertThat(ask("")).isEqualTo(Map.of("after", 5L));
    CompletableFuture<Object> waiting = CompletableFuture.supplyAsync(() -> ask("5"));
    changes.see(new ClusterEvent.Changed("priv/lock/ha_agent_a_lock", 1));
    changes.see(NEWS);
    assertThat(waiting.get(15, TimeUnit.SECONDS)).isEqualTo(Map.of("after", 6L));
    changes.see(NEWS);
    assertThat(ask("6")).isEqualTo(Map.of("after", 7L));
  }
}
