package org.quorate.preflight;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.guest.config.ShellWords;
import org.quorate.model.Quoted;

/** The errors in a VM's option {@code args} that are certain without running QEMU. */
final class ExtraArguments {
  private ExtraArguments() {}

  /** One sentence for each. */
  static List<String> errors(Map<String, String> options) {
    List<String> words = ShellWords.split(options.getOrDefault("args", ""));
    boolean q35 =
        options.getOrDefault("machine", "").contains("q35")
            || words.stream().anyMatch(word -> word.matches("(type=)?(pc-)?q35.*"));
    List<String> errors = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      // qemu(1): an option has at most one value, and any other word is a disk image.
      boolean stray = !word.startsWith("-") && (i == 0 || !words.get(i - 1).startsWith("-"));
      if (stray && !word.startsWith("/")) {
        errors.add(
            "args: QEMU would open '%s' as a disk image, because no option precedes it: correct 'args'"
                .formatted(Quoted.line(word)));
      }
      if (!q35 && List.of(word.split(",")).contains("bus=pcie.0")) {
        errors.add(
            "args: bus 'pcie.0' exists only in machine type q35: correct 'args' or 'machine'");
      }
    }
    return errors;
  }
}
