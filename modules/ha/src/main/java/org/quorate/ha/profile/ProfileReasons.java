package org.quorate.ha.profile;

import java.util.stream.Stream;
import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.model.Message;

/** The published reasons for a {@link ProfileChoice}. */
public final class ProfileReasons {
  private static final TextFormats ALL = new TextFormats();

  public static final Format CONFIGURED =
      ALL.add(_ -> Message.of("ha-profile.configured", "configured"));
  public static final Format ALL_QUORATE =
      ALL.add(_ -> Message.of("ha-profile.all-quorate", "all nodes run Quorate's HA manager"));
  public static final Format SLOW_FAILOVER =
      ALL.add(_ ->
          Message.of(
              "ha-profile.slow-failover",
              "failover from a node without a fence device takes two minutes"));
  public static final Format QDEVICE_UNMONITORED =
      ALL.add(_ ->
          Message.of(
              "ha-profile.qdevice-unmonitored",
              "quorate-clusterfs cannot monitor the connection to the QDevice"));
  public static final Format TWO_QUORUMS =
      ALL.add(_ ->
          Message.of(
              "ha-profile.two-quorums",
              "two partitions can have quorum at once (two_node, expected_votes or lms)"));
  public static final Format QDEVICE_TIMEOUT =
      ALL.add(_ ->
          Message.of(
              "ha-profile.qdevice-timeout",
              "the QDevice's timeout is too long for a shorter lease"));
  public static final Format TOKEN_TIMEOUT =
      ALL.add(_ ->
          Message.of(
              "ha-profile.token-timeout",
              "Corosync's token timeout is too long for a shorter lease"));
  public static final Format LONG_LEASE =
      ALL.add(_ ->
          Message.of(
              "ha-profile.long-lease",
              "the sum of the options 'lease' and 'watchdog-timeout' is too large"));
  public static final Format NO_WATCHDOG =
      ALL.add(_ ->
          Message.of("ha-profile.no-watchdog", "the watchdog is disabled in the configuration"));
  public static final Format MULTIPLEXER =
      ALL.add(_ ->
          Message.of(
              "ha-profile.multiplexer",
              "watchdog-mux is in use, which resets a host only after 70 s"));
  public static final Format PMXCFS =
      ALL.add(_ -> Message.of("ha-profile.pmxcfs", "a node runs pmxcfs"));
  public static final Format FOREIGN_LRM =
      ALL.add(values ->
          Message.of(
              "ha-profile.foreign-lrm", "{node} runs an LRM other than Quorate's", values[0]));
  public static final Format DAEMON_RESTART =
      ALL.add(_ ->
          Message.of(
              "ha-profile.daemon-restart", "the lease is extended for the restart of a daemon"));
  public static final Format LARGE_GUEST =
      ALL.add(_ ->
          Message.of(
              "ha-profile.large-guest",
              "the lease is extended for a guest with a large memory that does not use huge pages"));

  private ProfileReasons() {}

  /** Reads reasons that are separated by semicolons. */
  public static Message parse(String text) {
    return Message.joined("; ", Stream.of(text.split("; ", -1)).map(ALL::parse).toList());
  }
}
