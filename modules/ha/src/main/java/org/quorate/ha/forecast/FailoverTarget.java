package org.quorate.ha.forecast;

import java.util.Map;
import java.util.Optional;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.ServiceId;

/**
 * The configured number of node failures that the cluster must tolerate. It is set in the line
 * {@code ha} of {@code /etc/pve/quorate.cfg}: {@code ha: absorb=1,enforce=refuse}.
 *
 * @param nodes {@code absorb}: 0 = no requirement, at most {@value #NODES_MAX}
 * @param refuse {@code enforce}: {@code refuse} a violation, or {@code warn} about it (default)
 */
public record FailoverTarget(int nodes, boolean refuse) {
  static final int NODES_MAX = 9;

  public static final FailoverTarget NONE = new FailoverTarget(0, false);

  /**
   * Parses the line's properties, ignoring unknown ones.
   *
   * @throws InvalidInput naming the invalid property
   */
  public static FailoverTarget of(Map<String, String> ha) {
    String nodes = ha.getOrDefault("absorb", "0");
    if (!nodes.matches("[0-9]")) {
      throw wrong(
          "absorb",
          nodes,
          Message.of("ha.valid-absorb", "a number of nodes, 0 to {max}", NODES_MAX));
    }
    String enforce = ha.getOrDefault("enforce", "warn");
    return switch (enforce) {
      case "warn" -> new FailoverTarget(Integer.parseInt(nodes), false);
      case "refuse" -> new FailoverTarget(Integer.parseInt(nodes), true);
      default -> throw wrong("enforce", enforce, Wording.either("warn", "refuse"));
    };
  }

  private static InvalidInput wrong(String key, String value, Message right) {
    return new InvalidInput(
        Message.of(
            "ha.invalid-setting",
            "option '{key}' of 'ha' in quorate.cfg has the invalid value '{value}': use {valid}",
            key,
            Quoted.of(value),
            right));
  }

  public boolean isKeptBy(Capacity capacity) {
    return capacity.nodes() >= nodes;
  }

  /**
   * Why the guest should not be started, with the remedy; empty if the requirement is still met.
   */
  public Optional<Message> objection(ServiceId sid, Capacity with) {
    if (isKeptBy(with)) {
      return Optional.empty();
    }
    return Optional.of(
        Message.of(
            "capacity.exceeded",
            "with {sid} running, the cluster no longer tolerates the configured {count} node {count|failure|failures}: {why}; free up memory, add a node, or change 'absorb' of 'ha' in /etc/pve/quorate.cfg",
            sid,
            nodes,
            with.beyond()));
  }
}
