package org.quorate.dist.answers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.access.users.UserFile;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The socket of quorate-clusterfs on node1 of a quorate cluster, for an {@code /etc/pve} that is an
 * ordinary directory. node2 is online and publishes what node1 does, without guests; node3 is off.
 */
public final class ClusterFsStandIn implements Closeable {
  /** The only file whose changes are reported: the daemon reads it again only after an event. */
  private static final Path CACHED = Path.of(UserFile.PATH);

  private static final String INFO =
      """
      {"node":"node1","nodeid":1,"clustered":true,"quorate":true,"synced":true,"foreign":false,
       "cluster":"demo","configVersion":3,"version":40,"epoch":2,"formingMs":0,"device":false,
       "deviceGuarded":false,"discarded":[{"time":1700000000,"changes":3,"directory":"/kept"}],
       "nodes":[{"name":"node1","nodeid":1,"member":true,"online":true,"ip":"127.0.0.1"},
                {"name":"node2","nodeid":2,"member":true,"online":true,"ip":"127.0.0.2"},
                {"name":"node3","nodeid":3,"member":false,"online":false,"ip":"127.0.0.3"}]}\
      """;

  private static final String CHANGE =
      """
      {"number":1,"path":"storage.cfg","time":1700000000,"node":"node1","user":"root@pam",
       "program":"quorate-api","kind":"created","directory":false,"other":"","first":1,"last":2,
       "synced":false,"size":3}\
      """;

  /** The answers that never change, by operation. */
  private static final Map<String, String> FIXED =
      Map.of(
          "watch", "{}",
          "author", "{}",
          "log", "{}",
          "history", "{\"entries\":[" + CHANGE + "]}",
          "history-get", "{\"entry\":" + CHANGE + ",\"size\":3,\"data\":\"I2EK\"}",
          "durability",
              """
              {"writable":true,"majority":true,"epoch":2,"because":"","foreign":[]}\
              """,
          "log-get",
              """
              {"entries":[{"uid":1,"time":1700000000,"pri":6,"tag":"quorate-api","pid":7,
                           "node":"node1","user":"root@pam","msg":"an entry"}]}\
              """,
          "stats",
              """
              {"seconds":3600,"transactions":9,"rowBytes":900,"diskBytes":9000,"p50Micros":1200,
               "p99Micros":8000,"space":{"level":"ok","freeBytes":5000000,"totalBytes":9000000,
               "reserveBytes":2000,"growthBytes":1000,"noReserve":"","warning":""}}\
              """);

  private final Map<String, String> published = new ConcurrentHashMap<>();
  private final ObjectNode info;
  private final Path etcPve;
  private final ServerSocketChannel server;

  ClusterFsStandIn(Path socket, Path etcPve) throws IOException {
    this(socket, etcPve, true);
  }

  /** Without the other nodes, the daemon contacts nobody even if its HTTPS is open. */
  ClusterFsStandIn(Path socket, Path etcPve, boolean withOthers) throws IOException {
    this(socket, etcPve, withOthers, INFO);
  }

  /** A cluster of one node. */
  public ClusterFsStandIn(Path socket, Path etcPve, String cluster, NodeName node)
      throws IOException {
    this(socket, etcPve, false, INFO.replace("demo", cluster).replace("node1", node.value()));
  }

  private ClusterFsStandIn(Path socket, Path etcPve, boolean withOthers, String json)
      throws IOException {
    info = object(json);
    if (!withOthers) {
      info.withArray("nodes").removeIf(node -> node.path("nodeid").asInt() > 1);
    }
    this.etcPve = etcPve;
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.ofVirtual().start(this::accept);
  }

  /** Changes the answers to later queries; it sends no event. */
  public void setQuorate(boolean quorate) {
    info.put("quorate", quorate);
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel peer = server.accept();
        Thread.ofVirtual().start(() -> serve(peer));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(SocketChannel peer) {
    try (peer;
        BufferedReader in = new BufferedReader(Channels.newReader(peer, UTF_8));
        Writer out = Channels.newWriter(peer, UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        JsonNode request = object(line);
        if (request.path("op").asString().equals("watch")) {
          watch(answer(request), in, out);
        } else {
          send(answer(request), out);
        }
      }
    } catch (IOException gone) {
      // The client has closed the connection.
    }
  }

  /** Sends events until the client closes the connection. */
  private void watch(ObjectNode answer, BufferedReader in, Writer out) throws IOException {
    try (WatchService changes = etcPve.getFileSystem().newWatchService()) {
      etcPve.register(changes, ENTRY_CREATE, ENTRY_MODIFY, ENTRY_DELETE);
      send(answer, out);
      send(info.deepCopy().put("event", "info"), out);
      Thread.ofVirtual().start(() -> report(changes, out));
      in.transferTo(Writer.nullWriter());
    }
  }

  private static void report(WatchService changes, Writer out) {
    try {
      while (true) {
        WatchKey key = changes.take();
        if (key.pollEvents().stream().anyMatch(event -> CACHED.equals(event.context()))) {
          send(
              object("{}").put("event", "changed").put("path", CACHED.toString()).put("version", 0),
              out);
        }
        key.reset();
      }
    } catch (IOException | InterruptedException | ClosedWatchServiceException gone) {
      // The client has closed the connection.
    }
  }

  private static void send(ObjectNode line, Writer out) throws IOException {
    out.write(line + "\n");
    out.flush();
  }

  private ObjectNode answer(JsonNode request) {
    String operation = request.path("op").asString();
    String key = request.path("key").asString("");
    ObjectNode answer = object(FIXED.getOrDefault(operation, "{}")).put("ok", true);
    switch (operation) {
      case "info" -> answer.setAll(info);
      case "status-set" -> published.put(key, request.path("value").asString());
      case "status-get" -> {
        String node = request.path("node").asString();
        boolean copied = node.equals("node2") && !key.matches(".*(guests|containers|tasks).*");
        boolean own = node.equals(info.path("node").asString());
        String value = own || copied ? published.getOrDefault(key, "") : "";
        if (!value.isEmpty()) {
          answer.put("value", value);
        }
      }
      case "lock-holder" ->
          answer
              .put("held", Files.exists(etcPve.resolve(request.path("path").asString())))
              .put("nodeid", 1)
              .put("digest", "0".repeat(64))
              .put("mtime", System.currentTimeMillis() / 1000);
      default -> answer.put("ok", FIXED.containsKey(operation)).put("error", "not supported");
    }
    return answer;
  }

  private static ObjectNode object(String json) {
    return (ObjectNode) JsonMapper.shared().readTree(json);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
