package org.quorate.fencing.agent;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the message that an administrator needs from an agent's output, whose secrets are
 * already masked.
 */
final class AgentMessage {
  /** Enough for an error with a URL; the text goes into the ledger and into status lines. */
  private static final int LENGTH_MAX = 160;

  /** A line of the agents' logger: "2026-01-01 10:00:00,123 ERROR: text". */
  private static final Pattern ERROR = Pattern.compile("\\bERROR:(?:root:)?\\s*(\\S.*)");

  /** Python's HTTP library names the cause last, after the whole request. */
  private static final Pattern REQUEST =
      Pattern.compile("HTTPSConnectionPool.*\\(Caused by |<urllib3[^>]*>: ");

  private record Remedy(Pattern symptom, String advice) {
    Remedy(String symptom, String advice) {
      this(Pattern.compile(symptom), advice);
    }
  }

  /** The first that matches the output is shown. */
  private static final List<Remedy> REMEDIES =
      List.of(
          new Remedy(
              "open session response message : (no matching cipher|invalid \\w+ algorithm)",
              "the BMC rejects the cipher suite: set cipher=17, or cipher=3 for an older BMC"),
          new Remedy(
              "open session response message : insufficient resources",
              "the BMC has no free session: close other IPMI sessions"),
          new Remedy(
              "Unable to establish (IPMI|LAN)",
              "the IPMI login failed: check the address, user, password, lanplus=1 and that IPMI"
                  + " over LAN is enabled"),
          new Remedy(
              "CERTIFICATE_VERIFY_FAILED",
              "add the BMC's CA with update-ca-certificates, or set ssl_insecure=1"),
          new Remedy("HTTP 401 ", "check the user and password"),
          new Remedy(
              "HTTP 40[03] for POST", "check that the user has the privilege to reset the system"),
          new Remedy("HTTP 404 for GET", "check systems_uri"),
          new Remedy("No Such (Instance|Object)|noSuchName", "check the outlet in plug="),
          new Remedy(
              "Timeout: No Response|snmp\\w+: (Timeout|Authentication failure|Decryption error)",
              "check the address, snmp_version, and the community or passphrases"));

  private AgentMessage() {}

  /** The last line of a run that succeeded; empty if there is none. */
  static Optional<String> ofSuccess(String output) {
    return output
        .lines()
        .filter(line -> !line.isBlank())
        .reduce((earlier, later) -> later)
        .map(AgentMessage::printable);
  }

  /** The first error, since later ones only refer to the usage; else the last line. */
  static Optional<String> ofFailure(String output) {
    Matcher error = ERROR.matcher(output);
    Optional<String> reason =
        error.find()
            ? Optional.of(printable(REQUEST.matcher(error.group(1)).replaceAll("")))
            : ofSuccess(output);
    String advice =
        REMEDIES.stream()
            .filter(remedy -> remedy.symptom().matcher(output).find())
            .findFirst()
            .map(remedy -> "; " + remedy.advice())
            .orElse("");
    return reason.map(text -> text + advice);
  }

  private static String printable(String line) {
    String text = line.strip().replaceAll("\\p{Cc}", "?");
    return text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "…" : text;
  }
}
