package org.quorate.api.options;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.disclosure.OptionView;
import org.quorate.cluster.options.OptionFile;
import org.quorate.cluster.options.OptionStore;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.OptionValue;
import org.quorate.tree.TextDigest;

/** Which options a file may have, and how they are shown and changed. */
final class OptionParameters {
  private static final String DELETE = "delete";
  private static final String DIGEST = "digest";

  /**
   * One option.
   *
   * @param parts the keys of a value that has several; empty for a plain one
   * @param whole the value's parts are shown as one text
   */
  private record Option(String name, Type type, List<String> parts, boolean whole) {}

  private final OptionView view;
  private final OptionStore store;
  private final Map<String, Option> known = new LinkedHashMap<>();
  private final Parameters.Builder parameters = Parameters.builder();
  private @Nullable Pattern families;
  private BiFunction<String, String, Optional<Message>> familyCheck = (_, _) -> Optional.empty();

  OptionParameters(OptionView view, OptionStore store) {
    this.view = view;
    this.store = store;
  }

  OptionParameters plain(String name, Type type, String description) {
    known.put(name, new Option(name, type, List.of(), true));
    parameters.optional(name, type, description);
    return this;
  }

  /**
   * An option of several parts.
   *
   * @param parts the first may stand without its key
   */
  OptionParameters parts(String name, String description, String... parts) {
    known.put(name, new Option(name, Type.text(4096), List.of(parts), false));
    parameters.optional(name, Type.text(4096), description);
    return this;
  }

  /** As {@link #parts}, but shown as the raw text of the file. */
  OptionParameters text(String name, String description, String... parts) {
    known.put(name, new Option(name, Type.text(4096), List.of(parts), true));
    parameters.optional(name, Type.text(4096), description);
    return this;
  }

  /**
   * The options whose names match a pattern.
   *
   * @param check from a name and a value to what is wrong with it
   */
  OptionParameters family(
      String names, String description, BiFunction<String, String, Optional<Message>> check) {
    familyCheck = check;
    families = Pattern.compile(names);
    parameters.pattern(names, Type.text(4096), description);
    return this;
  }

  boolean has(String name) {
    return known.containsKey(name) || families != null && families.matcher(name).matches();
  }

  Parameters changes() {
    return parameters
        .optional(DELETE, Type.LIST, "Settings to reset to their defaults")
        .optional(DIGEST, Type.text(64), "Reject the change if the file no longer has this digest")
        .build();
  }

  Map<String, OptionValue> read(Call call, String path) throws IOException {
    OptionFile file = store.read(path);
    Map<String, Object> out = new LinkedHashMap<>();
    view.shown(call, file.values()).forEach((name, value) -> out.put(name, shown(name, value)));
    out.put(DIGEST, TextDigest.of(file.text()));
    return OptionValue.ofAll(out);
  }

  private Object shown(String name, String value) {
    Option option = known.get(name);
    if (option == null) {
      return value;
    }
    if (!option.parts().isEmpty() && !option.whole()) {
      try {
        return PropertyString.parse(value, option.parts().getFirst()).asMap();
      } catch (InvalidInput damaged) {
        return value;
      }
    }
    boolean number = option.type() instanceof Type.Whole || option.type() instanceof Type.Bool;
    return number && option.type().refusal(value).isEmpty()
        ? (Object) Long.valueOf(option.type().normal(value))
        : value;
  }

  @Nullable Object change(Call call, String path) {
    Map<String, String> set = new LinkedHashMap<>(call.all());
    set.remove(DELETE);
    set.remove(DIGEST);
    set.remove("node");
    set.forEach(this::check);
    Set<String> gone = new TreeSet<>(call.list(DELETE));
    for (String name : gone) {
      if (!has(name)) {
        throw ApiException.parameter(
            DELETE, Message.of("cluster.option.unknown", "unknown option '{name}'", name));
      }
      if (set.containsKey(name)) {
        throw ApiException.parameter(
            DELETE,
            Message.of(
                "cluster.option.set-and-deleted",
                "cannot set and delete '{name}' at the same time",
                name));
      }
    }
    store.update(path, set, gone, call.optional(DIGEST), view::toStore);
    return null;
  }

  private void check(String name, String value) {
    boolean lines = name.equals(OptionFile.DESCRIPTION);
    if (!lines && (value.isBlank() || value.chars().anyMatch(Character::isISOControl))) {
      throw ApiException.parameter(
          name,
          Message.of(
              "cluster.option.not-one-line",
              "the value must be one line of text; use 'delete' to remove an option"));
    }
    Option option = known.get(name);
    if (option == null) {
      familyCheck
          .apply(name, value)
          .ifPresent(why -> {
            throw ApiException.parameter(name, why);
          });
      return;
    }
    if (option.parts().isEmpty()) {
      return;
    }
    Set<String> others;
    try {
      others =
          new TreeSet<>(PropertyString.parse(value, option.parts().getFirst()).asMap().keySet());
    } catch (InvalidInput refused) {
      throw ApiException.parameter(name, ErrorText.message(refused));
    }
    others.removeAll(option.parts());
    if (!others.isEmpty()) {
      throw ApiException.parameter(
          name,
          Message.of(
              "cluster.option.unknown-part",
              "'{part}' is unknown: use [{parts}]",
              others.iterator().next(),
              option.parts()));
    }
  }
}
