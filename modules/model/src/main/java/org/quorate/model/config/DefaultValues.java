package org.quorate.model.config;

import java.util.Map;

/**
 * The defaults of properties that only some types of a section have. Many clients send every
 * property, so a type that lacks one skips it if it has its default, and refuses it otherwise.
 *
 * @param values by property; booleans as 1 or 0
 */
public record DefaultValues(Map<String, String> values) {
  public boolean isDefault(String key, String value) {
    String normal = Flag.parse(value).map(Flag::text).orElse(value);
    return normal.equals(values.get(key));
  }
}
