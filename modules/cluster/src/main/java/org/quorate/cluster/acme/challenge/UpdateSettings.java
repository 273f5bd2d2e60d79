package org.quorate.cluster.acme.challenge;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.quorate.cluster.acme.config.PluginData;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/** The variables of the API {@code nsupdate}, under the names that acme.sh documents. */
public record UpdateSettings(String server, int port, Path keyFile, Optional<String> zone) {
  private static final String SERVER = "NSUPDATE_SERVER";
  private static final String PORT = "NSUPDATE_SERVER_PORT";
  private static final String KEY = "NSUPDATE_KEY";
  private static final String ZONE = "NSUPDATE_ZONE";
  private static final int PORT_MAX = 65_535;

  /** The variables, each with its description. */
  public static final Map<String, String> VARIABLES =
      Map.of(
          SERVER, "The zone's primary name server (default: localhost)",
          PORT, "Its TCP port (default: 53)",
          KEY, "Absolute path of the TSIG key file, in the format of tsig-keygen",
          ZONE, "The zone to update (default: ask the server)");

  /** Throws {@link Refused} if a variable is missing or invalid. */
  public static UpdateSettings of(PluginData data) {
    Map<String, String> given = data.variables();
    given.values().removeIf(String::isEmpty);
    int port = Integer.parseInt(value(given, PORT, "53", "[1-9][0-9]{0,4}"));
    if (port > PORT_MAX) {
      throw invalid(PORT);
    }
    return new UpdateSettings(
        value(given, SERVER, "localhost", "[\\w.:-]{1,253}"),
        port,
        Path.of(value(given, KEY, "", "/[ -~]+")),
        Optional.of(value(given, ZONE, "", "[\\w.-]{0,253}")).filter(zone -> !zone.isEmpty()));
  }

  private static String value(
      Map<String, String> given, String name, String fallback, String syntax) {
    String value = given.getOrDefault(name, fallback);
    if (!value.matches(syntax)) {
      throw invalid(name);
    }
    return value;
  }

  private static Refused invalid(String name) {
    return new Refused(
        Message.of(
            "acme.nsupdate-variable",
            "{name} is missing or invalid in the plugin data. Use NSUPDATE_SERVER=HOST and"
                + " NSUPDATE_KEY=/PATH/OF/KEY, and optionally NSUPDATE_SERVER_PORT=PORT and"
                + " NSUPDATE_ZONE=ZONE",
            name));
  }
}
