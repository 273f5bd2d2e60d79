package org.quorate.cluster.acme;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.cluster.acme.challenge.DnsHooks;
import org.quorate.cluster.acme.challenge.UpdateSettings;
import org.quorate.cluster.acme.config.AcmePlugin;

/**
 * A value for the option {@code api} of a DNS plugin, with the variables that it is known to read.
 */
public record AcmeChallengeType(String id, String name, String type, AcmeSchema schema) {
  /** The variables by name. */
  public record AcmeSchema(Map<String, AcmeField> fields) {}

  /** One variable of a plugin's data. */
  public record AcmeField(String description, String type) {}

  /** The built-in API, and this node's hooks. */
  public static List<AcmeChallengeType> all(DnsHooks hooks) throws IOException {
    Map<String, AcmeField> fields = new TreeMap<>();
    UpdateSettings.VARIABLES.forEach(
        (name, description) -> fields.put(name, new AcmeField(description, "string")));
    List<AcmeChallengeType> types = new ArrayList<>();
    types.add(
        new AcmeChallengeType(
            AcmePlugin.Dns.NSUPDATE,
            "nsupdate (RFC 2136)",
            AcmePlugin.DNS,
            new AcmeSchema(fields)));
    hooks
        .names()
        .forEach(hook ->
            types.add(new AcmeChallengeType(hook, hook, AcmePlugin.DNS, new AcmeSchema(Map.of()))));
    return types;
  }
}
