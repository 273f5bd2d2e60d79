package org.quorate.ha.impairment;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The options of the line {@code impairments} of {@code quorate.cfg}, with their values. */
public enum ImpairmentOption {
  UPLINK("report", "avoid", "migrate", "relocate"),
  STORAGE("report", "relocate"),
  HARDWARE("report", "avoid", "migrate"),
  QUARANTINE("report", "avoid"),
  /** {@code migrate} acts only through automatic rebalancing. */
  PRESSURE("report", "migrate"),
  /** Seconds. The default outlasts a link's renegotiation and a bond's failover. */
  UPLINK_GRACE(10, 3, 3600),
  /** Seconds. Switches and filers reboot within the default. */
  STORAGE_GRACE(120, 10, 86_400),
  /** Seconds. The default ignores a single wrong reading. */
  HARDWARE_GRACE(90, 0, 86_400),
  /** Seconds. The default outlasts the start of a node's guests. */
  PRESSURE_GRACE(300, 5, 86_400),
  /** So many failures within an hour quarantine a node. */
  QUARANTINE_FAILURES(3, 2, 20),
  /** The seconds without a failure that end a quarantine. */
  QUARANTINE_TIME(3600, 10, 604_800),
  /** So many nodes are evacuated at a time. */
  MAX_NODES(1, 1, 32),
  /** Whether a guest may migrate to a node whose memory is all assigned to other guests. */
  OVERCOMMIT("0", "1"),
  /** Whether a node may reset itself to discard the writes that keep its guests from leaving. */
  STORAGE_RESET("0", "1"),
  /** {@code BRIDGE@ADDRESS;…}: an uplink is also lost when none of its addresses answers. */
  UPLINK_PROBES;

  /** More than a few addresses for each bridge add nothing. */
  private static final int PROBES_MAX = 64;

  private final List<String> words;
  private final String fallback;
  private final int min;
  private final int max;

  /** The first word is the default. */
  ImpairmentOption(String... words) {
    this.words = List.of(words);
    this.fallback = words.length == 0 ? "" : words[0];
    this.min = 0;
    this.max = 0;
  }

  ImpairmentOption(int fallback, int min, int max) {
    this.words = List.of();
    this.fallback = Integer.toString(fallback);
    this.min = min;
    this.max = max;
  }

  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** For the help of the API and the commands. */
  public Message description() {
    return switch (this) {
      case UPLINK ->
          Message.of(
              "impairment.option.uplink", "Action when a guest's bridge has lost its uplink");
      case STORAGE ->
          Message.of(
              "impairment.option.storage", "Action when a node cannot reach a guest's storage");
      case HARDWARE ->
          Message.of("impairment.option.hardware", "Action when a node's hardware is failing");
      case QUARANTINE ->
          Message.of("impairment.option.quarantine", "Action when a node keeps failing");
      case PRESSURE ->
          Message.of("impairment.option.pressure", "Action on lasting CPU, memory or I/O pressure");
      case UPLINK_GRACE ->
          Message.of(
              "impairment.option.uplink-grace", "Grace period for a lost uplink, in seconds");
      case STORAGE_GRACE ->
          Message.of(
              "impairment.option.storage-grace",
              "Grace period for an unreachable storage, in seconds");
      case HARDWARE_GRACE ->
          Message.of(
              "impairment.option.hardware-grace", "Grace period for failing hardware, in seconds");
      case PRESSURE_GRACE ->
          Message.of("impairment.option.pressure-grace", "Grace period for pressure, in seconds");
      case QUARANTINE_FAILURES ->
          Message.of(
              "impairment.option.quarantine-failures",
              "Failures within an hour that quarantine a node");
      case QUARANTINE_TIME ->
          Message.of(
              "impairment.option.quarantine-time",
              "Seconds without a failure that end a quarantine");
      case MAX_NODES ->
          Message.of("impairment.option.max-nodes", "Nodes that are evacuated at a time");
      case STORAGE_RESET ->
          Message.of(
              "impairment.option.storage-reset",
              "Reset a node whose queued writes keep guests from leaving, if no other guest suffers");
      case OVERCOMMIT ->
          Message.of(
              "impairment.option.overcommit",
              "Evacuate also to nodes whose memory is all assigned");
      case UPLINK_PROBES ->
          Message.of(
              "impairment.option.uplink-probes", "Addresses that answer while an uplink works");
    };
  }

  /** The value of an option that is not set. */
  public String fallback() {
    return fallback;
  }

  /** Empty unless the value is one of a few words. */
  public List<String> words() {
    return words;
  }

  /** What is wrong with the value, and what to use instead. */
  public Optional<Message> problem(String value) {
    return accepts(value)
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "impairment.invalid-value",
                "'{value}' is not a valid value for {key}: use {valid}",
                Quoted.of(value),
                key(),
                validValues()));
  }

  public Message validValues() {
    if (this == UPLINK_PROBES) {
      return Message.of(
          "impairment.valid-probes",
          "at most {max} entries BRIDGE@IP-ADDRESS, separated by semicolons",
          PROBES_MAX);
    }
    return words.isEmpty()
        ? Message.of("impairment.valid-range", "{min} to {max}", min, max)
        : Message.of(
            "ha.either", "{first} or {last}", words.subList(0, words.size() - 1), words.getLast());
  }

  private boolean accepts(String value) {
    if (this == UPLINK_PROBES) {
      List<String> entries = List.of(value.split(";", -1));
      return value.isEmpty()
          || (entries.size() <= PROBES_MAX
              && entries.stream().allMatch(entry -> UplinkProbe.parse(entry).isPresent()));
    }
    int number = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
    return words.isEmpty() ? number >= min && number <= max : words.contains(value);
  }
}
