package org.quorate.dist.remote;

import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.remote.link.RemoteClient;
import org.quorate.dist.Product;
import org.quorate.dist.answers.ClusterFsStandIn;
import org.quorate.dist.answers.SampleNode;
import org.quorate.dist.answers.SampleNode.Run;
import org.quorate.model.NodeName;
import org.quorate.remote.pairing.Pairing;
import org.quorate.remote.pairing.Pairings;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.RemoteName;
import tools.jackson.databind.JsonNode;

/**
 * A cluster of one node: a real quorate-api with HTTPS, whose {@code /etc/pve} is an ordinary
 * directory. Its storage is a directory that is named {@code local}.
 */
public final class Site implements TestedCluster, Closeable {
  private final String name;
  private final NodeName node;
  private final Path directory;
  private final ClusterFsStandIn clusterFs;
  private final Link link;

  /** Both are null while the daemon is stopped. */
  private volatile ApiDaemon daemon;

  private Thread serving;

  /** Call {@link #start} next. */
  public Site(String name, Path parent) throws IOException {
    this.name = name;
    node = new NodeName(name + "1");
    directory = parent.resolve(name);
    Files.createDirectories(etcPve().resolve("priv/lock"));
    Files.createDirectories(etcPve().resolve("nodes/" + node + "/qemu-server"));
    Files.createDirectories(etcPve().resolve("nodes/" + node + "/lxc"));
    Files.createFile(etcPve().resolve(".version"));
    Files.writeString(
        etcPve().resolve("storage.cfg"),
        "dir: local\n\tpath %s\n\tcontent images,rootdir,iso,vztmpl,snippets,backup\n"
            .formatted(Files.createDirectories(storage())));
    clusterFs = new ClusterFsStandIn(directory.resolve("clusterfs.sock"), etcPve(), name, node);
    link = new Link(this::port);
  }

  @Override
  public String name() {
    return name;
  }

  public NodeName node() {
    return node;
  }

  @Override
  public List<NodeName> nodes() {
    return List.of(node);
  }

  @Override
  public NodeName nodeOf(int vmid) {
    return node;
  }

  @Override
  public Path storage(String id) {
    return directory.resolve(id);
  }

  @Override
  public Path reach(NodeName any, Path path) {
    return path;
  }

  /** It has {@code run}, {@code state} and {@code tasks}. */
  public Path directory() {
    return directory;
  }

  @Override
  public Path etcPve() {
    return directory.resolve("pve");
  }

  /** The directory of the storage {@code local}. */
  public Path storage() {
    return directory.resolve("local");
  }

  /** The way to this cluster. */
  public Link link() {
    return link;
  }

  void setQuorate(boolean quorate) {
    clusterFs.setQuorate(quorate);
  }

  private int port() {
    ApiDaemon running = daemon;
    return running == null ? 0 : running.port().orElse(0);
  }

  /** Returns when HTTPS is open. */
  public void start() throws IOException {
    launch();
    awaitHttps();
  }

  void launch() throws IOException {
    ApiDaemon started = Product.start(directory, node);
    daemon = started;
    serving = Thread.ofPlatform().daemon().start(() -> serve(started));
  }

  void awaitHttps() {
    await().atMost(Duration.ofMinutes(3)).until(() -> port() != 0);
  }

  private static void serve(ApiDaemon daemon) {
    try {
      daemon.serve();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Closes the daemon. Guests keep running, and so do the threads of its tasks. */
  public void stop() throws IOException {
    ApiDaemon running = daemon;
    if (running != null) {
      daemon = null;
      serving.interrupt();
      running.close();
    }
  }

  public void restart() throws IOException {
    stop();
    start();
  }

  @Override
  public Run attempt(String line) throws IOException {
    return attempt(List.of(line.split(" ", -1)));
  }

  public Run attempt(List<String> command) throws IOException {
    return SampleNode.run(directory, command);
  }

  /** Calls a method as root. The answer has {@code status}, and {@code data} or the error. */
  public JsonNode call(String verb, String path, Map<String, String> parameters)
      throws IOException {
    return SampleNode.call(directory, verb, path, parameters);
  }

  /** A client with this cluster's token for the other one, to call that as its peer. */
  public RemoteApi api(Site other) throws IOException {
    Tree tree = new Tree(etcPve(), Tree.LIMIT);
    try (tree) {
      SectionFile file = new SectionFile(tree, (_, edit) -> edit.call(), Pairing.FILE);
      return new Pairings(file, RemoteClient::new).api(new RemoteName(other.name));
    }
  }

  /** Also kills this cluster's QEMU processes, which would outlive the daemon. */
  @Override
  public void close() throws IOException {
    try (clusterFs;
        link) {
      stop();
    } finally {
      String own = directory + "/";
      ProcessHandle.allProcesses()
          .filter(process -> process.info().command().orElse("").contains("qemu"))
          .filter(process -> commandLine(process).contains(own))
          .forEach(process -> {
            process.destroyForcibly();
            await().until(() -> commandLine(process).isEmpty());
          });
    }
  }

  private static String commandLine(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"));
    } catch (IOException ended) {
      return "";
    }
  }
}
