package org.quorate.fencing.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;

/** What an agent is given: its standard input and environment. */
final class AgentOptions {
  /** Our own key: a file below the directory of secrets whose first line is the password. */
  private static final String PASSWORD_FILE = "password_file";

  private static final int PASSWORD_FILE_MAX = 4096;

  /** Keys that would change what is done, or write somewhere; an agent's other options pass. */
  private static final Set<String> REFUSED = Set.of("action", "option", "debug", "debug_file");

  /** Hides the reason of a failure, which tells an agent that failed from one that says "off". */
  private static final String QUIET = "quiet";

  /** Names of options that hold a secret, of all agents. */
  static final Pattern SECRETS =
      Pattern.compile(".*(pass|secret|key|kg|community|token|identity).*");

  /** These agents remember the first outlet: of a list they switch and read only that one. */
  private static final Set<String> SINGLE_OUTLET =
      Set.of(
          "fence_apc_snmp",
          "fence_eaton_snmp",
          "fence_ipdu",
          "fence_lindypdu",
          "fence_tripplite_snmp");

  private final Path secrets;
  private final HelperPrograms helpers;

  AgentOptions(Path secrets, HelperPrograms helpers) {
    this.secrets = secrets;
    this.helpers = helpers;
  }

  /** Both may hold a secret: never logged. */
  record Prepared(String input, Map<String, String> environment) {}

  private static final Map<String, String> ENVIRONMENT =
      Map.of("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL", "C");

  /** Asks an agent of what it can do; it needs no device for that. */
  static final Prepared METADATA = new Prepared("action=metadata\n", ENVIRONMENT);

  Prepared prepare(FenceSwitch device, FenceAction action) throws IOException {
    Map<String, String> options = new LinkedHashMap<>(device.options());
    Map<String, String> environment = new TreeMap<>(ENVIRONMENT);
    refuse(options);
    refuseOutletList(device);
    options.remove(QUIET);
    String file = options.remove(PASSWORD_FILE);
    if (file != null) {
      options.put("password", secret(file));
    }
    helpers.hideSecrets(device.agent(), options, environment);
    StringBuilder input = new StringBuilder();
    options.forEach((key, value) -> input.append(key).append('=').append(kept(value)).append('\n'));
    input.append("action=").append(action.name().toLowerCase(Locale.ROOT)).append('\n');
    return new Prepared(input.toString(), environment);
  }

  /** What nobody may set, whoever writes the file. */
  static void refuse(Map<String, String> options) {
    for (String key : REFUSED) {
      if (options.containsKey(key)) {
        throw new InvalidInput("'" + key + "' may not be set in ha/fence.cfg");
      }
    }
  }

  private static void refuseOutletList(FenceSwitch device) {
    Map<String, String> options = device.options();
    String separator =
        options.getOrDefault("plug_separator", options.getOrDefault("plug-separator", ","));
    for (String key : List.of("plug", "port")) {
      String outlets = options.getOrDefault(key, "");
      if (SINGLE_OUTLET.contains(device.agent()) && outlets.contains(separator)) {
        throw new InvalidInput(
            "%s would switch only the first outlet of '%s': write one connect line for each outlet"
                .formatted(device.agent(), Quoted.of(outlets)));
      }
    }
  }

  /**
   * Agents strip blanks at the end of a line, and one pair of quotes around a value: such a value
   * is given in quotes, so that it arrives as it is.
   */
  private static String kept(String value) {
    boolean quoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
    boolean blankAtTheEnd = !value.equals(value.stripTrailing());
    return quoted || blankAtTheEnd ? '"' + value + '"' : value;
  }

  private String secret(String file) throws IOException {
    Path path = secrets.resolve(file).normalize();
    if (Path.of(file).isAbsolute() || !path.startsWith(secrets.normalize())) {
      throw new InvalidInput(
          "password_file '" + Quoted.of(file) + "' must be a path relative to " + secrets);
    }
    if (!Files.isRegularFile(path) || Files.size(path) > PASSWORD_FILE_MAX) {
      throw new InvalidInput(
          "password_file '" + Quoted.of(file) + "': no such small file in " + secrets);
    }
    return FileText.of(ReadLimit.DEFAULT.readBytes(path)).text().lines().findFirst().orElse("");
  }

  /** The agent's output without the device's secrets. */
  String masked(String output, FenceSwitch device) {
    String shown = output;
    for (Map.Entry<String, String> option : device.options().entrySet()) {
      if (SECRETS.matcher(option.getKey()).matches() && !option.getValue().isEmpty()) {
        shown = shown.replace(option.getValue(), "***");
      }
    }
    String file = device.options().get(PASSWORD_FILE);
    try {
      String password = file == null ? "" : secret(file);
      return password.isEmpty() ? shown : shown.replace(password, "***");
    } catch (IOException | InvalidInput unreadable) {
      return shown;
    }
  }
}
