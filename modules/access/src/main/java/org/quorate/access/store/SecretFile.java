package org.quorate.access.store;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.config.FileNotice;

/** The files in {@code priv} that only root can read, with one name and its secret per line. */
public enum SecretFile {
  /** {@code NAME:CRYPT:} for users of the realm pve. */
  PASSWORDS("priv/shadow.cfg", ":", ":"),
  /** {@code USER@REALM!TOKEN SECRET}, as Proxmox VE's nodes need it. */
  TOKENS("priv/token.cfg", " ", ""),
  /** {@code USER@REALM!TOKEN SHA256}: the hash cannot be used to authenticate. */
  TOKEN_HASHES("priv/quorate-token.cfg", " ", ""),
  /** {@code USER@REALM TIME}: the user's tickets issued until then belong to a removed user. */
  REVOKED_TICKETS("priv/quorate-revoked-tickets.cfg", " ", "");

  private final String path;
  private final String separator;
  private final String end;

  SecretFile(String path, String separator, String end) {
    this.path = path;
    this.separator = separator;
    this.end = end;
  }

  /** Below {@code /etc/pve}. */
  public String path() {
    return path;
  }

  Optional<String> find(String text, String name) {
    return text.lines()
        .filter(line -> isOf(line, name))
        .map(line -> line.substring(name.length() + 1).strip())
        .map(value -> value.endsWith(":") ? value.substring(0, value.length() - 1) : value)
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  /** The name in a line of the file; empty if it has none. */
  public Optional<String> name(String line) {
    return Optional.of(line.split(separator, 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> parts[0]);
  }

  /** The names in this text of the file that have the given value. */
  public List<String> namesWith(String text, Secret value) {
    return text.lines()
        .map(line -> line.split(separator, 2))
        .filter(parts -> parts.length == 2 && value.equals(Secret.of(parts[1].strip())))
        .map(parts -> parts[0])
        .toList();
  }

  String with(String text, String name, @Nullable String secret) {
    List<String> lines = new ArrayList<>(text.lines().filter(line -> !isOf(line, name)).toList());
    if (secret != null) {
      lines.add(name + separator + secret + end);
    }
    return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
  }

  /** The text without the lines that {@code which} selects by name and value. */
  String without(String text, BiPredicate<String, String> which) {
    StringBuilder out = new StringBuilder();
    for (String line : text.lines().toList()) {
      String[] parts = line.split(separator, 2);
      if (parts.length < 2 || !which.test(parts[0], parts[1])) {
        out.append(line).append('\n');
      }
    }
    return out.toString();
  }

  /**
   * Reports lines that are not a name and a value, and so authenticate nobody. They are not quoted.
   */
  public List<FileNotice> notices(String text) {
    List<FileNotice> notices = new ArrayList<>();
    List<String> lines = text.lines().toList();
    Set<String> names = new HashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String[] parts = line.split(separator, 2);
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      } else if (parts.length < 2 || !parts[0].matches("\\S+") || !isValue(parts[1])) {
        notices.add(
            new FileNotice(
                path,
                i + 1,
                Message.of(
                    "access.secret-line-corrupt",
                    "skipped: the line is corrupt or has an unknown format")));
      } else if (!names.add(parts[0])) {
        notices.add(
            new FileNotice(
                path,
                i + 1,
                Message.of(
                    "access.secret-line-repeated", "skipped: an earlier line has the same name")));
      }
    }
    return notices;
  }

  /** Whether a line has a name and a value of this file's format. */
  public boolean isValid(String line) {
    return name(line)
        .filter(name -> isValue(line.substring(name.length() + separator.length())))
        .isPresent();
  }

  private boolean isValue(String value) {
    return value
        .strip()
        .matches(
            switch (this) {
              case PASSWORDS -> "\\$[56]\\$(rounds=\\d+\\$)?[^$]*\\$[./\\w]{43,86}:?";
              case TOKENS -> "\\S+";
              case TOKEN_HASHES -> "[0-9a-f]{64}";
              case REVOKED_TICKETS -> "\\d{1,12}";
            });
  }

  private boolean isOf(String line, String name) {
    return line.startsWith(name + separator);
  }
}
