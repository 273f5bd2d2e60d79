package org.quorate.api.disclosure;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.api.Call;
import org.quorate.model.Secret;

/**
 * What a caller is shown of Ceph's settings. Manager modules and the object gateway keep passwords
 * among them, so only the settings of the core daemons are listed. root@pam sees all.
 */
public final class CephView {
  private static final Pattern LISTED =
      Pattern.compile(
          "fsid|host|keyring|(auth|bdev|bluefs|bluestore|cluster|crush|debug|log|mds|mon|ms|osd"
              + "|public|rbd)_[a-z0-9_]+");
  private static final Pattern HEADER = Pattern.compile("\\s*\\[[^\\]]+]");
  private static final Pattern ENTRY = Pattern.compile("(\\s*[\\w /.-]+=)([^#;]*).*");

  private CephView() {}

  /** The value of a setting of ceph.conf or of the monitors' database. */
  public static String value(Call call, String name, String value) {
    if (call.isRoot()) {
      return value;
    }
    String normal = name.strip().toLowerCase(Locale.ROOT).replaceAll("[\\s_-]+", "_");
    boolean listed =
        LISTED.matcher(normal).matches()
            && (normal.equals("keyring") || !Redaction.isSecretName(normal));
    return listed ? Redaction.urls(value) : Secret.MASK;
  }

  /** The text of ceph.conf; comments and continuation lines are omitted. */
  public static String text(Call call, String file) {
    if (call.isRoot()) {
      return file;
    }
    StringBuilder shown = new StringBuilder();
    boolean continued = false;
    for (String line : file.lines().toList()) {
      Matcher header = HEADER.matcher(line);
      Matcher entry = ENTRY.matcher(line);
      if (line.isBlank()) {
        shown.append('\n');
      } else if (!continued && header.lookingAt()) {
        shown.append(header.group()).append('\n');
      } else if (!continued && entry.matches()) {
        String name = entry.group(1).replace("=", "");
        shown.append(entry.group(1)).append(' ');
        shown.append(value(call, name, entry.group(2).strip())).append('\n');
      }
      continued = line.endsWith("\\");
    }
    return shown.toString();
  }
}
