package org.quorate.ceph;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.quorate.linux.process.Deadline;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.config.CephConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.FileTree;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.batch.ReplicatedWrite;
import tools.jackson.databind.JsonNode;

/** Creates and removes monitors, whose majority maintains the cluster map. */
public final class Monitors {
  private static final String HOSTS = "mon_host";

  /** An election takes seconds, and longer on a busy host. */
  private static final Duration JOINING = Duration.ofMinutes(2);

  private static final long PAUSE_MS = 500;

  private final CephNode place;
  private final Daemons daemons;

  public Monitors(CephNode place) {
    this.place = place;
    daemons = new Daemons(place);
  }

  private static String section(String id) {
    return "mon." + id;
  }

  /**
   * Creates a monitor on this node; the first one bootstraps the cluster.
   *
   * @param address its address; empty for the node's address in Ceph's public network
   */
  public void create(String id, Optional<String> address, Progress progress)
      throws IOException, InterruptedException {
    place.requireInstalled();
    CephConfig config = place.config();
    String own = address.isPresent() ? address.get() : address(config);
    new CephSetup(place).link();
    Path data = daemons.make(DaemonType.MONITOR, id);
    AtomicBoolean first = new AtomicBoolean();
    boolean listed = false;
    boolean started = false;
    try {
      MonitorDiskSpace.of(data).require();
      place.shared().edit(before -> with(before, id, own, first));
      listed = true;
      if (first.get()) {
        makeKeys();
      }
      fill(data, id, own, config, first.get());
      daemons.start(DaemonType.MONITOR, id);
      started = true;
    } finally {
      if (!started) {
        daemons.abandon(DaemonType.MONITOR, id);
        if (listed) { // otherwise the name belongs to another node's monitor
          place.shared().edit(before -> without(before, id));
        }
      }
    }
    progress.line("monitor '" + id + "' started at " + own);
    awaitQuorum(id);
    progress.line("monitor '" + id + "' is in the quorum");
    new CrushLocations(place).placeMonitor(id, progress);
    if (first.get()) {
      // Only clients from 2021 and earlier cannot reclaim their global id securely.
      place.ceph("config", "set", "mon", "auth_allow_insecure_global_id_reclaim", "false");
      if (daemons.ids(DaemonType.MANAGER).isEmpty()) {
        daemons.create(DaemonType.MANAGER, id, progress);
      }
    }
  }

  private String address(CephConfig config) throws IOException {
    Optional<String> network = config.global("public_network");
    if (network.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ceph.monitor.no-network",
              "public_network is not set in ceph.conf: specify the monitor's address with --mon-address"));
    }
    return CephNode.address(network.get())
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ceph.monitor.no-address",
                    "node '{node}' has no address in Ceph's network {network}: configure one, or use --mon-address",
                    place.node(),
                    network.get())));
  }

  private static List<String> hosts(CephConfig config) {
    return config.global(HOSTS).stream()
        .flatMap(text -> Arrays.stream(text.split("[,;\\s]+")))
        .filter(host -> !host.isEmpty())
        .toList();
  }

  private static CephConfig with(
      CephConfig before, String id, String address, AtomicBoolean first) {
    if (before.sections().contains(section(id))) {
      throw new InvalidInput(
          Message.of(
              "ceph.monitor.exists",
              "monitor '{id}' already exists on another node: choose another ID with --monid. If this node had it before a reinstallation, run 'pveceph mon destroy {id}' first",
              id));
    }
    List<String> hosts = new ArrayList<>(hosts(before));
    first.set(hosts.isEmpty());
    hosts.add(address);
    return before
        .withGlobal(HOSTS, String.join(" ", hosts))
        .with(section(id), "public_addr", address);
  }

  private static CephConfig without(CephConfig before, String id) {
    List<String> hosts = new ArrayList<>(hosts(before));
    before.get(section(id), "public_addr").ifPresent(hosts::remove);
    CephConfig rest = before.without(section(id));
    return hosts.isEmpty()
        ? rest.without("global", HOSTS)
        : rest.withGlobal(HOSTS, String.join(" ", hosts));
  }

  private void makeKeys() throws IOException {
    Files.createDirectories(place.etcPve().resolve("priv"));
    Path scratch = Files.createTempDirectory("ceph-keys");
    try {
      Path admin = scratch.resolve("admin");
      List<String> all = List.of("mon", "allow *", "osd", "allow *", "mds", "allow *", "mgr");
      List<String> argv = new ArrayList<>(List.of("ceph-authtool", "--create-keyring"));
      argv.addAll(List.of(admin.toString(), "--gen-key", "-n", "client.admin"));
      for (int i = 0; i < all.size(); i += 2) {
        argv.addAll(List.of("--cap", all.get(i), "allow *"));
      }
      run(argv);
      Path monitors = scratch.resolve("monitors");
      run(
          List.of(
              "ceph-authtool",
              "--create-keyring",
              monitors.toString(),
              "--gen-key",
              "-n",
              "mon.",
              "--cap",
              "mon",
              "allow *"));
      run(List.of("ceph-authtool", monitors.toString(), "--import-keyring", admin.toString()));
      ReplicatedWrite.replace(
          place.monitorKey(), ReadLimit.DEFAULT.readBytes(monitors), Daemons.KEY_MODE);
      ReplicatedWrite.replace(
          place.adminKey(), ReadLimit.DEFAULT.readBytes(admin), Daemons.KEY_MODE);
    } finally {
      FileTree.remove(scratch);
    }
  }

  private void run(List<String> argv) throws IOException {
    place.programs().run(argv);
  }

  private void fill(Path data, String id, String address, CephConfig config, boolean first)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("ceph-mon");
    try {
      Path map = scratch.resolve("monmap");
      Path key = scratch.resolve("keyring");
      if (first) {
        String bare = address.contains(":") ? "[" + address + "]" : address;
        String fsid = config.global("fsid").orElseThrow();
        run(
            List.of(
                "monmaptool",
                "--create",
                "--fsid",
                fsid,
                "--addv",
                id,
                "[v2:" + bare + ":3300,v1:" + bare + ":6789]",
                map.toString()));
      } else {
        patiently(() -> announce(id, address));
        patiently(() -> place.ceph("mon", "getmap", "-o", map.toString()));
      }
      daemons.secret(
          key, new String(ReadLimit.DEFAULT.readBytes(place.monitorKey()), StandardCharsets.UTF_8));
      daemons.own(map);
      daemons.own(scratch);
      List<String> argv = new ArrayList<>(List.of("ceph-mon", "--mkfs", "--id", id));
      argv.addAll(List.of("--conf", place.configFile().toString(), "--mon-data", data.toString()));
      argv.addAll(List.of("--monmap", map.toString(), "--keyring", key.toString()));
      argv.addAll(daemons.runsAs());
      run(argv);
    } finally {
      FileTree.remove(scratch);
    }
  }

  /** With two sites, Ceph accepts a monitor only once it knows its location. */
  private String announce(String id, String address) throws IOException {
    if (!new Stretch(place).enabled()) {
      return id;
    }
    String site =
        new CrushLocations(place)
            .site()
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "ceph.monitor.no-site",
                        "Ceph is in stretch mode, but node '{node}' belongs to no site: assign it with 'ha-manager site set'",
                        place.node())));
    for (JsonNode known : place.json("mon", "dump").path("mons")) {
      if (known.path("name").asString("").equals(id)) {
        return id;
      }
    }
    return place.ceph("mon", "add", id, address, CrushLocations.BUCKET + "=" + site);
  }

  private interface Question {
    String ask() throws IOException;
  }

  /** Monitors do not respond during an election or while they start. */
  private static void patiently(Question question) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(JOINING);
    while (true) {
      try {
        question.ask();
        return;
      } catch (IOException notYet) {
        if (deadline.hasPassed()) {
          throw notYet;
        }
        Thread.sleep(PAUSE_MS);
      }
    }
  }

  /** Waits until a monitor has joined the quorum. */
  void awaitQuorum(String id) throws IOException, InterruptedException {
    patiently(() -> {
      for (JsonNode name : quorumAfterStartOf(id)) {
        if (name.asString("").equals(id)) {
          return id;
        }
      }
      throw new IOException(
          "monitor '"
              + id
              + "' is running but not in the quorum yet: see 'ceph -s' and /var/log/ceph/ceph-mon."
              + id
              + ".log");
    });
  }

  private JsonNode quorumAfterStartOf(String id) throws IOException {
    try {
      return place.json("quorum_status").path("quorum_names");
    } catch (IOException silent) {
      throw new IOException(
          "monitor '%s' was started, but Ceph does not respond (%s): see 'systemctl status %s'"
              .formatted(id, ErrorText.describe(silent), Daemons.unit(DaemonType.MONITOR, id)),
          silent);
    }
  }

  /** Removes this node's monitor, which must not be needed for quorum. */
  public void destroy(String id, Progress progress) throws IOException {
    boolean hasData = Files.exists(daemons.data(DaemonType.MONITOR, id));
    if (!hasData && !wasLostHere(id)) {
      throw new InvalidInput(
          Message.of(
              "ceph.monitor.missing", "node '{node}' has no monitor '{id}'", place.node(), id));
    }
    if (hosts(place.config()).size() < 2) {
      throw new InvalidInput(
          Message.of(
              "ceph.monitor.last",
              "cannot remove monitor '{id}': it is the last monitor, and all Ceph data would be lost. To remove Ceph permanently, use 'pveceph purge'",
              id));
    }
    new DaemonSafetyCheck(place).require(DaemonType.MONITOR, id, DaemonSafetyCheck.Action.DESTROY);
    place.ceph("mon", "remove", id);
    if (hasData) {
      daemons.stop(DaemonType.MONITOR, id);
      daemons.remove(DaemonType.MONITOR, id);
    }
    place.shared().edit(before -> without(before, id));
    progress.line("monitor '" + id + "' removed");
  }

  /** Whether a monitor that is down has this node's name or address, as after a reinstallation. */
  private boolean wasLostHere(String id) throws IOException {
    Optional<String> address =
        place.shared().read().flatMap(config -> config.get(section(id), "public_addr"));
    return address.isPresent()
        && (id.equals(place.node().value())
            || CephNode.address(address.get() + (address.get().contains(":") ? "/128" : "/32"))
                .isPresent())
        && place
            .json("quorum_status")
            .path("quorum_names")
            .valueStream()
            .noneMatch(name -> name.asString("").equals(id));
  }
}
