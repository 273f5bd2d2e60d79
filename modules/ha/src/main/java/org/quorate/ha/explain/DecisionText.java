package org.quorate.ha.explain;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.crm.NodeReasons;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Formats the events that explain a service's placement as sentences. */
public final class DecisionText {
  /** A guest operation failed; reported by the guest layer with {@code service} and {@code why}. */
  public static final String GUEST_FAILED = "guest_failed";

  /** Longer reasons are truncated, because all of them share one status value. */
  private static final int WHY_MAX = 300;

  /** States that a healthy service does not go through. */
  private static final Set<String> NOTABLE = Set.of("fence", "recovery", "error", "freeze");

  private static final String WAITED_FOR_MEMORY = DecisionFormats.WAITED_FOR_MEMORY.text();
  private static final String RECOVERED = "recovered from ";
  private static final String FROM_REPLICA = "failed over to its replica on ";

  /** The actions that follow a failed start, health probe or storage. */
  private static final Pattern REMEDY =
      Pattern.compile("started on \\S+ after failing on .*|requested to \\w+: .*");

  private DecisionText() {}

  /** Only an entry that quotes a reason is published with its code; the others have formats. */
  public static Message message(PastDecision past) {
    return past.message().code().equals(Message.VERBATIM)
        ? DecisionFormats.parse(past.sentence())
        : past.message();
  }

  /** Whether the entry records the choice of a new node after a node failure. */
  public static boolean isRecovery(PastDecision past) {
    return past.sentence().startsWith(RECOVERED);
  }

  /** The same, for a failure of this node. */
  public static boolean isRecoveryFrom(PastDecision past, NodeName node) {
    return past.sentence().startsWith(RECOVERED + node + " ");
  }

  /** Whether the entry records a failover that lost the writes since the last replication. */
  public static boolean isFromReplica(PastDecision past) {
    return past.sentence().startsWith(FROM_REPLICA);
  }

  /** Whether the entry records a restart or relocation of a guest whose node did not fail. */
  public static boolean isRemedy(PastDecision past) {
    return REMEDY.matcher(past.sentence()).matches();
  }

  /** Whether the entry records that a guest was shut down or left down for lack of memory. */
  public static boolean isDisplacement(PastDecision past) {
    return past.sentence().startsWith(DecisionFormats.PREEMPTED.text(""))
        || past.sentence().equals(WAITED_FOR_MEMORY);
  }

  /** The history entry for the event; empty for routine events. */
  public static Optional<PastDecision> of(HaEvent event, long wallSeconds) {
    if (!(event.fields().get("service") instanceof ServiceId service)) {
      return Optional.empty();
    }
    return Optional.ofNullable(sentence(event.event(), event.fields()))
        .map(sentence ->
            new PastDecision(wallSeconds, service, withCode(sentence, event), evacuation(event)));
  }

  /** A sentence that was shortened has none. */
  private static Message withCode(String sentence, HaEvent event) {
    if (event.fields().get("why") instanceof Message why) {
      Message whole =
          event.event().equals(NodeReasons.REPLICA_PASSED_OVER)
                  && event.fields().get("at") instanceof NodeName node
              ? DecisionFormats.replicaSkipped(node.value(), NodeText.about(node, why))
              : why;
      if (whole.text().equals(sentence)) {
        return whole;
      }
    }
    return Message.verbatim(sentence);
  }

  private static Optional<PastDecision.Evacuation> evacuation(HaEvent event) {
    Map<String, Object> f = event.fields();
    Object action =
        switch (event.event()) {
          case "evacuation" -> f.get("action");
          case "health_order" -> f.get("order");
          default -> null;
        };
    return action != null && f.get("why") instanceof String fault
        ? Optional.of(
            new PastDecision.Evacuation(
                String.valueOf(f.get("from")), fault, action.equals("migrate")))
        : Optional.empty();
  }

  private static @Nullable String sentence(String event, Map<String, Object> f) {
    return switch (event) {
      case "service_added" -> DecisionFormats.ADDED.text(f.get("at"));
      case "service_location_updated" -> DecisionFormats.FOUND.text(f.get("to"), f.get("from"));
      case "placement" ->
          (Objects.equals(f.get("origin"), "command")
                  ? DecisionFormats.MOVED_BY_COMMAND
                  : DecisionFormats.MOVED)
              .text(f.get("action"), f.get("to"));
      case "start_rebalance" ->
          Objects.equals(f.get("moved"), true)
              ? DecisionFormats.BEST_SCORE.text(f.getOrDefault("to", "no node"))
              : null;
      case "affinity_move" -> DecisionFormats.AFFINITY.text(f.get("to"), f.get("rules"));
      case "auto_rebalance" ->
          DecisionFormats.REBALANCED.text(
              f.get("to"), f.get("imbalance_before"), f.get("imbalance_after"));
      case "evacuation" ->
          DecisionFormats.EVACUATED.text(f.get("action"), f.get("to"), f.get("from"), f.get("why"));
      case "recovery" -> DecisionFormats.RECOVERED.text(f.get("from"), f.get("to"));
      case "current_replica_chosen" -> DecisionFormats.CURRENT_REPLICA.text(f.get("at"));
      case "replica_chosen" -> DecisionFormats.REPLICA.text(f.get("at"), f.get("age"));
      case NodeReasons.REPLICA_PASSED_OVER ->
          shortened(
              DecisionFormats.REPLICA_SKIPPED.text(f.get("at"), f.get("at") + " " + f.get("why")));
      case "maintenance_return" -> DecisionFormats.RETURNED.text(f.getOrDefault("to", "its node"));
      case "motion_follower" -> DecisionFormats.FOLLOWED.text(f.get("leader"), f.get("to"));
      case "relocation_succeeded" ->
          DecisionFormats.STARTED_ELSEWHERE.text(f.get("at"), f.get("failed"));
      case "health_order" -> DecisionFormats.REMEDY.text(f.get("order"), f.get("reason"));
      case "health_brake" -> String.valueOf(f.get("text"));
      case "start_waits" ->
          DecisionFormats.START_DELAYED.text(
              (f.get("for") instanceof Collection<?> services
                  ? services.stream().map(String::valueOf).collect(Collectors.joining(", "))
                  : f.get("for")),
              f.get("rule"));
      case "preemption" -> DecisionFormats.PREEMPTED.text(f.get("for"));
      case "memory_returned" -> DecisionFormats.MADE_ROOM.text(f.get("to"), f.get("for"));
      case "memory_wait" -> WAITED_FOR_MEMORY;
      case "memory_available" -> DecisionFormats.MEMORY_AVAILABLE.text(f.get("at"));
      case "memory_wait_overridden" -> DecisionFormats.MEMORY_OVERRIDDEN.text();
      case "memory_overcommitted" -> DecisionFormats.OVERCOMMITTED.text(f.get("at"));
      case "stop_requested" -> DecisionFormats.STOPPED.text();
      case "service_state" ->
          NOTABLE.contains(String.valueOf(f.get("to")))
              ? DecisionFormats.STATE_CHANGED.text(words(f.get("from")), words(f.get("to")))
              : null;
      case GUEST_FAILED -> shortened(String.valueOf(f.get("why")).strip());
      case "action_end" -> Objects.equals(f.get("ok"), false) ? f.get("action") + " failed" : null;
      case "problem" -> words(f.get("code")) + rest(f);
      default -> null;
    };
  }

  private static String shortened(String why) {
    return why.length() <= WHY_MAX ? why : why.substring(0, WHY_MAX) + " …";
  }

  private static String words(@Nullable Object code) {
    return String.valueOf(code).replace('_', ' ');
  }

  private static String rest(Map<String, Object> fields) {
    String rest =
        fields.entrySet().stream()
            .filter(field -> !Set.of("code", "service").contains(field.getKey()))
            .map(field -> words(field.getKey()) + " " + field.getValue())
            .collect(Collectors.joining(", "));
    return rest.isEmpty() ? "" : " (" + rest + ")";
  }
}
