package org.quorate.vm.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentOperationsTest {
  private final Map<String, Map<String, ?>> sent = new LinkedHashMap<>();

  /** An agent that fails every command for which it has no answer. */
  private AgentOperations agent(Map<String, Object> answers) {
    return new AgentOperations((command, arguments) -> {
      sent.put(command, arguments);
      return Optional.ofNullable(answers.get(command))
          .orElseThrow(() -> new IOException("no answer"));
    });
  }

  @Test
  void inputIsEncodedAndOutputIsDecoded() throws Exception {
    AgentOperations agent =
        agent(
            Map.of(
                "guest-exec",
                Map.of("pid", 7),
                "guest-exec-status",
                Map.of("exited", true, "out-data", "aGk=")));

    assertThat(agent.exec(List.of("cat", "-"), Optional.of("hi"))).isEqualTo(Map.of("pid", 7));
    assertThat(sent)
        .containsEntry(
            "guest-exec",
            Map.of(
                "path", "cat", "arg", List.of("-"), "capture-output", true, "input-data", "aGk="));
    assertThat(agent.execStatus(7)).isEqualTo(Map.of("exited", true, "out-data", "hi"));
  }

  @Test
  void aPartialReadIsMarkedAsTruncated() throws Exception {
    AgentOperations agent =
        agent(
            Map.of(
                "guest-file-open",
                3,
                "guest-file-seek",
                Map.of(),
                "guest-file-read",
                Map.of("buf-b64", "aGk=", "count", 2, "eof", false),
                "guest-file-close",
                Map.of()));

    AgentOperations.FilePart part = agent.readFile("/etc/motd", 5, 2).orElseThrow();

    assertThat(part.text()).isEqualTo("hi");
    assertThat(part.truncated()).isTrue();
    assertThat(sent.keySet())
        .containsExactly(
            "guest-file-open", "guest-file-seek", "guest-file-read", "guest-file-close");
  }

  @Test
  void theFileIsClosedAfterAFailedWrite() {
    AgentOperations agent = agent(Map.of("guest-file-open", 3, "guest-file-close", Map.of()));

    assertThatThrownBy(() -> agent.writeFile("/etc/motd", "aGk=")).isInstanceOf(IOException.class);
    assertThat(sent).containsEntry("guest-file-close", Map.of("handle", 3));
  }
}
