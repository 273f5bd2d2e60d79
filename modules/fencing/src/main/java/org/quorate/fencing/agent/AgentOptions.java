package org.quorate.fencing.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.io.ReadLimit;

/** The input of an agent: its standard input and environment. */
final class AgentOptions {
  private static final int SECRET_FILE_MAX = 4096;

  /** Keys that would change the action or write to a file; all other options are passed through. */
  private static final Set<String> REFUSED = Set.of("action", "option", "debug", "debug_file");

  /**
   * {@code quiet} hides the reason of a failure, which distinguishes a failed agent from one that
   * reports "off". With the other options an agent queries no device and exits with 0, which would
   * read as "on".
   */
  private static final Set<String> LEFT_OUT = Set.of("quiet", "help", "version");

  /** Flags that are off by default, and that the agents treat as on with any value, even 0. */
  private static final Set<String> ON_IF_PRESENT =
      Set.of(
          "missing_as_off",
          "port_as_ip",
          "ssl_insecure",
          "notls",
          "tls1.0",
          "inet4_only",
          "inet6_only");

  /** Names of options that hold a secret, of all agents. */
  static final Pattern SECRETS =
      Pattern.compile(".*(pass|secret|key|kg|community|token|identity).*");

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

  /** Requests an agent's metadata, which needs no device. */
  static final Prepared METADATA = new Prepared("action=metadata\n", ENVIRONMENT);

  Prepared prepare(FenceSwitch device, FenceAction action) throws IOException {
    Map<String, String> options = new LinkedHashMap<>(device.options());
    Map<String, String> environment = new TreeMap<>(ENVIRONMENT);
    refuse(options);
    Optional<Message> falseOff = SwitchTarget.falseOff(device);
    if (falseOff.isPresent()) {
      throw new InvalidInput(falseOff.get());
    }
    options.entrySet().removeIf(option -> isMisread(option.getKey(), option.getValue()));
    for (SecretOption secret : SecretOption.values()) {
      Optional<String> file = secret.file(options);
      if (file.isPresent()) {
        secret.removeFrom(options);
        options.put(secret.key(), read(secret, file.get()));
      }
    }
    helpers.hideSecrets(device.agent(), options, environment);
    StringBuilder input = new StringBuilder();
    options.forEach((key, value) -> input.append(key).append('=').append(kept(value)).append('\n'));
    input.append("action=").append(action.name().toLowerCase(Locale.ROOT)).append('\n');
    return new Prepared(input.toString(), environment);
  }

  /** Refuses options that are never allowed, regardless of who wrote the file. */
  static void refuse(Map<String, String> options) {
    for (String key : options.keySet()) {
      if (REFUSED.contains(SwitchTarget.canonicalName(key))) {
        throw new InvalidInput(
            Message.of("fence.forbidden-option", "'{key}' may not be set in ha/fence.cfg", key));
      }
    }
  }

  private static boolean isMisread(String key, String value) {
    String name = SwitchTarget.canonicalName(key);
    return LEFT_OUT.contains(name) || (ON_IF_PRESENT.contains(name) && !Flag.isOn(value));
  }

  /**
   * Quotes a value that the agent would otherwise alter: agents strip trailing blanks, and one pair
   * of quotes around a value.
   */
  private static String kept(String value) {
    boolean quoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
    boolean blankAtTheEnd = !value.equals(value.stripTrailing());
    return quoted || blankAtTheEnd ? '"' + value + '"' : value;
  }

  private String read(SecretOption secret, String file) throws IOException {
    Path path = secrets.resolve(file).normalize();
    if (Path.of(file).isAbsolute() || !path.startsWith(secrets.normalize())) {
      throw new InvalidInput(
          Message.of(
              "fence.secret-path",
              "{key} '{file}' must be a path relative to {directory}",
              secret.fileKey(),
              Quoted.of(file),
              secrets));
    }
    if (!Files.isRegularFile(path) || Files.size(path) > SECRET_FILE_MAX) {
      throw new InvalidInput(
          Message.of(
              "fence.secret-missing",
              "{key} '{file}': the file does not exist in {directory}, or exceeds the size limit",
              secret.fileKey(),
              Quoted.of(file),
              secrets));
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
    for (SecretOption secret : SecretOption.values()) {
      String value = readIfPossible(secret, device);
      shown = value.isEmpty() ? shown : shown.replace(value, "***");
    }
    return shown;
  }

  private String readIfPossible(SecretOption secret, FenceSwitch device) {
    Optional<String> file = secret.file(device.options());
    try {
      return file.isPresent() ? read(secret, file.get()) : "";
    } catch (IOException | InvalidInput unreadable) {
      return "";
    }
  }
}
