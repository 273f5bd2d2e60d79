package org.quorate.api.guests;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Type;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.config.VmOption;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Tags;

/** What the configuration methods of all guest types have in common. */
public final class ConfigParameters {
  private static final int MAX_TEXT = 1 << 16;

  private ConfigParameters() {}

  /** The parameter type of an option. */
  public static Type type(VmOption.Kind kind) {
    return switch (kind) {
      case VmOption.Kind.Bool() -> Type.BOOLEAN;
      case VmOption.Kind.Whole(long min, long max) -> Type.integer(min, max);
      case VmOption.Kind.Real() -> Type.NUMBER;
      case VmOption.Kind.Choice(var words) -> Type.oneOf(words.toArray(String[]::new));
      case VmOption.Kind.Text _,
          VmOption.Kind.Disk _,
          VmOption.Kind.Card _,
          VmOption.Kind.Keys _,
          VmOption.Kind.Notes _ ->
          Type.text(MAX_TEXT);
    };
  }

  /** A value as JSON: a number where the option is an integer or a boolean, else text. */
  public static Object json(String key, VmOption.@Nullable Kind kind, String value) {
    if (key.equals(Tags.KEY)) {
      return Tags.joined(value);
    }
    if (kind instanceof VmOption.Kind.Bool && Flag.parse(value).isPresent()) {
      return Flag.isOn(value) ? 1L : 0L;
    }
    boolean number =
        (kind instanceof VmOption.Kind.Whole || kind instanceof VmOption.Kind.Bool)
            && value.matches("-?[0-9]{1,18}");
    return number ? Long.valueOf(value) : value;
  }

  /** The change that a call asks for; status 400 if it is empty. */
  public static ConfigChange change(Call call, Map<String, String> options) {
    // A value can be empty in its stored form only, such as tags=";".
    Map<String, String> set = new LinkedHashMap<>(options);
    Set<String> delete = new LinkedHashSet<>(call.list("delete"));
    options.forEach(
        (key, value) -> {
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
      throw new ApiException(400, "no options specified");
    }
    return wanted;
  }

  /**
   * The answer of {@code …/pending}: a row for each option, with its current and its next value.
   *
   * @param current the answer of {@code …/config?current=1}, so that both have the same keys
   */
  public static List<Map<String, Object>> pending(
      Map<String, Object> current,
      PendingChanges pending,
      BiFunction<String, String, Object> json) {
    SortedMap<String, Map<String, Object>> rows = new TreeMap<>();
    current.forEach((key, value) -> row(rows, key).put("value", value));
    pending.values().forEach((key, value) -> row(rows, key).put("pending", json.apply(key, value)));
    pending
        .deletes()
        .forEach(key -> row(rows, key).put("delete", pending.forced().contains(key) ? 2 : 1));
    return List.copyOf(rows.values());
  }

  private static Map<String, Object> row(SortedMap<String, Map<String, Object>> rows, String key) {
    return rows.computeIfAbsent(key, k -> new LinkedHashMap<>(Map.of("key", k)));
  }
}
