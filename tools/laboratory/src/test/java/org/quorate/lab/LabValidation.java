package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code quorate validate} in a lab, and reads its results. */
record LabValidation(JsonNode status) {

  /** Also checks the exit code, and that the run has left nothing. */
  static LabValidation run(TestLab lab, LabNode node, String options) {
    String before = traces(lab);
    Command.Finished run =
        lab.shell
            .command(node, "bash", "-c", "quorate validate --output-format json " + options)
            .within(Duration.ofMinutes(10))
            .run();
    lab.progress.say(run.err());
    assertThat(run.code()).as(run.err()).isIn(0, 1);
    LabValidation validation = new LabValidation(JsonMapper.shared().readTree(run.out()));
    assertThat(run.code()).isEqualTo(validation.lines("failed").isEmpty() ? 0 : 1);
    awaitTraces(lab, before);
    return validation;
  }

  /** All that a run could leave on the nodes; a node that is down adds nothing. */
  static String traces(TestLab lab) {
    String script =
        """
        ls /sys/class/net; ls /run/quorate/validation
        find /etc/pve/ /mnt/ /var/lib/vz /var/lib/nas -regextype egrep -regex '.*[^0-9]99[0-9]{7}([^0-9].*)?'
        grep -rlE '\\b99[0-9]{7}\\b' /etc/pve/ha/resources.cfg /etc/pve/priv/health/backups-*
        pgrep -c -f '^[^ ]*qemu-system.*quorate-validate'
        """;
    return lab.plan.nodes().stream()
        .filter(node ->
            lab.hosts().get(lab.plan.nodes().indexOf(node)).filter(ProcessId::alive).isPresent())
        .map(node -> lab.shell.command(node, "bash", "-c", script).run().out())
        .collect(Collectors.joining());
  }

  static void awaitTraces(TestLab lab, String expected) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(traces(lab)).isEqualTo(expected));
  }

  /** As {@code network management [node3]: …}. */
  List<String> lines(String outcome) {
    return status
        .path("results")
        .valueStream()
        .filter(result -> result.path("outcome").asString().equals(outcome))
        .map(result ->
            "%s %s %s: %s"
                .formatted(
                    result.path("check").asString(),
                    result.path("subject").asString(),
                    result.path("nodes").valueStream().map(JsonNode::asString).toList(),
                    result.path("detail").asString()))
        .toList();
  }

  /** Each pattern must be found in a failure of its own, and there must be no other. */
  void assertFailures(String... patterns) {
    List<String> failures = lines("failed");
    for (String pattern : patterns) {
      assertThat(failures).as(pattern).anyMatch(Pattern.compile(pattern).asPredicate());
    }
    assertThat(failures)
        .allMatch(line ->
            Stream.of(patterns).anyMatch(pattern -> Pattern.compile(pattern).matcher(line).find()));
  }

  void assertPassed(String... beginnings) {
    for (String beginning : beginnings) {
      assertThat(lines("passed")).as(beginning).anyMatch(line -> line.startsWith(beginning));
    }
  }
}
