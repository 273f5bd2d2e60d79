package org.quorate.vm.qemu;

import java.util.Optional;
import java.util.SortedMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/** Typed access to a guest's options. */
record Options(SortedMap<String, String> values) {
  Optional<String> get(String key) {
    return Optional.ofNullable(values.get(key));
  }

  boolean flag(String key, boolean fallback) {
    return get(key)
        .map(text ->
            Flag.parse(text)
                .orElseThrow(() ->
                    new InvalidInput(
                        Message.of(
                            "option.unusable-value",
                            "option '{key}' cannot be '{value}'",
                            key,
                            Quoted.of(text)))))
        .orElse(fallback);
  }

  int whole(String key, int fallback) {
    String text = get(key).orElse(Integer.toString(fallback));
    if (!text.matches("[0-9]{1,7}")) {
      throw new InvalidInput(
          Message.of(
              "option.unusable-value", "option '{key}' cannot be '{value}'", key, Quoted.of(text)));
    }
    return Integer.parseInt(text);
  }
}
