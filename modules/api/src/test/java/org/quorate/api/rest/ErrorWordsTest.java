package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.ApiException;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.readback.ConfiguredNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** The words by which clients recognize that an object is missing, exists or is in use. */
class ErrorWordsTest {
  /** What the Terraform providers take for "gone". */
  private static final Pattern GONE =
      Pattern.compile(
          "^404 |^500 .*(does not exist|no such resource|no such ha|No such file or directory)");

  /**
   * How the answer for a missing object begins, by method; the first matching row counts. An object
   * in a path needs a row, and a row without an answer says why its methods are not called.
   */
  private static final String MISSING =
      """
      /access/tfa/.*/\\{id}                     | 500 two-factor authentication entry 'nope' does not exist
      POST /access/users/.*/token/.*            | # creates it
      /access/users/.*/token/\\{tokenid}        | 500 no such token 'anna@pve!nope'
      .*/unlock-tfa                             | # a lock can outlive its user
      /access/(users|tfa)/.*                    | 500 no such user ('nope@pve')
      DELETE /access/groups/.*                  | 500 delete group failed: group 'nope' does not exist
      /access/groups/.*                         | 500 group 'nope' does not exist
      /access/roles/.*                          | 500 role 'nope' does not exist
      /access/domains/.*/sync                   | 500 LDAP or Active Directory realm 'nope' does not exist
      /access/domains/.*                        | 500 realm 'nope' does not exist
      DELETE /pools/.*                          | 500 delete pool failed: pool 'nope' does not exist
      /pools/.*                                 | 500 pool 'nope' does not exist
      /storage/.*                               | 500 storage 'nope' does not exist
      POST /cluster/(jobs|metrics)/.*           | # creates it
      /cluster/(backup|jobs)/.*                 | 500 No such job 'nope'
      /cluster/metrics/.*                       | 500 no such metric server 'nope'
      /cluster/replication/.*                   | 500 no such replication job '999-0'
      /cluster/mapping/dir/.*                   | 500 no such dir mapping 'nope'
      /cluster/mapping/pci/.*                   | 500 no such pci mapping 'nope'
      /cluster/mapping/usb/.*                   | 500 no such usb mapping 'nope'
      /cluster/qemu/.*                          | 500 no such custom CPU model 'nope'
      /cluster/(notifications|quorate/incidents)/.* | 404
      DELETE /cluster/ha/resources/.*           | 500 cannot delete service 'vm:999'
      /cluster/ha/(resources|quorate/stop)/.*   | 500 no such resource
      /cluster/ha/rules/.*                      | 500 no such ha rule 'nope'
      /cluster/ha/groups/.*                     | 500 no such ha group 'nope'
      /cluster/ha/quorate/probes/.*             | 500
      /cluster/ha/quorate/order/.*              | 500 start order rule 'nope' does not exist
      /cluster/ha/quorate/sites/.*              | 500 site 'nope' does not exist
      /cluster/ha/quorate/fence/\\{device}      | 500 fence device 'nope' does not exist
      /cluster/acme/account/.*                  | 500 ACME account 'nope' does not exist
      /cluster/acme/plugins/.*                  | 500 ACME plugin 'nope' does not exist
      .*/remote-peer/.*                         | # only another cluster calls it
      POST /cluster/remotes/.*/token            | # creates it
      /cluster/remotes/.*                       | 500 remote 'nope' does not exist
      DELETE /cluster/remote-replication/.*     | # needs a running cluster
      /cluster/remote-replication/jobs/.*       | 500 no such replication job 'nope'
      /cluster/recovery-plans/.*                | 500 recovery plan 'nope' does not exist
      /cluster/validation/.*                    | # declares it
      /cluster/remote-guests/.*                 | # needs a running cluster
      .*/remote-replicas/.*/(instantiate|result) | # reports it in its task
      .*/remote-replicas/.*                     | 500 the replica of guest 999 does not exist
      /nodes/.*/remote-replication/.*/sync      | 500 VM 999 does not exist
      /nodes/.*/remote-replication/.*           | # the record of a sync outlives its guest
      /nodes/.*/quorate/recovery/.*             | # only a plan's run calls it
      .*/sdn(/.*)?                              | # see EmptyAnswersTest
      .*/firewall/.*                            | # see FileMethodsTest
      /cluster/(ha/quorate|config|quorate|template-mirrors)/.* | # needs a running cluster
      .*/(ceph|disks|hardware|services)/.*      | # asks the host's programs
      PUT /nodes/.*/network/.*                  | # creates it
      /nodes/.*/network/.*                      | 500 interface does not exist
      /nodes/.*/tasks/.*                        | 500 no such task
      /nodes/.*/replication/.*                  | # only the jobs of this node
      .*/rrddata                                | # the history outlives its object
      /nodes/.*/storage/.*/status               | 500 No such storage 'nope'
      (GET|DELETE) /nodes/.*/content/\\{volume} | 500 volume 'local:999/vm-999-disk-0.raw' does not exist
      (GET|DELETE) /nodes/.*/storage/.*/(content|identity|prunebackups) | 500 storage 'nope' does not exist
      /nodes/.*/storage/.*                      | # reports its parameters first, or in its task
      .*/\\{vmid}/(incoming|quorate|agent$|vncwebsocket|spiceproxy).* | # no configuration is read
      GET .*/snapshot/\\{snapname}/config       | 500 snapshot 'nope' does not exist
      .*/snapshot/\\{snapname}.*                | # reports it in its task
      /nodes/.*/qemu/.*                         | 500 VM 999 does not exist
      /nodes/.*/lxc/.*                          | 500 CT 999 does not exist
      """;

  @TempDir private static Path daemonFiles;
  private static MatrixCluster daemon;

  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    daemon = new MatrixCluster(daemonFiles);
  }

  @AfterAll
  static void stop() throws IOException {
    daemon.close();
  }

  @Test
  void everyMethodReportsAMissingObjectInTheWordsOfItsKind() throws IOException {
    Map<String, String> rows = new LinkedHashMap<>();
    MISSING
        .lines()
        .map(line -> line.split(" \\| ", 2))
        .forEach(row -> rows.put(row[0].strip(), row[1]));
    Set<String> used = new HashSet<>();
    List<String> wrong = new ArrayList<>();
    try (ConfiguredNode node = new ConfiguredNode(directory)) {
      // The daemon cannot edit files without quorate-clusterfs, so the node's methods replace its
      // own.
      Map<String, Method> methods = new HashMap<>();
      daemon.methods.forEach(one -> methods.put(one.verb() + " " + one.path(), one));
      node.table.methods().stream()
          .filter(one -> !isIndex(one))
          .forEach(one -> methods.put(one.verb() + " " + one.path(), one));
      MethodTable table = new MethodTable(List.of(() -> List.copyOf(methods.values())));
      methods.forEach((name, method) -> {
        if (!method.path().replace("{node}", "").contains("{")
            || isIndex(method)
            || method.permission() instanceof Permission.NodesOnly) {
          return;
        }
        Optional<String> row =
            rows.keySet().stream().filter(one -> name.matches("(\\w+ )?" + one)).findFirst();
        String expected = row.map(rows::get).orElse("a row in the table");
        row.ifPresent(used::add);
        if (expected.startsWith("#")) {
          return;
        }
        String answer =
            row.isEmpty() ? "" : answer(table, method.verb(), missing(method), samples(method));
        // The samples need not make a valid change.
        boolean invalid =
            answer.startsWith("400 ") && (method.verb() == Verb.POST || method.verb() == Verb.PUT);
        if (!invalid && !(answer.startsWith(expected) && GONE.matcher(answer).find())) {
          wrong.add(name + ": '" + answer + "' instead of '" + expected + "'\n");
        }
      });
    }
    assertThat(wrong).isEmpty();
    assertThat(used).containsAll(rows.keySet());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          /access/users                     | userid=ben@pve                  | user 'ben@pve' already exists
          /access/users/anna@pve/token/ci   | comment=a                       | token 'ci' of anna@pve already exists
          /access/groups                    | groupid=ops                     | group 'ops' already exists
          /access/roles                     | roleid=watcher                  | role 'watcher' already exists
          /pools                            | poolid=shop                     | pool 'shop' already exists
          /nodes/node1/qemu                 | vmid=300                        | VM 300 already exists
          /cluster/backup                   | id=night schedule=daily all=1   | Job 'night' already exists
          /cluster/replication              | id=100-0 type=local target=node2 | replication job '100-0' already exists
          /cluster/ha/resources             | sid=vm:100                      | resource 'vm:100' already exists
          /cluster/ha/groups                | group=first nodes=node1         | HA group 'first' already exists
          /cluster/ha/quorate/sites         | site=east nodes=node1           | site 'east' already exists
          /cluster/mapping/dir              | id=media map=node=node1,path=/srv | dir mapping 'media' already exists
          /cluster/metrics/server/one       | type=graphite server=127.0.0.1 port=2003 | metric server 'one' already exists
          /storage                          | storage=more type=zfspool pool=more disable=1 | storage ID 'more' already defined
          """)
  void aSecondCreationSaysThatTheObjectExists(String path, String parameters, String words)
      throws IOException {
    Map<String, String> given = new HashMap<>();
    List.of(parameters.split(" ", -1))
        .forEach(one -> given.put(one.split("=", 2)[0], one.split("=", 2)[1]));
    try (ConfiguredNode node = new ConfiguredNode(directory)) {
      assertThat(answer(node.table, Verb.POST, path, given)).isEqualTo("200");
      assertThat(answer(node.table, Verb.POST, path, given))
          .startsWith("500 " + words)
          .doesNotContainPattern(GONE);
    }
  }

  @Test
  void anObjectThatIsInUseOrUnusableIsNotGone() throws IOException {
    try (ConfiguredNode node = new ConfiguredNode(directory)) {
      assertThat(answer(node.table, Verb.PUT, "/pools/web", Map.of("vms", "100"))).isEqualTo("200");
      assertThat(answer(node.table, Verb.DELETE, "/pools/web", Map.of()))
          .startsWith("500 delete pool failed: pool 'web' is not empty");

      node.write(
          "pve/storage.cfg",
          "dir: away\n\tpath %s/away\n\tis_mountpoint 1\n\tcontent iso\n\ndir: broken\n"
              .formatted(directory));
      for (String path :
          List.of(
              "/nodes/node1/storage/away/content",
              "/nodes/node1/storage/away/content/away:iso%2Fa.iso",
              "/storage/broken",
              "/nodes/node1/storage/broken/status")) {
        assertThat(answer(node.table, Verb.GET, path, Map.of()))
            .as(path)
            .isNotEqualTo("200")
            .doesNotContainPattern(GONE);
      }
    }
  }

  /** The daemon finds no socket of quorate-clusterfs. */
  @Test
  void anObjectIsNotGoneBecauseASocketIs() {
    MethodTable table = new MethodTable(List.of(() -> daemon.methods));
    for (String path : List.of("/access/users/anna@pve", "/access/groups/staff", "/pools/shop")) {
      assertThat(answer(table, Verb.DELETE, path, Map.of()))
          .contains("quorate-clusterfs", "ENOENT")
          .doesNotContainPattern(GONE);
    }
  }

  @Test
  void onlyAnErrorAboutTheNamedObjectMeansGone() {
    String agent = "QEMU guest agent is not running: No such file or directory";
    for (Verb verb : Verb.values()) {
      assertThat(failing(verb, ApiException.failed(Message.verbatim(agent))))
          .startsWith("500 QEMU guest agent is not running")
          .doesNotContainPattern(GONE);
      assertThat(failing(verb, new IOException("/a: No such file or directory")))
          .doesNotContainPattern(GONE);
      assertThat(failing(verb, new InvalidInput("pool '7' does not exist: see")))
          .containsPattern(GONE);
      assertThat(failing(verb, new InvalidInput("osd.7 does not exist"))).containsPattern(GONE);
      assertThat(failing(verb, new InvalidInput("pool '77' does not exist"))).startsWith("400 ");
    }
    for (Verb verb : List.of(Verb.GET, Verb.DELETE)) {
      assertThat(failing(verb, new Refused("'/mnt' does not exist")))
          .isEqualTo("500 '/mnt' is missing");
    }
  }

  private static String failing(Verb verb, Exception failure) {
    Handler handler =
        call -> {
          throw failure;
        };
    Method method =
        new Method(
            verb, "/things/{id}", "Fails.", Parameters.none(), Permission.rootOnly(), handler);
    return answer(new MethodTable(List.of(() -> List.of(method))), verb, "/things/7", Map.of());
  }

  private static boolean isIndex(Method method) {
    return method.description().equals("Directory index.");
  }

  /** The path of a missing object; the objects above it exist. */
  private static String missing(Method method) {
    return method
        .path()
        .replace("{node}", "node1")
        .replaceFirst("\\{userid}(?=.*\\{)", "anna@pve")
        .replaceFirst("qemu/\\{vmid}(?=.*\\{snapname)", "qemu/100")
        .replaceFirst("lxc/\\{vmid}(?=.*\\{snapname)", "lxc/200")
        .replace("{storage}/content/{volume}", "local/content/local:999%2Fvm-999-disk-0.raw")
        .replace("{userid}", "nope@pve")
        .replace("{vmid}", "999")
        .replace("{sid}", "vm:999")
        .replace("replication/{id}", "replication/999-0")
        .replace("{upid}", "UPID:node1:00000001:00000001:00000001:qmstart:100:anna@pve:")
        .replaceAll("\\{[^}]*}", "nope");
  }

  private static Map<String, String> samples(Method method) {
    Map<String, String> given = new HashMap<>();
    for (Parameters.Declared one : method.parameters().declared()) {
      if (one.required() && !method.path().contains("{" + one.name() + "}")) {
        given.put(one.name(), ParameterRulesTest.values(one.type()).findFirst().orElseThrow());
      }
    }
    return given;
  }

  private static String answer(
      MethodTable table, Verb verb, String path, Map<String, String> given) {
    try {
      var unused =
          table.answer(
              verb, path, given, new TasksAtOnce(new NodeName("node1"), new ArrayList<>()));
      return "200";
    } catch (ApiException error) {
      return error.status() + " " + error.sentence();
    }
  }
}
