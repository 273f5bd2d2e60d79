package org.quorate.firewall.node;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * The hosts' and guests' rules that the kernel has rejected, so that the others load without them.
 * Changed by one thread at a time.
 */
final class Rejections {
  /** The cause may be temporary, such as a lack of memory or a missing module. */
  static final Duration RETRY = Duration.ofMinutes(1);

  /** Enough to single out three of a thousand guests. The search resumes in the next round. */
  private static final int CHECKS_MAX = 64;

  /** Asks the kernel, without changing it. */
  @FunctionalInterface
  interface Check {
    Optional<Message> objection(NodePlan plan) throws IOException, InterruptedException;
  }

  private record Rejection(FirewallPath file, RuleSource source) {}

  private record Reason(Message text, long atNs) {}

  private final FirewallPath host;
  private final LongSupplier nanos;
  private final Map<Rejection, Reason> rejected = new ConcurrentHashMap<>();

  Rejections(NodeName node, LongSupplier nanos) {
    this.host = FirewallPath.host(node);
    this.nanos = nanos;
  }

  Optional<Message> of(VmId vmid, RuleSource source) {
    return rejected.isEmpty() ? Optional.empty() : of(FirewallPath.guest(vmid), source);
  }

  private Optional<Message> of(FirewallPath file, RuleSource source) {
    return Optional.ofNullable(rejected.get(new Rejection(file, source))).map(Reason::text);
  }

  void expire() {
    rejected.values().removeIf(reason -> nanos.getAsLong() - reason.atNs() >= RETRY.toNanos());
  }

  void clear() {
    rejected.clear();
  }

  /** The wanted plan, in which whatever was rejected keeps its earlier rules. */
  NodePlan without(NodePlan wanted, NodePlan before) {
    if (rejected.isEmpty()) {
      return wanted;
    }
    List<NodePlan.Guest> guests = new ArrayList<>();
    for (NodePlan.Guest guest : wanted.guests().values()) {
      if (of(guest.vmid(), guest.source()).isEmpty()) {
        guests.add(guest);
      } else {
        before
            .guest(guest.vmid())
            .filter(old -> guest.identity().continues(old.identity()))
            .ifPresent(guests::add);
      }
    }
    boolean hostRejected = wanted.host().flatMap(source -> of(host, source)).isPresent();
    return wanted.withGuests(guests).withHost(hostRejected ? before.host() : wanted.host());
  }

  List<FirewallProblem> problems(NodePlan wanted) {
    List<FirewallProblem> problems = new ArrayList<>();
    wanted
        .host()
        .flatMap(source -> of(host, source))
        .ifPresent(why -> problems.add(problem(host, why)));
    for (NodePlan.Guest guest : wanted.guests().values()) {
      of(guest.vmid(), guest.source())
          .ifPresent(why -> problems.add(problem(FirewallPath.guest(guest.vmid()), why)));
    }
    return problems;
  }

  private static FirewallProblem problem(FirewallPath file, Message why) {
    return new FirewallProblem(FirewallProblem.Kind.NOT_LOADED, file.path(), 0, why);
  }

  /**
   * Bisects what has changed in a rejected plan.
   *
   * @return the plan without what is, or may still be, at fault
   */
  NodePlan search(NodePlan plan, NodePlan before, Check check)
      throws IOException, InterruptedException {
    if (plan.host().isPresent()) {
      check
          .objection(plan.withGuests(List.of()))
          .ifPresent(why -> reject(host, plan.host().get(), why));
    }
    List<List<NodePlan.Guest>> suspects = new ArrayList<>();
    suspects.add(
        plan.guests().values().stream()
            .filter(guest -> !guest.equals(before.guests().get(guest.vmid())))
            .toList());
    for (int checks = 0; checks < CHECKS_MAX && !suspects.isEmpty(); checks++) {
      List<NodePlan.Guest> group = suspects.removeLast();
      Optional<Message> why =
          group.isEmpty()
              ? Optional.empty()
              : check.objection(plan.withHost(Optional.empty()).withGuests(group));
      if (why.isPresent() && group.size() == 1) {
        reject(FirewallPath.guest(group.getFirst().vmid()), group.getFirst().source(), why.get());
      } else if (why.isPresent()) {
        suspects.add(group.subList(0, group.size() / 2));
        suspects.add(group.subList(group.size() / 2, group.size()));
      }
    }
    Map<VmId, NodePlan.Guest> guests = new HashMap<>(plan.guests());
    suspects.stream()
        .flatMap(List::stream)
        .forEach(guest -> guests.compute(guest.vmid(), (vmid, _) -> before.guests().get(vmid)));
    return without(plan.withGuests(guests.values()), before);
  }

  private void reject(FirewallPath file, RuleSource source, Message why) {
    rejected.put(new Rejection(file, source), new Reason(why, nanos.getAsLong()));
  }
}
