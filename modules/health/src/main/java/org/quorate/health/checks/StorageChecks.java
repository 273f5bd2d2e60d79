package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.health.node.NodeReport;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.StorageTrait;

/** The checks {@code storages} and {@code space}. */
public record StorageChecks(ClusterFacts cluster) {
  static final double NEARLY_FULL = 0.90;
  private static final double FULL = 0.97;

  public CheckOutcome storages() throws IOException {
    SortedMap<String, SortedSet<String>> unavailable = new TreeMap<>();
    Map<String, Message> reasons = new TreeMap<>();
    Set<Object> available = new HashSet<>();
    for (ReportedStorage row : cluster.storages()) {
      String storage = row.storage();
      if (row.absent()) {
        unavailable.computeIfAbsent(storage, _ -> new TreeSet<>()).add(row.node());
        row.reason().ifPresent(reason -> reasons.putIfAbsent(storage, reason));
      } else if (row.available()) {
        available.add(storage);
      }
    }
    List<Finding> findings = new ArrayList<>();
    unavailable.forEach((storage, nodes) -> {
      Finding finding =
          Finding.critical(
                  "storages/" + storage,
                  reasons.containsKey(storage)
                      ? Message.of(
                          "finding.storages.unavailable",
                          "storage '{storage}' is unavailable on {nodes}: {reason}",
                          storage,
                          Words.listed(nodes),
                          reasons.getOrDefault(storage, Message.EMPTY))
                      : Message.of(
                          "finding.storages.unavailable.no-reason",
                          "storage '{storage}' is unavailable on {nodes}",
                          storage,
                          Words.listed(nodes)),
                  Message.of(
                      "remedy.storages.unavailable",
                      "Run 'pvesm status' there, and check the storage's directory, or its server and network. If a node should not use it, set 'nodes' in its definition."))
              .about(Finding.STORAGE, storage)
              .notifiedAfter(Duration.ofMinutes(1)); // mounts take a while after a boot
      finding = nodes.size() == 1 ? finding.about(Finding.NODE, nodes.first()) : finding;
      findings.add(isCeph(storage) ? finding.causedBy("ceph/*") : finding);
    });
    findings.addAll(LostDiskFindings.of(cluster));
    findings.addAll(SharedStorageFindings.of(cluster));
    return CheckOutcome.of(
            Message.of(
                "health.storages.ok",
                "{count} {count|storage|storages} available",
                available.size()),
            findings)
        .without(cluster.except(cluster.publishing(PublishedStatus.STORAGES)));
  }

  private boolean isCeph(String storage) {
    return cluster.storages().stream()
        .anyMatch(row -> storage.equals(row.storage()) && isCeph(row));
  }

  private static boolean isCeph(ReportedStorage row) {
    return StorageTrait.CEPH.appliesTo(row.plugintype());
  }

  public CheckOutcome space() {
    SortedMap<NodeName, NodeReport.DiskSpace> roots = cluster.reported(NodeReport::rootDisk);
    Map<String, Finding> findings = new LinkedHashMap<>();
    double highest = 0;
    for (Map.Entry<NodeName, NodeReport.DiskSpace> root : roots.entrySet()) {
      highest = Math.max(highest, root.getValue().usedRatio());
      rootDisk(root.getKey(), root.getValue())
          .ifPresent(finding -> findings.put(finding.id(), finding));
    }
    for (ReportedStorage row : cluster.storages()) {
      double ratio = usedRatio(row);
      highest = Math.max(highest, ratio);
      if (ratio >= NEARLY_FULL) {
        Finding finding = storage(row, ratio, roots);
        findings.putIfAbsent(finding.id(), finding); // every node reports a shared storage
      }
    }
    Set<NodeName> checked = new HashSet<>(roots.keySet());
    checked.retainAll(cluster.publishing(PublishedStatus.STORAGES));
    return CheckOutcome.of(
            Message.of(
                "health.space.ok",
                "the fullest root disk or available storage is {percent} % full",
                percent(highest)),
            List.copyOf(findings.values()))
        .without(cluster.except(checked));
  }

  static double usedRatio(ReportedStorage row) {
    boolean fixed = StorageTrait.FIXED_VOLUMES.appliesTo(row.plugintype());
    return row.totalBytes() == 0 || fixed ? 0 : (double) row.usedBytes() / row.totalBytes();
  }

  private Optional<Finding> rootDisk(NodeName node, NodeReport.DiskSpace disk) {
    String id = "space/root:" + node;
    Optional<DatabaseSpace> database =
        cluster
            .view()
            .published(node, DatabaseSpace.STATUS_KEY)
            .flatMap(DatabaseSpace::parse)
            .filter(space -> space.level() != DatabaseSpace.Level.OK);
    if (disk.usedRatio() < NEARLY_FULL && database.isEmpty()) {
      return Optional.empty();
    }
    boolean critical =
        disk.usedRatio() >= FULL
            || database.filter(space -> space.level() != DatabaseSpace.Level.LOW).isPresent();
    Message title =
        disk.usedRatio() >= NEARLY_FULL
            ? Message.of(
                "finding.space.system.root",
                "the root disk of node {node} is {percent} % full ({size} free)",
                node,
                percent(disk.usedRatio()),
                ByteSize.message(disk.available()))
            : Message.of(
                "finding.space.system.database",
                "the file system of the configuration database on node {node} is nearly full",
                node);
    Message remedy =
        database
            .map(DatabaseSpace::warning)
            .map(why -> new Message(why.code(), why.arguments(), Words.sentence(why.text())))
            .orElse(
                Message.of(
                    "remedy.space.system",
                    "Delete old logs, ISO images or backups on that node; 'du -xh --max-depth=3 / /var | sort -h' shows where the space is."));
    return Optional.of(
        Finding.of(critical ? HealthStatus.CRITICAL : HealthStatus.WARNING, id, title, remedy)
            .about(Finding.NODE, node));
  }

  private static Finding storage(
      ReportedStorage row, double ratio, Map<NodeName, NodeReport.DiskSpace> roots) {
    String storage = row.storage();
    NodeName node = new NodeName(row.node());
    boolean shared = row.shared();
    Finding finding =
        Finding.of(
                ratio >= FULL ? HealthStatus.CRITICAL : HealthStatus.WARNING,
                "space/storage:" + storage + (shared ? "" : ":" + node),
                shared
                    ? Message.of(
                        "finding.space.storage.shared",
                        "storage '{storage}' is {percent} % full",
                        storage,
                        percent(ratio))
                    : Message.of(
                        "finding.space.storage.local",
                        "storage '{storage}' on node {node} is {percent} % full",
                        storage,
                        node,
                        percent(ratio)),
                Message.of(
                    "remedy.space.storage",
                    "Delete unused disks or backups, or enlarge the storage. A guest is paused when its disk runs out of space."))
            .about(Finding.STORAGE, storage);
    if (isCeph(row)) {
      finding = finding.causedBy("ceph/OSD_NEARFULL", "ceph/OSD_BACKFILLFULL", "ceph/OSD_FULL");
    }
    NodeReport.DiskSpace root = roots.get(node);
    // A directory on the root disk has that disk's size.
    boolean onRootDisk =
        StorageTrait.HOST_DIRECTORY.appliesTo(row.plugintype())
            && root != null
            && root.total() == row.totalBytes();
    finding = onRootDisk ? finding.causedBy("space/root:" + node) : finding;
    return shared ? finding : finding.about(Finding.NODE, node);
  }

  private static int percent(double ratio) {
    return (int) (ratio * 100);
  }
}
