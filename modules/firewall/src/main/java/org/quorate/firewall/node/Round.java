package org.quorate.firewall.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.node.FirewallProblem.Kind;
import org.quorate.firewall.node.FirewallStatus.State;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.Message;
import org.quorate.model.VmId;

/**
 * The result of one comparison of the kernel with the files.
 *
 * @param rejected the files whose rules the kernel has rejected
 */
record Round(Intent intent, Enforcer.Loaded loaded, List<FirewallProblem> rejected) {
  /**
   * What the files ask of the node.
   *
   * @param state {@code DISABLED}, {@code WAITING}, {@code RUNNING} or {@code UNKNOWN}
   * @param provisional whether the same files may soon give another result
   */
  record Intent(
      State state,
      NodePlan plan,
      Map<VmId, Planner.GuestChoice> guests,
      List<FirewallProblem> problems,
      boolean provisional) {}

  FirewallStatus status(
      List<FirewallProblem> unfiltered,
      Optional<Message> notSaved,
      List<Message> warnings,
      Optional<Message> conntrack) {
    List<FirewallProblem> problems = new ArrayList<>();
    loaded.failure().ifPresent(why -> problems.add(FirewallProblem.ofNode(Kind.NOT_LOADED, why)));
    problems.addAll(rejected);
    problems.addAll(unfiltered);
    problems.addAll(intent.problems());
    notSaved.ifPresent(why -> problems.add(FirewallProblem.ofNode(Kind.NOT_SAVED, why)));
    conntrack.ifPresent(why -> problems.add(FirewallProblem.ofNode(Kind.CONNTRACK, why)));
    if (!warnings.isEmpty()) {
      problems.add(FirewallProblem.ofNode(Kind.NO_EFFECT, Message.joined("; ", warnings)));
    }
    State state = loaded.stopped() ? State.STOPPED : intent.state();
    NodeRules rules = loaded.verified() ? loaded.rules() : NodeRules.NONE;
    return new FirewallStatus(
        loaded.failure().isPresent() ? State.FAILED : state,
        rules.host().isPresent(),
        rules.guests().size(),
        problems);
  }

  /** Why these ports of a guest must not join a bridge. */
  Optional<Message> refusal(VmId vmid, List<GuestInterface> ports) {
    if (intent.state() == State.UNKNOWN) {
      return Optional.of(intent.problems().getFirst().text());
    }
    if (intent.state() != State.RUNNING) {
      return Optional.empty();
    }
    Optional<Choice> choice =
        Optional.ofNullable(intent.guests().get(vmid)).map(Planner.GuestChoice::choice);
    if (choice.isPresent() && choice.get().filter().isEmpty()) {
      return neverValid(choice.get());
    }
    if (loaded.stopped()) {
      return Optional.of(stopped());
    }
    Optional<NodePlan.Guest> wanted =
        intent.plan().guest(vmid).filter(guest -> guest.ports().containsAll(ports));
    if (wanted.isPresent() && loaded.verified() && wanted.equals(loaded.plan().guest(vmid))) {
      return Optional.empty();
    }
    return Optional.of(
        notLoaded(
            rejected.stream()
                .filter(problem -> problem.subject().equals(FirewallPath.guest(vmid).path()))
                .map(FirewallProblem::text)
                .findFirst()
                .or(loaded::failure)
                .orElseGet(() ->
                    Message.of(
                        "firewall.node.overtaken", "another change came first, try again"))));
  }

  static Optional<Message> neverValid(Choice choice) {
    return choice
        .error()
        .filter(_ -> choice.lacksRules())
        .map(error ->
            Message.of(
                "firewall.node.never-valid",
                "there are no valid firewall rules: {problem}",
                error));
  }

  static Message stopped() {
    return Message.of(
        "firewall.node.stopped", "the firewall is stopped on this node: run 'pve-firewall start'");
  }

  static Message notLoaded(Message why) {
    return Message.of(
        "firewall.node.not-loaded", "the firewall rules cannot be loaded: {reason}", why);
  }
}
