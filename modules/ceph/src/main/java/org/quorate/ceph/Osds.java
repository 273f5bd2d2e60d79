package org.quorate.ceph;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.io.FileTree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Manages OSDs, one for each Ceph disk. Disks are prepared by ceph-volume(8), which needs LVM; a
 * file is used directly.
 */
public final class Osds {
  /** Ceph's own overhead on a disk, plus some space for data. */
  private static final long SMALLEST_BYTES = 1L << 30;

  /**
   * The start of a disk, which holds the signatures of BlueStore, LVM, partition tables and file
   * systems.
   */
  private static final int BEGINNING = 1 << 20;

  private final CephNode place;
  private final Daemons daemons;

  public Osds(CephNode place) {
    this.place = place;
    daemons = new Daemons(place);
  }

  /**
   * The options of a new OSD.
   *
   * @param database a faster disk or partition for RocksDB
   * @param log a disk or partition for the write-ahead log
   * @param databaseGib the size of the database; 0 for ceph-volume's default
   * @param deviceClass hdd, ssd, …; empty to let Ceph detect it
   * @param count how many OSDs share the device
   */
  public record Options(
      String device,
      Optional<String> database,
      Optional<String> log,
      double databaseGib,
      double logGib,
      Optional<String> deviceClass,
      boolean encrypted,
      int count) {}

  /** Creates an OSD on an empty disk. */
  public void create(Options wish, Progress progress) throws IOException {
    if (wish.count() > 1 && (wish.database().isPresent() || wish.log().isPresent())) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.shared-disk",
              "OSDs that share a disk keep their DB and WAL on it: omit 'db_dev' and 'wal_dev'"));
    }
    place.requireInstalled();
    place.config();
    new CephSetup(place).link();
    new CrushLocations(place).placeHost(progress);
    Path device = disk(wish.device());
    if (Files.isRegularFile(device)) {
      onFile(wish, device, progress);
    } else {
      onDisk(wish, device, progress);
    }
  }

  private static Path disk(String name) throws IOException {
    if (!name.matches("/[^\\p{Cntrl}]+") || !Files.exists(Path.of(name))) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.no-disk",
              "'{name}' is not a disk of this node: use a device such as /dev/sdb, see 'lsblk'",
              Quoted.of(name)));
    }
    Path real = Path.of(name).toRealPath();
    if (Files.isDirectory(real)) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.directory", "'{name}' is a directory: specify a disk", Quoted.of(name)));
    }
    return real;
  }

  private void onDisk(Options wish, Path device, Progress progress) throws IOException {
    if (!Files.exists(place.root().resolve("dev/mapper/control"))) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.no-device-mapper",
              "this kernel has no device mapper, which 'ceph-volume' needs for '{device}': load it with 'modprobe dm_mod'",
              device));
    }
    Path key = place.root().resolve("var/lib/ceph/bootstrap-osd/ceph.keyring");
    Files.createDirectories(key.resolveSibling(""));
    daemons.secret(key, place.ceph("auth", "get", "client.bootstrap-osd"));
    List<String> argv = new ArrayList<>(List.of("ceph-volume", "lvm"));
    argv.addAll(
        wish.count() > 1
            ? List.of("batch", "--yes", "--osds-per-device", Integer.toString(wish.count()))
            : List.of("create", "--data"));
    argv.add(device.toString());
    wish.deviceClass().ifPresent(name -> argv.addAll(List.of("--crush-device-class", name)));
    for (Map.Entry<String, Optional<String>> more :
        Map.of("db", wish.database(), "wal", wish.log()).entrySet()) {
      if (more.getValue().isPresent()) {
        argv.addAll(List.of("--block." + more.getKey(), disk(more.getValue().get()).toString()));
        double size = more.getKey().equals("db") ? wish.databaseGib() : wish.logGib();
        if (size > 0) {
          argv.addAll(List.of("--block." + more.getKey() + "-size", (long) (size * 1024) + "M"));
        }
      }
    }
    if (wish.encrypted()) {
      argv.add("--dmcrypt");
    }
    progress.line(
        "creating "
            + (wish.count() > 1 ? wish.count() + " OSDs" : "an OSD")
            + " on '"
            + device
            + "'");
    List<String> before = daemons.ids(DaemonType.OSD);
    place.programs().runToEnd(argv);
    for (String id : daemons.ids(DaemonType.OSD)) {
      if (!before.contains(id)) {
        progress.line("created osd." + id + " on '" + device + "'");
      }
    }
  }

  private void onFile(Options wish, Path file, Progress progress) throws IOException {
    requireEmpty(file, SMALLEST_BYTES);
    if (wish.encrypted() || wish.count() > 1) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.file-options",
              "a file-backed OSD cannot share its file or be encrypted: use a disk"));
    }
    UUID uuid = UUID.randomUUID();
    String secret = place.programs().run(List.of("ceph-authtool", "--gen-print-key")).strip();
    Map<String, String> terms = new LinkedHashMap<>(Map.of("cephx_secret", secret));
    wish.deviceClass().ifPresent(name -> terms.put("crush_device_class", name));
    Path scratch = Files.createTempDirectory("ceph-osd");
    String id;
    try {
      Path json = scratch.resolve("new");
      Files.writeString(json, JsonMapper.shared().writeValueAsString(terms));
      id = place.ceph("osd", "new", uuid.toString(), "-i", json.toString()).strip();
    } finally {
      FileTree.remove(scratch);
    }
    boolean made = false;
    try {
      Path data = daemons.make(DaemonType.OSD, id);
      daemons.secret(data.resolve("keyring"), "[osd." + id + "]\n\tkey = " + secret + "\n");
      Files.createSymbolicLink(data.resolve("block"), file);
      daemons.own(file);
      List<String> argv = new ArrayList<>(List.of("ceph-osd", "--mkfs", "--id", id));
      argv.addAll(List.of("--conf", place.configFile().toString(), "--osd-data", data.toString()));
      argv.addAll(List.of("--osd-uuid", uuid.toString(), "--no-mon-config"));
      argv.add("--bluestore-fsck-on-mkfs=false"); // checking the empty store would take seconds
      for (Map.Entry<String, Optional<String>> more :
          Map.of("db", wish.database(), "wal", wish.log()).entrySet()) {
        if (more.getValue().isPresent()) {
          Path beside = disk(more.getValue().get());
          requireEmpty(beside, SMALLEST_BYTES / 2);
          daemons.own(beside);
          argv.addAll(List.of("--bluestore-block-" + more.getKey() + "-path", beside.toString()));
        }
      }
      argv.addAll(daemons.runsAs());
      place.programs().runToEnd(argv);
      daemons.start(DaemonType.OSD, id);
      made = true;
    } finally {
      if (!made) {
        daemons.abandon(DaemonType.OSD, id);
        place.ceph("osd", "purge-new", id, "--yes-i-really-mean-it");
      }
    }
    progress.line("created osd." + id + " on '" + wish.device() + "'");
  }

  private static void requireEmpty(Path file, long smallest) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) < smallest) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.too-small",
              "'{file}' is too small for Ceph: it needs {mib} MiB",
              file,
              (smallest >> 20)));
    }
    try (InputStream in = Files.newInputStream(file)) {
      for (byte one : in.readNBytes(BEGINNING)) {
        if (one != 0) {
          throw new InvalidInput(
              Message.of(
                  "ceph.osd.file-not-empty",
                  "'{file}' contains data: if it is not needed, erase it with 'wipefs --all' and 'truncate'",
                  file));
        }
      }
    }
  }

  /** Refuses an OSD that is not on this node. */
  private void requireOwn(int id) throws IOException {
    if (!daemons.ids(DaemonType.OSD).contains(Integer.toString(id))) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.other-node",
              "osd.{id} is not on node '{node}': 'ceph osd tree' shows its node",
              id,
              place.node()));
    }
  }

  /**
   * Removes an OSD of this node that no longer holds data.
   *
   * @param cleanup whether to wipe its disk
   */
  public void destroy(int id, boolean cleanup, Progress progress) throws IOException {
    requireOwn(id);
    String name = Integer.toString(id);
    if (state(id).path("in").asInt(0) == 1) {
      throw new InvalidInput(
          Message.of(
              "ceph.osd.holds-data",
              "osd.{id} still holds data: run 'pveceph osd out {id}' first and wait for Ceph to rebalance, see 'ceph -s'",
              id));
    }
    new DaemonSafetyCheck(place).require(DaemonType.OSD, name, DaemonSafetyCheck.Action.DESTROY);
    Path block = daemons.data(DaemonType.OSD, name).resolve("block");
    Path file = Files.exists(block) ? block.toRealPath() : block;
    daemons.stop(DaemonType.OSD, name);
    place.ceph("osd", "purge", name, "--yes-i-really-mean-it");
    if (cleanup && Files.isRegularFile(file)) {
      try (RandomAccessFile all = new RandomAccessFile(file.toFile(), "rw")) {
        long length = all.length();
        all.setLength(0);
        all.setLength(length);
      }
    } else if (cleanup) {
      place
          .programs()
          .runToEnd(List.of("ceph-volume", "lvm", "zap", "--osd-id", name, "--destroy"));
    }
    daemons.remove(DaemonType.OSD, name);
    progress.line("removed osd." + id);
  }

  private JsonNode state(int id) throws IOException {
    for (JsonNode osd : place.json("osd", "dump").path("osds")) {
      if (osd.path("osd").asInt(-1) == id) {
        return osd;
      }
    }
    throw new InvalidInput(
        Message.of("ceph.osd.missing", "osd.{id} does not exist: see 'ceph osd tree'", id));
  }

  /** Marks an OSD in, so that Ceph places data on it again. */
  public void in(int id) throws IOException {
    state(id);
    place.ceph("osd", "in", "osd." + id);
  }

  /**
   * Marks an OSD out, so that Ceph rebalances its data to others.
   *
   * @throws InvalidInput when the others cannot hold enough replicas
   */
  public void out(int id) throws IOException {
    state(id);
    Optional<Message> why = ReplicaCheck.of(place).without(Set.of(id));
    if (why.isPresent()) {
      throw new InvalidInput(
          Message.of("ceph.osd.unsafe-out", "cannot mark osd.{id} out: {reason}", id, why.get()));
    }
    place.ceph("osd", "out", "osd." + id);
  }

  /** Starts a scrub, which compares the OSD's replicas with the others. */
  public void scrub(int id, boolean deep) throws IOException {
    state(id);
    place.ceph("osd", deep ? "deep-scrub" : "scrub", "osd." + id);
  }
}
