package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;

/** Tests which methods {@code pvesr} calls, and how it prints the responses. */
class PvesrTest {
  private static final String JOBS = "/cluster/replication";
  private static final List<Method> TABLE =
      List.of(
          method(Verb.GET, JOBS, Parameters.none()),
          method(
              Verb.POST,
              JOBS,
              Parameters.builder()
                  .required("id", Type.STRING, "Its name")
                  .required("type", Type.STRING, "Within the cluster")
                  .required("target", Type.NODE, "Where to")
                  .optional("rate", Type.NUMBER, "MB/s")
                  .build()),
          method(
              Verb.PUT,
              JOBS + "/{id}",
              Parameters.builder().optional("disable", Type.BOOLEAN, "Rest").build()),
          method(Verb.GET, "/nodes/{node}/replication", Parameters.none()));

  private static Method method(Verb verb, String path, Parameters parameters) {
    return new Method(
        verb, path, "Does it.", parameters, Permission.rootOnly(), Target.ANY_NODE, call -> null);
  }

  private static Terminal terminal(Object answer) {
    return new Terminal(TABLE, (verb, path, parameters) -> answer);
  }

  @Test
  void listAndStatusHaveTheColumnsThatScriptsCut() {
    Map<String, Object> job =
        Map.of("id", "100-0", "type", "local", "target", "node2", "rate", 2.5, "fail_count", 0);
    Terminal list = terminal(List.of(job));
    assertThat(list.run("pvesr", "list")).isZero();
    assertThat(list.shown().lines().skip(1))
        .containsExactly(
            "100-0                local/node2                      */15       2.5        yes");
    Terminal status = terminal(List.of(job));
    assertThat(status.run("pvesr", "status")).isZero();
    assertThat(status.shown())
        .startsWith("JobID      Enabled    Target ")
        .contains("100-0      Yes        local/node2")
        .contains("pending")
        .endsWith("0 no replica yet\n");
    Map<String, Object> synced = new TreeMap<>(job);
    synced.put("last_sync", 1_766_520_000L);
    Terminal later = terminal(List.of(synced));
    assertThat(later.run("pvesr", "status")).isZero();
    assertThat(later.shown()).endsWith("0 OK\n");
  }

  @Test
  void aJobIsMadeAndRests() {
    List<String> called = new ArrayList<>();
    Terminal terminal =
        new Terminal(
            TABLE,
            (verb, path, parameters) -> {
              called.add(verb + " " + path + " " + new TreeMap<>(parameters));
              return verb == Verb.GET
                  ? Map.of("source", "node3", "freeze-warning", "it freezes")
                  : Map.of();
            });
    assertThat(terminal.run("pvesr", "create-local-job", "100-0", "node2", "--rate", "50"))
        .isZero();
    assertThat(terminal.complained()).isEqualTo("warning: it freezes\n");
    assertThat(terminal.run("pvesr", "disable", "100-0")).isZero();
    assertThat(called)
        .containsExactly(
            "POST /cluster/replication {id=100-0, rate=50, target=node2, type=local}",
            "GET /cluster/replication/100-0 {}",
            "GET /nodes/node3/replication/100-0/status {}",
            "PUT /cluster/replication/100-0 {disable=1}");
  }

  @Test
  void noNodeIsAskedAboutAJobWithoutASource() {
    List<String> called = new ArrayList<>();
    Terminal terminal =
        new Terminal(
            TABLE,
            (_, path, _) -> {
              called.add(path);
              return Map.of();
            });
    assertThat(terminal.run("pvesr", "create-local-job", "100-0", "node2")).isZero();
    assertThat(called).containsExactly(JOBS, JOBS + "/100-0");
  }
}
