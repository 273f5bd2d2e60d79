package org.quorate.remote.plan;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps plans and results the same in both clusters. The cluster that defines a plan makes the
 * calls, so one direction of the pairing is enough.
 */
public final class PlanExchange {
  private static final Logger LOG = LoggerFactory.getLogger(PlanExchange.class);

  /** For an unchanged plan: the remote may have new results, or have lost the plan. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** Limits what a remote can store in /etc/pve. */
  static final int PLANS_PER_REMOTE_MAX = 32;

  /** Of an error in a result. */
  public static final int ERROR_CHARS_MAX = 400;

  private final PlanContext context;
  private final PlanEditor editor;

  /** When {@link #round} last exchanged each plan. */
  private final Map<PlanName, Instant> exchanged = new ConcurrentHashMap<>();

  public PlanExchange(PlanContext context) {
    this.context = context;
    this.editor = new PlanEditor(context);
  }

  /** Sends what has changed or has not arrived yet. One node of the cluster calls it regularly. */
  public void round() throws IOException, InterruptedException {
    Set<PlanName> defined = new LinkedHashSet<>();
    context.definitions().read().sections().stream()
        .map(Section::id)
        .filter(PlanName::isValid)
        .forEach(id -> defined.add(new PlanName(id)));
    Set<PlanName> names = new LinkedHashSet<>(defined);
    context.plans().all().stream()
        .filter(StoredPlan::definedHere)
        .forEach(plan -> names.add(plan.name()));
    List<RemoteName> remotes = context.remotes().names();
    for (StoredPlan plan : context.plans().all()) {
      if (!plan.definedHere()
          && !remotes.contains(plan.remote())
          && context.guestsOf(plan).isEmpty()) {
        editor.forget(plan.name()); // its remote was removed
      } else if (!plan.withdrawn().isEmpty()) {
        editor.dropWithdrawn(plan.name(), context.replicasFrom(plan.remote()).keySet());
      }
    }
    exchanged.keySet().retainAll(names);
    for (PlanName name : names) {
      try {
        if (defined.contains(name)) {
          exchangeIfDue(editor.refresh(name));
        } else {
          withdraw(context.plans().get(name));
        }
      } catch (IOException | Refused | InvalidInput failed) {
        LOG.debug("recovery plan '{}': {}", name, ErrorText.describe(failed)); // the status has it
      }
    }
    context.pointsInUse().removeExpired();
    List<GuestIdentity> shared =
        context.ownership().claims().stream().map(GuestOwnership.Claim::identity).toList();
    context.released().remove(guest -> !shared.contains(guest));
  }

  private void exchangeIfDue(StoredPlan plan) throws IOException, InterruptedException {
    Instant now = context.clock().instant();
    Instant last = exchanged.getOrDefault(plan.name(), Instant.EPOCH);
    if (!plan.isDelivered() || Duration.between(last, now).abs().compareTo(INTERVAL) >= 0) {
      exchanged.put(plan.name(), now);
      deliver(plan);
      store(plan, new PlanLink(context, plan).exchange(own(plan)));
    }
  }

  private void withdraw(StoredPlan plan) throws IOException, InterruptedException {
    if (context.canSendTo(plan.remote())) {
      new PlanLink(context, plan).remove();
    }
    if (context.definitions().read().section(plan.name().value()).isEmpty()) {
      editor.forget(plan.name());
    }
  }

  /** Sends a plan that is defined here, and records whether it has arrived. */
  public void deliver(StoredPlan plan) throws IOException, InterruptedException {
    try {
      boolean checks = new PlanLink(context, plan).send().networkChecks();
      record(
          plan,
          _ ->
              new StoredPlan.Delivery(
                  plan.digest(), List.copyOf(plan.plan().identities()), checks, Optional.empty()));
    } catch (IOException | Refused | InvalidInput failed) {
      Optional<Message> error = Optional.of(ErrorText.message(failed).shortened(ERROR_CHARS_MAX));
      // A remote that refuses an unchanged plan may have lost it; a silent one still has it.
      record(
          plan,
          old -> {
            StoredPlan.Delivery known =
                failed instanceof IOException ? old : StoredPlan.Delivery.NONE;
            return new StoredPlan.Delivery(
                known.digest(), known.guests(), old.networkChecks(), error);
          });
      throw failed;
    }
  }

  private void record(StoredPlan plan, UnaryOperator<StoredPlan.Delivery> change)
      throws IOException {
    context
        .plans()
        .edit(plan.name(), stored -> stored.map(now -> now.with(change.apply(now.delivery()))));
  }

  /** Tells the remote the results now, if it can be reached; otherwise it asks for them later. */
  public void announceResults(StoredPlan plan) throws InterruptedException {
    try {
      var unused = new PlanLink(context, plan).announce(own(plan));
    } catch (IOException | Refused | InvalidInput later) {
      LOG.debug("recovery plan '{}': {}", plan.name(), ErrorText.describe(later));
    }
  }

  /** What the remote knows of a run. */
  public record Answer(boolean running, Optional<RunResult> result) {}

  /** Asks the remote about a run in which both clusters take part. */
  public Answer ask(StoredPlan plan, String id) throws IOException, InterruptedException {
    PlanLink.Results theirs =
        new PlanLink(context, plan).exchange(new PlanLink.Results(0, List.of(), List.of()));
    return new Answer(
        theirs.running().contains(id),
        translated(plan, theirs).stream().filter(result -> result.id().equals(id)).findAny());
  }

  /** Stores a plan of another cluster. */
  public PlanLink.Receipt receive(Peer from, PlanName name, ResolvedPlan plan) throws IOException {
    NameMapping bridges = NameMapping.parse(plan.bridgeMap());
    for (String bridge :
        Stream.concat(bridges.pairs().values().stream(), bridges.others().stream())
            .distinct()
            .toList()) {
      context.rights().requireBridge(from, bridge);
    }
    plan.guests().forEach(guest -> guest.ready().forEach(context.ha()::parse));
    if (context.remotes().incoming(from.name()).isEmpty()) {
      throw Refused.denied(
          Message.of(
              "recovery.not-paired",
              "only the token of 'quorate remote token' may send recovery plans"));
    }
    if (context.definitions().read().section(name.value()).isPresent()) {
      throw PlanEditor.exists(name);
    }
    if (context.plans().all().stream()
            .filter(other ->
                other.remote().equals(from.name())
                    && !other.definedHere()
                    && !other.name().equals(name))
            .count()
        >= PLANS_PER_REMOTE_MAX) {
      throw new Refused(
          Message.of(
              "recovery.too-many-plans",
              "a remote can send at most {max} recovery plans: remove one",
              PLANS_PER_REMOTE_MAX));
    }
    replace(from, name, plan);
    return new PlanLink.Receipt(context.rights().allowsNetworkChecks(from.name()));
  }

  private void replace(Peer from, PlanName name, ResolvedPlan plan) throws IOException {
    Set<GuestIdentity> replicas = context.replicasFrom(from.name()).keySet();
    Instant now = context.clock().instant();
    context
        .plans()
        .edit(
            name,
            before -> {
              if (before.filter(old -> !isFrom(old, from)).isPresent()) {
                throw PlanEditor.exists(name);
              }
              StoredPlan sent = StoredPlan.of(before, name, from.name(), false, plan, now);
              return Optional.of(before.map(old -> sent.keeping(old, replicas)).orElse(sent));
            });
  }

  /** Withdraws all guests of a plan of that cluster, and ends its scheduled tests. */
  public void receiveRemoval(Peer from, PlanName name) throws IOException {
    if (context.plans().find(name).filter(plan -> isFrom(plan, from)).isPresent()) {
      context.running().requireIdle(name);
      replace(
          from, name, new ResolvedPlan(List.of(), NameMapping.SAME.toString(), Optional.empty()));
      editor.dropWithdrawn(name, context.replicasFrom(from.name()).keySet());
    }
  }

  private static boolean isFrom(StoredPlan plan, Peer peer) {
    return !plan.definedHere() && plan.remote().equals(peer.name());
  }

  /** Stores that cluster's results, and returns those of this one. */
  public PlanLink.Results receiveResults(Peer from, PlanName name, PlanLink.Results theirs)
      throws IOException {
    StoredPlan plan = context.plans().get(name, from);
    store(plan, theirs);
    return own(plan);
  }

  private PlanLink.Results own(StoredPlan plan) throws IOException {
    // A run stores its result before it ends, so in this order it is in one of the lists.
    List<String> running =
        context.running().active().stream()
            .filter(run -> run.plan().equals(plan.name()))
            .map(RunningPlans.Running::id)
            .toList();
    return new PlanLink.Results(
        context.clock().instant().getEpochSecond(),
        context.results().of(plan.name()).stream().filter(RunResult::here).toList(),
        running);
  }

  private void store(StoredPlan plan, PlanLink.Results theirs) throws IOException {
    List<String> running = context.running().all().stream().map(RunningPlans.Running::id).toList();
    for (RunResult result : translated(plan, theirs)) {
      if (!running.contains(result.id())) { // it stores its own result
        context.results().add(plan.name(), result, context.clock().instant());
      }
    }
  }

  /** With this cluster's IDs and clock, and only with the guests of the plan. */
  private List<RunResult> translated(StoredPlan plan, PlanLink.Results theirs) throws IOException {
    List<RunResult> results = new ArrayList<>();
    long now = context.clock().instant().getEpochSecond();
    List<PlanContext.Member> members = context.guestsOf(plan);
    List<RunResult> known = context.results().of(plan.name());
    for (RunResult result : theirs.results().stream().limit(RunKind.values().length + 1).toList()) {
      if (!PlanLink.isRunId(result.id())) {
        continue;
      }
      List<GuestResult> guests = new ArrayList<>();
      for (PlanContext.Member member : members) {
        result.guests().stream()
            .filter(guest -> guest.identity().equals(member.identity()))
            .findFirst()
            .ifPresent(guest ->
                guests.add(
                    new GuestResult(
                        member.identity(),
                        member.vmid(),
                        member.guest().name(),
                        guest.state(),
                        guest.elapsedMs(),
                        guest.pointAge(),
                        guest.error().map(PlanExchange::untrusted))));
      }
      boolean here = known.stream().anyMatch(own -> own.here() && own.id().equals(result.id()));
      long age = Math.clamp(theirs.now() - result.started(), 0, now);
      results.add(
          new RunResult(
              result.id(),
              result.kind(),
              result.outcome(),
              here,
              now - age,
              result.durationMs(),
              result.bytes(),
              result.error().map(PlanExchange::untrusted),
              guests));
    }
    return results;
  }

  /** A message of the other cluster, as a line of limited length. */
  public static Message untrusted(Message message) {
    return Message.verbatim(message.shortened(ERROR_CHARS_MAX).text().replaceAll("\\p{Cc}", " "));
  }
}
