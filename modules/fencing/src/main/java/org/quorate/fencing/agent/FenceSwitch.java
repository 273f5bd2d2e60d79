package org.quorate.fencing.agent;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.fencing.ledger.FenceDevice;

/**
 * One power switch of one node: a device and the plug that the node is connected to.
 *
 * @param name unique among the node's switches: the device's name, with {@code /plug} if there is
 *     one
 * @param agent program name, {@code fence_ipmilan}; a placeholder for a switch that cuts no power
 * @param options the agent options of device and connection combined; may hold secrets
 * @param priority the smallest is tried first, equal ones must all go off
 */
public record FenceSwitch(String name, String agent, Map<String, String> options, int priority) {
  /** Short enough for a file's name, long enough never to collide by accident. */
  private static final int DIGEST_BYTES = 12;

  public FenceSwitch {
    options = Map.copyOf(options);
  }

  /**
   * The switch as input for fencing decisions.
   *
   * @param verified whether its checks allow it to be used; a storage needs none
   */
  public FenceDevice device(boolean verified) {
    return new FenceDevice(
        name,
        priority,
        isStorage(),
        verified || isStorage(),
        isStorage() ? 0 : AgentTimeout.of(this, FenceAction.OFF).toMillis());
  }

  /** Whether it fences the node at a storage instead of cutting its power. */
  public boolean isStorage() {
    return !agent.startsWith("fence_");
  }

  /** Whether its agent speaks IPMI. */
  public boolean isIpmi() {
    return HelperPrograms.IPMI.contains(agent);
  }

  /** Whether it is an outlet of a PDU, and not a BMC. */
  public boolean isOutlet() {
    return SwitchTarget.of(this).isOutlet();
  }

  /** The address or host name of its BMC or PDU, with the port unless that is a standard one. */
  public Optional<String> address() {
    return Optional.of(SwitchTarget.of(this).controller())
        .filter(text -> !text.startsWith(SwitchTarget.NO_ADDRESS));
  }

  /** The name of its {@code device} line. */
  public String deviceName() {
    int slash = name.indexOf('/');
    return slash < 0 ? name : name.substring(0, slash);
  }

  /** The same switch with one option set. */
  public FenceSwitch with(String option, String value) {
    Map<String, String> changed = new TreeMap<>(options);
    changed.put(option, value);
    return new FenceSwitch(name, agent, changed, priority);
  }

  /** Hexadecimal digits that are equal for all switches of one BMC or PDU. */
  public String controllerId() {
    return digest(SwitchTarget.of(this).controller());
  }

  /**
   * Hexadecimal digits that change with the name, the agent and every option. The values of secrets
   * are left out, so that they cannot be guessed from it.
   */
  public String fingerprint() {
    StringBuilder text = new StringBuilder(name + "\n" + agent + "\n");
    new TreeMap<>(options)
        .forEach((key, value) ->
            text.append(key)
                .append('=')
                .append(FenceEntry.isSecret(key) ? "" : value)
                .append('\n'));
    return digest(text.toString());
  }

  private static String digest(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }

  /** Without the options: they may hold a password. */
  @Override
  public String toString() {
    return name + " (" + agent + ", " + new TreeMap<>(options).keySet() + ")";
  }
}
