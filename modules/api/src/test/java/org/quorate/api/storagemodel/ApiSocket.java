package org.quorate.api.storagemodel;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.linux.local.LocalFrame;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node's local API socket, for its HA manager. Each POST becomes a task in the background. A call
 * to a killed daemon restarts it.
 */
final class ApiSocket implements AutoCloseable {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Pattern TASK = Pattern.compile(".*/tasks/(.*)/(status|log)");

  private final TestCluster cluster;
  private final String node;
  private final ServerSocketChannel server;

  /** The exit status of each task, by its id as a path segment. */
  private final Map<String, CompletableFuture<String>> tasks = new ConcurrentHashMap<>();

  /** Set by a command that injects this fault. */
  volatile boolean refusesFinalSyncs;

  ApiSocket(TestCluster cluster, String node, Path path) throws IOException {
    this.cluster = cluster;
    this.node = node;
    server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(path));
    Thread.ofPlatform().daemon().start(this::accept);
  }

  boolean isIdle() {
    return tasks.values().stream().allMatch(CompletableFuture::isDone);
  }

  private void accept() {
    try {
      while (server.isOpen()) {
        SocketChannel channel = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(channel));
      }
    } catch (IOException closed) {
      // The node is off.
    }
  }

  private void serve(SocketChannel channel) {
    try (channel) {
      LocalFrame call = LocalFrame.read(new DataInputStream(Channels.newInputStream(channel)));
      if (call == null) {
        return;
      }
      cluster.restartIfKilled(node);
      JsonNode request = JSON.readTree(call.payload());
      String target = request.at("/params/target").asString("");
      if (!target.isEmpty()) { // systemd has restarted it when HA repeats a migration
        cluster.restartIfKilled(target);
      }
      Map<String, Object> answer;
      try {
        answer = Map.of("status", 200, "data", answer(request));
      } catch (ApiException failed) {
        if (failed.status() >= Daemon.CONNECT_FAILED) {
          return;
        }
        answer = Map.of("status", failed.status(), "message", failed.sentence());
      }
      new LocalFrame(LocalFrame.Kind.ANSWER, JSON.writeValueAsBytes(answer))
          .write(new DataOutputStream(Channels.newOutputStream(channel)));
    } catch (IOException | InterruptedException unanswered) {
      // The manager sees a closed connection.
    }
  }

  private Object answer(JsonNode call) throws IOException {
    String path = call.path("path").asString();
    Matcher task = TASK.matcher(path);
    if (task.matches()) {
      String exit = tasks.get(task.group(1)).getNow("");
      return Map.of("status", exit.isEmpty() ? "running" : "stopped", "exitstatus", exit);
    }
    if (refusesFinalSyncs && path.endsWith("/final-sync")) {
      throw ApiException.failed(Message.verbatim("injected fault"));
    }
    Map<String, String> parameters = new TreeMap<>();
    call.path("params").forEachEntry((key, value) -> parameters.put(key, value.asString()));
    Request request =
        new Request(
            Verb.valueOf(call.path("method").asString()), path, parameters, Caller.LOCAL_ROOT);
    return request.verb() == Verb.POST ? start(request) : cluster.daemon(node).answer(request);
  }

  private synchronized String start(Request request) throws IOException {
    Daemon daemon = cluster.daemon(node);
    String upid =
        new Upid(new NodeName(node), daemon.pid(), 1, tasks.size() + 1, "ha", "", "root@pam")
            .toString();
    cluster.log(node, "HA calls " + request.path());
    CompletableFuture<String> exit = new CompletableFuture<>();
    tasks.put(Upid.pathSegment(upid), exit);
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            daemon.answer(request);
            exit.complete("OK");
          } catch (RuntimeException failed) {
            exit.complete(failed.toString());
          }
        });
    return upid;
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
