package org.quorate.api.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.ChangeAttributor;
import org.quorate.api.Dispatcher;
import org.quorate.api.MethodTable;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Page;
import org.quorate.api.Request;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.storage.StorageMethods;
import org.quorate.ceph.CephFile;
import org.quorate.ceph.CephNode;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.checks.CephCheck;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;

/**
 * Storages are added and removed with a file system of the nodes' own Ceph, which answers like Ceph
 * 16.
 */
class CephStoragesTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final String FILE_SYSTEM = "/nodes/node1/ceph/fs/shared";

  @TempDir Path pve;
  private final List<String> log = new ArrayList<>();
  private final List<String> flags = new ArrayList<>();
  private MethodTable table;
  private CephNode place;
  private String status = "{}";

  @BeforeEach
  void aCephWithAnIdleMetadataServer() throws IOException {
    Files.createDirectories(pve.resolve("priv"));
    Files.writeString(pve.resolve("priv/ceph.client.admin.keyring"), "key\n");
    Files.writeString(pve.resolve("ceph.conf"), "[global]\n\tfsid = 1\n");
    Tree tree = new Tree(pve, Tree.LIMIT);
    FileLock lock = (file, edit) -> edit.call();
    place = new CephNode(NODE, pve, pve, new CephFile(tree, lock), this::answer);
    table =
        new MethodTable(List.of(new CephMethods(place, StorageMethods.storageFile(tree, lock))));
  }

  private String answer(List<String> argv) {
    String line = String.join(" ", argv);
    if (line.contains(" osd set ") || line.contains(" osd unset ")) {
      flags.add(line.replaceFirst(".* osd ", ""));
    }
    if (line.endsWith(" status --format json")) {
      return status;
    }
    if (line.contains("osd dump")) {
      return "{\"flags\":\"noout,sortbitwise\"}";
    }
    if (line.contains("config dump")) {
      return "[{\"section\":\"osd\",\"name\":\"osd_max_backfills\",\"value\":\"2\"}]";
    }
    if (line.startsWith("lvs ")) {
      return """
      {"report":[{"lv":[{"lv_name":"root","lv_tags":""},{"lv_name":"osd-block-1","lv_size":"4096",
       "lv_tags":"ceph.osd_id=3,ceph.type=block"}]}]}
      """;
    }
    if (line.contains("print-key")) {
      return "AQBsecret==";
    }
    if (line.contains("fs dump")) {
      return "{\"standbys\":[{\"name\":\"node1\"}]}";
    }
    if (line.contains("fs ls")) {
      return "[{\"name\":\"shared\",\"metadata_pool\":\"shared_metadata\"}]";
    }
    return line.contains("osd tree")
        ? """
        {"nodes":[{"id":-3,"name":"node1","type":"host","children":[0]},
         {"id":0,"type":"osd","status":"up","reweight":1},
         {"id":-5,"name":"node2","type":"host","children":[1]},
         {"id":1,"type":"osd","status":"up","reweight":1}]}
        """
        : "[]";
  }

  @Test
  void aStoragesKeyGoesWithIt() {
    Path key = pve.resolve("priv/ceph/shared.secret");
    var made = table.answer(Verb.POST, FILE_SYSTEM, Map.of("add-storage", "1"), tasks());
    assertThat(log).endsWith("added storage 'shared'", "TASK OK");
    assertThat(key).hasContent("AQBsecret==");
    assertThat(pve.resolve("storage.cfg")).content().contains("cephfs: shared");
    var removed = table.answer(Verb.DELETE, FILE_SYSTEM, Map.of("remove-storages", "1"), tasks());
    assertThat(log).endsWith("removed storage 'shared'", "TASK OK");
    assertThat(pve.resolve("storage.cfg")).content().doesNotContain("shared");
    assertThat(key).doesNotExist();
  }

  @Test
  void onlyFlagsThatAreNotAsWantedChange() {
    String path = "/cluster/ceph/flags";
    Map<String, String> wanted = Map.of("noout", "1", "noscrub", "1", "pause", "0");
    assertThat(table.answer(Verb.PUT, path, wanted, tasks())).asString().startsWith("UPID:");
    assertThat(flags).containsExactly("set noscrub");
    var unused = table.answer(Verb.PUT, path, Map.of("noout", "0"), tasks());
    assertThat(flags).containsExactly("set noscrub", "unset noout");
  }

  @Test
  void settingsVolumesAndTheLogAreTold() throws IOException {
    String node = "/nodes/node1/ceph";
    Map<String, String> keys = Map.of("config-keys", "global:fsid;osd:osd-max-backfills;mon:none");
    assertThat(table.answer(Verb.GET, node + "/cfg/value", keys, tasks()))
        .isEqualTo(Map.of("global", Map.of("fsid", "1"), "osd", Map.of("osd-max-backfills", "2")));
    assertThat(table.answer(Verb.GET, node + "/osd/3/lv-info", Map.of(), tasks()))
        .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.MAP)
        .containsEntry("lv_name", "osd-block-1")
        .containsEntry("lv_size", 4096L);
    Files.createDirectories(pve.resolve("var/log/ceph"));
    Files.writeString(pve.resolve("var/log/ceph/ceph.log"), "one\ntwo\nthree\n");
    var page = (Page) table.answer(Verb.GET, node + "/log", Map.of("start", "1"), tasks());
    assertThat(page.rows())
        .isEqualTo(List.of(Map.of("n", 2, "t", "two"), Map.of("n", 3, "t", "three")));
  }

  @Test
  void aNodeWithoutCephAsksAnOnlineNodeWithAMonitor() throws IOException {
    Files.writeString(pve.resolve("ceph.conf"), "[global]\nfsid = 1\n[mon.node3]\n[mon.node4]\n");
    List<NodeName> online = List.of(NODE, new NodeName("node2"), new NodeName("node4"));
    Dispatcher api =
        new Dispatcher(
            NODE,
            table,
            tasks(),
            (node, _) -> node.value(),
            ChangeAttributor.NOBODY,
            new CephDelegation(place, () -> online));
    Function<Caller, Object> health =
        caller -> api.answer(new Request(Verb.GET, "/cluster/ceph/health", Map.of(), caller));
    assertThat(health.apply(Caller.LOCAL_ROOT)).isEqualTo("node4");
    assertThat(health.apply(new Caller(UserId.ROOT, "", null, null, true)))
        .as("forwarded only once")
        .isEqualTo(List.of());
    assertThatThrownBy(() -> health.apply(new Caller(null, "", null, null, false)))
        .isInstanceOf(ApiException.class);

    Files.createSymbolicLink(
        Files.createDirectories(pve.resolve("usr/bin")).resolve("ceph"), Path.of("/bin/true"));
    assertThat(health.apply(Caller.LOCAL_ROOT)).isEqualTo(List.of());
  }

  @Test
  void theNextMonitorsNodeIsAskedUnlessTheFirstHasAnsweredOrMayHaveMadeTheChange()
      throws IOException {
    Files.writeString(pve.resolve("ceph.conf"), "[global]\nfsid = 1\n[mon.node2]\n[mon.node3]\n");
    assertThat(flagsWhileNode2Fails(Verb.GET, 595)).isEqualTo("node3");
    assertThat(flagsWhileNode2Fails(Verb.GET, 596)).isEqualTo("node3");
    assertThat(flagsWhileNode2Fails(Verb.PUT, 595)).isEqualTo("node3");
    assertThatThrownBy(() -> flagsWhileNode2Fails(Verb.PUT, 596)).hasMessage("node2 failed");
    assertThatThrownBy(() -> flagsWhileNode2Fails(Verb.GET, 500)).hasMessage("node2 failed");
  }

  private Object flagsWhileNode2Fails(Verb verb, int status) throws IOException {
    NodeForwarder others =
        (node, _) -> {
          if (node.value().equals("node2")) {
            throw new ApiException(status, Message.verbatim("node2 failed"));
          }
          return node.value();
        };
    CephDelegation ceph =
        new CephDelegation(place, () -> List.of(new NodeName("node2"), new NodeName("node3")));
    return new Dispatcher(NODE, table, tasks(), others, ChangeAttributor.NOBODY, ceph)
        .answer(new Request(verb, "/cluster/ceph/flags", Map.of(), Caller.LOCAL_ROOT));
  }

  private CheckOutcome check(NodeForwarder others) throws Exception {
    Files.writeString(pve.resolve("ceph.conf"), "[global]\nfsid = 1\n[mon.node2]\n[mon.node3]\n");
    CephDelegation ceph =
        new CephDelegation(
            place, () -> List.of(NODE, new NodeName("node2"), new NodeName("node3")));
    return CephCheck.of(place, () -> ceph.status(others)).run();
  }

  private static NodeForwarder failing(ApiException failure) {
    return (_, _) -> {
      throw failure;
    };
  }

  @Test
  void aNodeWithoutCephReportsTheFaultsThatAMonitorsNodeSees() throws Exception {
    status =
        """
        {"health":{"checks":{"OSD_DOWN":{"severity":"HEALTH_WARN","summary":{"message":"1 osds down"}},
         "RECENT_CRASH":{"severity":"HEALTH_WARN","summary":{"message":"1 crash"},"muted":true}}}}
        """;
    CheckOutcome outcome =
        check((node, request) -> {
          if (node.value().equals("node2")) {
            throw ApiException.remote(500, Message.verbatim("timed out"), Map.of());
          }
          return table.answer(request.verb(), request.path(), request.parameters(), tasks());
        });
    assertThat(outcome.findings()).extracting(Finding::id).containsExactly("ceph/OSD_DOWN");
  }

  @Test
  void cephIsUnreachableOnlyIfAMonitorsNodeSaysSo() throws Exception {
    Message why = Message.verbatim("timed out");
    assertThat(check(failing(ApiException.remote(500, why, Map.of()))).findings())
        .extracting(Finding::id)
        .containsExactly("ceph/unreachable");
    for (int own : List.of(500, 595, 596)) {
      assertThatThrownBy(() -> check(failing(new ApiException(own, why))))
          .hasMessageContaining("no node with a monitor answers");
    }
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aMonitorsNodeThatHangsDelaysNoOther() throws Exception {
    Semaphore over = new Semaphore(0);
    try {
      CheckOutcome outcome =
          check((node, _) -> {
            if (node.value().equals("node2")) {
              over.acquireUninterruptibly();
            }
            return Map.of("health", Map.of("status", "HEALTH_OK", "checks", Map.of()));
          });
      assertThat(outcome.findings()).isEmpty();
    } finally {
      over.release();
    }
  }

  private TasksAtOnce tasks() {
    return new TasksAtOnce(NODE, log);
  }
}
