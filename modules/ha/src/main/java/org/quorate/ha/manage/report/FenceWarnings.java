package org.quorate.ha.manage.report;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;

/** The rows of the HA status about fence devices. */
final class FenceWarnings {
  private FenceWarnings() {}

  /** For the HA status: one row for each switch that needs attention. */
  static List<Map<String, Object>> rows(HaFiles files, ClusterInfo cluster) throws IOException {
    FenceStates states = FenceStates.read(files);
    return states.checks().keySet().stream()
        .sorted()
        .flatMap(node -> states.of(node).stream())
        .flatMap(one -> warning(one, cluster).map(warning -> statusRow(one, warning)).stream())
        .toList();
  }

  private static Optional<String> warning(FenceStates.Checked one, ClusterInfo cluster) {
    return cluster.node(one.node()).isPresent()
        ? one.warning()
        : Optional.of(
            "fence device '%s' is connected to '%s', which is not in this cluster: correct ha/fence.cfg, or a node may be fenced with one power supply still on"
                .formatted(one.device().name(), one.node()));
  }

  private static Map<String, Object> statusRow(FenceStates.Checked one, String warning) {
    String id = "fence-device:" + one.node() + ":" + one.device().name();
    Map<String, Object> row =
        HaStatus.row("fence-device", id, one.node(), one.node() + " (" + warning + ")");
    row.put("state", one.check().state().label());
    row.put("warning", warning);
    return row;
  }
}
