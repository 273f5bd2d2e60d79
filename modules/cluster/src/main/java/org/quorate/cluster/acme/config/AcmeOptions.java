package org.quorate.cluster.acme.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/** The options {@code acme} and {@code acmedomainN} of a node. */
public record AcmeOptions(String account, List<AcmeDomain> domains) {
  public static final String KEYS = "acme(domain[0-9])?";
  public static final String DEFAULT_ACCOUNT = "default";

  public AcmeOptions {
    account = ConfigId.checked(account);
    domains = List.copyOf(domains);
  }

  /**
   * Reads them from all options of a node.
   *
   * @throws InvalidInput if one is invalid, or a domain is repeated
   */
  public static AcmeOptions of(Map<String, String> options) {
    String account = DEFAULT_ACCOUNT;
    List<AcmeDomain> domains = new ArrayList<>();
    for (Map.Entry<String, String> option : new TreeMap<>(options).entrySet()) {
      if (option.getKey().equals("acme")) {
        PropertyString value = parse(option.getValue(), "account", "domains");
        account = value.get("account").orElse(account);
        Stream.of(value.get("domains").orElse("").split("[;\\s]+"))
            .filter(name -> !name.isEmpty())
            .forEach(
                name -> domains.add(new AcmeDomain(name, AcmePlugin.STANDALONE, Optional.empty())));
      } else if (option.getKey().matches(KEYS)) {
        PropertyString value = parse(option.getValue(), "domain", "plugin", "alias");
        domains.add(
            new AcmeDomain(
                value.get("domain").orElse(""),
                value.get("plugin").orElse(AcmePlugin.STANDALONE),
                value.get("alias")));
      }
    }
    Set<String> seen = new HashSet<>();
    for (AcmeDomain domain : domains) {
      if (!seen.add(domain.name())) {
        throw new InvalidInput(
            Message.of(
                "acme.repeated-domain",
                "the domain '{name}' is configured twice: remove one entry with 'pvenode config"
                    + " set'",
                domain.name()));
      }
    }
    return new AcmeOptions(account, domains);
  }

  /** What is wrong with one option; empty if it is valid. */
  public static Optional<Message> problem(String key, String value) {
    try {
      var unused = of(Map.of(key, value));
      return Optional.empty();
    } catch (InvalidInput invalid) {
      return Optional.of(invalid.message());
    }
  }

  private static PropertyString parse(String text, String... keys) {
    PropertyString value = PropertyString.parse(text, keys[0]);
    for (String key : value.asMap().keySet()) {
      if (!List.of(keys).contains(key)) {
        throw new InvalidInput(
            Message.of(
                "cluster.option.unknown-part",
                "'{part}' is unknown: use [{parts}]",
                Quoted.of(key),
                List.of(keys)));
      }
    }
    return value;
  }

  public List<String> names() {
    return domains.stream().map(AcmeDomain::name).toList();
  }
}
