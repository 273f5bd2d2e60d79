package org.quorate.guest.edit;

import java.util.Collection;
import java.util.SortedMap;
import org.quorate.guest.qemu.UnsupportedOptions;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;

/**
 * What the next start will say of options, told when they are set: those without effect, and those
 * with which the guest cannot start.
 */
public final class OptionWarnings {
  private OptionWarnings() {}

  /**
   * Tells it of the options that were just set, on one line each.
   *
   * @param values all options of the guest
   */
  public static void tell(
      SortedMap<String, String> values, Collection<String> set, Progress progress) {
    for (String key : set) {
      try {
        // A warning would make the task one that clients take for failed.
        UnsupportedOptions.refusal(key, values).ifPresent(progress::line);
        UnsupportedOptions.warnings(key, values).forEach(progress::line);
      } catch (InvalidInput unreadable) {
        progress.line(String.valueOf(unreadable.getMessage()));
      }
    }
  }
}
