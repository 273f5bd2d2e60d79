package org.quorate.api.qemu;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.disclosure.GuestView;
import org.quorate.api.guests.ConfigParameters;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.OptionValue;
import org.quorate.vm.config.OptionValidator;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.config.VmOption;

/** A guest's options as parameters of methods, and as JSON in answers. */
final class GuestOptions {
  private static final String CDROM = "cdrom";

  private GuestOptions() {}

  /** Adds every option to a method's schema. */
  static Parameters.Builder declare(Parameters.Builder schema) {
    schema.optional(CDROM, Type.STRING, "Alias of ide2");
    for (VmOption option : VmOption.all()) {
      String description = option.help();
      if (option.family() == 0) {
        schema.optional(option.name(), ConfigParameters.type(option.kind()), description);
      } else {
        schema.pattern(option.keys(), ConfigParameters.type(option.kind()), description);
      }
    }
    return schema.unsetBy("vcpus", "0");
  }

  /**
   * The options among a call's parameters.
   *
   * @throws ApiException status 400 naming every option with a wrong value
   */
  static Map<String, String> given(Call call) {
    Map<String, String> options = new LinkedHashMap<>();
    Map<String, Message> errors = new LinkedHashMap<>();
    call.all()
        .forEach((key, value) -> {
          boolean family = call.extra().containsKey(key);
          boolean option = family || key.equals(CDROM) || VmOption.of(key).isPresent();
          if (option && !GuestView.isMask(key, value)) {
            try {
              options.put(key, checked(key, value));
            } catch (InvalidInput refused) {
              errors.put(key, ErrorText.message(refused));
            }
          }
        });
    if (!errors.isEmpty()) {
      throw ApiException.parameters(errors);
    }
    return options;
  }

  private static String checked(String key, String value) {
    String entered = OptionValidator.entered(key, value);
    if (!key.equals(CDROM) && !entered.isEmpty()) {
      OptionValidator.normal(key, entered);
    }
    return entered;
  }

  /** As {@link #given}, without the options that are empty: a new VM has none to remove. */
  static Map<String, String> givenAtCreation(Call call) {
    Map<String, String> options = given(call);
    options.values().removeIf(String::isEmpty);
    return options;
  }

  /** The values as JSON: numbers where the option is a number or a boolean, else text. */
  static Map<String, OptionValue> json(
      SortedMap<String, String> values, String description, VmConfig config) {
    Map<String, OptionValue> json = new LinkedHashMap<>();
    values.forEach((key, value) -> json.put(key, json(key, value)));
    if (!description.isEmpty()) {
      json.put("description", OptionValue.of(description));
    }
    json.put("digest", OptionValue.of(config.digest()));
    return json;
  }

  static OptionValue json(String key, String stored) {
    return ConfigParameters.json(
        key, VmOption.of(key).map(VmOption::kind).orElse(null), GuestView.value(key, stored));
  }

  /** A snapshot's configuration, with the digest of the whole file. */
  static Map<String, OptionValue> snapshot(VmConfig config, String name) {
    return json(
        config.snapshot(name).orElseThrow(() -> ObjectKind.SNAPSHOT.missing(name)),
        config.snapshotDescription(name),
        config);
  }
}
