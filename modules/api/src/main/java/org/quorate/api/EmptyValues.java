package org.quorate.api;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.Flag;

/**
 * An empty value clears a field. In an update it becomes an entry of {@code delete}, so the same
 * privileges and rules apply to both spellings. In a creation it counts as not given. An update
 * without a list {@code delete} gets the empty text itself or what {@link
 * Parameters.Builder#emptyAs} names, and so does every other method: there, an omitted parameter
 * may mean "all".
 */
final class EmptyValues {
  private static final String DELETE = "delete";

  /** The parameters that control an update and are no fields of its object. */
  private static final Set<String> CONTROLS =
      Set.of(
          DELETE,
          "append",
          "background_delay",
          "check-connection",
          "digest",
          "force",
          "regenerate",
          "revert",
          "skiplock",
          "type");

  /** Deleting one of these destroys its volume, which an unset shell variable must not do. */
  private static final Pattern DESTRUCTIVE = Pattern.compile("unused[0-9]+|vmstate");

  /** The same holds for these if the call has {@code force}. */
  private static final Pattern DISK = DriveKeys.DRIVE_WITH_ANY_INDEX;

  /**
   * The parameters of a call after the rule was applied.
   *
   * @param cleared the fields that were given empty
   */
  record Applied(Map<String, String> parameters, Set<String> cleared) {}

  /** The schemas of the PUT methods, by the shape of their paths. */
  private final Map<String, Parameters> updates = new HashMap<>();

  EmptyValues(Iterable<Method> methods) {
    for (Method method : methods) {
      if (method.verb() == Verb.PUT) {
        updates.put(PathTemplate.shape(method.path()), method.parameters());
      }
    }
  }

  /**
   * Applies the rule to a call.
   *
   * @throws ApiException status 400 for an empty value that would destroy data
   */
  Applied apply(Method method, Map<String, String> given) {
    Parameters schema = method.parameters();
    boolean update =
        schema.find(DELETE).filter(one -> one.type() instanceof Type.Items).isPresent();
    Map<String, String> parameters = new LinkedHashMap<>(given);
    parameters.replaceAll(
        (name, value) -> value.isBlank() ? schema.emptyAs(name).orElse(value) : value);
    Set<String> cleared = new LinkedHashSet<>();
    parameters.forEach((name, value) -> {
      if (isEmpty(schema, name, value)
          && isField(method, name)
          && (update || schema.isOmittedIfEmpty(name) || isCreated(method, name))) {
        cleared.add(name);
      }
    });
    parameters.keySet().removeAll(cleared);
    if (update && !cleared.isEmpty()) {
      Set<String> delete = new LinkedHashSet<>(Type.Items.split(given.getOrDefault(DELETE, "")));
      boolean force = Flag.isOn(given.getOrDefault("force", ""));
      for (String name : cleared) {
        String key = name.equals("cdrom") ? "ide2" : name;
        boolean destroys =
            DESTRUCTIVE.matcher(key).matches() || (force && DISK.matcher(key).matches());
        if (destroys && !delete.contains(key)) {
          throw ApiException.parameter(
              name,
              Message.of(
                  "parameter.empty-volume",
                  "an empty value does not destroy a volume: use delete={key}",
                  key));
        }
        delete.add(key);
      }
      parameters.put(DELETE, String.join(",", delete));
    }
    return new Applied(parameters, cleared);
  }

  /** Spaces can be a password. */
  private static boolean isEmpty(Parameters schema, String name, String value) {
    return name.equals("password") ? value.isEmpty() : schema.isUnset(name, value);
  }

  private static boolean isField(Method method, String name) {
    return !CONTROLS.contains(name)
        && !method.parameters().noEffect().containsKey(name)
        && !method.path().contains("{" + name + "}")
        && method
            .parameters()
            .find(name)
            .map(one -> !one.required() && !(one.type() instanceof Type.NotHere))
            .orElseGet(() -> method.parameters().familyOf(name).isPresent());
  }

  /** Whether the method creates an object, and that object's update method has this field. */
  private boolean isCreated(Method method, String name) {
    String path = method.path();
    return method.verb() == Verb.POST
        && List.of(path, path + "/{id}", path + "/{id}/config").stream()
            .map(
                candidate -> updates.getOrDefault(PathTemplate.shape(candidate), Parameters.none()))
            .anyMatch(update -> update.find(name).isPresent() || update.familyOf(name).isPresent());
  }
}
