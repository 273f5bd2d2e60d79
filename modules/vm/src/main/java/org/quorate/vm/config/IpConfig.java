package org.quorate.vm.config;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * The addresses that cloud-init assigns to a NIC: {@code ip=10.0.0.5/24,gw=10.0.0.1,ip6=auto}.
 *
 * @param ip4 {@code dhcp} or an address with its prefix
 * @param ip6 {@code dhcp}, {@code auto} or an address with its prefix
 */
public record IpConfig(
    Optional<String> ip4,
    Optional<String> gateway4,
    Optional<String> ip6,
    Optional<String> gateway6) {
  /** The default for a NIC without an {@code ipconfigN} option. */
  public static final IpConfig DHCP =
      new IpConfig(Optional.of("dhcp"), Optional.empty(), Optional.empty(), Optional.empty());

  private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1?[0-9]{1,2})";
  private static final Pattern V4 = Pattern.compile("(?:" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern V6 =
      Pattern.compile("(?=.*:.*:)[0-9a-fA-F:]{2,39}(?:[0-9.]{7,15})?");
  private static final int V4_BITS = 32;
  private static final int V6_BITS = 128;

  /** Reads the value of {@code ipconfigN}. */
  public static IpConfig parse(String key, String text) {
    PropertyString given = PropertyString.parse(text, "ip");
    for (String part : given.asMap().keySet()) {
      if (!part.matches("ip6?|gw6?")) {
        throw wrong(key, part);
      }
    }
    IpConfig config =
        new IpConfig(given.get("ip"), given.get("gw"), given.get("ip6"), given.get("gw6"));
    config.ip4.filter(ip -> !ip.equals("dhcp")).ifPresent(ip -> address(key, ip, V4, V4_BITS));
    config
        .ip6
        .filter(ip -> !ip.equals("dhcp") && !ip.equals("auto"))
        .ifPresent(ip -> address(key, ip, V6, V6_BITS));
    gateway(key, "gw", config.gateway4, config.ip4, V4);
    gateway(key, "gw6", config.gateway6, config.ip6, V6);
    return config;
  }

  /** The entries of a configuration, by NIC index. */
  public static SortedMap<Integer, IpConfig> in(SortedMap<String, String> values) {
    SortedMap<Integer, IpConfig> found = new TreeMap<>();
    values.forEach((key, value) -> {
      if (key.matches("ipconfig[0-9]{1,2}")) {
        found.put(Integer.parseInt(key.substring("ipconfig".length())), parse(key, value));
      }
    });
    return found;
  }

  private static void address(String key, String text, Pattern form, int bits) {
    int slash = text.indexOf('/');
    boolean right =
        slash > 0
            && form.matcher(text.substring(0, slash)).matches()
            && text.substring(slash + 1).matches("[0-9]{1,3}")
            && Integer.parseInt(text.substring(slash + 1)) <= bits;
    if (!right) {
      throw wrong(key, text);
    }
  }

  private static void gateway(
      String key, String part, Optional<String> gateway, Optional<String> ip, Pattern form) {
    if (gateway.isPresent() && !form.matcher(gateway.get()).matches()) {
      throw wrong(key, gateway.get());
    }
    if (gateway.isPresent() && !ip.orElse("").contains("/")) {
      throw new InvalidInput(
          Message.of(
              "option.ipconfig.gateway",
              "{key}: gateway '{gateway}' requires a static address of the same IP version",
              key,
              part));
    }
  }

  private static InvalidInput wrong(String key, String text) {
    return new InvalidInput(
        Message.of(
            "option.ipconfig.format",
            "{key}: cannot parse '{value}': use ip=10.0.0.5/24,gw=10.0.0.1 or ip=dhcp, and ip6 and gw6 for IPv6",
            key,
            Quoted.of(text)));
  }
}
