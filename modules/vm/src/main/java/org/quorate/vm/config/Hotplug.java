package org.quorate.vm.config;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/** The device classes that the option {@code hotplug} allows to be hot-plugged. */
public enum Hotplug {
  NETWORK,
  DISK,
  USB,
  MEMORY,
  CPU,
  CLOUDINIT;

  private static final Set<Hotplug> USUAL = EnumSet.of(NETWORK, DISK, USB);

  /** Parses {@code disk,network,usb}; {@code 1} is the default set, {@code 0} is none. */
  public static Set<Hotplug> parse(String text) {
    if (Flag.isOn(text)) {
      return Set.copyOf(USUAL);
    }
    Set<Hotplug> kinds = EnumSet.noneOf(Hotplug.class);
    if (!Flag.isOff(text)) {
      Arrays.stream(text.split("[,; ]+"))
          .filter(word -> !word.isEmpty())
          .forEach(word -> kinds.add(of(word)));
    }
    return Set.copyOf(kinds);
  }

  /** The guest's hotplug classes, or the default if the option is not set. */
  public static Set<Hotplug> of(Optional<String> option) {
    return option.map(Hotplug::parse).orElse(Set.copyOf(USUAL));
  }

  private static Hotplug of(String word) {
    return Arrays.stream(values())
        .filter(kind -> kind.name().toLowerCase(Locale.ROOT).equals(word))
        .findFirst()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "option.hotplug",
                    "hotplug: '{value}' is not a valid value: use disk, network, usb, cpu, memory, cloudinit, or 0",
                    Quoted.of(word))));
  }
}
