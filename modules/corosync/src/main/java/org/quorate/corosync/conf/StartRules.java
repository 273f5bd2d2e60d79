package org.quorate.corosync.conf;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;

/**
 * The errors that {@code corosync -t} does not report. It exits before the quorum provider is
 * loaded, so it accepts combinations of votequorum(5)'s options with which Corosync 3.1.7 and 3.1.9
 * do not start.
 */
public final class StartRules {
  private static final List<String> WITHOUT_DEVICE =
      List.of("two_node", "last_man_standing", "auto_tie_breaker", "allow_downscale");

  /** Every IPv4 host accepts this size. Corosync aborts if its own headers do not fit. */
  private static final int MTU_MIN = 576;

  private final SortedMap<String, String> keys;
  private final int nodes;

  private StartRules(CorosyncConf conf) {
    keys = ConfKeys.of(conf);
    nodes = (int) conf.root().merged("nodelist").sections("node").count();
  }

  /** The first rule that the file violates. */
  public static Optional<Message> violation(CorosyncConf conf) {
    try {
      var unused = conf.configVersion(); // Corosync would abort, and leave a dump each time
    } catch (InvalidInput invalid) {
      return Optional.of(ErrorText.message(invalid));
    }
    StartRules rules = new StartRules(conf);
    return rules.quorum().or(rules::device).or(rules::network).or(rules::logging);
  }

  private Optional<Message> quorum() {
    if (!"corosync_votequorum".equals(keys.get("quorum.provider"))) {
      return Optional.of(
          Message.of("corosync.rule.provider", "quorum.provider must be corosync_votequorum"));
    }
    return isOn("auto_tie_breaker")
            && isOn("last_man_standing")
            && !isOn("wait_for_all")
            && votes() % 2 == 1
        ? Optional.of(
            Message.of(
                "corosync.rule.tie-breaker",
                "auto_tie_breaker with last_man_standing needs an even number of votes, or wait_for_all"))
        : Optional.empty();
  }

  private Optional<Message> device() {
    if (keys.getOrDefault("quorum.device.model", "").isEmpty()) {
      return Optional.empty();
    }
    long expected = number("quorum.expected_votes", 0);
    if (!keys.containsKey("quorum.device.votes") && (expected > 0 || votes() != nodes)) {
      return Optional.of(
          Message.of(
              "corosync.rule.device-votes-required",
              "quorum.device.votes is required if expected_votes is set or a node does not have exactly 1 vote"));
    }
    if (expected > 0 && expected - number("quorum.device.votes", 0) < 2) {
      return Optional.of(
          Message.of(
              "corosync.rule.device-votes-too-high",
              "quorum.device.votes is too high or expected_votes is too low"));
    }
    return WITHOUT_DEVICE.stream()
        .filter(this::isOn)
        .findFirst()
        .map(option ->
            Message.of(
                "corosync.rule.device-incompatible",
                "quorum.device is not compatible with {option}",
                option));
  }

  private Optional<Message> network() {
    long mtu = number("totem.netmtu", 0);
    if (mtu > 0 && mtu < MTU_MIN) {
      return Optional.of(
          Message.of("corosync.rule.mtu", "totem.netmtu must be at least {min}", MTU_MIN));
    }
    Set<String> seen = new HashSet<>();
    for (Map.Entry<String, String> key : keys.entrySet()) {
      String setting = key.getKey().replaceFirst("^nodelist\\.node\\.\\d+\\.", "");
      String line = setting + ": " + key.getValue();
      if (setting.matches("name|ring\\d_addr") && !seen.add(line)) {
        return Optional.of(
            Message.of("corosync.rule.duplicate", "two nodes have '{line}'", Quoted.of(line)));
      }
    }
    return Optional.empty();
  }

  /** The test overrides these two options to read Corosync's reason. */
  private Optional<Message> logging() {
    return Stream.of("logging.to_stderr", "logging.to_syslog")
        .filter(key -> !keys.getOrDefault(key, "no").matches("yes|no"))
        .findFirst()
        .map(key -> Message.of("corosync.rule.yes-or-no", "{key} must be yes or no", key));
  }

  private long votes() {
    return IntStream.range(0, nodes)
        .mapToLong(node -> number("nodelist.node." + node + ".quorum_votes", 1))
        .sum();
  }

  private boolean isOn(String option) {
    return number("quorum." + option, 0) != 0;
  }

  /** Corosync's test reports a value that is not a number. */
  private long number(String key, long otherwise) {
    String value = keys.getOrDefault(key, "");
    return value.matches("[0-9]{1,10}") ? Long.parseLong(value) : otherwise;
  }
}
