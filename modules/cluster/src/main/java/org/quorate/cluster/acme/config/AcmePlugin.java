package org.quorate.cluster.acme.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.Section;

/**
 * A valid section of plugins.cfg.
 *
 * @param dns empty for a plugin that answers http-01
 * @param nodes empty for all
 */
public record AcmePlugin(String id, Optional<Dns> dns, List<String> nodes, boolean disabled) {
  /** A type, and the ID of the plugin that always exists. */
  public static final String STANDALONE = "standalone";

  public static final String DNS = "dns";
  public static final int DELAY_MAX_SECONDS = 2 * 24 * 3600;
  static final String DELAY = "validation-delay";
  private static final String DELAY_DEFAULT_SECONDS = "30";

  /**
   * How the TXT records are published.
   *
   * @param delay the time that a record needs to reach all name servers of its zone
   */
  public record Dns(String api, PluginData data, Duration delay) {
    /** The API that is built in: RFC 2136. */
    public static final String NSUPDATE = "nsupdate";

    public boolean needsHook() {
      return !api.equals(NSUPDATE);
    }
  }

  /** Throws {@link InvalidInput} if the section is invalid. */
  static AcmePlugin of(Section section) {
    return new AcmePlugin(
        section.id(),
        section.type().equals(DNS) ? Optional.of(dnsOf(section)) : Optional.empty(),
        section.get("nodes").map(list -> List.of(list.split("[,;\\s]+"))).orElse(List.of()),
        section.flag("disable", false));
  }

  private static Dns dnsOf(Section section) {
    String api =
        section
            .get("api")
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "acme.api-missing",
                        "a DNS plugin needs 'api': set it to nsupdate or the name of a hook")));
    String delay = section.get(DELAY).orElse(DELAY_DEFAULT_SECONDS);
    if (!delay.matches("[0-9]{1,9}") || Integer.parseInt(delay) > DELAY_MAX_SECONDS) {
      throw new InvalidInput(
          Message.of(
              "acme.invalid-delay",
              "'validation-delay' is not valid: use 0 to {max} seconds",
              DELAY_MAX_SECONDS));
    }
    return new Dns(
        ConfigId.checked(api),
        PluginData.decode(section.get("data").orElse("")),
        Duration.ofSeconds(Integer.parseInt(delay)));
  }

  public boolean isEnabledOn(NodeName node) {
    return !disabled && (nodes.isEmpty() || nodes.contains(node.value()));
  }
}
