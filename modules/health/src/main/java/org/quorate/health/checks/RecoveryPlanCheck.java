package org.quorate.health.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.RunResult;

/** Whether the recovery plans would work. Both clusters report on the plans that they share. */
public record RecoveryPlanCheck(Callable<List<PlanStatus>> plans) {
  /** A new plan or guest needs a first exchange and a first sync. */
  private static final Duration SETUP = Duration.ofMinutes(15);

  public CheckOutcome run() throws Exception {
    List<PlanStatus> all = plans.call();
    if (all.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.recovery-plans.unused", "there is no recovery plan"));
    }
    List<Finding> findings = new ArrayList<>();
    for (PlanStatus plan : all) {
      if (plan.error().isEmpty()) { // an invalid section is a notice of its file
        addProtection(plan, findings);
        addRuns(plan, findings);
      }
    }
    long tested =
        all.stream()
            .filter(plan -> plan.error().isEmpty())
            .filter(plan -> plan.last(RunKind.TEST).filter(RunResult::passed).isPresent())
            .count();
    Message summary =
        Message.of(
            "health.recovery-plans.tested",
            "{count} of {all} recovery {all|plan|plans} passed {all|its|their} last test",
            tested,
            all.size());
    // The count says nothing about most findings, so it must not stand in for them.
    return !findings.isEmpty()
        ? CheckOutcome.of(summary, findings)
        : CheckOutcome.ok(summary)
            .with(
                tested < all.size()
                    ? CheckOutcome.Coverage.UNTESTED
                    : CheckOutcome.Coverage.COUNTED);
  }

  private static void addProtection(PlanStatus plan, List<Finding> findings) {
    if (!plan.delivered() && plan.location() != PlanStatus.Location.REMOTE) {
      findings.add(
          Finding.warning(
                  id(plan, "undelivered"),
                  Message.of(
                      "finding.recovery-plans.undelivered",
                      "remote '{remote}' does not have the current version of recovery plan '{plan}'",
                      plan.remote(),
                      plan.plan()),
                  Message.of(
                      "remedy.recovery-plans.undelivered",
                      "It is sent again until it arrives. 'quorate recovery show {plan}' has the last error.",
                      plan.plan()))
              .notifiedAfter(SETUP));
    }
    if (!plan.withdrawn().isEmpty()) {
      findings.add(
          Finding.warning(
              id(plan, "withdrawn"),
              Message.of(
                  "finding.recovery-plans.withdrawn",
                  "remote '{remote}' has withdrawn {guests|guest|guests} {guests} from recovery plan '{plan}'",
                  plan.remote(),
                  plan.withdrawn(),
                  plan.plan()),
              Message.of(
                  "remedy.recovery-plans.withdrawn",
                  "A failover still starts them. If the change is intended, run 'quorate recovery set {plan} --delete withdrawn', or remove their replicas.",
                  plan.plan())));
    }
    List<String> guests =
        Stream.concat(plan.unprotected().stream().map(VmId::toString), plan.missing().stream())
            .toList();
    if (!guests.isEmpty()) {
      findings.add(
          Finding.warning(
                  id(plan, "unprotected"),
                  Message.of(
                      "finding.recovery-plans.unprotected",
                      "recovery plan '{plan}' has no replica of {guests|guest|guests} {guests}",
                      plan.plan(),
                      guests),
                  Message.of(
                      "remedy.recovery-plans.unprotected",
                      "In the cluster that runs them, check 'quorate remote jobs', or create a job with 'quorate remote replicate'."))
              .notifiedAfter(SETUP));
    }
  }

  private static void addRuns(PlanStatus plan, List<Finding> findings) {
    plan.interrupted()
        .ifPresent(run ->
            findings.add(
                Finding.warning(
                    id(plan, "interrupted"),
                    Message.of(
                        "finding.recovery-plans.interrupted",
                        "a {kind} of recovery plan '{plan}' was interrupted by the failure of node '{node}', and its guests may be stopped",
                        run.kind(),
                        plan.plan(),
                        run.node()),
                    Message.of(
                        "remedy.recovery-plans.interrupted",
                        "It is completed or rolled back when the node returns. To complete it now, run 'quorate recovery {command} {plan}'.",
                        run.completedBy(),
                        plan.plan()))));
    plan.last(RunKind.TEST)
        .filter(test -> !test.passed())
        .ifPresent(test ->
            findings.add(
                Finding.warning(
                    id(plan, "test-failed"),
                    Message.of(
                        "finding.recovery-plans.test-failed",
                        "the last test of recovery plan '{plan}' failed: {reason}",
                        plan.plan(),
                        test.error().orElse(Message.EMPTY)),
                    Message.of(
                        "remedy.recovery-plans.test-failed",
                        "See 'quorate recovery show {plan}'. To inspect the copies, repeat the test with --keep.",
                        plan.plan()))));
    if (plan.testOverdue().isPresent()) {
      findings.add(
          Finding.warning(
              id(plan, "test-overdue"),
              Message.of(
                  "finding.recovery-plans.test-overdue",
                  "the scheduled test of recovery plan '{plan}' is overdue",
                  plan.plan()),
              Message.of(
                  "remedy.recovery-plans.test-overdue",
                  "Run 'quorate recovery test {plan}' in the cluster that has the replicas.",
                  plan.plan())));
    }
    if (plan.leftOver()) {
      findings.add(
          Finding.warning(
                  id(plan, "left-over"),
                  Message.of(
                      "finding.recovery-plans.left-over",
                      "a test of recovery plan '{plan}' has not been cleaned up yet",
                      plan.plan()),
                  Message.of(
                      "remedy.recovery-plans.left-over",
                      "The cleanup is repeated. 'quorate recovery test {plan} --cleanup' shows what prevents it.",
                      plan.plan()))
              .notifiedAfter(SETUP));
    }
  }

  private static String id(PlanStatus plan, String problem) {
    return "recovery-plans/" + plan.plan() + "/" + problem;
  }
}
