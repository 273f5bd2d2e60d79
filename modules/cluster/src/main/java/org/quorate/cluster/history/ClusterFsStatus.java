package org.quorate.cluster.history;

import java.io.IOException;
import java.util.List;
import org.quorate.cluster.history.ClusterFsReport.DatabaseSpaceRow;
import org.quorate.cluster.history.ClusterFsReport.DiscardedMergeRow;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.DiscardedMerge;
import org.quorate.clusterfs.client.Durability;
import org.quorate.clusterfs.client.WriteMetrics;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.io.ErrorText;

/** The state of this node's cluster file system and its recent writes. */
public final class ClusterFsStatus {

  private final ClusterFsClient clusterFs;

  public ClusterFsStatus(ClusterFsClient clusterFs) {
    this.clusterFs = clusterFs;
  }

  public ClusterFsReport report() {
    try {
      ClusterInfo info = clusterFs.info();
      Durability durability = clusterFs.durability();
      WriteMetrics metrics = clusterFs.metrics();
      return new ClusterFsReport(
          info.node().value(),
          info.cluster(),
          info.quorate(),
          info.synced(),
          info.foreign(),
          info.unresponsive().stream().map(NodeName::value).toList(),
          durability.writable(),
          durability.majority(),
          durability.epoch(),
          durability.because(),
          info.version(),
          metrics.seconds(),
          metrics.transactions(),
          metrics.rowBytes(),
          metrics.diskBytes(),
          metrics.p50Micros(),
          metrics.p99Micros(),
          clusterFs.discarded().stream().map(ClusterFsStatus::row).toList(),
          clusterFs.space().map(ClusterFsStatus::spaceRow));
    } catch (IOException failed) {
      throw new Refused(ErrorText.message(failed));
    }
  }

  /** The notices about discarded databases; none while quorate-clusterfs does not respond. */
  public List<FileNotice> notices() {
    try {
      return clusterFs.discarded().stream()
          .flatMap(merge -> merge.databaseNotice().stream())
          .toList();
    } catch (IOException reportedElsewhere) {
      return List.of();
    }
  }

  private static DatabaseSpaceRow spaceRow(DatabaseSpace space) {
    return new DatabaseSpaceRow(
        space.level().word(),
        space.freeBytes(),
        space.totalBytes(),
        space.reserveBytes(),
        space.growthBytes(),
        space.noReserve(),
        space.warning().text());
  }

  private static DiscardedMergeRow row(DiscardedMerge merge) {
    return new DiscardedMergeRow(
        merge.time().getEpochSecond(),
        merge.changes(),
        merge.directory(),
        merge.databaseNotice().map(FileNotice::reason).orElse(""));
  }
}
