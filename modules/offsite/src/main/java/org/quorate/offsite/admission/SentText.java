package org.quorate.offsite.admission;

import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.ConfigFile;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileText;

/** Reads the files of another cluster, and refuses those that two readers might not agree on. */
public final class SentText {
  /** An eighth of what {@code /etc/pve} allows; the largest real files have a few KiB. */
  static final int BYTES_MAX = 128 << 10;

  private SentText() {}

  /** A configuration that has only notes and current options. */
  public static ConfigFile config(GuestType type, String text) {
    ConfigFile file = ConfigFile.parse(type, FileText.of(bytes(text)));
    text.lines()
        .filter(line -> line.strip().startsWith("["))
        .findFirst()
        .ifPresent(line -> {
          throw new InvalidInput(
              Message.of(
                  "admission.section",
                  "its configuration has the section '{line}': snapshots and pending changes cannot be sent",
                  Quoted.of(line)));
        });
    if (!file.problems().isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "admission.unreadable-line",
              "line {line} of its configuration is invalid ({reason}): correct or remove it",
              file.problems().getFirst().line(),
              file.problems().getFirst().reason()));
    }
    return file;
  }

  /** Without the options that describe the guest's state in the other cluster. */
  static SortedMap<String, String> options(ConfigFile file) {
    SortedMap<String, String> values = new TreeMap<>(file.values());
    values.remove("lock");
    values.remove("parent");
    return values;
  }

  /** Refuses a text that is too large, or has control characters. */
  public static byte[] bytes(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > BYTES_MAX) {
      throw new InvalidInput(
          Message.of(
              "admission.too-large",
              "its configuration or firewall file is larger than {max} bytes: shorten it",
              BYTES_MAX));
    }
    if (text.chars().anyMatch(SentText::isHidden)) {
      throw new InvalidInput(
          Message.of(
              "admission.control-character",
              "its configuration or firewall file contains a control character: remove it"));
    }
    return bytes;
  }

  private static boolean isHidden(int character) {
    return Character.isISOControl(character)
        ? character != '\n' && character != '\t'
        : Character.getType(character) == Character.LINE_SEPARATOR
            || Character.getType(character) == Character.PARAGRAPH_SEPARATOR;
  }
}
