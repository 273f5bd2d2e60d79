package org.quorate.api.schema;

import java.util.List;
import java.util.stream.Collectors;
import org.quorate.api.Permission;

/** A method's permission rule as text. */
public final class Permissions {
  private Permissions() {}

  /** For a table: {@code VM.Audit on /vms/{vmid}}. Clauses between semicolons must all hold. */
  public static String sentence(Permission permission) {
    Permission first = permission.parts().getFirst();
    boolean open = first instanceof Permission.Filtered || first instanceof Permission.Partial;
    return (open ? "any user; " : "")
        + permission.parts().stream().map(Permissions::clause).collect(Collectors.joining("; "));
  }

  private static String clause(Permission permission) {
    return switch (permission) {
      case Permission.World() -> "anyone";
      case Permission.AnyUser() -> "any user";
      case Permission.RootOnly() -> "root@pam";
      case Permission.NodesOnly() -> "other nodes";
      case Permission.NoToken() -> "no API token";
      case Permission.On(String path, List<String> privileges, boolean any) ->
          String.join(any ? " or " : " and ", privileges) + " on " + path;
      case Permission.AllOf(var rules) -> "(" + joined(rules, ", and ") + ")";
      case Permission.AnyOf(var rules) -> joined(rules, ", or ");
      case Permission.IfGiven(var parameters, var rule) ->
          "with " + names(parameters, " or ") + ": " + clause(rule);
      case Permission.RootParameters(var parameters) -> names(parameters, ", ") + ": root@pam";
      case Permission.Guarded guarded -> guarded.text();
      case Permission.Filtered filtered -> "shows " + filtered.text();
      case Permission.Partial(String text) -> "shows " + text;
    };
  }

  private static String joined(List<Permission> rules, String word) {
    return rules.stream()
        .map(rule -> rule instanceof Permission.AnyOf ? "(" + clause(rule) + ")" : clause(rule))
        .collect(Collectors.joining(word));
  }

  private static String names(List<String> parameters, String word) {
    return parameters.stream().map(name -> "`" + name + "`").collect(Collectors.joining(word));
  }
}
