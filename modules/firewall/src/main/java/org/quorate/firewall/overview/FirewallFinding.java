package org.quorate.firewall.overview;

import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.node.FirewallProblem;
import org.quorate.model.Message;

/**
 * A problem of the firewall.
 *
 * @param file below {@code /etc/pve}
 */
public record FirewallFinding(Optional<String> file, Optional<Integer> line, Message text) {
  static FirewallFinding of(FirewallProblem problem) {
    return new FirewallFinding(
        Optional.of(problem.subject()).filter(file -> !file.isEmpty()),
        Optional.of(problem.line()).filter(line -> line > 0),
        problem.text());
  }

  static FirewallFinding of(FileProblem problem) {
    return new FirewallFinding(
        Optional.of(problem.origin().file()),
        Optional.of(problem.origin().line()),
        problem.message());
  }

  /** The text may quote the file. */
  FirewallFinding shownTo(Predicate<String> mayAudit) {
    return file.filter(mayAudit.negate())
        .map(hidden ->
            new FirewallFinding(
                file,
                Optional.empty(),
                Message.of(
                    "firewall.status.hidden",
                    "{file} has a problem; its details require the privilege to audit that"
                        + " file",
                    hidden)))
        .orElse(this);
  }
}
