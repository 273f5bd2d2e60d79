package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.impairment.ResetTexts;
import org.quorate.ha.impairment.StayReason;
import org.quorate.ha.placement.Ranking;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.storage.BlockedGuests;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Says what the nodes' impairments mean for one HA guest. "It" is the guest. */
public record EvacuationText(Situation situation, ServiceId sid, ServiceRecord record) {

  /** Sentences for the parts of an {@link Explanation} with the same names. */
  record Lines(List<Message> because, List<Message> next) {}

  private Impairments impairments() {
    return situation.placement().impairments();
  }

  /**
   * Whether and why the guest leaves its node; empty if no fault concerns it.
   *
   * @param obstacles what prevents its migration to a node
   */
  Optional<Lines> departure(Function<NodeName, List<Message>> obstacles) {
    EvacuationVerdict verdict =
        EvacuationPlan.of(situation.placement(), situation.status(), situation.services()).get(sid);
    if (verdict == null) {
      return Optional.empty();
    }
    List<Message> because = new ArrayList<>(List.of(cause(verdict.cause())));
    if (impairments().of(sid, record.node()).noneMatch(verdict.cause()::equals)) {
      because.add(
          Message.of(
              "evacuation.follows-partner", "it follows an affinity partner that is affected"));
    }
    List<Message> found =
        verdict instanceof EvacuationVerdict.Leave(Impairment cause, NodeName target)
                && cause.kind() != ImpairmentKind.STORAGE
            ? obstacles.apply(target)
            : List.of();
    found.forEach(why -> because.add(Phrases.cannotMigrate(why)));
    return Optional.of(
        new Lines(
            because,
            found.isEmpty()
                ? Stream.concat(Stream.of(outcome(verdict)), remedy(verdict).stream()).toList()
                : List.of(
                    Message.of(
                        "evacuation.remove-obstacle",
                        "remove the obstacle, or restart it on another node with 'ha-manager relocate {sid} NODE'",
                        sid))));
  }

  /** The fault of the node that a move in progress leaves. */
  Optional<Message> faultLeft() {
    return impairments()
        .of(sid, record.node())
        .filter(Impairment::isActive)
        .findFirst()
        .map(this::cause);
  }

  private Message cause(Impairment one) {
    return Phrases.itsNode(record.node(), one.phrase());
  }

  public Message outcome(EvacuationVerdict verdict) {
    return switch (verdict) {
      case EvacuationVerdict.Stay stay ->
          Message.of("evacuation.stays", "it stays, because {why}", stay.reason().message());
      case EvacuationVerdict.Leave leave when leave.cause().kind() == ImpairmentKind.STORAGE ->
          BlockedGuests.noteOf(impairments(), record.node())
              .map(why ->
                  Message.of("evacuation.waits", "it waits, because {why}", ResetTexts.parse(why)))
              .orElse(
                  Message.of(
                      "evacuation.restarts-if-safe",
                      "it is restarted on another node, provided that its node can rule out a late write"));
      case EvacuationVerdict.Leave leave ->
          ImpairmentText.olderMaster(impairments(), situation.status())
              .map(why -> Message.of("evacuation.stays", "it stays, because {why}", why))
              .orElse(
                  GuestType.VM.matches(sid)
                      ? Message.of(
                          "evacuation.migrates", "it migrates live to {target}", leave.target())
                      : Message.of(
                          "evacuation.restarts", "it is restarted on {target}", leave.target()));
    };
  }

  /** What would let a guest leave that stays. */
  public Optional<Message> remedy(EvacuationVerdict verdict) {
    if (!(verdict instanceof EvacuationVerdict.Stay(Impairment cause, StayReason reason))) {
      return Optional.empty();
    }
    return Optional.of(
        switch (reason) {
          case NOT_ENABLED -> enabling(cause.kind());
          case DISARMED ->
              Message.of("evacuation.arm", "arm HA with 'ha-manager crm-command arm-ha'");
          case RELOADING, BUSY ->
              Message.of("evacuation.postponed", "HA decides again when that has ended");
          case WIDESPREAD ->
              Message.of(
                  "evacuation.check-shared-parts",
                  "check what the nodes share, such as a switch or a storage server");
          case GRACE_PERIOD ->
              Message.of(
                  "evacuation.grace-period",
                  "HA acts when the fault has been measured for {seconds} s",
                  impairments().settings().graceSeconds(cause.kind()));
          case NO_RELOCATION ->
              Message.of(
                  "evacuation.allow-relocation",
                  "allow it to move with 'ha-manager set {sid} --max-relocate 1'",
                  sid);
          case LOCAL_DISKS ->
              Message.of("evacuation.restore-storage", "restore the connection to the storage");
          case MOVED_TOO_OFTEN ->
              Message.of(
                  "evacuation.move-manually",
                  "check the guest, then move it with 'ha-manager migrate {sid} NODE'",
                  sid);
          case NO_TARGET ->
              Message.of(
                  "evacuation.needs-target",
                  "a target must be allowed by the rules, and report that the guest's storages and uplinks work");
          case NO_MEMORY ->
              Message.of(
                  "evacuation.free-memory",
                  "free memory on another node, or run 'ha-manager impairments options --overcommit 1'");
          case NODE_LIMIT ->
              Message.of(
                  "evacuation.raise-limit",
                  "wait, or raise the limit with 'ha-manager impairments options --max-nodes {limit}'",
                  impairments().settings().number(ImpairmentOption.MAX_NODES) + 1);
        });
  }

  private Message enabling(ImpairmentKind kind) {
    boolean storage = kind == ImpairmentKind.STORAGE;
    return storage && impairments().policies().containsKey(sid)
        ? Message.of(
            "evacuation.enable-for-guest",
            "its own setting is 'impaired-storage {policy}'; enable the action with 'ha-manager set {sid} --impaired-storage relocate'",
            impairments().policy(sid).text(),
            sid)
        : Message.of(
            "evacuation.enable",
            "enable the action with 'ha-manager impairments options --{kind} {action}'",
            kind.text(),
            storage ? "relocate" : "migrate");
  }

  /** Why the guest does not return to the nodes that it prefers; empty unless they are impaired. */
  Optional<Lines> failback(ServiceConfig config, Ranking ranking, long nowSeconds) {
    if (impairments().nodes().isEmpty() || !ranking.chosen().equals(Optional.of(record.node()))) {
      return Optional.empty();
    }
    List<Message> because = new ArrayList<>();
    List<Message> next = new ArrayList<>();
    CompiledRules rules = situation.rules().compiled();
    for (NodeName node : homes(config, rules)) {
      Optional<Message> why =
          impairments()
              .fault(sid, node, ImpairmentKind.STORAGE)
              .map(Impairment::phrase)
              .or(() -> situation.placement().eligibility().objection(sid, node, rules));
      if (why.isEmpty()) {
        continue;
      }
      because.add(
          Message.of(
              "evacuation.no-failback",
              "it does not fail back, because node {node} {why}",
              node,
              why.get()));
      NodeFailures failures =
          NodeFailures.of(situation.status()).getOrDefault(node, NodeFailures.NONE);
      next.add(
          failures.isQuarantined()
                  && impairments().action(sid, ImpairmentKind.QUARANTINE) != ImpairmentAction.REPORT
              ? Message.of(
                  "evacuation.release-node",
                  "node {node} {quarantine}; end that with 'ha-manager impairments release {node}'",
                  node,
                  ImpairmentText.quarantine(failures, impairments().settings(), nowSeconds))
              : Message.of(
                  "evacuation.failback-when-stable",
                  "it fails back when {node} has recovered and has been stable",
                  node));
    }
    return because.isEmpty() ? Optional.empty() : Optional.of(new Lines(because, next));
  }

  /** The nodes that it would move to if none were impaired. */
  private SortedSet<NodeName> homes(ServiceConfig config, CompiledRules rules) {
    SortedSet<NodeName> online = situation.online();
    online.removeIf(node -> situation.status().node(node) != NodeState.ONLINE);
    SortedSet<NodeName> homes = new TreeSet<>(rules.preferred(sid, online));
    if (!config.failback() || homes.contains(record.node())) {
      homes.retainAll(Stream.ofNullable(record.maintenanceNode()).toList());
    }
    homes.remove(record.node());
    return homes;
  }
}
