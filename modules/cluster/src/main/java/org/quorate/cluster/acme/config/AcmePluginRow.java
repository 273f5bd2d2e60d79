package org.quorate.cluster.acme.config;

import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;

/**
 * A plugin as the API reports it.
 *
 * @param data its lines as plain text
 */
public record AcmePluginRow(
    String plugin,
    String type,
    @Nullable String api,
    @Nullable String data,
    @Nullable String nodes,
    @Nullable Boolean disable,
    @Nullable Integer validationDelay,
    String digest) {

  static AcmePluginRow of(Section section, String digest, boolean withSecrets) {
    return new AcmePluginRow(
        section.id(),
        section.type(),
        section.get("api").orElse(null),
        section.get("data").map(data -> shown(data, withSecrets)).orElse(null),
        section.get("nodes").orElse(null),
        section.get("disable").flatMap(Flag::parse).orElse(null),
        section
            .get(AcmePlugin.DELAY)
            .filter(text -> text.matches("[0-9]{1,9}"))
            .map(Integer::valueOf)
            .orElse(null),
        digest);
  }

  private static String shown(String base64, boolean withSecrets) {
    try {
      PluginData data = PluginData.decode(base64);
      return withSecrets ? data.text().reveal() : data.masked();
    } catch (InvalidInput reportedAsNotice) {
      return Secret.MASK;
    }
  }

  /** Without the data. */
  @Override
  public String toString() {
    return type + ": " + plugin;
  }
}
