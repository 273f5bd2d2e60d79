package org.quorate.api.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.AnyCalls;
import org.quorate.api.MethodTable;
import org.quorate.cluster.history.FileChangeRow;
import org.quorate.cluster.history.FileHistory;
import org.quorate.cluster.history.FileRestore;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.Lines;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.testing.Patience;
import org.quorate.testing.Seeds;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests listing and reverting a file's changes, against a daemon that has three revisions of one
 * file.
 */
class HistoryMethodsTest {
  private static final List<String> VERSIONS = List.of("", "one\n", "two\n");

  @TempDir Path dir;
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private ServerSocketChannel server;
  private ClusterFsClient client;
  private FileHistory history;
  private FileRestore restoring;
  private volatile boolean migrated;

  @BeforeEach
  void listen() throws IOException {
    Path socket = dir.resolve("clusterfs.sock");
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.ofVirtual().start(this::serve);
    client = new ClusterFsClient(socket, Patience.LIMIT);
    history = new FileHistory(client);
    restoring = new FileRestore(client, LocalRestore.in(dir));
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private void serve() {
    while (server.isOpen()) {
      try (SocketChannel peer = server.accept();
          var in = Channels.newReader(peer, StandardCharsets.UTF_8);
          var lines = new java.io.BufferedReader(in)) {
        // Keeps the connection open like the real daemon: the client sends its next request on it.
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          ObjectNode request = Lines.parse(line.getBytes(StandardCharsets.UTF_8));
          peer.write(java.nio.ByteBuffer.wrap(Lines.bytes(answer(request))));
        }
      } catch (IOException closed) {
        continue;
      }
    }
  }

  /** Numbers 1 (created "one"), 2 ("two") and 3 (removed). */
  private ObjectNode answer(ObjectNode request) {
    ObjectNode ok = Lines.object().put("ok", true);
    switch (request.path("op").asString()) {
      case "log" -> logged.add(request.path("message").asString());
      case "history" -> {
        ok.putArray("entries");
        boolean recorded = migrated || !request.path("path").asString().startsWith("nodes/node2/");
        for (int number : recorded ? List.of(3, 2, 1) : List.<Integer>of()) {
          if (ok.withArray("entries").size() < request.path("limit").asInt()) {
            ok.withArray("entries").add(entry(number));
          }
        }
      }
      default -> {
        long wanted = request.path("number").asLong(0);
        if (wanted < 1 || wanted > 3) {
          return Lines.object().put("ok", false).put("error", "there is no change " + wanted);
        }
        int number = (int) wanted;
        ok.set("entry", entry(number));
        if (number > 1) {
          ok.put("previous", number - 1);
        }
        if (number < 3) {
          byte[] content = VERSIONS.get(number).getBytes(StandardCharsets.UTF_8);
          ok.put("size", content.length);
          ok.put("data", Base64.getEncoder().encodeToString(content));
        }
      }
    }
    return ok;
  }

  private static ObjectNode entry(int number) {
    return Lines.object()
        .put("number", number)
        .put("path", "storage.cfg")
        .put("time", 1_700_000_000 + number)
        .put("node", "node1")
        .put("kind", List.of("", "created", "changed", "removed").get(number));
  }

  @Test
  void eachChangeCanBeShownWithWhatItChanged() {
    List<FileChangeRow> rows = history.rows("storage.cfg", 10, true);
    assertThat(rows).extracting(row -> row.number()).containsExactly(3L, 2L, 1L);
    assertThat(rows.get(0).diff().orElseThrow()).contains("+++ /dev/null").contains("-two\n");
    assertThat(rows.get(1).diff().orElseThrow()).contains("-one\n+two\n");
    assertThat(rows.get(2).diff().orElseThrow()).contains("--- /dev/null").contains("+one\n");
    assertThat(history.rows("storage.cfg", 1, false))
        .singleElement()
        .satisfies(row -> assertThat(row.diff()).isEmpty());
  }

  @Test
  void aFileIsTakenBackAndTheAnswerSaysHowToUndoIt() throws IOException {
    Files.writeString(dir.resolve("storage.cfg"), "three\n");
    assertThat(restoring.restore("storage.cfg", 1, false, Set.of(), "root@pam"))
        .startsWith("Restored storage.cfg as it was after change 1 (2023-11-1")
        .endsWith(" on node1). Undo with: quorate history storage.cfg --restore 3");
    assertThat(dir.resolve("storage.cfg")).hasContent("one\n");
    assertThat(logged).singleElement().asString().startsWith("restored storage.cfg as it was");
    assertThat(restoring.restore("storage.cfg", 1, false, Set.of(), "root@pam"))
        .startsWith("Nothing to do: ");
    try (var files = Files.list(dir)) {
      assertThat(files).as("nothing is left beside it").hasSize(2);
    }
  }

  @Test
  void whatCannotBeRestoredIsRefusedAndNothingChanges() {
    refused("storage.cfg", 3, "storage.cfg did not exist after change 3");
    refused("storage.cfg", 4, "there is no change 4");
    refused("corosync.conf", 1, "cannot restore corosync.conf");
    refused(
        "nodes/gone/config", 1, "cannot restore nodes/gone/config: its directory does not exist");
    refused("replicas/100", 1, "cannot restore replicas/100: it is run-time state");
    assertThat(logged).isEmpty();
  }

  @Test
  void noCallIsADefect() {
    MethodTable table =
        new MethodTable(
            List.of(new HistoryMethods(client, new NodeName("node1"), LocalRestore.in(dir))));
    assertThat(AnyCalls.defects(table, dir, Seeds.ofRun(), 40))
        .as(Seeds.replay(getClass()))
        .isEmpty();
  }

  private void refused(String path, long number, String why) {
    assertThatThrownBy(() -> restoring.restore(path, number, false, Set.of(), "root@pam"))
        .isInstanceOf(Refused.class)
        .hasMessageStartingWith(why);
  }

  private void put(String path, String text) throws IOException {
    Files.createDirectories(dir.resolve(path).getParent());
    Files.writeString(dir.resolve(path), text);
  }

  private String restored(String path) {
    String answer = restoring.restore(path, 1, false, Set.of(), "root@pam");
    assertThat(dir.resolve(path)).hasContent("one\n");
    return answer;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nodes/node1/pve-ssl.pem",
        "corosync.conf.new",
        "priv/qdevice/resting",
        "priv/health/incidents.json",
        "ha/rules.cfg.bak",
        "nodes/node1/notes.txt",
        "nodes/gone/config",
        "nodes/node1/qemu-server/100.conf",
        "nodes/offline/lxc/101.conf"
      })
  void aHarmlessRestoreNeedsNoOption(String path) throws IOException {
    put(path, "memory: 64\n");
    assertThat(restored(path)).startsWith("Restored");
    Files.delete(dir.resolve(path));
    assertThat(restored(path)).startsWith("Restored");
  }

  @Test
  void anEditOfAStorageInUseIsUndoneWithAWarning() throws IOException {
    put("nodes/node1/qemu-server/100.conf", "scsi0: a:100/vm-100-disk-0.raw\n");
    put("storage.cfg", "dir: a\n\tpath /typo\n");
    assertThat(restored("storage.cfg")).contains("storage 'a'", "VM 100");
  }

  @Test
  void aGuestWhoseNodeCannotBeAskedKeepsItsLockItsDisksAndItsNode() throws IOException {
    String path = "nodes/node1/qemu-server/100.conf";
    String cannot = "cannot restore " + path + ": ";
    put(path, "lock: migrate\n");
    refused(path, 1, cannot + "it is locked");
    put(path, "scsi0: a:100/vm-100-disk-0.raw\n");
    refused(path, 1, cannot + "its disks");
    assertThat(restoring.restore(path, 1, true, Set.of(), "root@pam")).startsWith("Restored");
    Files.delete(dir.resolve(path));
    put("nodes/node2/config", "");
    migrated = true;
    refused(path, 1, cannot + "cannot check whether it runs");
    migrated = false;
    assertThat(restored(path)).startsWith("Restored");
  }
}
