package org.quorate.dist;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.health.Words;

/**
 * The page {@code docs/reference/findings.md}.
 *
 * @param templates the product's messages by code
 */
record FindingsPage(SortedMap<String, String> templates) {
  private static final String HEAD =
      """
      # Findings

      The problems that [`quorate doctor`](../guide/monitoring.md#quorate-doctor) and the console report, by check. This page is generated from the sources.

      In `quorate doctor --output-format json`, a finding's code is `title-coded.code`, and `title-coded.args` has the values of the words in *italics*. Scripts should match the code, not the text.
      Where several remedies are listed, the finding gives those that apply.
      """;

  /** For the findings whose text another component words. */
  private static final Map<String, String> TITLES =
      Map.of(
          "finding.fence-devices",
              "a fence device is unverified, failed its last check, reported a false power state or had no effect",
          "finding.failover.capacity",
              "the cluster tolerates no node failure, or fewer than required",
          "finding.ha.guest.down", "an HA guest should run, but does not",
          "finding.ha.displaced", "an expendable guest waits for memory",
          "finding.impairments.fault",
              "a node has no uplink, has failing hardware or is under pressure",
          "finding.impairments.fault.quarantine", "a node is quarantined",
          "finding.references.entry", "an entry refers to a missing object, or selects nothing");

  private static final Map<String, String> REMEDIES =
      Map.of(
          "finding.fence-devices",
              "Repair the device, or correct its address and plug. Then run 'quorate fence test NODE', or 'quorate fence drill NODE' if it had no effect.",
          "finding.ceph.reported",
              "The finding gives the remedy for Ceph's health check. See 'ceph health detail'.");

  List<String> findings() {
    return codes("finding.");
  }

  List<String> codes(String prefix) {
    return templates.keySet().stream().filter(code -> code.startsWith(prefix)).toList();
  }

  static String check(String finding) {
    return finding.split("\\.", 3)[1];
  }

  static boolean applies(String remedy, String finding) {
    String own = finding.replaceFirst("finding", "remedy") + ".";
    return own.startsWith(remedy + ".") || remedy.startsWith(own);
  }

  List<String> remedies(String finding) {
    return Stream.concat(
            Stream.ofNullable(REMEDIES.get(finding)),
            codes("remedy.").stream()
                .filter(remedy -> applies(remedy, finding))
                .map(templates::get))
        .toList();
  }

  String text() {
    StringBuilder page = new StringBuilder(HEAD);
    String section = "";
    for (String code : findings()) {
      if (!check(code).equals(section)) {
        section = check(code);
        page.append("\n## ")
            .append(section)
            .append("\n\n| code | finding | remedy |\n| --- | --- | --- |\n");
      }
      page.append(
          "| `%s` | %s | %s |\n"
              .formatted(
                  code,
                  markdown(TITLES.getOrDefault(code, templates.getOrDefault(code, ""))),
                  markdown(
                      remedies(code).stream()
                          .map(Words::sentence)
                          .collect(Collectors.joining(" ")))));
    }
    return page.toString();
  }

  /** A quoted command becomes code, with its arguments in capitals. */
  private static String markdown(String template) {
    Pattern argument = Pattern.compile("\\{(\\w+)}");
    String plural = template.replaceAll("\\{\\w+\\|[^|]*\\|([^}]*)}", "$1");
    String quoted =
        Pattern.compile("(?<!\\S)'([a-z][^']*)'")
            .matcher(plural)
            .replaceAll(command ->
                "`"
                    + argument
                        .matcher(command.group(1))
                        .replaceAll(name -> name.group(1).toUpperCase(Locale.ROOT))
                    + "`");
    return argument.matcher(quoted).replaceAll("*$1*").replace("|", "\\|");
  }
}
