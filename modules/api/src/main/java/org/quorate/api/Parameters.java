package org.quorate.api;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.model.Message;

/** A method's schema: which parameters it takes, of what type, and which need which. */
public final class Parameters {
  private static final Parameters NONE = builder().build();

  /** One declared parameter. */
  public record Declared(String name, Type type, boolean required, String description) {}

  /** A family of parameters named by an expression: {@code net[0-9]+}. */
  public record Family(Pattern names, Type type, String description) {}

  /** {@code name} makes sense only together with {@code needed}. */
  public record Need(String name, String needed) {}

  /**
   * A parameter that is accepted and not passed to the method.
   *
   * @param defaultValue in normal form; it causes no warning
   */
  public record NoEffect(String defaultValue, String reason) {}

  private final Map<String, NoEffect> noEffect;
  private final Map<String, String> unset;
  private final Map<String, String> emptyAs;
  private final Set<String> omittedIfEmpty;
  private final Map<String, Declared> declared;
  private final List<Family> families;
  private final List<Need> needs;

  private Parameters(Builder builder) {
    declared = new LinkedHashMap<>(builder.declared);
    families = List.copyOf(builder.families);
    needs = List.copyOf(builder.needs);
    noEffect = Map.copyOf(builder.noEffect);
    unset = Map.copyOf(builder.unset);
    emptyAs = Map.copyOf(builder.emptyAs);
    omittedIfEmpty = Set.copyOf(builder.omittedIfEmpty);
  }

  public static Parameters none() {
    return NONE;
  }

  public static Builder builder() {
    return new Builder();
  }

  public List<Declared> declared() {
    return List.copyOf(declared.values());
  }

  public List<Family> families() {
    return families;
  }

  public List<Need> needs() {
    return needs;
  }

  /** The parameters without effect, by name. */
  public Map<String, NoEffect> noEffect() {
    return noEffect;
  }

  /** Whether the value is empty, or the default that stands for no value. */
  boolean isUnset(String name, String value) {
    return value.isBlank() || value.equals(unset.get(name));
  }

  Optional<String> emptyAs(String name) {
    return Optional.ofNullable(emptyAs.get(name));
  }

  boolean isOmittedIfEmpty(String name) {
    return omittedIfEmpty.contains(name);
  }

  Optional<Declared> find(String name) {
    return Optional.ofNullable(declared.get(name));
  }

  Optional<Family> familyOf(String name) {
    return families.stream().filter(f -> f.names().matcher(name).matches()).findFirst();
  }

  /** Collects the schema in the order of the documents. */
  public static final class Builder {
    private final Map<String, Declared> declared = new LinkedHashMap<>();
    private final List<Family> families = new ArrayList<>();
    private final List<Need> needs = new ArrayList<>();
    private final Map<String, String> unset = new LinkedHashMap<>();
    private final Map<String, NoEffect> noEffect = new LinkedHashMap<>();
    private final Map<String, String> emptyAs = new LinkedHashMap<>();
    private final Set<String> omittedIfEmpty = new HashSet<>();

    private Builder() {}

    public Builder required(String name, Type type, String description) {
      return add(new Declared(name, type, true, description));
    }

    public Builder optional(String name, Type type, String description) {
      return add(new Declared(name, type, false, description));
    }

    /**
     * Declares a parameter that Quorate can ignore without danger to data or access. It is
     * accepted, with a warning in the task unless it is empty, 0 or off.
     */
    public Builder noEffect(String name, Type type, String reason) {
      return noEffect(name, type, "0", reason);
    }

    /** As {@link #noEffect(String, Type, String)}, with another value that causes no warning. */
    public Builder noEffect(String name, Type type, String defaultValue, String reason) {
      noEffect.put(name, new NoEffect(defaultValue, reason));
      return optional(name, type, "Has no effect: " + reason);
    }

    /**
     * Declares unsupported parameters that cannot be ignored without danger to data or access. They
     * are refused with the reason unless they are empty or off.
     */
    public Builder notHere(Message reason, String... names) {
      for (String name : names) {
        optional(name, new Type.NotHere(reason), "Not supported: " + reason);
      }
      return this;
    }

    /** A field's default that its type does not allow. It counts as an empty value. */
    public Builder unsetBy(String name, String defaultValue) {
      unset.put(name, defaultValue);
      return this;
    }

    /** The value that an empty one stands for, in an update that has no list {@code delete}. */
    public Builder emptyAs(String name, String value) {
      emptyAs.put(name, value);
      return this;
    }

    /** The fields of an update that replaces its whole object, where omitting one clears it. */
    public Builder omittedIfEmpty(String... names) {
      omittedIfEmpty.addAll(List.of(names));
      return this;
    }

    /** Parameters whose whole name matches the expression; see {@link Call#extra()}. */
    public Builder pattern(String names, Type type, String description) {
      families.add(new Family(Pattern.compile(names), type, description));
      return this;
    }

    /** When {@code name} is given, and is not a boolean that is off, {@code needed} must be too. */
    public Builder requires(String name, String needed) {
      needs.add(new Need(name, needed));
      return this;
    }

    public Parameters build() {
      return new Parameters(this);
    }

    private Builder add(Declared parameter) {
      if (declared.put(parameter.name(), parameter) != null) {
        throw new IllegalArgumentException("parameter declared twice: " + parameter.name());
      }
      return this;
    }
  }
}
