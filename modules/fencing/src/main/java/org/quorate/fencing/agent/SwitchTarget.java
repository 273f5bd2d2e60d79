package org.quorate.fencing.agent;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;

/**
 * What a switch acts on, whatever agent, login and time-outs it uses: equal targets are the same
 * outlet or the same server.
 *
 * @param controller the address of the BMC or PDU; the device's name if it has none
 * @param selectors the options that may select an outlet or a system there
 */
record SwitchTarget(String controller, Map<String, String> selectors) {
  /** Precedes the name of a device without an address. */
  static final String NO_ADDRESS = "device ";

  private static final String PLUG = "plug";

  /** Makes the plug the address of a BMC, so that one device line serves all nodes. */
  private static final String PORT_AS_IP = "port_as_ip";

  /** The deprecated names that the agents still accept. */
  private static final Map<String, String> ALIASES =
      Map.of("ipaddr", "ip", "port", PLUG, "udpport", "ipport", "login", "username");

  /** Like the IPMI agents, it accepts a plug and ignores it. */
  private static final String REDFISH = "fence_redfish";

  /** SSH, Telnet, HTTP, SNMP, HTTPS and IPMI: the same controller with or without them. */
  private static final Set<String> STANDARD_PORTS = Set.of("22", "23", "80", "161", "443", "623");

  /**
   * Options that only configure the connection to the controller. Any other option may select a
   * target.
   */
  private static final Pattern CONNECTION_OPTIONS =
      Pattern.compile(
          "username|lanplus|cipher|auth|privlvl|method|delay|quiet|verbose.*|retry_on|secure"
              + "|(ssl|ssh|snmp|inet|tls|notls).*|.*_(timeout|wait|path|prompt)|redfish_uri");

  static SwitchTarget of(FenceSwitch one) {
    Map<String, String> options = canonical(one.options());
    String address = options.remove("ip");
    String port = options.remove("ipport");
    options
        .keySet()
        .removeIf(key -> FenceEntry.isSecret(key) || CONNECTION_OPTIONS.matcher(key).matches());
    boolean bmc = one.isIpmi() || one.agent().equals(REDFISH);
    boolean plugIsAddress = plugIsAddress(options);
    options.remove(PORT_AS_IP);
    // An agent that has outlets ignores the option, and requires an address.
    if (plugIsAddress && (bmc || address == null)) {
      address = options.remove(PLUG);
    } else if (bmc) {
      options.remove(PLUG);
    }
    options.computeIfPresent(PLUG, (key, plug) -> plug.replaceFirst("^0+(?=[0-9]+$)", ""));
    options.computeIfPresent("systems_uri", (key, uri) -> uri.replaceFirst("/$", ""));
    if (address == null) {
      return new SwitchTarget(NO_ADDRESS + one.deviceName(), options);
    }
    String suffix = port == null || STANDARD_PORTS.contains(port) ? "" : ":" + port;
    return new SwitchTarget(address.toLowerCase(Locale.ROOT) + suffix, options);
  }

  /** Whether it is an outlet, which may feed only one of a node's power supplies. */
  boolean isOutlet() {
    return selectors.containsKey(PLUG);
  }

  /** Why these options make an agent report "off" while the node has power. */
  static Optional<Message> falseOff(FenceSwitch one) {
    Map<String, String> options = canonical(one.options());
    for (Map.Entry<String, String> written : new TreeMap<>(one.options()).entrySet()) {
      String name = canonicalName(written.getKey());
      if (!written.getValue().equals(options.get(name))) {
        return Optional.of(
            Message.of(
                "fence.conflicting-aliases",
                "'{name}' is set under two option names with different values, and the agent may use either: remove one",
                name));
      }
    }
    String plug = options.get(PLUG);
    String separator = options.getOrDefault("plug_separator", "");
    if (plug != null
        && (plug.contains(",") || (!separator.isEmpty() && plug.contains(separator)))) {
      return Optional.of(
          Message.of(
              "fence.several-plugs",
              "'plug' lists several outlets, but a fence agent may power off only the first: write one 'connect' line for each outlet"));
    }
    if (plug != null && plug.isBlank()) {
      return Optional.of(
          Message.of("fence.empty-plug", "'plug' is empty: specify the outlet's number or name"));
    }
    if (Flag.parse(options.getOrDefault("missing_as_off", "0")).orElse(true)) {
      return Optional.of(
          Message.of(
              "fence.missing-as-off",
              "'missing_as_off' makes the fence agent report a nonexistent outlet as off: remove this option"));
    }
    return Optional.empty();
  }

  static boolean plugIsAddress(Map<String, String> canonical) {
    return Flag.isOn(canonical.getOrDefault(PORT_AS_IP, "0")) && canonical.containsKey(PLUG);
  }

  static Map<String, String> canonical(Map<String, String> written) {
    Map<String, String> options = new TreeMap<>();
    new TreeMap<>(written).forEach((key, value) -> options.put(canonicalName(key), value));
    return options;
  }

  static String canonicalName(String option) {
    String name = option.replace('-', '_');
    return ALIASES.getOrDefault(name, name);
  }
}
