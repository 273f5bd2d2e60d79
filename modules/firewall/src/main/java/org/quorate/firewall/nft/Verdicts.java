package org.quorate.firewall.nft;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.firewall.rules.Policy;
import org.quorate.firewall.rules.RateLimit;

/** Completes matches with their verdict and log. */
final class Verdicts {
  /** Where a log line comes from; the host has the VMID 0. */
  record Place(int vmid, String chain) {}

  private static final String NOT_UNICAST = "fib daddr type { broadcast, multicast } drop";

  private static final String LOG_END = "\" group " + Ruleset.LOG_GROUP;

  private final TableBuilder builder;
  private final String limit;

  /** Set by the first rule that logs. */
  private boolean logs;

  Verdicts(TableBuilder builder, Optional<RateLimit> logLimit) {
    this.builder = builder;
    limit = logLimit.map(rate -> "limit rate " + rate(rate) + " ").orElse("");
  }

  static String rate(RateLimit limit) {
    // nftables would replace a burst of 0 with 5.
    return limit.rate()
        + "/"
        + limit.unit().name().toLowerCase(Locale.ROOT)
        + " burst "
        + Math.max(1, limit.burst())
        + " packets";
  }

  /** Such a rule has no verdict. */
  static boolean isLog(String rule) {
    return rule.endsWith(LOG_END);
  }

  boolean logs() {
    return logs;
  }

  List<String> rule(Place place, List<String> matches, Action action, LogLevel level) {
    if (level == LogLevel.NOLOG || matches.isEmpty()) {
      return Matches.then(matches, verdict(action));
    }
    // A limit ends its rule, so the verdict needs another.
    List<String> steps = List.of(log(place, level, action.name()), verdict(action));
    if (matches.size() == 1) {
      return steps.stream().map(matches.getFirst()::concat).toList();
    }
    // The alternatives share one limit, but other rules do not.
    String name = builder.name("log", Matches.then(matches, steps.toString()));
    return Matches.then(matches, "jump " + builder.add(ObjectName.Kind.CHAIN, name, "", steps));
  }

  List<String> policy(Place place, Policy policy) {
    String verdict = verdict(policy.action());
    return policy.log() == LogLevel.NOLOG
        ? List.of(verdict)
        : List.of(log(place, policy.log(), "policy " + policy.action()), verdict);
  }

  /** Drops the noise before a policy, if that makes a difference. */
  List<String> noise(Policy policy) {
    boolean silent = policy.log() == LogLevel.NOLOG && verdict(policy.action()).equals("drop");
    if (policy.action() == Action.ACCEPT || silent) {
      return List.of();
    }
    return List.of(
        builder.jump(
            "noise",
            List.of(
                builder.table == NftTable.INET
                    ? NOT_UNICAST
                    : "ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00 drop",
                "tcp dport { 43, 135, 139, 445 } drop",
                "udp dport { 135, 137, 138, 139, 445, 1900 } drop",
                "udp sport 53 drop",
                "udp sport 137 udp dport >= 1024 drop")));
  }

  private String verdict(Action action) {
    return switch (action) {
      case ACCEPT -> "accept";
      case DROP -> "drop";
      case REJECT ->
          builder.table == NftTable.BRIDGE
              ? "drop"
              : "jump "
                  + builder.add(
                      ObjectName.Kind.CHAIN,
                      "rejection",
                      "",
                      List.of(
                          NOT_UNICAST,
                          "tcp flags & syn == syn reject with tcp reset",
                          "meta l4proto 6 drop",
                          "reject"));
    };
  }

  @SuppressWarnings("EnumOrdinal") // the syslog severity
  private String log(Place place, LogLevel level, String verdict) {
    logs = true;
    return limit
        + "log prefix \""
        + place.vmid()
        + " "
        + level.ordinal()
        + " "
        + place.chain()
        + " "
        + verdict
        + LOG_END;
  }
}
