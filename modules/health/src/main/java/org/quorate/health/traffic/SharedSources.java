package org.quorate.health.traffic;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.cluster.join.JoinTokens;
import org.quorate.corosync.conf.ConfKeys;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.firewall.required.ClusterNeeds;
import org.quorate.firewall.required.Need;
import org.quorate.firewall.required.ProbeRules;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Direction;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentLine;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.traffic.HaServers;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.CephConfig;
import org.quorate.model.config.SectionConfig;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.traffic.CephServers;
import org.quorate.storage.traffic.StorageServers;
import org.quorate.tree.TransferNetwork;
import org.quorate.tree.Tree;

/** The needs that follow from the files of {@code /etc/pve}. */
record SharedSources(Tree tree, Path root, InstantSource clock) {
  /** A heuristic of corosync-qdevice(8) that ends with the host that it pings. */
  private static final Pattern PING =
      Pattern.compile("(?m)^\\h*exec_[\\w-]+\\h*:\\h*\\S*ping6?\\h(?:.*\\h)?([\\w.:-]+)\\h*$");

  private static final Pattern CEPH_STORAGE = Pattern.compile("(?m)^(?:rbd|cephfs)\\b");

  /** All but {@code corosync.conf}, the most important first. */
  void readInto(Readings readings) {
    readings.read(
        HaFiles.FENCE, () -> of("fence devices", HaServers.ofFenceDevices(text(HaFiles.FENCE))));
    readings.read("ceph.conf", this::ceph);
    readings.read(StorageConfig.PATH, this::storages);
    readings.read(
        ProbesFile.PATH,
        () -> of(ProbeRules.PURPOSE, HaServers.ofHealthProbes(text(ProbesFile.PATH))));
    readings.read(
        OrderFile.PATH, () -> of(ProbeRules.PURPOSE, HaServers.ofStartOrder(text(OrderFile.PATH))));
    readings.read("uplink probes", this::uplinkProbes);
    readings.read("migration network", () -> transfers("migration"));
    readings.read("replication network", () -> transfers("replication"));
    readings.read("join tokens", this::invitations);
  }

  Reading corosync() throws IOException {
    return tree.read("corosync.conf").map(SharedSources::corosync).orElse(Reading.NOTHING);
  }

  /** Its hosts are the addresses of the links. */
  static Reading corosync(String text) {
    CorosyncConf conf = CorosyncConf.parse(text);
    if (conf.isExample()) {
      return Reading.NOTHING;
    }
    Map<String, String> keys = ConfKeys.of(conf);
    List<Need> needs = new ArrayList<>(ClusterNeeds.corosync(keys));
    needs.addAll(ClusterNeeds.joiningNode(Direction.OUT));
    PING.matcher(text)
        .results()
        .forEach(ping ->
            needs.addAll(ClusterNeeds.ping("QDevice heuristics", Direction.OUT, ping.group(1))));
    List<String> links = ClusterNeeds.linkAddresses(keys);
    return new Reading(needs, links, !links.isEmpty());
  }

  /** Ceph's daemons and clients outlive the file, so its absence counts only without a storage. */
  private Reading ceph() throws IOException {
    Optional<String> text = tree.read("ceph.conf");
    if (text.isEmpty()) {
      String storages = text(StorageConfig.PATH);
      return storages.isBlank() || CEPH_STORAGE.matcher(storages).find()
          ? Reading.UNKNOWN
          : Reading.NOTHING;
    }
    CephConfig config = CephConfig.parse(text.get());
    return new Reading(
        Need.between("Ceph", CephServers.ofCluster(config, Need.NODES)),
        List.of(),
        config.notices().isEmpty() && !config.sections().isEmpty());
  }

  /** A running guest keeps using a storage that has been disabled or limited to other nodes. */
  private Reading storages() throws IOException {
    String text = text(StorageConfig.PATH);
    if (text.isBlank()) {
      return Reading.UNKNOWN; // as after a failed save, or during one
    }
    StorageConfig config = StorageConfig.parse(text);
    boolean complete = config.skipped().isEmpty() && SectionConfig.parse(text).problems().isEmpty();
    List<Need> needs = new ArrayList<>();
    for (StorageDefinition storage : config.storages()) {
      String purpose = "storage " + storage.id();
      try {
        needs.addAll(Need.to(purpose, new StorageServers(tree, root).of(storage)));
        needs.addAll(Need.from(purpose, StorageServers.callbacks(storage)));
      } catch (IOException | InvalidInput reportedAsTheStoragesStatus) {
        complete = false;
      }
    }
    return new Reading(needs, List.of(), complete);
  }

  private Reading uplinkProbes() throws IOException {
    ImpairmentSettings settings = ImpairmentLine.read(tree).settings();
    return new Reading(
        settings.probes().stream().map(probe -> ClusterNeeds.uplinkProbe(probe.address())).toList(),
        List.of(),
        settings.problems().isEmpty());
  }

  private Reading transfers(String option) throws IOException {
    return TransferNetwork.of(text("datacenter.cfg"), option)
        .map(network ->
            AddressRange.parse(network).isPresent()
                ? Reading.of(ClusterNeeds.transfers(option + " network", network))
                : Reading.UNKNOWN)
        .orElse(Reading.NOTHING);
  }

  /**
   * The links' network is often the LAN, so the API is open to it only while a join is expected.
   */
  private Reading invitations() throws IOException {
    return JoinTokens.parse(text(JoinTokens.PATH)).living(clock.instant()).isEmpty()
        ? Reading.NOTHING
        : Reading.of(ClusterNeeds.joiningNode(Direction.IN));
  }

  private static Reading of(String purpose, HaServers found) {
    return new Reading(Need.to(purpose, found.servers()), List.of(), found.complete());
  }

  private String text(String path) throws IOException {
    return tree.read(path).orElse("");
  }
}
