package org.quorate.fencing.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The scripts in the installation's {@code libexec} that make the package's agents safe. The IPMI
 * and SNMP agents would pass secrets to ipmitool and net-snmp as arguments, so they call scripts
 * that take them from the environment. Answers that an agent would misread as "off" become errors.
 * The scripts are installed, never written at run time: servers mount {@code /run} {@code noexec}.
 */
final class HelperPrograms {
  /** The agents that call ipmitool. */
  static final Set<String> IPMI =
      Set.of(
          "fence_ipmilan",
          "fence_ipmilanplus",
          "fence_idrac",
          "fence_imm",
          "fence_ilo3",
          "fence_ilo4",
          "fence_ilo5");

  /** The agents that switch power through net-snmp's programs. */
  static final Set<String> SNMP =
      Set.of(
          "fence_apc_snmp",
          "fence_eaton_snmp",
          "fence_emerson",
          "fence_ibmblade",
          "fence_intelmodular",
          "fence_ipdu",
          "fence_lindypdu",
          "fence_tripplite_snmp");

  private static final String IPMITOOL = "ipmitool";
  private static final List<String> SNMP_PROGRAMS = List.of("snmpget", "snmpset", "snmpwalk");

  /**
   * A placeholder for a secret: the agents choose the SNMP version by the options that are present.
   */
  private static final String HIDDEN = "hidden";

  /** At most 20 octets (IPMI 2.0), none of which is NUL before the zeros at the end. */
  private static final Pattern KG_KEY =
      Pattern.compile("(?:(?!00)[0-9A-Fa-f]{2}){1,20}(?:00){0,19}");

  private final Path directory;
  private final Path run;

  /**
   * @param directory where the scripts are
   * @param run a directory in memory; nothing is executed from it
   */
  HelperPrograms(Path directory, Path run) {
    this.directory = directory.toAbsolutePath().normalize();
    this.run = run;
  }

  /** The scripts of the running installation, whose launcher sets the property. */
  static Path installed() {
    return Path.of(System.getProperty("quorate.home", "/usr/lib/quorate"), "libexec");
  }

  /** The command that runs one of the package's agents. */
  List<String> command(Path agent) {
    if (SNMP.stream().anyMatch(agent::endsWith)) {
      return List.of(directory.resolve("snmp-agent").toString(), agent.toString());
    }
    return agent.endsWith("fence_redfish")
        ? List.of(directory.resolve("redfish").toString(), agent.toString())
        : List.of(agent.toString());
  }

  /** Moves an agent's secrets from its options to its environment. */
  void hideSecrets(String agent, Map<String, String> options, Map<String, String> environment)
      throws IOException {
    if (IPMI.contains(agent)) {
      hideIpmi(options, environment);
    } else if (SNMP.contains(agent)) {
      hideSnmp(options, environment);
    }
  }

  private void hideIpmi(Map<String, String> options, Map<String, String> environment) {
    interpose(IPMITOOL, options, environment);
    // sudo would clear the environment, and the daemons run as root.
    take(options, "use_sudo", "use-sudo", "sudo");
    String password = take(options, "password", "passwd");
    boolean byScript = options.keySet().stream().anyMatch(key -> key.matches("passw.*[-_]script"));
    if (password != null && !byScript) {
      environment.put("IPMI_PASSWORD", password);
    }
    String key = take(options, "hexadecimal_kg", "hexadecimal-kg");
    if (key != null && KG_KEY.matcher(key).matches()) {
      environment.put("KG_OCTAL", octal(key));
    } else if (key != null) {
      options.put("hexadecimal_kg", key);
    }
  }

  private void hideSnmp(Map<String, String> options, Map<String, String> environment)
      throws IOException {
    SNMP_PROGRAMS.forEach(program -> interpose(program, options, environment));
    environment.put("SNMP_SCRATCH", Files.createDirectories(run).toString());
    environment.put(
        "SNMP_SECRETS",
        directive("defCommunity", options, "community")
            + directive("defAuthPassphrase", options, "password", "passwd")
            + directive("defPrivPassphrase", options, "snmp_priv_passwd", "snmp-priv-passwd"));
  }

  /** Replaces an option's value, and returns it as a line of snmp.conf(5). */
  private static String directive(String name, Map<String, String> options, String... keys) {
    String secret = take(options, keys);
    if (secret == null) {
      return "";
    }
    options.put(keys[0], HIDDEN);
    return name + " \"" + secret.replace("\\", "\\\\").replace("\"", "\\\"") + "\"\n";
  }

  private void interpose(
      String program, Map<String, String> options, Map<String, String> environment) {
    environment.put(program.toUpperCase(Locale.ROOT), realProgram(program, options).toString());
    options.remove(program + "-path");
    options.put(program + "_path", directory.resolve(program).toString());
  }

  private static Path realProgram(String program, Map<String, String> options) {
    return Path.of(
        options.getOrDefault(
            program + "_path", options.getOrDefault(program + "-path", "/usr/bin/" + program)));
  }

  /** A program that the device's agent needs and this node lacks, with the remedy. */
  Optional<String> missing(FenceSwitch device) {
    boolean ipmi = IPMI.contains(device.agent());
    if (!ipmi && !SNMP.contains(device.agent())) {
      return Optional.empty();
    }
    for (String program : ipmi ? List.of(IPMITOOL) : SNMP_PROGRAMS) {
      Path real = realProgram(program, device.options());
      if (!Files.isExecutable(real)) {
        return Optional.of(real + " is missing: install the package " + (ipmi ? IPMITOOL : "snmp"));
      }
      if (!Files.isExecutable(directory.resolve(program))) {
        return Optional.of(directory.resolve(program) + " cannot be executed: reinstall Quorate");
      }
    }
    return Optional.empty();
  }

  /** Removes an option under all its names, and returns the first value. */
  private static @Nullable String take(Map<String, String> options, String... keys) {
    String first = null;
    for (String key : keys) {
      String value = options.remove(key);
      first = first == null ? value : first;
    }
    return first;
  }

  /** Omits trailing zeros, with which a short key is padded anyway. */
  private static String octal(String hexadecimal) {
    StringBuilder escapes = new StringBuilder();
    for (byte octet : HexFormat.of().parseHex(hexadecimal.replaceFirst("(?:00)+$", ""))) {
      escapes.append(String.format(Locale.ROOT, "\\%03o", octet & 0xff));
    }
    return escapes.toString();
  }
}
