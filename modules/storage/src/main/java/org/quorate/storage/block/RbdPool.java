package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.quorate.linux.pressure.BusyHost;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.DiskSize;
import org.quorate.storage.MountSource;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.ceph.CephClient;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The RBD images of a Ceph pool, which QEMU opens directly (rbd(8)). */
final class RbdPool implements Pool {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(15);

  /**
   * A name that cannot be mistaken for an option and contains no separator of QEMU's image names.
   */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.][A-Za-z0-9_.+-]*");

  private static final JsonMapper JSON = JsonMapper.shared();

  /** Ceph drops a dead client's watch after 30 s; until then its images count as in use. */
  private static final Retry WHILE_WATCHED =
      new Retry("has watchers", Duration.ofSeconds(40), Duration.ofSeconds(2));

  private final ProgramRunner programs;
  private final CephClient client;
  private final String pool;
  private final String namespace;
  private final String dataPool;

  private RbdPool(
      ProgramRunner programs, CephClient client, String pool, String namespace, String dataPool) {
    this.programs = programs;
    this.client = client;
    this.pool = pool;
    this.namespace = namespace;
    this.dataPool = dataPool;
  }

  static RbdPool of(StorageDefinition definition, CephClient client, ProgramRunner programs) {
    return new RbdPool(
        programs,
        client,
        name(definition, "pool").orElse("rbd"),
        name(definition, "namespace").orElse(""),
        name(definition, "data-pool").orElse(""));
  }

  private static Optional<String> name(StorageDefinition definition, String key) {
    Optional<String> name = definition.option(key);
    name.filter(text -> !NAME.matcher(text).matches())
        .ifPresent(text -> {
          throw new InvalidInput(
              Message.of(
                  "storage.invalid-name",
                  "storage '{storage}': '{value}' is not a valid {key}: use letters, digits and '._+-'",
                  definition.id(),
                  Quoted.of(text),
                  key));
        });
    return name;
  }

  /** Runs an action of rbd(8) on the pool. */
  String rbd(List<String> action, String... options) throws IOException {
    return programs.run(argv(action, options));
  }

  /** The same without a time limit, for an action that visits each object of an image. */
  void rbdToEnd(List<String> action, String... options) throws IOException {
    programs.runToEnd(argv(action, options));
  }

  private List<String> argv(List<String> action, String... options) {
    List<String> argv = new ArrayList<>(List.of("rbd"));
    argv.addAll(action);
    argv.addAll(List.of("--conf", client.config().toString(), "--id", client.user()));
    argv.addAll(List.of("--pool", pool));
    if (!namespace.isEmpty()) {
      argv.addAll(List.of("--namespace", namespace));
    }
    argv.addAll(List.of(options));
    return argv;
  }

  JsonNode json(List<String> action, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(List.of("--format", "json"));
    return read(rbd(action, all.toArray(String[]::new)));
  }

  private static JsonNode read(String text) throws IOException {
    try {
      return JSON.readTree(text);
    } catch (JacksonException malformed) {
      throw new IOException("Ceph returned invalid JSON: '" + Quoted.of(text) + "'", malformed);
    }
  }

  @Override
  public SortedMap<String, Cut> volumes() throws IOException {
    SortedMap<String, Cut> volumes = new TreeMap<>();
    for (JsonNode image : json(List.of("ls", "--long"))) {
      if (!image.has("snapshot")) {
        volumes.put(image.path("image").asString(""), cut(image));
      }
    }
    return volumes;
  }

  @Override
  public Set<String> takenNames() throws IOException {
    Set<String> names = new TreeSet<>();
    json(List.of("ls")).forEach(image -> names.add(image.asString("")));
    return names;
  }

  private Cut cut(JsonNode image) {
    JsonNode parent = image.path("parent");
    boolean linked =
        parent.path("snapshot").asString("").equals(CLONED)
            && parent.path("pool").asString("").equals(pool)
            && parent.path("pool_namespace").asString("").equals(namespace);
    return new Cut(
        new DiskSize(image.path("size").asLong(0)),
        linked ? parent.path("image").asString("") : "");
  }

  /** Queries only this image, since a pool can have thousands. */
  @Override
  public Optional<Cut> volume(String name) throws IOException {
    return info(name).map(this::cut);
  }

  @Override
  public Optional<String> fingerprint(String name) throws IOException {
    return info(name).map(image -> image.path("id").asString(Storage.UNDISTINGUISHED));
  }

  private Optional<JsonNode> info(String name) throws IOException {
    return takenNames().contains(name)
        ? Optional.of(json(List.of("info"), "--image", name))
        : Optional.empty();
  }

  @Override
  public void create(VmId vmid, String name, DiskSize size) throws IOException {
    rbd(List.of("create"), with(List.of("--image", name, "--size", size.bytes() + "B")));
  }

  private String[] with(List<String> options) {
    List<String> all = new ArrayList<>(options);
    if (!dataPool.isEmpty()) {
      all.addAll(List.of("--data-pool", dataPool));
    }
    return all.toArray(String[]::new);
  }

  @Override
  public void grow(String name, DiskSize size) throws IOException {
    rbdToEnd(List.of("resize"), "--image", name, "--size", size.bytes() + "B", "--no-progress");
  }

  @Override
  public void remove(String name) throws IOException {
    if (volume(name).isEmpty()) {
      return;
    }
    deleteCloned(name);
    rbdToEnd(List.of("snap", "purge"), "--image", name, "--no-progress");
    WHILE_WATCHED.run(() -> rbdToEnd(List.of("rm"), "--image", name, "--no-progress"));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(String name) {
    return Optional.of(new RbdSnapshots(this, name));
  }

  @Override
  public boolean allocatesZeroed() {
    return true;
  }

  @Override
  public boolean clones() {
    return true;
  }

  @Override
  public void give(String name, VmId to, String fresh) throws IOException {
    toBase(name, fresh);
  }

  @Override
  public void toBase(String name, String base) throws IOException {
    rbd(List.of("rename"), "--image", name, "--dest", base);
  }

  @Override
  public void toDisk(String base, String name) throws IOException {
    deleteCloned(base);
    rbd(List.of("rename"), "--image", base, "--dest", name);
  }

  /** Does nothing for an image that was never cloned. */
  private void deleteCloned(String base) throws IOException {
    RbdSnapshots snapshots = new RbdSnapshots(this, base);
    Optional<JsonNode> cloned = snapshots.find(CLONED);
    if (cloned.isEmpty()) {
      return;
    }
    if (isProtected(cloned.get())) {
      rbd(List.of("snap", "unprotect"), "--image", base, "--snap", CLONED);
    }
    snapshots.delete(CLONED);
  }

  private static boolean isProtected(JsonNode snapshot) {
    return snapshot.path("protected").asString("").equals("true");
  }

  /** A base is immutable; the snapshot that its clones need is created with the first clone. */
  @Override
  public void clone(VmId vmid, String base, String name) throws IOException {
    RbdSnapshots snapshots = new RbdSnapshots(this, base);
    Optional<JsonNode> cloned = snapshots.find(CLONED);
    if (cloned.isEmpty()) {
      snapshots.take(CLONED);
    }
    if (cloned.filter(RbdPool::isProtected).isEmpty()) {
      rbd(List.of("snap", "protect"), "--image", base, "--snap", CLONED);
    }
    List<String> options = new ArrayList<>(List.of("--image", base, "--snap", CLONED));
    options.addAll(List.of("--dest-pool", pool, "--dest", name));
    if (!namespace.isEmpty()) {
      options.addAll(List.of("--dest-namespace", namespace));
    }
    rbd(List.of("clone"), with(options));
  }

  @Override
  public void activate(String name) {
    // QEMU opens RBD images directly.
  }

  @Override
  public MountSource mountSource(String name, Optional<String> snapshot) {
    return new KernelRbd(this, pool + "/" + namespace, name, snapshot);
  }

  @Override
  public Path device(String name) {
    throw new InvalidInput(
        Message.of(
            "storage.rbd.no-path",
            "'{name}' is an RBD image, which only QEMU and its tools can open",
            name));
  }

  @Override
  public String address(String name) {
    return "rbd:"
        + pool
        + "/"
        + (namespace.isEmpty() ? "" : namespace + "/")
        + name
        + ":id="
        + client.user()
        + ":conf="
        + client.config();
  }

  /** The available space takes Ceph's replicas into account. */
  @Override
  public Storage.Space space() throws IOException {
    String wanted = dataPool.isEmpty() ? pool : dataPool;
    for (JsonNode one : ceph("df").path("pools")) {
      if (one.path("name").asString("").equals(wanted)) {
        JsonNode stats = one.path("stats");
        long used = stats.path("stored").asLong(0);
        long available = stats.path("max_avail").asLong(0);
        return new Storage.Space(used + available, used, available);
      }
    }
    throw new ExplainedIOException(
        Message.of(
            "storage.rbd.pool-missing",
            "Ceph pool '{pool}' does not exist: see 'ceph osd pool ls'",
            wanted));
  }

  /** The list of images comes from an OSD, whereas the monitors report the usage. */
  @Override
  public List<Path> verifyDataPath() throws IOException {
    var unused = takenNames();
    return List.of();
  }

  /** Nodes can reach different clusters through one configuration, if it has host names. */
  @Override
  public Optional<String> identity() throws IOException {
    return Optional.of(ceph("fsid").path("fsid").asString(""))
        .filter(cluster -> !cluster.isEmpty())
        .map(cluster -> cluster + "/" + pool + "/" + namespace);
  }

  private JsonNode ceph(String command) throws IOException {
    String limit = Long.toString(BusyHost.limit(CONNECT_LIMIT).toSeconds());
    List<String> argv = new ArrayList<>(List.of("ceph"));
    argv.addAll(List.of("--conf", client.config().toString(), "--id", client.user()));
    argv.addAll(List.of("--connect-timeout", limit, command, "--format", "json"));
    return read(programs.run(argv));
  }
}
