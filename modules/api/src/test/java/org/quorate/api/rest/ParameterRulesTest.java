package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.SpecifiedDefaults;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.readback.ConfiguredNode;
import org.quorate.api.schema.Coverage;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** Parameters without effect, and parameters at their default value, in every method. */
class ParameterRulesTest {
  private static final NodeName NODE = new NodeName("node1");

  /** The parameters that are refused, by what ignoring them would endanger. */
  private static final Map<String, List<String>> DANGEROUS =
      Map.of(
          "an interface would be in another network",
          List.of("ovs_bonds", "ovs_bridge", "ovs_options", "ovs_ports", "ovs_tag"),
          "the wrong instance of a migrating VM would start or stop",
          List.of("migratedfrom", "stateuri"),
          "all disks would become read-only",
          List.of("disk"),
          "a backup would be written, and old ones pruned",
          List.of("stdout", "stop"),
          "data would be stored elsewhere, or without the requested protection",
          List.of(
              "comstar_hg",
              "comstar_tg",
              "datastore",
              "fingerprint",
              "iscsiprovider",
              "lio_tpg",
              "master-pubkey",
              "nowritecache",
              "port",
              "skip-cert-verification",
              "zfs-base-path"));

  @TempDir private static Path directory;
  private static MatrixCluster cluster;

  private final List<String> log = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    cluster = new MatrixCluster(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @Test
  void everyParameterThatClientsKnowIsDeclared() {
    assertThat(Coverage.of(cluster.methods).areas())
        .allSatisfy(area -> assertThat(area.lacking()).isEmpty());
  }

  @Test
  void aParameterWithoutEffectWarnsInATaskThatEndsOk() {
    Set<String> tried = new TreeSet<>();
    for (Method method : cluster.methods) {
      for (Parameters.Declared one : method.parameters().declared()) {
        Parameters.NoEffect rule = method.parameters().noEffect().get(one.name());
        if (rule != null) {
          String other =
              values(one.type())
                  .filter(value -> !value.equals(rule.defaultValue()))
                  .findFirst()
                  .orElseThrow();
          assertThat(send(method, one.name(), other)).as("what the handler gets").isEmpty();
          assertThat(log)
              .containsExactly(
                  "WARN: parameter '" + one.name() + "' has no effect: " + rule.reason(),
                  "TASK OK");
          for (String quiet : List.of("", rule.defaultValue())) {
            if (quiet.isEmpty() || one.type().refusal(quiet).isEmpty()) {
              send(method, one.name(), quiet);
              assertThat(log).containsExactly("TASK OK");
            }
          }
          tried.add(one.name());
        }
      }
    }
    assertThat(tried)
        .contains("with-conntrack-state", "import-working-storage", "force", "keepActive");
  }

  @Test
  void onlyADangerousParameterIsRefusedAndOnlyIfItIsSet() {
    Set<String> refused = new TreeSet<>();
    for (Method method : cluster.methods) {
      for (Parameters.Declared one : method.parameters().declared()) {
        if (one.type() instanceof Type.NotHere(Message(_, _, String reason))) {
          refused.add(one.name());
          assertThatThrownBy(() -> send(method, one.name(), "1"))
              .isInstanceOfSatisfying(
                  ApiException.class,
                  error -> assertThat(error.errors()).containsEntry(one.name(), reason));
          for (String unset : List.of("", "0", "false")) {
            assertThat(send(method, one.name(), unset)).isEmpty();
          }
        }
      }
    }
    assertThat(refused)
        .isSubsetOf(DANGEROUS.values().stream().flatMap(List::stream).toList())
        .contains("stateuri");
  }

  @Test
  void aBooleanThatIsOffNeedsNoOtherParameter() {
    int tried = 0;
    for (Method method : cluster.methods) {
      for (Parameters.Declared one : method.parameters().declared()) {
        if (one.type() instanceof Type.Bool) {
          assertThat(send(method, one.name(), "false").values()).isSubsetOf("0");
          tried++;
        }
      }
    }
    assertThat(tried).isGreaterThan(200);
    Method create = MethodTable.find(cluster.methods, Verb.POST, "/nodes/node1/qemu").method();
    assertThatThrownBy(() -> send(create, "force", "1")).isInstanceOf(ApiException.class);
  }

  @Test
  void everyDefaultOfTheSpecificationIsAccepted() throws IOException {
    SpecifiedDefaults defaults = new SpecifiedDefaults();
    List<String> refused = new ArrayList<>();
    int tried = 0;
    for (Method method : cluster.methods) {
      for (Map.Entry<String, String> one : defaults.of(method).entrySet()) {
        try {
          tried++;
          send(method, one.getKey(), one.getValue());
        } catch (ApiException error) {
          refused.add(method.verb() + " " + method.path() + " " + one + ": " + error.errors());
        }
      }
    }
    assertThat(refused).isEmpty();
    assertThat(tried).isGreaterThan(400);
  }

  @Test
  void aNewVmTakesTheParametersOfARestoreIfTheyAreHarmless() throws IOException {
    try (ConfiguredNode node = new ConfiguredNode(directory.resolve("node"))) {
      Map<String, String> given =
          Map.of("vmid", "300", "force", "0", "unique", "0", "storage", "local", "vcpus", "0");
      var unused =
          node.table.answer(Verb.POST, "/nodes/node1/qemu", given, new TasksAtOnce(NODE, log));
    }
    assertThat(log.getFirst()).startsWith("WARN: parameter 'storage' has no effect");
    assertThat(log).endsWith("TASK OK");
    assertThat(directory.resolve("node/pve/nodes/node1/qemu-server/300.conf"))
        .content()
        .doesNotContain("vcpus");
  }

  /** Some valid values of a type. */
  static Stream<String> values(Type type) {
    Stream<String> words =
        type instanceof Type.OneOf(List<String> all)
            ? all.stream()
            : Stream.of(
                "nope",
                "1",
                "0",
                "7",
                "998",
                "5900",
                "+1G",
                "scsi0",
                "rootfs",
                "nope@pve",
                "vm:999",
                "999-0",
                "/dev/nope",
                "192.0.2.1",
                "osd.1",
                "00" + ":00".repeat(31),
                "0".repeat(64),
                "0".repeat(16));
    return words.filter(value -> type.refusal(value).isEmpty());
  }

  /**
   * Sends one parameter, and the required ones, to a method whose handler only starts a task.
   *
   * @return what the handler gets of that parameter
   */
  private Map<String, String> send(Method method, String name, String value) {
    Map<String, String> seen = new HashMap<>();
    Method idle =
        new Method(
            method.verb(),
            method.path(),
            method.description(),
            method.parameters(),
            Permission.rootOnly(),
            call -> {
              call.optional(name).ifPresent(got -> seen.put(name, got));
              return call.tasks().start("test", "", call.user(), progress -> {});
            });
    // What an empty value means in a creation depends on the object's update method.
    List<Method> table = new ArrayList<>(List.of(idle));
    cluster.methods.stream()
        .filter(one ->
            one.verb() == Verb.PUT && !one.equals(method) && one.path().startsWith(method.path()))
        .forEach(table::add);
    Map<String, String> given = new HashMap<>();
    Map<String, String> variables = new HashMap<>();
    for (Parameters.Declared one : method.parameters().declared()) {
      boolean variable = method.path().contains("{" + one.name() + "}");
      if (variable || one.required()) {
        (variable ? variables : given)
            .put(
                one.name(),
                values(one.type())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no sample of " + one)));
      }
    }
    given.put(name, value);
    String path =
        new MatrixRow(method.verb(), method.path(), variables, ExpectedRule.parse("all"), true)
            .requestPath();
    log.clear();
    var unused =
        new MethodTable(List.of(() -> table))
            .answer(method.verb(), path, given, new TasksAtOnce(NODE, log));
    return seen;
  }
}
