package org.quorate.ha.loss;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentFiles;
import org.quorate.ha.forecast.Forecast;
import org.quorate.ha.forecast.ForecastData;
import org.quorate.ha.forecast.ForecastDetails;
import org.quorate.ha.forecast.ForecastTimings;
import org.quorate.ha.forecast.Forecasts;
import org.quorate.ha.forecast.LossImpact;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.situation.Situation;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.StoredGuests;

/**
 * Forecasts the loss of any components: it derives the failed nodes and the impairments, and runs
 * the HA managers on them.
 */
public final class LossForecast {
  private final HaFiles files;
  private final Situation situation;
  private final Damage damage;
  private final Partition partition;
  private final SortedMap<NodeName, List<Facility>> facilities;

  /** Of the nodes that fail or lose quorum. */
  private final SortedMap<NodeName, NodeFate> fates = new TreeMap<>();

  public LossForecast(
      HaFiles files, Infrastructure cluster, Situation situation, List<Component> lost)
      throws IOException {
    this.files = files;
    this.damage = new Damage(cluster, situation.online(), lost);
    this.partition = Partition.after(damage, !situation.quorum().deviceIsAway());
    this.facilities = damage.facilities();
    SortedMap<NodeName, Situation.Member> members = new TreeMap<>(situation.members());
    for (NodeName node : damage.online) {
      if (!partition.count().isQuorate() || !partition.nodes().contains(node)) {
        NodeFate fate = NodeFate.of(node, damage, partition, situation, files);
        fates.put(node, fate);
        members.computeIfPresent(node, (_, member) -> fate.applyTo(member));
      }
    }
    this.situation = situation.withMembers(members);
  }

  /** The fields of a forecast for nodes, and a {@link LossImpact}. */
  public ForecastData answer(ForecastTimings pace) throws IOException {
    SortedSet<NodeName> lost = new TreeSet<>(damage.online);
    lost.removeAll(partition.count().isQuorate() ? partition.nodes() : damage.alive);
    Forecasts.WithFaults simulated =
        new Forecasts(situation, pace).losing(lost, partition.count(), impairments());
    GuestOutcomes outcomes = new GuestOutcomes(situation, facilities, fates, simulated);
    List<LossImpact.ImpactOnGuest> guests = new ArrayList<>();
    List<Forecast.Stranded> stranded = new ArrayList<>();
    StoredGuests configs = files.tree().guests();
    for (Map.Entry<ServiceId, Situation.Guest> entry : situation.guests().entrySet()) {
      ServiceId sid = entry.getKey();
      Situation.Guest guest = entry.getValue();
      if (guest.running() && damage.online.contains(guest.home())) {
        outcomes
            .of(sid, guest.home(), needs(sid, guest.home(), configs))
            .ifPresent(result -> {
              guests.add(
                  new LossImpact.ImpactOnGuest(
                      sid.toString(),
                      guest.name(),
                      result.outcome(),
                      guest.home().value(),
                      result.node().value(),
                      Math.round(result.afterMs() / 1000.0),
                      result.why()));
              if (!result.outcome().isInService()) {
                stranded.add(outcomes.asStranded(sid, guest, result));
              }
            });
      }
    }
    Forecast forecast = simulated.forecast().withStranded(stranded);
    LossNotes notes = new LossNotes(damage, partition, facilities);
    LossImpact impact =
        new LossImpact(
            damage.lost.stream().map(Component::id).toList(),
            notes.effects(),
            fencing(),
            guests,
            notes.unknown());
    return new ForecastDetails(situation, pace).of(forecast, impact);
  }

  private Set<Facility> needs(ServiceId sid, NodeName home, StoredGuests configs) {
    Set<Facility> known = situation.placement().impairments().needs().get(sid);
    return known != null
        ? known
        : configs
            .at(HaFiles.guestPath(sid, home))
            .map(guest -> GuestText.needs(guest.config()))
            .orElse(Set.of());
  }

  /** What the nodes would report: each notices only the loss of what it monitors. */
  private Impairments impairments() throws IOException {
    Impairments now = situation.placement().impairments();
    Map<NodeName, ImpairmentReport> reports = new HashMap<>(now.reports());
    reports.replaceAll((node, report) -> {
      Map<Facility, Impairment> all = new HashMap<>();
      report.impairments().forEach(one -> all.put(one.facility(), one));
      facilities.getOrDefault(node, List.of()).stream()
          .filter(report::monitors)
          .forEach(lost ->
              all.merge(
                  lost,
                  new Impairment(lost, Impairment.Stage.SUSPECTED, 0, ""),
                  (old, added) -> old.isActive() ? old : added));
      return report.with(List.copyOf(all.values()));
    });
    return new ImpairmentFiles(files).read(reports, situation.status(), now.needs());
  }

  private List<LossImpact.ImpactOnFencing> fencing() {
    List<LossImpact.ImpactOnFencing> all = new ArrayList<>();
    for (NodeName node : damage.online) {
      RemainingFencing its = RemainingFencing.of(node, damage, partition);
      List<Message> parts = new ArrayList<>();
      if (!its.lost().isEmpty()) {
        parts.add(
            Message.of("loss.fencing-lost", "it can no longer be fenced by {methods}", its.lost()));
        parts.add(
            its.methods().isEmpty()
                ? watchdog(node)
                : Message.of(
                    "loss.fencing-left", "it can still be fenced by {methods}", its.methods()));
      }
      Optional.ofNullable(fates.get(node)).ifPresent(fate -> parts.add(fate.method().text()));
      if (!parts.isEmpty() && partition.count().isQuorate()) {
        all.add(
            new LossImpact.ImpactOnFencing(
                node.value(), its.methods(), its.lost(), Message.joined("; ", parts)));
      }
    }
    return all;
  }

  private Message watchdog(NodeName node) {
    if (!damage.cluster.watchdogs().containsKey(node)) {
      return Message.of("loss.watchdog-unknown", "it has not reported a watchdog");
    }
    return damage.cluster.lacksWatchdog(node)
        ? Message.of("loss.no-watchdog", "it has no watchdog")
        : Message.of("loss.only-watchdog", "only its watchdog remains");
  }
}
