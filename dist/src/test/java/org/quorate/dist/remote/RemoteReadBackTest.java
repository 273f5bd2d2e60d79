package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.remote.pairing.RemoteOption;
import org.quorate.remote.pairing.RemoteOptions;
import org.quorate.remote.plan.PlanDefinition;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/** What is written to an object that needs a remote comes back, and an empty value clears it. */
@Tag(Suite.GUESTS)
class RemoteReadBackTest {
  /** Has what the file formats must encode, and text that looks encoded. */
  private static final String COMMENT = "comment=Zürich: 100% of a%20b, %3A #1";

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final Site east = SHARED.clusters().east();

  @BeforeAll
  static void guestsAndPools() throws IOException {
    east.run("pveum pool add web");
    east.run("pveum pool add idle");
    east.run("qm create 100 --memory 16 --pool web");
    east.run("pveum pool list"); // the daemon caches user.cfg
    east.run("qm create 101 --memory 16 --pool web");
    east.run("qm create 102 --memory 16");
  }

  @Test
  void aRemote() throws IOException {
    Map<String, String> fields =
        fields(
            COMMENT,
            "storage-map=local:local",
            "bridge-map=vmbr1:vmbr0",
            "id-map=+5000",
            "pool=web",
            "ids=5000-5999,7000",
            "if-unreachable=wait",
            "unreachable-delay=20",
            "history-storage=local",
            "replica-keep=keep-last=3",
            "replica-max-size=500G",
            "replica-max-points=50",
            "replica-reserve=7",
            "network-checks=1");
    assertThat(RemoteOptions.ALL)
        .map(RemoteOption::key)
        .filteredOn(key -> !fields.containsKey(key))
        .containsExactly(RemoteOptions.ADDRESSES);
    writeAndClear("/cluster/remotes/west", "/options", fields);

    for (String bridge : List.of("", "vmbr0")) {
      call("PUT", "/cluster/remotes/west", Map.of("bridge", bridge));
      assertThat(shown("/cluster/remotes/west", "/grants/bridges/0")).isEqualTo(bridge);
    }

    JsonNode before = call("GET", "/cluster/remotes/west", Map.of());
    assertThat(
            east.call("PUT", "/cluster/remotes/west", fields("addresses=")).path("status").asInt())
        .isNotEqualTo(200);
    assertThat(call("GET", "/cluster/remotes/west", Map.of())).isEqualTo(before);
  }

  @Test
  void aJob() throws IOException {
    call(
        "POST",
        "/cluster/remote-replication",
        fields(
            "job=j1",
            "remote=west",
            "pool=idle",
            "guests=",
            "schedule=",
            "rate=",
            "disable=",
            "comment="));
    writeAndClear(
        "/cluster/remote-replication/jobs/j1",
        "",
        fields(COMMENT, "schedule=*/5", "rate=1.5", "disable=1"));
    call("PUT", "/cluster/remote-replication/jobs/j1", fields("guests=102", "pool=", "disable=1"));
    assertThat(shown("/cluster/remote-replication", "/0/guests")).isEqualTo("102");
    assertThat(shown("/cluster/remote-replication", "/0/pool")).isEmpty();
  }

  @Test
  void aPlan() throws IOException {
    Map<String, String> fields =
        fields(
            COMMENT,
            "guests=100,101",
            "order=101 after 100",
            "ready=100=delay:5",
            "timeout=20",
            "bridge-map=vmbr0",
            "test-schedule=sat 03:00");
    assertThat(PlanDefinition.OPTIONS)
        .filteredOn(key -> !fields.containsKey(key))
        .containsExactly("pool");
    Map<String, String> creation = new HashMap<>(fields("plan=shop", "remote=west", "pool=web"));
    fields.keySet().forEach(field -> creation.put(field, ""));
    call("POST", "/cluster/recovery-plans", creation);
    writeAndClear("/cluster/recovery-plans/shop", "/options", fields);
  }

  @Test
  void recoveryTargets() throws IOException {
    call("PUT", "/cluster/protection", fields("vmid=100", "rto=2m", "rpo=1h"));
    assertThat(hostTarget()).hasToString("{\"rto\":120,\"rpo\":3600}");
    call("PUT", "/cluster/protection", fields("vmid=100", "rto="));
    assertThat(hostTarget()).hasToString("{\"rpo\":3600}");
  }

  private static JsonNode hostTarget() throws IOException {
    return call("GET", "/cluster/protection", fields("vmid=100")).at("/0/losses/0/target");
  }

  /**
   * @param pointer to the object with the fields, in the answer
   */
  private static void writeAndClear(String path, String pointer, Map<String, String> fields)
      throws IOException {
    SoftAssertions all = new SoftAssertions();
    for (String field : fields.keySet()) {
      String before = shown(path, pointer + "/" + field);
      call("PUT", path, Map.of(field, fields.get(field)));
      all.assertThat(shown(path, pointer + "/" + field)).as(field).isEqualTo(fields.get(field));
      call("PUT", path, Map.of(field, ""));
      all.assertThat(shown(path, pointer + "/" + field)).as("cleared %s", field).isEqualTo(before);
      call("PUT", path, Map.of(field, "")); // clients send it with every update
    }
    all.assertAll();
  }

  private static String shown(String path, String pointer) throws IOException {
    return call("GET", path, Map.of()).at(pointer).asString("");
  }

  private static JsonNode call(String verb, String path, Map<String, String> parameters)
      throws IOException {
    JsonNode answer = east.call(verb, path, parameters);
    assertThat(answer.path("status").asInt())
        .as("%s %s %s: %s", verb, path, parameters, answer)
        .isEqualTo(200);
    return answer.path("data");
  }

  private static Map<String, String> fields(String... pairs) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String pair : pairs) {
      fields.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
    }
    return fields;
  }
}
