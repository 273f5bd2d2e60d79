package org.quorate.api.lxcnodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.VmId;

/** How the source of a migration reads the target's responses. */
class RemoteContainerTargetTest {
  private static final VmId CT = new VmId(200);
  private static final NodeName NODE2 = new NodeName("node2");
  private static final Migration MIGRATION =
      new Migration(CT, MigrationId.of(7), new NodeName("node1"));
  private static final Upid TASK = new Upid(NODE2, 1, 1, 1, "vzstart", "200", "root@pam");

  private final List<String> paths = new ArrayList<>();

  /** A node that gives these responses in turn, and throws those that are errors. */
  private RemoteContainerTarget answering(Object... answers) {
    Iterator<Object> next = List.of(answers).iterator();
    return new RemoteContainerTarget(
        NODE2,
        (node, request) -> {
          paths.add(request.path());
          Object answer = next.next();
          if (answer instanceof ApiException failed) {
            throw failed;
          }
          return answer;
        });
  }

  private static Map<String, String> ended(String result) {
    return Map.of("status", "stopped", "exitstatus", result);
  }

  @Test
  void aStartWaitsForTheFileAndThenForItsTask() throws Exception {
    answering(
            ApiException.failed(Message.verbatim("CT 200 is on node 'node1'")),
            TASK.toString(),
            Map.of("status", "running"),
            ended("OK"))
        .start(CT);

    String start = "/nodes/node2/lxc/200/status/start";
    String status = "/nodes/node2/tasks/" + Upid.pathSegment(TASK.toString()) + "/status";
    assertThat(paths).containsExactly(start, start, status, status);
  }

  @Test
  void aFailedStartGivesItsReason() {
    assertThatThrownBy(() -> answering(TASK.toString(), ended("no such bridge")).start(CT))
        .hasMessage("no such bridge");
  }

  @Test
  void aStartWithAnUnknownOutcomeIsNotRepeated() {
    assertThatThrownBy(() -> answering(new ApiException(596, Message.verbatim("reset"))).start(CT))
        .isInstanceOf(IOException.class);
    assertThat(paths).hasSize(1);
  }

  @Test
  void anEarlierReleaseIsNamedAsTheObstacle() {
    assertThatThrownBy(() ->
            answering(new ApiException(501, Message.verbatim("no such method"))).obstacles(CT))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("upgrade that node");
  }

  @Test
  void anUnknownResponseIsNeverSuccess() throws Exception {
    assertThat(answering(Map.of()).arrive(MIGRATION)).isFalse();
    assertThatThrownBy(() -> answering(Map.of()).obstacles(CT)).isInstanceOf(IOException.class);
    assertThat(
            answering(
                    Map.of("obstacles", List.of(Map.of("kind", "new", "name", "x", "text", "why"))))
                .obstacles(CT))
        .extracting(StartObstacle::text)
        .containsExactly("why");
  }
}
