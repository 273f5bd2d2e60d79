package org.quorate.api.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;

/** A node's task is watched and stopped by its own id, whatever the user's name contains. */
class RemoteTaskTest {
  @ParameterizedTest
  @ValueSource(strings = {"50%off@pve", "%61dmin@pve"})
  void theTaskIdIsEncodedInPaths(String user) {
    NodeName node = new NodeName("node1");
    String task = new Upid(node, 1, 1, 1, "startall", "", user).toString();
    List<String> asked = new ArrayList<>();
    RemoteTask work =
        new RemoteTask(
            request -> {
              if (request.verb() == Verb.POST) {
                return task;
              }
              asked.add(URLDecoder.decode(request.path(), StandardCharsets.UTF_8));
              return Map.of("status", "running");
            },
            Caller.LOCAL_ROOT,
            node,
            new TasksAtOnce.Lines(new ArrayList<>()));

    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> work.run("startall", Map.of()))
          .isInstanceOf(InterruptedException.class);
    } finally {
      var unused = Thread.interrupted();
    }

    String path = "/nodes/node1/tasks/" + task;
    assertThat(asked).containsExactly(path + "/status", path + "/log", path);
  }

  @Test
  void aSilentNodeIsGivenUpAfterAMinuteHoweverLongEachRequestTakes() throws Exception {
    NodeName node = new NodeName("node1");
    AtomicLong requests = new AtomicLong();
    List<String> log = new ArrayList<>();
    RemoteTask work =
        new RemoteTask(
            _ -> {
              assertThat(requests.incrementAndGet()).isLessThan(4);
              throw ApiException.failed(Message.verbatim("Connection timed out"));
            },
            Caller.LOCAL_ROOT,
            node,
            new TasksAtOnce.Lines(log));

    work.follow(
        new Upid(node, 1, 1, 1, "startall", "", "root@pam").toString(),
        () -> Duration.ofSeconds(30 * requests.get()).toNanos());

    assertThat(requests).hasValue(3);
    assertThat(log).singleElement().asString().contains("became unreachable");
  }
}
