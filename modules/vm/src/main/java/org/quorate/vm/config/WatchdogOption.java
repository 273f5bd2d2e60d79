package org.quorate.vm.config;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * The option {@code watchdog}: what happens to a guest that stops feeding its watchdog.
 *
 * @param model {@code i6300esb} on the PCI bus or {@code ib700} on the ISA bus
 */
public record WatchdogOption(String model, String action) {
  public static WatchdogOption parse(String text) {
    PropertyString given = PropertyString.parse(text, "model");
    WatchdogOption dog =
        new WatchdogOption(
            given.get("model").orElse("i6300esb"), given.get("action").orElse("reset"));
    if (!dog.model.matches("i6300esb|ib700")
        || !dog.action.matches("reset|shutdown|poweroff|pause|debug|none")) {
      throw new InvalidInput(
          Message.of(
              "option.watchdog",
              "watchdog: '{value}' is not a valid watchdog model and action: use a value such as i6300esb,action=reset",
              Quoted.of(text)));
    }
    return dog;
  }
}
