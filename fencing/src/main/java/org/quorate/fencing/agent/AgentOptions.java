package org.quorate.fencing.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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

  /** Agents of one family: they call ipmitool and would put the password in its arguments. */
  static final Set<String> IPMI =
      Set.of(
          "fence_ipmilan",
          "fence_ipmilanplus",
          "fence_idrac",
          "fence_imm",
          "fence_ilo3",
          "fence_ilo4",
          "fence_ilo5");

  /**
   * {@code -E}: password from the environment, {@code -K}: Kg key; the last one given counts. The
   * key may hold any byte but NUL and comes with each as an octal escape.
   */
  private static final String WRAPPER =
      """
      #!/bin/sh
      if [ -n "$KG_OCTAL" ]; then
        IPMI_KGKEY=$(printf "${KG_OCTAL}x")
        export IPMI_KGKEY="${IPMI_KGKEY%x}"
        unset KG_OCTAL
        exec ipmitool "$@" -E -K
      fi
      exec ipmitool "$@" -E
      """;

  /** At most 20 octets (IPMI 2.0), none of which is NUL before the zeros at the end. */
  private static final Pattern KG_KEY =
      Pattern.compile("(?:(?!00)[0-9A-Fa-f]{2}){1,20}(?:00){0,19}");

  private final Path secrets;
  private final Path run;

  AgentOptions(Path secrets, Path run) {
    this.secrets = secrets;
    this.run = run;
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
    options.remove(QUIET);
    String file = options.remove(PASSWORD_FILE);
    if (file != null) {
      options.put("password", secret(file));
    }
    if (IPMI.contains(device.agent()) && !options.containsKey("ipmitool_path")) {
      hide(options, environment);
    }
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

  /** Takes the secrets that the agent would give to ipmitool as arguments. */
  private void hide(Map<String, String> options, Map<String, String> environment)
      throws IOException {
    String password = first(options, "password", "passwd");
    if (password != null) {
      environment.put("IPMI_PASSWORD", password);
      options.keySet().removeAll(Set.of("password", "passwd"));
      options.put("ipmitool_path", wrapper().toString());
    }
    String key = first(options, "hexadecimal_kg", "hexadecimal-kg");
    if (password != null && key != null && KG_KEY.matcher(key).matches()) {
      environment.put("KG_OCTAL", octal(key));
      options.keySet().removeAll(Set.of("hexadecimal_kg", "hexadecimal-kg"));
    }
  }

  private static @Nullable String first(Map<String, String> options, String key, String alias) {
    String value = options.get(key);
    return value == null ? options.get(alias) : value;
  }

  /** Without the zeros at its end, which fill a short key up anyway. */
  private static String octal(String hexadecimal) {
    StringBuilder escapes = new StringBuilder();
    for (byte octet : HexFormat.of().parseHex(hexadecimal.replaceFirst("(?:00)+$", ""))) {
      escapes.append(String.format(Locale.ROOT, "\\%03o", octet & 0xff));
    }
    return escapes.toString();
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

  /** Written anew when missing, since /run is empty after each boot, and after an update. */
  private synchronized Path wrapper() throws IOException {
    Path wrapper = run.resolve("ipmitool-with-environment");
    if (!Files.isExecutable(wrapper) || !ReadLimit.DEFAULT.readString(wrapper).equals(WRAPPER)) {
      Files.createDirectories(run);
      Path fresh =
          Files.createTempFile(
              run,
              "ipmitool",
              "",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      Files.writeString(fresh, WRAPPER);
      Files.move(fresh, wrapper, StandardCopyOption.ATOMIC_MOVE);
    }
    return wrapper;
  }

  /** A line of the agent's output without the device's secrets. */
  String masked(String line, FenceSwitch device) {
    String shown = line;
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
