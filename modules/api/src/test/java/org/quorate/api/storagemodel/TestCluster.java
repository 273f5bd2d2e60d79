package org.quorate.api.storagemodel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.NodeName;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.tree.FileLock;

/** Three nodes in one process: a plain directory as /etc/pve, real storages and real QEMUs. */
final class TestCluster implements AutoCloseable {
  static final List<String> NODES = List.of("node1", "node2", "node3");

  private static final AtomicInteger CLUSTERS = new AtomicInteger();
  private static final int REMOVAL_ATTEMPTS = 10;
  private static final int FIRMWARE_BYTES = 64 << 10;

  private final int number = CLUSTERS.incrementAndGet();
  private final StorageKind kind;
  private final Path root;
  private final FaultInjector faults = new FaultInjector();
  private final Map<String, Map<Storage, Pool>> pools = new TreeMap<>();
  private final Map<Store, DatastoreFiles> datastores = new EnumMap<>(Store.class);
  private final Map<String, Daemon> daemons = new ConcurrentHashMap<>();
  private final Set<String> poweredOff = ConcurrentHashMap.newKeySet();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Map<String, ReentrantLock> fileLocks = new ConcurrentHashMap<>();
  private final Clocks clocks = new Clocks();

  /** Set before the start if guests can be containers. */
  private boolean containers;

  /** Set before the start if there are users besides root. */
  private boolean tenants;

  /** Set once, by {@link #startHa}. */
  private volatile Optional<HaManagers> ha = Optional.empty();

  TestCluster(StorageKind kind) throws IOException {
    this.kind = kind;
    root = Files.createTempDirectory("model");
  }

  static TestCluster started(Settings settings) throws Exception {
    TestCluster cluster = new TestCluster(settings.kind());
    cluster.containers = settings.containers();
    cluster.tenants = settings.administrators();
    try {
      cluster.start(settings.mounts());
      if (settings.datastores()) {
        cluster.addDatastores(settings.mounts(), settings.encrypted());
      }
      return cluster;
    } catch (IOException | RuntimeException failed) {
      try (cluster) {
        throw failed;
      }
    }
  }

  /**
   * @param mounts whether directories get file systems that can be full or fail; needs root
   */
  void start(boolean mounts) throws IOException {
    if (mounts) {
      Host.run("mount", "-t", "tmpfs", "tmpfs", root);
      resources.add(() -> Host.run("umount", "--lazy", root));
    }
    for (String node : NODES) {
      Files.createDirectories(guestDirectory(node));
      Files.createDirectories(guestDirectory(node).resolveSibling("lxc"));
      Files.createDirectories(runDirectory(node));
    }
    Files.createDirectories(etcPve().resolve("ha"));
    Files.createFile(etcPve().resolve(".version"));
    NodeCertificates.install(etcPve());
    writeFirmware();
    if (tenants) {
      Files.writeString(etcPve().resolve("user.cfg"), Tenant.USER_CFG);
    }
    if (containers) {
      // The root of an unprivileged container has to reach its files.
      Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
      writeTemplate();
    }
    createStorages(mounts);
    for (String node : NODES) {
      startDaemon(node);
    }
  }

  /** A firmware that halts at once: an emulated BIOS would use more CPU than all the rest. */
  private void writeFirmware() throws IOException {
    byte[] image = new byte[FIRMWARE_BYTES];
    byte[] haltForever = {(byte) 0xf4, (byte) 0xeb, (byte) 0xfd};
    System.arraycopy(haltForever, 0, image, FIRMWARE_BYTES - 16, haltForever.length);
    Files.write(firmware(), image);
  }

  private void createStorages(boolean mounts) throws IOException {
    Path shared = root.resolve("shared");
    Optional<FaultyFileSystem> sharedFs = fileSystem(shared, mounts);
    Pool nas = new DirectoryPool(shared.resolve("nas"), sharedFs);
    Pool both = new DirectoryPool(shared.resolve("both"), sharedFs);
    Pool tank = null;
    for (String node : NODES) {
      Path local = root.resolve(node).resolve("data");
      Optional<FaultyFileSystem> localFs = fileSystem(local, mounts);
      if (tank == null || !kind.isShared()) {
        tank = kind.create("model" + number + node, local.resolve("tank"), localFs);
        resources.add(tank);
      }
      Pool pond = new DirectoryPool(local.resolve("pond"), localFs);
      Map<Storage, Pool> all = new EnumMap<>(Storage.class);
      all.putAll(Map.of(Storage.TANK, tank, Storage.POND, pond, Storage.ALIAS, pond));
      all.putAll(Map.of(Storage.NAS, nas, Storage.TWIN, nas, Storage.BOTH, both));
      pools.put(node, all);
      StringBuilder text = new StringBuilder("dir: local\n\tpath " + local + "\n\tdisable\n\n");
      all.forEach((storage, pool) -> text.append(storage.section(pool)));
      Files.writeString(
          storageCfg(node),
          allowsContainers()
              ? text.toString().replace("content images", "content rootdir,images")
              : text);
    }
    Files.copy(storageCfg(NODES.getFirst()), etcPve().resolve("storage.cfg"));
    if (kind == StorageKind.RBD) {
      Files.copy(RbdImages.configuration(), etcPve().resolve("ceph.conf"));
    }
  }

  /** Call it before the first guest is created. */
  void addDatastores(boolean mounts, boolean encrypted) throws IOException {
    Optional<DatastoreKey> key = encrypted ? Optional.of(exportedKey()) : Optional.empty();
    String keyOption = key.map(one -> "\tencryption-key " + one.fingerprint() + "\n").orElse("");
    for (Store store : Store.values()) {
      Path mountPoint = root.resolve(store.toString());
      Optional<FaultyFileSystem> fileSystem = fileSystem(mountPoint, mounts);
      Path directory = Files.createDirectories(mountPoint.resolve("datastore"));
      Datastore.create(directory);
      datastores.put(
          store,
          new DatastoreFiles(
              directory, fileSystem, new Blobs(key.map(one -> one.master().revealBytes()))));
      String section =
          "datastore: %s\n\tpath %s\n\tcontent backup\n\tshared 1\n%s\n"
              .formatted(store, directory, keyOption);
      for (String node : NODES) {
        Files.writeString(storageCfg(node), section, StandardOpenOption.APPEND);
      }
      Files.writeString(etcPve().resolve("storage.cfg"), section, StandardOpenOption.APPEND);
    }
  }

  private DatastoreKey exportedKey() throws IOException {
    DatastoreKey key = DatastoreKey.generate();
    Files.createDirectories(etcPve().resolve(KeyRing.DIRECTORY));
    Files.write(
        etcPve().resolve(KeyRing.keyFile(key.fingerprint())), KeyText.format(key).revealBytes());
    Files.writeString(etcPve().resolve(KeyRing.exportFile(key.fingerprint())), "1\n");
    return key;
  }

  boolean hasDatastores() {
    return !datastores.isEmpty();
  }

  Map<Store, DatastoreFiles> datastores() {
    return datastores;
  }

  private Optional<FaultyFileSystem> fileSystem(Path at, boolean mounts) throws IOException {
    if (!mounts) {
      return Optional.empty();
    }
    FaultyFileSystem fileSystem = new FaultyFileSystem(at);
    resources.add(fileSystem);
    return Optional.of(fileSystem);
  }

  boolean allowsContainers() {
    return containers;
  }

  Path template() {
    return root.resolve("template.tar");
  }

  private void writeTemplate() throws IOException {
    Path tree = root.resolve("template");
    Files.writeString(Files.createDirectories(tree.resolve("etc")).resolve("hostname"), "model\n");
    RunningContainer.install(tree);
    Host.run("tar", "-cf", template(), "-C", tree, ".");
  }

  Path guestFile(String node, int vmid, boolean container) {
    return guestDirectory(node)
        .resolveSibling(container ? "lxc" : "qemu-server")
        .resolve(vmid + ".conf");
  }

  /** A name for the node that is unique on this machine. */
  String host(String node) {
    return root.getFileName() + node;
  }

  /** The guest's container on that node, if one runs. */
  Optional<RunningContainer> container(String node, int vmid) throws IOException {
    return containers ? RunningContainer.find(host(node), vmid) : Optional.empty();
  }

  StorageKind kind() {
    return kind;
  }

  Path etcPve() {
    return root.resolve("pve");
  }

  Path firmware() {
    return root.resolve("halt.bin");
  }

  /** The nodes share one host, so each needs other paths for its local storages. */
  Path storageCfg(String node) {
    return etcPve().resolve(node + "-storage.cfg");
  }

  Path guestDirectory(String node) {
    return etcPve().resolve("nodes").resolve(node).resolve("qemu-server");
  }

  Path runDirectory(String node) {
    return root.resolve(node).resolve("run");
  }

  Path backupDirectory() {
    return ((DirectoryPool) pool(NODES.getFirst(), Storage.NAS)).directory().resolve("dump");
  }

  /** A loopback address of its own, so that clusters that run in parallel never meet. */
  String address(String node) {
    long process = ProcessHandle.current().pid() % 250 + 1;
    return "127.%d.%d.%d".formatted(process, number % 256, NODES.indexOf(node) + 1);
  }

  Pool pool(String node, Storage storage) {
    return pools.get(node).get(storage);
  }

  /** Whether each node has volumes of its own there. */
  boolean isLocal(Storage storage) {
    return !pool("node1", storage).equals(pool("node2", storage));
  }

  FaultInjector faults() {
    return faults;
  }

  FileLock fileLock() {
    return (file, edit) -> {
      ReentrantLock lock = fileLocks.computeIfAbsent(file, _ -> new ReentrantLock());
      if (faults.timesOut(file, lock.isLocked() && !lock.isHeldByCurrentThread())
          || !lock.tryLock(Host.LIMIT.toSeconds() / 5, TimeUnit.SECONDS)) {
        throw lockTimeout(file);
      }
      try {
        edit.call();
      } finally {
        lock.unlock();
      }
    };
  }

  static IOException lockTimeout(String lock) {
    return new IOException("cannot lock the configuration (" + lock + ") in time");
  }

  Clocks clocks() {
    return clocks;
  }

  boolean hasTenants() {
    return tenants;
  }

  Daemon daemon(String node) {
    return daemons.get(node);
  }

  boolean isOn(String node) {
    return !poweredOff.contains(node);
  }

  /** The membership as that node sees it. */
  ClusterInfo info(String node) {
    List<ClusterNode> nodes = new ArrayList<>();
    for (String name : NODES) {
      boolean on = isOn(name);
      nodes.add(new ClusterNode(new NodeName(name), nodes.size() + 1, on, on, address(name)));
    }
    int id = NODES.indexOf(node) + 1;
    return new ClusterInfo(new NodeName(node), id, true, true, true, false, "model", 1, 1, nodes);
  }

  Optional<HaManagers> ha() {
    return ha;
  }

  /** Starts the real HA managers, and API daemons that work with them. */
  void startHa() throws IOException, InterruptedException {
    ha = Optional.of(new HaManagers(this));
    for (String node : nodesOn()) {
      daemon(node).kill();
      restartIfKilled(node);
      ha.get().start(node);
    }
  }

  List<String> nodesOn() {
    return NODES.stream().filter(this::isOn).toList();
  }

  void log(String node, String line) {
    log.add(node + ": " + line);
  }

  /** What the tasks of the current command have logged. */
  List<String> peekLog() {
    return List.copyOf(log);
  }

  /** What the tasks logged since the last call. */
  List<String> takeLog() {
    List<String> lines = List.copyOf(log);
    log.clear();
    return lines;
  }

  /**
   * Calls a node's API as root.
   *
   * @throws ApiException if the call or its task fails
   */
  Object call(String node, Verb verb, String path, Map<String, String> parameters) {
    return daemon(node).answer(new Request(verb, path, parameters, Caller.LOCAL_ROOT));
  }

  /** Runs the selected replication jobs of a node, if they are due. */
  void runDueJobs(String node, Predicate<String> selected) {
    Daemon daemon = daemon(node);
    daemon.execute(() -> {
      daemon.scheduler().runDue(selected);
      return null;
    });
  }

  /** Lets every node do the periodic maintenance of replication. */
  void maintain() {
    for (String node : nodesOn()) {
      Daemon daemon = daemon(node);
      daemon.execute(() -> {
        daemon.scheduler().maintain();
        return null;
      });
    }
  }

  private void startDaemon(String node) throws IOException {
    Daemon daemon = new Daemon(node, this);
    daemons.put(node, daemon);
    daemon.adopt();
  }

  /** Does what systemd does for a daemon that was killed. */
  synchronized void restartIfKilled(String node) throws IOException, InterruptedException {
    if (isOn(node) && daemon(node).isDead()) {
      daemon(node).drain(Daemon.DRAIN_LIMIT);
      daemon(node).expireStorageLocks();
      startDaemon(node);
    }
  }

  void powerOff(String node) throws IOException, InterruptedException {
    if (ha.isPresent()) {
      ha.get().stop(node);
    }
    synchronized (this) { // a restart of its daemon may be in progress
      poweredOff.add(node);
    }
    daemon(node).kill();
    daemon(node).drain(Daemon.DRAIN_LIMIT);
    daemon(node).expireStorageLocks();
    String run = runDirectory(node) + "/";
    for (Path file : Host.list(runDirectory(node).resolve("qemu-server"))) {
      Path pidFile = Files.isDirectory(file) ? file.resolve("pid") : file;
      if (pidFile.toString().endsWith("pid")) {
        Optional<ProcessHandle> process = process(pidFile, run);
        process.ifPresent(ProcessHandle::destroyForcibly);
        while (process.isPresent() && hasOpenFiles(process.get())) {
          Thread.sleep(2);
        }
      }
    }
    if (containers) {
      RunningContainer.killAll(host(node), runDirectory(node));
    }
    Host.deleteTree(runDirectory(node));
    ha.ifPresent(HaManagers::membershipChanged);
  }

  void powerOn(String node) throws IOException {
    Files.createDirectories(runDirectory(node));
    poweredOff.remove(node);
    startDaemon(node);
  }

  private static boolean hasOpenFiles(ProcessHandle process) {
    try {
      for (Path thread : Host.list(Path.of("/proc/" + process.pid() + "/task"))) {
        if (!Host.list(thread.resolve("fd")).isEmpty()) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException ended) {
      return false;
    }
  }

  /** The process of a pid file, if its command line proves that it belongs to this cluster. */
  private static Optional<ProcessHandle> process(Path pidFile, String runDirectory) {
    try {
      long pid = Long.parseLong(Files.readString(pidFile).strip());
      return Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains(runDirectory)
          ? ProcessHandle.of(pid)
          : Optional.empty();
    } catch (IOException | NumberFormatException ended) {
      return Optional.empty();
    }
  }

  /** The guest's QEMU on that node, if one runs. */
  Optional<RunningGuest> qemu(String node, int vmid) {
    Path directory = runDirectory(node).resolve("qemu-server");
    return process(directory.resolve(vmid + ".pid"), directory.toString())
        .map(process -> new RunningGuest(directory.resolve(vmid + ".qmp"), process.pid()));
  }

  @Override
  public void close() throws Exception {
    if (ha.isPresent()) {
      ha.get().close();
    }
    poweredOff.addAll(NODES);
    daemons.values().forEach(Daemon::kill);
    for (String node : daemons.keySet()) {
      powerOff(node);
    }
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
    removeRoot();
  }

  /** Leaves a file in its place, or the dead daemons' background threads would make it again. */
  private void removeRoot() throws IOException {
    for (int attempt = 1; !Files.isRegularFile(root); attempt++) {
      try {
        Host.deleteTree(root);
        Files.createFile(root).toFile().deleteOnExit();
      } catch (IOException raced) {
        if (attempt == REMOVAL_ATTEMPTS) {
          throw raced;
        }
      }
    }
  }
}
