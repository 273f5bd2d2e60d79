package org.quorate.clusterfs.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.clusterfs.history.LocalCaller;
import org.quorate.clusterfs.history.store.FileContent;
import org.quorate.clusterfs.history.store.History;
import org.quorate.clusterfs.history.store.HistoryLimits;
import org.quorate.clusterfs.history.store.StoredRevision;
import org.quorate.clusterfs.sqlite.SqliteStore;
import org.quorate.clusterfs.tree.EntryTree;
import org.quorate.clusterfs.tree.TreeLoader;

/**
 * Data stored by a released version opens completely: the databases of a used cluster's node, with
 * its keys replaced by a text. Each release has a directory of resources, named by its number. The
 * nodes' configuration databases were identical, so there is one for each release; far1 is the node
 * of a second cluster.
 */
class ReleasedDataTest {
  private static final String STATUS_FILES =
      ".*_status|recovery/releases.json|(priv/backup-runs|remote-replication|remote-replicas)/.*";
  private static final String KEYS = ".*\\.key|priv/fence/bmc|priv/quorate-join-tokens";

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "0.1.0, node1",
    "0.2.0, node1",
    "0.3.0, node1",
    "0.4.0-preview, node1",
    "0.4.0-preview, far1",
    "0.4.0, node1",
    "0.4.0, far1"
  })
  void everyFileOfTheTreeIsThere(String release, String node) throws Exception {
    TreeMap<String, String> expected = digests(release, node);
    assertThat(expected).hasSizeGreaterThan(20);

    TreeMap<String, String> found = new TreeMap<>();
    try (SqliteStore store =
        new SqliteStore(copy(ofCluster(release, node, "config.db")), SqliteStore.Durability.FULL)) {
      EntryTree tree = TreeLoader.load(store.load());
      for (var entry : tree.sorted()) {
        if (!entry.isDirectory()) {
          found.put(tree.path(entry), sha256(entry.data()));
        }
      }
    }
    assertThat(found).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "0.2.0, node1, 51",
    "0.2.0, node2, 50",
    "0.3.0, node1, 581",
    "0.3.0, node2, 573",
    "0.4.0-preview, node1, 739",
    "0.4.0-preview, node2, 744",
    "0.4.0-preview, far1, 36",
    "0.4.0, node1, 378",
    "0.4.0, node2, 371",
    "0.4.0, far1, 42"
  })
  void everyRevisionIsRead(String release, String node, int count) throws Exception {
    Path file = copy(release + "/" + node + "-history.db");
    List<String> paths = new ArrayList<>();
    try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement query = database.createStatement();
        ResultSet rows = query.executeQuery("SELECT DISTINCT path FROM change")) {
      while (rows.next()) {
        paths.add(new String(rows.getBytes(1), UTF_8));
      }
    }

    List<StoredRevision> changes = new ArrayList<>();
    try (History history = History.open(file, HistoryLimits.USUAL)) {
      for (String path : paths) {
        changes.addAll(history.list(path, count));
      }
      for (StoredRevision change : changes) {
        if (!change.directory() && change.kind() != StoredRevision.Kind.REMOVED) {
          assertThat(bytes(history, change)).as("%s", change).hasSize((int) change.size());
        }
      }
    }
    assertThat(changes).hasSize(count);
  }

  @Test
  void everyRevisionOfAFileIsThere() throws Exception {
    try (History history = History.open(copy("0.1.0/history.db"), HistoryLimits.USUAL)) {
      String path = "nodes/node1/qemu-server/4010.conf";
      List<StoredRevision> changes = history.list(path, 100);
      assertThat(changes).hasSize(27);
      for (StoredRevision change : changes) {
        FileContent content = history.get(path, change.number()).orElseThrow();
        assertThat(content.bytes().map(bytes -> (long) bytes.length))
            .isEqualTo(
                change.kind() == StoredRevision.Kind.REMOVED
                    ? Optional.empty()
                    : Optional.of(change.size()));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.2.0, node1, ''",
    "0.2.0, node2, authkey.pub pve-root-ca.pem nodes/node1/pve-ssl.pem",
    "0.3.0, node1, ''",
    "0.3.0, node2, authkey.pub pve-root-ca.pem nodes/node1/pve-ssl.pem quorate.cfg ha/ledger/node2.json",
    "0.4.0-preview, node1, authkey.pub",
    "0.4.0-preview, node2, authkey.pub pve-root-ca.pem nodes/node1/pve-ssl.pem ha/ledger/node2.json",
    "0.4.0-preview, far1, authkey.pub",
    "0.4.0, node1, authkey.pub",
    "0.4.0, far1, authkey.pub"
  })
  void theNewestRevisionOfAFileIsItsContent(String release, String node, String notRecorded)
      throws Exception {
    TreeMap<String, String> expected = digests(release, node);
    // The history omits status files, and the sample omits the revisions of keys.
    expected.keySet().removeIf(path -> path.matches(STATUS_FILES + "|" + KEYS));
    // node2 has no revision of what the cluster wrote before it joined and did not change later.
    expected.keySet().removeAll(List.of(notRecorded.split(" ")));
    assertThat(expected).hasSizeGreaterThan(15);

    TreeMap<String, String> found = new TreeMap<>();
    try (History history = history(release, node)) {
      for (String path : expected.keySet()) {
        found.put(path, sha256(bytes(history, history.list(path, 1).getFirst())));
      }
    }
    assertThat(found).isEqualTo(expected);
  }

  /** The changes were made on node1, which alone knows their author. */
  @ParameterizedTest
  @ValueSource(strings = {"node1", "node2"})
  void olderRevisionsKeepTheirContentAndAuthor(String node) throws Exception {
    try (History history = history("0.2.0", node)) {
      List<StoredRevision> changes = history.list("user.cfg", 100).reversed();

      assertThat(changes)
          .extracting(
              StoredRevision::kind,
              StoredRevision::time,
              StoredRevision::last,
              StoredRevision::size)
          .containsExactly(
              tuple(StoredRevision.Kind.CREATED, 1_798_250_952L, 130L, 13L),
              tuple(StoredRevision.Kind.CHANGED, 1_798_250_952L, 135L, 56L),
              tuple(StoredRevision.Kind.CHANGED, 1_798_250_953L, 145L, 84L),
              tuple(StoredRevision.Kind.CHANGED, 1_798_250_954L, 150L, 108L),
              tuple(StoredRevision.Kind.CHANGED, 1_798_250_955L, 162L, 122L),
              tuple(StoredRevision.Kind.CHANGED, 1_798_250_956L, 172L, 125L));
      Optional<LocalCaller> author =
          node.equals("node1")
              ? Optional.of(new LocalCaller("root@pam", "quorate-api"))
              : Optional.empty();
      assertThat(changes)
          .extracting(StoredRevision::writer, StoredRevision::caller)
          .containsOnly(tuple(1, author));
      assertThat(bytes(history, changes.get(0))).asString(UTF_8).isEqualTo("group:ops:::\n");
      assertThat(bytes(history, changes.get(1)))
          .asString(UTF_8)
          .isEqualTo("user:anna@pve:1:0::::Änne; test::\ngroup:ops:anna@pve::\n");
    }
  }

  /** VM 100 migrated to node2 and back, and then failed over to node2 while node1 was off. */
  @Test
  void renamesRemovalsAndChangesFromASyncAreKept() throws Exception {
    try (History history = history("0.3.0", "node1")) {
      String source = "nodes/node1/qemu-server/100.conf";
      List<StoredRevision> changes =
          history.list("nodes/node2/qemu-server/100.conf", 100).reversed();

      assertThat(changes)
          .extracting(
              StoredRevision::kind,
              StoredRevision::other,
              StoredRevision::writer,
              StoredRevision::last,
              StoredRevision::synced)
          .containsExactly(
              tuple(StoredRevision.Kind.CREATED, source, 1, 1860L, false),
              tuple(StoredRevision.Kind.CHANGED, "", 2, 1868L, false),
              tuple(StoredRevision.Kind.CHANGED, "", 2, 2061L, false),
              tuple(StoredRevision.Kind.CHANGED, "", 2, 2127L, false),
              tuple(StoredRevision.Kind.CHANGED, "", 2, 2601L, false),
              tuple(StoredRevision.Kind.REMOVED, source, 2, 2609L, false),
              tuple(StoredRevision.Kind.CREATED, "", 2, 2705L, true));
      assertThat(changes.getFirst().time()).isEqualTo(1_798_579_972);
      assertThat(changes.getFirst().caller()).contains(new LocalCaller("root@pam", "quorate-api"));
      assertThat(bytes(history, changes.get(0))).asString(UTF_8).contains("\nlock: migrate\n");
      assertThat(bytes(history, changes.get(1))).asString(UTF_8).doesNotContain("lock:");
    }
  }

  private History history(String release, String node) throws IOException {
    return History.open(copy(release + "/" + node + "-history.db"), HistoryLimits.USUAL);
  }

  private static byte[] bytes(History history, StoredRevision change) throws IOException {
    return history.get(change.path(), change.number()).orElseThrow().bytes().orElseThrow();
  }

  /** The SHA-256 of each file that the release showed, by path. */
  private static TreeMap<String, String> digests(String release, String node) throws IOException {
    TreeMap<String, String> digests = new TreeMap<>();
    new String(released(ofCluster(release, node, "files.txt")), UTF_8)
        .lines()
        .map(line -> line.split(" +", 2))
        .forEach(fields -> digests.put(fields[1], fields[0]));
    return digests;
  }

  private static String ofCluster(String release, String node, String file) {
    return release + (node.equals("far1") ? "/far1-" : "/") + file;
  }

  private Path copy(String file) throws IOException {
    return Files.write(directory.resolve(Path.of(file).getFileName()), released(file));
  }

  private static byte[] released(String file) throws IOException {
    try (InputStream in =
        ReleasedDataTest.class.getResourceAsStream("/org/quorate/clusterfs/released/" + file)) {
      return in.readAllBytes();
    }
  }

  private static String sha256(byte[] data) throws NoSuchAlgorithmException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(data));
  }
}
