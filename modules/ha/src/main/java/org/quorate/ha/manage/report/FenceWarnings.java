package org.quorate.ha.manage.report;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.report.HaStatusRow.HaFenceDeviceRow;
import org.quorate.ha.manage.report.HaStatusRow.HaLine;
import org.quorate.ha.text.Wording;
import org.quorate.model.Message;

/** The rows of the HA status about fence devices. */
final class FenceWarnings {
  private FenceWarnings() {}

  /** For the HA status: one row for each switch that needs attention. */
  static List<HaStatusRow> rows(HaFiles files, ClusterInfo cluster) throws IOException {
    FenceStates states = FenceStates.read(files);
    return states.checks().keySet().stream()
        .sorted()
        .flatMap(node -> states.of(node).stream())
        .flatMap(one -> warning(one, cluster).map(warning -> statusRow(one, warning)).stream())
        .toList();
  }

  private static Optional<Message> warning(FenceStates.Checked one, ClusterInfo cluster) {
    return cluster.node(one.node()).isPresent()
        ? one.warning()
        : Optional.of(
            Message.of(
                "fence.foreign-node",
                "fence device '{device}' is connected to '{node}', which is not in this cluster: correct ha/fence.cfg, or a node may be fenced with one power supply still on",
                one.device().name(),
                one.node()));
  }

  private static HaStatusRow statusRow(FenceStates.Checked one, Message warning) {
    String id = "fence-device:" + one.node() + ":" + one.device().name();
    return new HaFenceDeviceRow(
        new HaLine("fence-device", id, one.node(), Wording.remark(one.node(), warning)),
        one.check().state().label(),
        warning);
  }
}
