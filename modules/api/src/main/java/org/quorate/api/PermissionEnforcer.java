package org.quorate.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.access.users.Privileges;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.config.Flag;

/**
 * Enforces a method's {@link Permission} in three steps. {@link #admit} runs on every node that the
 * request passes, before parameters are verified, so that status 403 wins over 400. {@link
 * #enforce} checks the whole rule against the verified call, and {@link #filter} its answer.
 */
final class PermissionEnforcer {
  /** The user of an anonymous call of a {@link Permission.World} method. */
  static final UserId NOBODY = new UserId("nobody", "none");

  private static final Privileges.Held EVERYTHING = (path, privilege) -> true;
  private static final Privileges.Held NOTHING = (path, privilege) -> false;

  private final Privileges privileges;

  PermissionEnforcer(Privileges privileges) {
    this.privileges = privileges;
  }

  /**
   * Refuses a caller who is not logged in, or lacks a privilege that the request itself shows.
   *
   * @return the caller's privileges
   * @throws ApiException status 401 without a login, 403 without the privileges
   */
  Privileges.Held admit(MethodTable.Found found, Caller caller, Map<String, String> parameters) {
    Permission permission = found.method().permission();
    UserId user = caller.user();
    if (permission instanceof Permission.NodesOnly) {
      if (!caller.fromNode()) {
        throw ApiException.denied(
            Message.of("permission.nodes-only", "only another cluster node may call this method"));
      }
      return EVERYTHING;
    }
    if (UserId.ROOT.equals(user)) {
      return EVERYTHING;
    }
    if (permission instanceof Permission.World) {
      return NOTHING;
    }
    if (user == null) {
      throw new ApiException(401, Message.of("access.ticket-missing", "No ticket"));
    }
    Privileges.Held held =
        privileges
            .of(user)
            .orElseThrow(() ->
                new ApiException(
                    401,
                    Message.of(
                        "access.user-inactive",
                        "'{user}' does not exist, is disabled or has expired",
                        user)));
    try {
      new Check(user, held, values(found, parameters), null).require(permission);
    } catch (IOException noGuardRunsYet) {
      throw new UncheckedIOException(noGuardRunsYet);
    }
    return held;
  }

  /**
   * Refuses an admitted call that does not meet the whole rule.
   *
   * @throws ApiException status 403, or 400 for a parameter of root@pam
   */
  static void enforce(MethodTable.Found found, Privileges.Held held, Call call) throws IOException {
    Permission permission = found.method().permission();
    if (!call.isRoot() && !(permission instanceof Permission.NodesOnly)) {
      new Check(call.user(), held, values(found, call.all()), call).require(permission);
    }
  }

  /** The answer without the rows that the caller may not see. */
  static @Nullable Object filter(Permission permission, Call call, @Nullable Object answer)
      throws IOException {
    Object shown = answer;
    for (Permission part : permission.parts()) {
      if (part instanceof Permission.Filtered filtered && !call.isRoot()) {
        shown = rows(filtered.filter(), call, shown);
      }
    }
    return shown;
  }

  private static List<Object> rows(Permission.RowFilter filter, Call call, @Nullable Object answer)
      throws IOException {
    if (!(answer instanceof List<?> rows)) {
      throw new IllegalStateException("a filtered method must return a list");
    }
    List<Object> shown = new ArrayList<>();
    for (Object row : rows) {
      if (row instanceof Map<?, ?> fields && filter.shows(call, fields)) {
        shown.add(row);
      }
    }
    return shown;
  }

  /**
   * Refuses unless these privileges are held, and names those that are missing.
   *
   * @param any one of them suffices
   */
  static void require(Privileges.Held held, String path, List<String> wanted, boolean any) {
    List<String> missing = wanted.stream().filter(one -> !held.has(path, one)).toList();
    if (any ? missing.size() == wanted.size() : !missing.isEmpty()) {
      throw new ApiException(
          403,
          Message.of(
              "permission.missing-privilege",
              "Permission check failed ({path}, {privileges})",
              path,
              String.join(any ? "|" : ", ", missing)));
    }
  }

  /**
   * Variables and parameters as the handler will understand them: "0100" is VM 100, and a boolean
   * that is off is absent.
   */
  private static Map<String, String> values(MethodTable.Found found, Map<String, String> given) {
    Map<String, String> values = new LinkedHashMap<>(given);
    values.putAll(found.variables());
    Parameters schema = found.method().parameters();
    for (String name : List.copyOf(values.keySet())) {
      Type type = ParameterValidator.type(schema, name);
      String text = values.getOrDefault(name, "");
      if (type.refusal(text).isEmpty()) {
        String normal = type.normal(text);
        values.put(name, normal);
        if (type instanceof Type.Bool && Flag.isOff(normal)) {
          values.remove(name);
        }
      }
    }
    return values;
  }

  /**
   * One evaluation of a rule.
   *
   * @param call null before verification, when the rules that need it count as met
   */
  private record Check(
      UserId user, Privileges.Held held, Map<String, String> values, @Nullable Call call) {
    void require(Permission permission) throws IOException {
      switch (permission) {
        case Permission.World _, Permission.AnyUser _ -> {}
        case Permission.Filtered _, Permission.Partial _ -> {}
        case Permission.NodesOnly() ->
            throw ApiException.denied(
                Message.of(
                    "permission.nodes-only", "only another cluster node may call this method"));
        case Permission.RootOnly() ->
            throw ApiException.denied(Message.of("permission.root-only", "user != root@pam"));
        case Permission.NoToken() -> {
          if (user.isToken()) {
            throw ApiException.denied(
                Message.of(
                    "permission.no-token",
                    "this method is not available to API tokens: log in as the user"));
          }
        }
        case Permission.On on -> on(on);
        case Permission.AllOf(var rules) -> {
          for (Permission rule : rules) {
            require(rule);
          }
        }
        case Permission.AnyOf(var rules) -> anyOf(rules);
        case Permission.IfGiven(var parameters, var rule) -> {
          if (parameters.stream().anyMatch(values::containsKey)) {
            requireFor(parameters.stream().filter(values::containsKey).toList(), rule);
          }
        }
        case Permission.RootParameters(var parameters) -> {
          Optional<String> given = parameters.stream().filter(values::containsKey).findFirst();
          if (call != null && given.isPresent()) {
            throw ApiException.parameter(
                given.get(), Message.of("parameter.root-only", "Only root may use this option."));
          }
        }
        case Permission.Guarded guarded -> {
          if (call != null) {
            guarded.guard().check(call);
          }
        }
      }
    }

    private void requireFor(List<String> given, Permission rule) throws IOException {
      if (rule instanceof Permission.RootOnly) {
        throw ApiException.denied(
            Message.of(
                "permission.root-parameter", "only root@pam may set '{name}'", given.getFirst()));
      }
      require(rule);
    }

    private void on(Permission.On on) {
      Optional<String> path = PathTemplate.fill(on.path(), values);
      // Before verification the template stands for any object, so that an administrator who
      // omitted a required parameter gets that error.
      Privileges.Held counting = path.isEmpty() && call != null ? NOTHING : held;
      PermissionEnforcer.require(counting, path.orElse(on.path()), on.privileges(), on.any());
    }

    private void anyOf(List<Permission> rules) throws IOException {
      List<ApiException> refusals = new ArrayList<>();
      for (Permission rule : rules) {
        try {
          require(rule);
          return;
        } catch (ApiException refused) {
          refusals.add(refused);
        } catch (Refused refused) {
          refusals.add(ApiException.of(refused));
        }
      }
      throw refusals.getFirst();
    }
  }
}
