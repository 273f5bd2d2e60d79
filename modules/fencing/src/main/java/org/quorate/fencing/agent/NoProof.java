package org.quorate.fencing.agent;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Reasons why an agent's "off" does not prove that a node has stopped writing. Agents describe
 * their capabilities as XML (Fence Agent API, "metadata"). The affected agents of the package
 * fence-agents are also known by name, so that {@code ha/fence.cfg} can be validated where they are
 * not installed.
 */
enum NoProof {
  /** The agent's "off" must be undone by an "on": the node keeps running behind a closed port. */
  KEEPS_RUNNING,
  /** The agent lacks one of the two actions that a proof needs. */
  CANNOT_TELL,
  /** The agent's result is fabricated, guessed, or unrelated to the node's power. */
  DOES_NOT_LOOK;

  private static final Map<String, NoProof> BY_NAME =
      Map.ofEntries(
          Map.entry("fence_brocade", KEEPS_RUNNING),
          Map.entry("fence_cisco_mds", KEEPS_RUNNING),
          Map.entry("fence_compute", KEEPS_RUNNING),
          Map.entry("fence_ifmib", KEEPS_RUNNING),
          Map.entry("fence_mpath", KEEPS_RUNNING),
          Map.entry("fence_sanbox2", KEEPS_RUNNING),
          Map.entry("fence_scsi", KEEPS_RUNNING),
          Map.entry("fence_heuristics_ping", CANNOT_TELL),
          Map.entry("fence_kdump", CANNOT_TELL),
          Map.entry("fence_ovh", CANNOT_TELL),
          Map.entry("fence_rcd_serial", CANNOT_TELL),
          Map.entry("fence_ack_manual", DOES_NOT_LOOK), // asks a person at a terminal
          Map.entry("fence_crosslink", DOES_NOT_LOOK), // reports an unresponsive node as "off"
          Map.entry("fence_dummy", DOES_NOT_LOOK), // writes a file
          Map.entry("fence_evacuate", DOES_NOT_LOOK)); // tells OpenStack to move guests

  private static final Pattern ACTION = Pattern.compile("<action\\s([^<>]{1,400})>");
  private static final Pattern NAME = Pattern.compile("\\bname=[\"']([^\"']*)[\"']");
  private static final Pattern AUTOMATIC = Pattern.compile("\\bautomatic=[\"']1[\"']");

  /** The known verdict for a packaged agent, without running it. */
  static Optional<NoProof> named(String agent) {
    return Optional.ofNullable(BY_NAME.get(agent));
  }

  /** The verdict from an agent's metadata; text without actions is inconclusive. */
  static Optional<NoProof> in(String metadata) {
    Set<String> actions = new HashSet<>();
    Matcher action = ACTION.matcher(metadata);
    while (action.find()) {
      Matcher name = NAME.matcher(action.group(1));
      if (name.find()) {
        actions.add(name.group(1));
        if (name.group(1).equals("on") && AUTOMATIC.matcher(action.group(1)).find()) {
          return Optional.of(KEEPS_RUNNING);
        }
      }
    }
    return actions.isEmpty() || actions.containsAll(Set.of("off", "status"))
        ? Optional.empty()
        : Optional.of(CANNOT_TELL);
  }

  /** A message for users, with the remedy. */
  Message sentence(String agent) {
    return Message.of(
        "fence.agent-untrusted",
        "'{agent}' {why}, so its 'off' status cannot be trusted: use a power fence agent, such as fence_ipmilan",
        Quoted.of(agent),
        reason());
  }

  private Message reason() {
    return switch (this) {
      case KEEPS_RUNNING ->
          Message.of(
              "fence.agent-disconnects",
              "disconnects a node from a network or storage instead of powering it off");
      case CANNOT_TELL ->
          Message.of(
              "fence.agent-cannot-confirm",
              "cannot both power a node off and confirm that it is off");
      case DOES_NOT_LOOK ->
          Message.of("fence.agent-does-not-check", "does not check the node's power state");
    };
  }
}
