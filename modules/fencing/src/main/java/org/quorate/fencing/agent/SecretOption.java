package org.quorate.fencing.agent;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The agents' secrets that can be kept out of fence.cfg. Quorate's own option {@code NAME_file}
 * names a file below {@code /etc/pve/priv} whose first line is the value of {@code NAME}.
 */
public enum SecretOption {
  PASSWORD,
  COMMUNITY,
  SNMP_PRIV_PASSWD,
  HEXADECIMAL_KG;

  /** The secret whose value or file an option gives, in any spelling. */
  public static Optional<SecretOption> of(String option) {
    return Arrays.stream(values())
        .filter(secret -> secret.isValue(option) || secret.isFile(option))
        .findFirst();
  }

  /** The agents' option. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The option that names the file. */
  public String fileKey() {
    return key() + "_file";
  }

  /** Whether the option holds the secret itself. */
  public boolean isValue(String option) {
    return SwitchTarget.canonicalName(option).equals(key())
        || (this == PASSWORD && option.equals("passwd"));
  }

  private boolean isFile(String option) {
    return SwitchTarget.canonicalName(option).equals(fileKey());
  }

  /** The file that the options name for this secret. */
  public Optional<String> file(Map<String, String> options) {
    return options.entrySet().stream()
        .filter(option -> isFile(option.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Removes the secret and the name of its file from the options. */
  public void removeFrom(Map<String, String> options) {
    options.keySet().removeIf(option -> isValue(option) || isFile(option));
  }
}
