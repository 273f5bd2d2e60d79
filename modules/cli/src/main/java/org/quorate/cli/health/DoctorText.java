package org.quorate.cli.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.health.HealthAnswer;
import org.quorate.health.HealthAnswer.HealthCheckRow;
import org.quorate.health.HealthAnswer.HealthFinding;
import org.quorate.health.HealthStatus;
import org.quorate.model.Plural;

/** The report of {@code quorate doctor}. Its first line is the one that monitoring systems show. */
final class DoctorText {
  private DoctorText() {}

  /** The problems, and a row for every check. Scripts read this form. */
  static String complete(HealthAnswer report) {
    return problems(report) + table(report.checks());
  }

  /** The problems, the rows of their checks, and one line for the other checks. */
  static String brief(HealthAnswer report, String program) {
    List<HealthCheckRow> rows = new ArrayList<>();
    int partial = 0;
    int unused = 0;
    for (HealthCheckRow check : report.checks()) {
      if (check.status() != HealthStatus.OK) {
        rows.add(check);
      } else if (Boolean.TRUE.equals(check.partial())) {
        partial++;
      } else if (Boolean.TRUE.equals(check.unused())) {
        unused++;
      }
    }
    return problems(report)
        + (rows.isEmpty() ? "" : table(rows) + "\n")
        + "Checks that passed: %d%s. Not in use: %d. '%s doctor --all' lists them.\n"
            .formatted(
                report.checks().size() - rows.size() - unused,
                partial == 0 ? "" : " (" + partial + " with unprotected objects)",
                unused,
                program);
  }

  private static String problems(HealthAnswer report) {
    StringBuilder out = new StringBuilder(headline(report)).append("\n\n");
    for (HealthFinding finding : report.findings()) {
      out.append("%-8s  %s\n".formatted(finding.status(), finding.title()));
      finding
          .effects()
          .forEach(effect -> out.append("          As a result: ").append(effect).append('\n'));
      if (finding.guests() != null) {
        out.append("          ").append(guests(finding)).append('\n');
      }
      out.append("          ").append(finding.remedy()).append("\n\n");
    }
    return out.toString();
  }

  private static String table(List<HealthCheckRow> checks) {
    StringBuilder out = new StringBuilder();
    out.append("%-14s %-8s %6s  %s\n".formatted("CHECK", "STATUS", "AGE", "RESULT"));
    for (HealthCheckRow check : checks) {
      out.append(
          "%-14s %-8s %4d s  %s\n"
              .formatted(check.name(), word(check), check.age(), check.summary()));
    }
    if (checks.stream().anyMatch(check -> check.status() == HealthStatus.UNKNOWN)) {
      out.append(
          "\nA node that is offline cannot be checked, and one that has just started takes up to a minute.\nIf a check stays unknown, see 'journalctl -u quorate-api' on the node.\n");
    }
    return out.toString();
  }

  /** OK means verified. */
  private static String word(HealthCheckRow check) {
    if (check.status() != HealthStatus.OK) {
      return check.status().name();
    }
    return Boolean.TRUE.equals(check.unused())
        ? "UNUSED"
        : Boolean.TRUE.equals(check.partial()) ? "PARTIAL" : "OK";
  }

  private static List<String> names(HealthAnswer report, Predicate<HealthCheckRow> which) {
    return report.checks().stream().filter(which).map(HealthCheckRow::name).toList();
  }

  private static String guests(HealthFinding finding) {
    return Objects.requireNonNull(finding.guests()).stream()
        .map(guest -> guest.name() + " (" + guest.vmid() + ")")
        .collect(Collectors.joining(", ", finding.guestsTitle() + ": ", ""));
  }

  private static String headline(HealthAnswer report) {
    List<HealthFinding> findings = report.findings();
    if (!findings.isEmpty()) {
      return report.status()
          + ": "
          + findings.getFirst().title()
          + (findings.size() > 1 ? " (and " + (findings.size() - 1) + " more)" : "");
    }
    List<String> unknown = names(report, check -> check.status().exitCode() != 0);
    if (!unknown.isEmpty()) {
      return report.status() + ": could not be checked completely: " + String.join(", ", unknown);
    }
    List<String> untested = names(report, check -> check.status() == HealthStatus.UNTESTED);
    int passed =
        names(
                report,
                check -> check.status() == HealthStatus.OK && !Boolean.TRUE.equals(check.unused()))
            .size();
    return report.status()
        + ": "
        + Plural.of(passed, "check")
        + " passed"
        + (untested.isEmpty() ? "" : "; not tested: " + String.join(", ", untested));
  }
}
