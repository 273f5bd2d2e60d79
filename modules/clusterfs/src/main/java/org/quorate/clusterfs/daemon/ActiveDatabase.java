package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.ClusterInfo;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.DiscardedFile;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.Lines;
import org.quorate.clusterfs.cpg.CorosyncConnections;
import org.quorate.clusterfs.discarded.DiscardedChanges;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.fuse.FuseMount;
import org.quorate.clusterfs.history.proc.Processes;
import org.quorate.clusterfs.history.store.History;
import org.quorate.clusterfs.history.store.HistoryLimits;
import org.quorate.clusterfs.ipc.IpcService;
import org.quorate.clusterfs.machine.ClusterFs;
import org.quorate.clusterfs.socket.ClusterFsSocket;
import org.quorate.clusterfs.space.SpaceMonitor;
import org.quorate.clusterfs.sqlite.DatabaseSnapshot;
import org.quorate.clusterfs.sqlite.SqliteStore;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.changes.ChangeWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up all components that depend on one open database. A recovery replaces them while the
 * mount stays.
 */
final class ActiveDatabase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveDatabase.class);

  private final ClusterFsSettings settings;
  private final Identity identity;
  private final SqliteStore store;
  private final ReplacedDatabase replaced;
  private final WriteMeter meter;
  private final Engine engine;
  private final Authors authors;
  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  private @Nullable CorosyncConnections ties;

  private ActiveDatabase(
      ClusterFsSettings settings,
      Identity identity,
      Database database,
      ClusterFs machine,
      Consumer<String> failed) {
    this.settings = settings;
    this.identity = identity;
    this.store = opened(database.store());
    this.replaced = opened(new ReplacedDatabase(settings.database(), database));
    this.meter = new WriteMeter(new FailStopStore(store::persist, failed));
    this.engine = new Engine(machine, meter);
    toClose.push(engine);
    this.authors = new Authors(new Processes(), identity.nodeid());
  }

  /**
   * Opens and loads the database without announcing anything yet.
   *
   * @param corosyncConf goes into a new database
   * @param failed called when a change could not be stored; it must not block
   */
  static ActiveDatabase of(
      ClusterFsSettings settings,
      Identity identity,
      Optional<byte[]> corosyncConf,
      Consumer<String> failed)
      throws StartupFailure {
    Now now = new Now(System.currentTimeMillis() / 1000, System.nanoTime() / 1_000_000);
    Database database = Database.open(settings, corosyncConf, now.wallSeconds());
    try {
      return new ActiveDatabase(
          settings, identity, database, machine(identity, database, now, settings), failed);
    } catch (StartupFailure refused) {
      closed(database);
      throw refused;
    }
  }

  static ClusterFs machine(
      Identity identity, Database database, Now now, ClusterFsSettings settings)
      throws StartupFailure {
    try {
      return new ClusterFs(identity, database.tree(), database.past(), Rules.ALL, now);
    } catch (InvalidInput damaged) {
      throw Database.damaged(settings.database(), damaged);
    }
  }

  /**
   * Verifies that the database accepts writes.
   *
   * @throws IOException if it does not; this instance is then closed
   */
  ActiveDatabase proven() throws IOException {
    try {
      store.prove();
      return this;
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  /** The tree for the mount. */
  EngineTree tree() {
    return new EngineTree(engine, authors);
  }

  /** Opens the sockets, connects to Corosync and starts serving. */
  void start(FuseMount mount) throws IOException {
    Optional<SpaceMonitor> space = spaceMonitor();
    space.ifPresent(SpaceMonitor::start);
    History history = opened(History.open(settings.history(), HistoryLimits.USUAL));
    DatabaseCopies copies =
        opened(new DatabaseCopies(settings.copies(), store::snapshot, InstantSource.system()));
    toClose.remove(engine);
    toClose.push(engine); // closed before the copies, which its last transaction may need
    DiscardedChanges discarded =
        new DiscardedChanges(
            settings.discarded(), InstantSource.system(), this::name, this::warnCluster);
    CorosyncProgram corosync = CorosyncProgram.installed();
    CorosyncConfFile confFile =
        opened(
            new CorosyncConfFile(
                settings.corosyncConf(),
                corosync,
                new CorosyncConfRepair(history, identity, corosync),
                this::reloaded));
    Cluster cluster = Cluster.none();
    if (identity.clustered()) {
      ties = opened(new CorosyncConnections(engine, identity));
      cluster = Cluster.of(ties);
    }
    Records records =
        new Records(
            history, discarded, meter, () -> space.flatMap(SpaceMonitor::latest), this::name);
    ClusterFsSocket socket =
        opened(
            ClusterFsSocket.listen(
                settings.socket(),
                engine,
                records,
                authors,
                new EngineBatches(engine, authors, settings.mountPoint(), settings.realTime())));
    engine.start(
        cluster,
        new Outlets(
            identity.clustered(),
            new TreePublisher(mount, changeTable()),
            socket,
            confFile,
            () -> beforeOverwrite(copies, discarded),
            discarded,
            history,
            authors));
    if (settings.ipc()) {
      IpcService.start(engine, ReaderGroup.number(), settings.ipcReaders())
          .ifPresent(toClose::push);
    }
    if (settings.realTime()) {
      RealTime.raiseAfterWarmUp();
    }
  }

  private Optional<ChangeWriter> changeTable() {
    try {
      return Optional.of(opened(ChangeWriter.beside(settings.socket())));
    } catch (IOException failed) {
      LOG.warn(
          "the other daemons cannot cache /etc/pve, and use more CPU time: {}",
          ErrorText.describe(failed));
      return Optional.empty();
    }
  }

  private void beforeOverwrite(DatabaseCopies copies, DiscardedChanges discarded) {
    if (replaced.isPending()) {
      discarded.keepDatabase(target -> {
        try (DatabaseSnapshot snapshot = store.snapshot()) {
          snapshot.copyTo(target);
        }
      });
    }
    copies.keep();
  }

  private Optional<SpaceMonitor> spaceMonitor() {
    Path directory = Objects.requireNonNull(settings.database().getParent());
    try {
      return Optional.of(
          opened(
              new SpaceMonitor(
                  store, directory, settings.reserve(), this::warnCluster, this::publish)));
    } catch (IOException failed) {
      LOG.warn(
          "free space in {} is not monitored or reserved: {}",
          directory,
          ErrorText.describe(failed));
      return Optional.empty();
    }
  }

  private void publish(DatabaseSpace space) {
    try {
      engine.statusSet(DatabaseSpace.STATUS_KEY, Lines.bytes(space.json()));
    } catch (FsException stopping) {
      LOG.debug("cannot publish the free space: {}", ErrorText.describe(stopping));
    }
  }

  /** Writes a warning to the cluster log. */
  void warnCluster(String sentence) {
    WarningForwarder.say(engine, sentence);
  }

  /** Node ID 0 is this node before it joined a cluster. */
  private String name(int nodeid) {
    View view = engine.view();
    if (nodeid == 0) {
      return view.info().node();
    }
    return view.info().nodes().stream()
        .filter(node -> node.nodeid() == nodeid)
        .map(ClusterInfo.Node::name)
        .findFirst()
        .orElse("node " + nodeid);
  }

  private void reloaded() {
    if (ties != null) {
      ties.nodeListMayHaveChanged();
    }
  }

  private <T extends AutoCloseable> T opened(T part) {
    toClose.push(part);
    return part;
  }

  /** Leaves the groups and closes the database; the mount keeps showing the last state. */
  @Override
  public void close() {
    while (!toClose.isEmpty()) {
      closed(toClose.pop());
    }
  }

  private static void closed(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception failed) {
      LOG.warn("stopping {}: {}", part.getClass().getSimpleName(), ErrorText.describe(failed));
    }
  }

  /** The receivers of the engine's events. */
  private record Outlets(
      boolean clustered,
      TreePublisher publication,
      ClusterFsSocket socket,
      CorosyncConfFile confFile,
      Runnable beforeOverwrite,
      DiscardedChanges discarded,
      History history,
      Authors authors)
      implements EngineListener {
    @Override
    public void publish(View next, List<FileChange> changes, Runnable publish) {
      publication.publish(next, changes, publish);
    }

    @Override
    public void infoChanged(View view) {
      socket.infoChanged(view);
    }

    @Override
    public void changed(FileChange change) {
      if (!TreePublisher.isLockRefresh(change)) {
        socket.changed(change.path(), change.version());
      }
      history.changed(change, authors.of(change));
    }

    @Override
    public void keepCopy() {
      beforeOverwrite.run();
    }

    @Override
    public void discarded(List<DiscardedFile> files) {
      discarded.keep(files);
    }

    @Override
    public void corosyncConf(Command.WriteCorosyncConf command) {
      confFile.follow(clustered ? command : command.withoutReload());
    }

    @Override
    public void fatal(String reason) {
      LOG.error("{}: changes to /etc/pve fail on this node", reason);
    }

    @Override
    public void failed(String reason) {
      LOG.error("{}: exiting so that the service is restarted", reason);
      Thread.ofPlatform().name("exit").start(() -> ClusterFsDaemon.halt(ClusterFsDaemon.FAILED));
    }
  }
}
