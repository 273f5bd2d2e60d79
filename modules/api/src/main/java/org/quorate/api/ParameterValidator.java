package org.quorate.api;

import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.access.users.Privileges;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import org.quorate.operations.tasks.Tasks;

/** Validates parameters against a method's schema, with Proxmox VE's order and messages. */
final class ParameterValidator {
  private static final Message UNKNOWN =
      Message.of(
          "parameter.unknown",
          "property is not defined in schema and the schema does not allow additional properties");
  private static final Message MISSING =
      Message.of("parameter.required", "property is missing and it is not optional");
  private static final Map<String, Type> VARIABLES =
      Map.of("node", Type.NODE, "vmid", Type.VMID, "storage", Type.STORAGE);

  private final Parameters schema;
  private final Map<String, Message> errors = new LinkedHashMap<>();
  private final Map<String, String> normal = new LinkedHashMap<>();
  private final Map<String, String> extra = new LinkedHashMap<>();
  private final Map<String, String> ignored = new LinkedHashMap<>();

  private ParameterValidator(Parameters schema) {
    this.schema = schema;
  }

  /**
   * The call with its parameters in normal form.
   *
   * @throws ApiException status 400 with every refused parameter
   */
  static Call call(
      MethodTable.Found found,
      Caller caller,
      Privileges.Held held,
      EmptyValues.Applied given,
      Tasks tasks,
      @Nullable InputStream file) {
    Map<String, String> variables = found.variables();
    ParameterValidator verification = new ParameterValidator(found.method().parameters());
    variables.forEach(verification::variable);
    Map<String, String> own = verification.withoutRepeatedVariables(variables, given.parameters());
    own.forEach(verification::given);
    verification.missing(variables, own);
    verification.needs(own);
    if (!verification.errors.isEmpty()) {
      throw ApiException.parameters(verification.errors);
    }
    Call call =
        new Call(
            caller,
            held,
            variables,
            verification.normal,
            verification.extra,
            given.cleared(),
            tasks,
            file);
    verification.ignored.forEach(call::warn);
    return call;
  }

  /** The type of a variable or declared parameter. */
  static Type type(Parameters schema, String name) {
    return schema
        .find(name)
        .map(Parameters.Declared::type)
        .orElse(VARIABLES.getOrDefault(name, Type.STRING));
  }

  private void variable(String name, String value) {
    type(schema, name).refusal(value).ifPresent(why -> errors.put(name, why));
  }

  /** A parameter may repeat a variable of the path, but not contradict it. */
  private Map<String, String> withoutRepeatedVariables(
      Map<String, String> variables, Map<String, String> given) {
    Map<String, String> own = new LinkedHashMap<>(given);
    variables.forEach((name, value) -> {
      String repeated = own.remove(name);
      if (repeated != null && !repeated.equals(value)) {
        errors.put(
            name,
            Message.of(
                "parameter.contradicts-path",
                "duplicate parameter (already defined in URI) with conflicting values!"));
      }
    });
    return own;
  }

  private void given(String name, String value) {
    Optional<Parameters.Declared> declared = schema.find(name);
    Optional<Parameters.Family> family = schema.familyOf(name);
    if (declared.isEmpty() && family.isEmpty()) {
      errors.put(name, UNKNOWN);
      return;
    }
    Type type =
        declared.map(Parameters.Declared::type).orElseGet(() -> family.orElseThrow().type());
    Parameters.NoEffect noEffect = schema.noEffect().get(name);
    if (noEffect != null && value.isBlank()) {
      return;
    }
    Optional<Message> refusal = type.refusal(value);
    if (refusal.isPresent()) {
      Message why = refusal.get();
      // The description has the example that a regular expression lacks.
      boolean described = declared.isPresent() && why.arguments().containsKey("pattern");
      errors.put(name, described ? why.with("description", declared.get().description()) : why);
      return;
    }
    if (noEffect != null && !type.normal(value).equals(noEffect.defaultValue())) {
      ignored.put(name, noEffect.reason());
    }
    if (noEffect != null || type instanceof Type.NotHere) {
      return;
    }
    normal.put(name, type.normal(value));
    if (declared.isEmpty()) {
      extra.put(name, type.normal(value));
    }
  }

  private void missing(Map<String, String> variables, Map<String, String> given) {
    for (Parameters.Declared parameter : schema.declared()) {
      if (parameter.required()
          && !given.containsKey(parameter.name())
          && !variables.containsKey(parameter.name())) {
        errors.put(parameter.name(), MISSING);
      }
    }
  }

  private void needs(Map<String, String> given) {
    for (Parameters.Need need : schema.needs()) {
      String value = given.get(need.name());
      boolean off =
          value == null || (type(schema, need.name()) instanceof Type.Bool && Flag.isOff(value));
      if (!off && !given.containsKey(need.needed())) {
        errors.put(
            need.needed(),
            Message.of(
                "parameter.required-by", "missing property required by '{other}'", need.name()));
      }
    }
  }
}
