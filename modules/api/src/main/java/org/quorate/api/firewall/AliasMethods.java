package org.quorate.api.firewall;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Verb;
import org.quorate.firewall.config.Alias;
import org.quorate.firewall.edit.AliasEditor;

/** {@code firewall/aliases}. */
record AliasMethods(FileScope scope, AliasEditor editor) implements MethodSet {
  private static final String ALL = "/aliases";
  private static final String ONE = ALL + "/{name}";

  @Override
  public List<Method> methods() {
    return List.of(
        scope.read(
            ALL,
            "List the firewall aliases.",
            Answering.withList(
                AliasEditor.FirewallAlias.class, call -> editor.list(scope.file().of(call)))),
        scope.read(
            ONE,
            "Get an alias.",
            Answering.with(
                AliasEditor.FirewallAlias.class,
                call -> editor.read(scope.file().of(call), call.path("name")))),
        scope.change(
            Verb.POST,
            ALL,
            "Create an alias for an address or network.",
            fields(Parameters.builder())
                .required("name", FirewallParameters.NAME, "The alias's name"),
            (call, request) -> editor.create(request, alias(call))),
        scope.change(
            Verb.PUT,
            ONE,
            "Replace or rename an alias.",
            fields(FirewallParameters.withDigest())
                .optional("rename", FirewallParameters.NAME, "Its new name; references follow"),
            (call, request) ->
                editor.update(
                    request,
                    call.path("name"),
                    FirewallParameters.given(call, "rename").orElse(call.path("name")),
                    call.string("cidr"),
                    call.optional("comment"))),
        scope.change(
            Verb.DELETE,
            ONE,
            "Delete an unused alias.",
            FirewallParameters.withDigest(),
            (call, request) -> editor.delete(request, call.path("name"))));
  }

  private static Parameters.Builder fields(Parameters.Builder parameters) {
    return FirewallParameters.commented(parameters)
        .required("cidr", FirewallParameters.NAME, "An address or network");
  }

  private static Alias alias(Call call) {
    return new Alias(call.string("name"), call.string("cidr"), FirewallParameters.comment(call));
  }
}
