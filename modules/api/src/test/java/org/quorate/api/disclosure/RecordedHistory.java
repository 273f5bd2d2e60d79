package org.quorate.api.disclosure;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.Lines;
import org.quorate.testing.Patience;
import tools.jackson.databind.node.ObjectNode;

/** Answers the history requests of quorate-clusterfs' socket from a list of changes. */
final class RecordedHistory implements Closeable {
  private record Change(int number, String path, String kind, String text) {}

  private final List<Change> changes = new CopyOnWriteArrayList<>();
  private final ServerSocketChannel server;
  final ClusterFsClient client;

  RecordedHistory(Path socket) throws IOException {
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    client = new ClusterFsClient(socket, Patience.LIMIT);
    Thread.ofVirtual().start(this::serve);
  }

  void add(String path, String kind, String text) {
    changes.add(new Change(changes.size() + 1, path, kind, text));
  }

  private void serve() {
    while (server.isOpen()) {
      try (SocketChannel peer = server.accept();
          var lines = new BufferedReader(Channels.newReader(peer, UTF_8))) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          peer.write(ByteBuffer.wrap(Lines.bytes(answer(Lines.parse(line.getBytes(UTF_8))))));
        }
      } catch (IOException closed) {
        continue;
      }
    }
  }

  private ObjectNode answer(ObjectNode request) {
    ObjectNode answer = Lines.object().put("ok", true);
    String path = request.path("path").asString();
    List<Change> newestFirst =
        changes.stream().filter(change -> change.path().equals(path)).toList().reversed();
    if (request.path("op").asString().equals("history")) {
      var entries = answer.withArray("entries");
      newestFirst.forEach(change -> entries.add(entry(change)));
      return answer;
    }
    Change change = changes.get(request.path("number").asInt() - 1);
    answer.set("entry", entry(change));
    newestFirst.stream()
        .filter(older -> older.number() < change.number())
        .findFirst()
        .ifPresent(older -> answer.put("previous", older.number()));
    if (!change.kind().equals("removed")) {
      byte[] content = change.text().getBytes(UTF_8);
      answer.put("size", content.length).put("data", Base64.getEncoder().encodeToString(content));
    }
    return answer;
  }

  private static ObjectNode entry(Change change) {
    return Lines.object()
        .put("number", change.number())
        .put("path", change.path())
        .put("time", 1_700_000_000 + change.number())
        .put("node", "node1")
        .put("kind", change.kind());
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
