package org.quorate.health.checks;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.ha.observed.Validated;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.model.Message;

/** The check {@code validation}: what {@code quorate validate} has found, and has not tested. */
public record LastValidationCheck(ClusterFacts cluster) {

  public CheckOutcome run() throws IOException {
    Validated validated = Validated.read(cluster.ha(), cluster.view());
    List<Finding> findings =
        validated.failures().stream().map(LastValidationCheck::finding).toList();
    Optional<Message> note = validated.note(_ -> true);
    if (findings.isEmpty() && note.isPresent()) {
      return CheckOutcome.ok(note.get()).with(CheckOutcome.Coverage.NOT_RUN);
    }
    return CheckOutcome.of(
        Message.of(
            "health.validation.ok",
            "the nodes, networks and storages are as they were when they passed 'quorate validate'"),
        findings);
  }

  /** Whoever ran the validation has seen it. */
  private static Finding finding(ValidationResult result) {
    return Finding.warning(
            "validation/%s:%s:%s"
                .formatted(
                    result.check().word(),
                    result.subject().replaceAll("[, ]+", "-"),
                    result.nodes().getFirst()),
            Message.of(
                "finding.validation.failed", "the last validation failed: {result}", result.line()),
            Message.of(
                "remedy.validation.failed",
                "{remedy} Then run 'quorate validate' again.",
                result.remedy()))
        .notNotified();
  }
}
