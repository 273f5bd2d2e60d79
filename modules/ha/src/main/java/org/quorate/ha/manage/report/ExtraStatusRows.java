package org.quorate.ha.manage.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.manage.live.ProbeResults;
import org.quorate.ha.manage.report.HaStatusRow.HaLine;
import org.quorate.ha.manage.report.HaStatusRow.HaOrderRow;
import org.quorate.ha.manage.report.HaStatusRow.HaProbeRow;
import org.quorate.ha.order.StartWait;
import org.quorate.ha.probe.ProbeReasons;
import org.quorate.ha.probe.PublishedHealth;
import org.quorate.ha.readiness.ProbeUrls;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Rows of the status that Proxmox VE does not have: starts that wait, guests that are probed. */
final class ExtraStatusRows {
  private final ClusterView cluster;
  private final Instant now;

  ExtraStatusRows(ClusterView cluster, Instant now) {
    this.cluster = cluster;

    this.now = now;
  }

  List<HaStatusRow> rows(ManagerStatus status) {
    List<HaStatusRow> rows = new ArrayList<>(waits(status));
    rows.addAll(probes());
    return rows;
  }

  /** Starts that wait for others to be ready. */
  private List<HaStatusRow> waits(ManagerStatus status) {
    return StartWaits.seen(cluster, status).stream()
        .map(seen -> wait(seen.node(), seen.start()))
        .toList();
  }

  private HaStatusRow wait(NodeName node, StartWait wait) {
    ServiceId sid = wait.service();
    String text = "%s (%s, waits for %s)".formatted(sid, node, wait.sentence(now.toEpochMilli()));
    return new HaOrderRow(
        HaLine.plain("order", "order:" + sid, node, text),
        sid,
        wait.rule(),
        List.copyOf(wait.after()),
        wait.ready().shown(),
        wait.sinceMs() / 1000,
        wait.untilMs().isPresent() ? wait.untilMs().getAsLong() / 1000 : null);
  }

  /** The probed guests: their health, and the reason if no action is taken. */
  private List<HaStatusRow> probes() {
    List<HaStatusRow> rows = new ArrayList<>();
    ProbeResults.seen(cluster).forEach((sid, seen) -> rows.add(probe(seen.node(), seen.guest())));
    return rows;
  }

  private HaStatusRow probe(NodeName node, PublishedHealth guest) {
    String text = "%s (%s, %s)".formatted(guest.sid(), node, guest.sentence(now.getEpochSecond()));
    return new HaProbeRow(
        HaLine.plain("probe", "probe:" + guest.sid(), node, text),
        guest.sid(),
        guest.state(),
        guest.isHealthy(),
        guest.strikes(),
        ProbeUrls.maskedSentence(guest.check()),
        guest.sinceSeconds(),
        guest.dueSeconds(),
        guest.reason().isEmpty() ? null : ProbeReasons.parse(guest.reason()),
        guest.failed().map(PublishedHealth.Failure::wallSeconds),
        guest.failed().map(PublishedHealth.Failure::why));
  }
}
