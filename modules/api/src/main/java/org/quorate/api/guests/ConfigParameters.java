package org.quorate.api.guests;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Type;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.config.OptionKind;
import org.quorate.guest.config.PendingChanges;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Tags;
import org.quorate.model.json.OptionValue;
import tools.jackson.core.type.TypeReference;

/** What the configuration methods of all guest types have in common. */
public final class ConfigParameters {
  private static final int MAX_TEXT = 1 << 16;

  /** The answer type of a configuration. */
  public static final TypeReference<Map<String, OptionValue>> OPTIONS = new TypeReference<>() {};

  private ConfigParameters() {}

  /** The parameter type of an option. */
  public static Type type(OptionKind kind) {
    return switch (kind) {
      case OptionKind.Bool() -> Type.BOOLEAN;
      case OptionKind.Whole(long min, long max) -> Type.integer(min, max);
      case OptionKind.Real() -> Type.NUMBER;
      case OptionKind.Choice(var words) -> Type.oneOf(words.toArray(String[]::new));
      case OptionKind.Text _,
          OptionKind.Disk _,
          OptionKind.Card _,
          OptionKind.Keys _,
          OptionKind.Notes _ ->
          Type.text(MAX_TEXT);
    };
  }

  /** A value as JSON: a number where the option is an integer or a boolean, else text. */
  public static OptionValue json(String key, @Nullable OptionKind kind, String value) {
    if (key.equals(Tags.KEY)) {
      return OptionValue.of(Tags.joined(value));
    }
    if (kind instanceof OptionKind.Bool && Flag.parse(value).isPresent()) {
      return OptionValue.of(Flag.isOn(value) ? 1L : 0L);
    }
    boolean number =
        (kind instanceof OptionKind.Whole || kind instanceof OptionKind.Bool)
            && value.matches("-?[0-9]{1,18}");
    return OptionValue.of(number ? Long.valueOf(value) : value);
  }

  /** The change that a call asks for; status 400 if it is empty. */
  public static ConfigChange change(Call call, Map<String, String> options) {
    // A value can be empty in its stored form only, such as tags=";".
    Map<String, String> set = new LinkedHashMap<>(options);
    Set<String> delete = new LinkedHashSet<>(call.list("delete"));
    options.forEach((key, value) -> {
      if (set.remove(key, "")) {
        delete.add(key);
      }
    });
    ConfigChange wanted =
        new ConfigChange(
            set,
            List.copyOf(delete),
            call.list("revert"),
            call.optional("digest"),
            call.flag("skiplock", false),
            call.flag("force", false));
    if (wanted.set().isEmpty() && wanted.delete().isEmpty() && wanted.revert().isEmpty()) {
      throw new ApiException(400, Message.of("guest-request.no-options", "no options specified"));
    }
    return wanted;
  }

  /**
   * The answer of {@code …/pending}: a row for each option, with its current and its next value.
   *
   * @param current the answer of {@code …/config?current=1}, so that both have the same keys
   */
  public static List<PendingOption> pending(
      Map<String, OptionValue> current,
      PendingChanges pending,
      BiFunction<String, String, OptionValue> json) {
    SortedSet<String> keys = new TreeSet<>(current.keySet());
    keys.addAll(pending.values().keySet());
    keys.addAll(pending.deletes());
    List<PendingOption> rows = new ArrayList<>();
    for (String key : keys) {
      int deletion = pending.forced().contains(key) ? 2 : 1;
      rows.add(
          new PendingOption(
              key,
              Optional.ofNullable(current.get(key)),
              Optional.ofNullable(pending.values().get(key)).map(value -> json.apply(key, value)),
              pending.deletes().contains(key) ? deletion : 0));
    }
    return rows;
  }
}
