package org.quorate.api.firewall;

import java.util.List;
import java.util.Map;
import org.quorate.api.Answering;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.firewall.config.FirewallOption;
import org.quorate.firewall.edit.OptionEditor;
import org.quorate.model.json.OptionValue;
import tools.jackson.core.type.TypeReference;

/** {@code firewall/options}. */
record FirewallOptionMethods(FileScope scope, OptionEditor editor) implements MethodSet {
  @Override
  public List<Method> methods() {
    Parameters.Builder parameters =
        FirewallParameters.withDigest()
            .optional("delete", Type.LIST, "The options to reset to their defaults");
    for (FirewallOption option : FirewallOption.of(scope.kind())) {
      parameters.optional(
          option.name(),
          type(option),
          option.description()
              + (option.defaultValue().isEmpty() ? "" : " Default: " + option.defaultValue()));
    }
    return List.of(
        scope.read(
            "/options",
            "Get the firewall options that are set.",
            Answering.with(
                new TypeReference<Map<String, OptionValue>>() {},
                call -> editor.read(scope.file().of(call)))),
        scope.change(
            Verb.PUT,
            "/options",
            "Set firewall options.",
            parameters,
            (call, request) -> editor.update(request, call.all(), call.list("delete"))));
  }

  private static Type type(FirewallOption option) {
    return switch (option.type()) {
      case FLAG -> Type.BOOLEAN;
      case NUMBER -> Type.integer(option.min(), option.max());
      case CHOICE -> new Type.OneOf(option.choices());
      case TEXT -> FirewallParameters.LINE;
    };
  }
}
