package org.quorate.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Who may call a method, and what its answer may show. The table enforces the rule before the
 * handler runs, and docs/reference/api.md prints it. root@pam may call everything but what nodes
 * ask each other.
 */
public sealed interface Permission {
  /** Anyone, before any login. */
  record World() implements Permission {}

  /** Everyone who is logged in. */
  record AnyUser() implements Permission {}

  /** root@pam alone, without its tokens. */
  record RootOnly() implements Permission {}

  /** Another node of the cluster, by its certificate; no user, not even root@pam. */
  record NodesOnly() implements Permission {}

  /** Users who logged in themselves, no API tokens. */
  record NoToken() implements Permission {}

  /**
   * Users who hold privileges on a path of the access tree.
   *
   * @param path a template with variables or parameters of the method: {@code /vms/{vmid}}. The
   *     rule is not met if one of them is absent.
   * @param any one of the privileges suffices, else all are needed
   */
  record On(String path, List<String> privileges, boolean any) implements Permission {}

  /** Every one of the rules. */
  record AllOf(List<Permission> rules) implements Permission {}

  /** At least one of the rules; a refusal is that of the first. */
  record AnyOf(List<Permission> rules) implements Permission {}

  /** A rule that applies if one of the parameters is given. A boolean that is off is not. */
  record IfGiven(List<String> parameters, Permission rule) implements Permission {}

  /** Parameters that only root@pam may give. Clients expect status 400 for them. */
  record RootParameters(List<String> parameters) implements Permission {}

  /**
   * A rule that depends on the objects that the call names, such as a volume's owner. It is checked
   * on the node that answers, with verified parameters.
   *
   * @param text the rule for the documentation
   */
  record Guarded(String text, Guard guard) implements Permission {}

  /**
   * The table removes the rows of the answer that the caller may not see.
   *
   * @param text which rows are shown, for the documentation
   */
  record Filtered(String text, RowFilter filter) implements Permission {}

  /**
   * The handler leaves out what the caller may not see, because it pages or caches its answer or
   * hides single fields. Prefer {@link Filtered}.
   *
   * @param text what is shown, for the documentation
   */
  record Partial(String text) implements Permission {}

  /** The code of a {@link Guarded} rule. It changes nothing, and does not run for root@pam. */
  @FunctionalInterface
  interface Guard {
    /**
     * @throws ApiException status 403
     */
    void check(Call call) throws IOException;
  }

  /** The code of a {@link Filtered} rule. */
  @FunctionalInterface
  interface RowFilter {
    boolean shows(Call call, Map<?, ?> row) throws IOException;
  }

  /** This rule and all the others. */
  default Permission and(Permission... others) {
    List<Permission> all = new ArrayList<>(parts());
    Stream.of(others).forEach(other -> all.addAll(other.parts()));
    return new AllOf(List.copyOf(all));
  }

  /** This rule or the other one. */
  default Permission or(Permission other) {
    List<Permission> any = new ArrayList<>(this instanceof AnyOf some ? some.rules : List.of(this));
    any.add(other);
    return new AnyOf(List.copyOf(any));
  }

  /** This rule, for calls that give one of the parameters. */
  default Permission ifGiven(String... parameters) {
    return new IfGiven(List.of(parameters), this);
  }

  /** The rules that must all be met. */
  default List<Permission> parts() {
    return this instanceof AllOf all ? all.rules : List.of(this);
  }

  static Permission world() {
    return new World();
  }

  static Permission anyUser() {
    return new AnyUser();
  }

  static Permission rootOnly() {
    return new RootOnly();
  }

  static Permission nodesOnly() {
    return new NodesOnly();
  }

  static Permission noToken() {
    return new NoToken();
  }

  /** All of the privileges on the path. */
  static Permission on(String path, String... privileges) {
    return new On(path, List.of(privileges), false);
  }

  /** At least one of the privileges on the path. */
  static Permission anyOn(String path, String... privileges) {
    return new On(path, List.of(privileges), true);
  }

  static Permission rootParameters(String... parameters) {
    return new RootParameters(List.of(parameters));
  }

  static Permission guarded(String text, Guard guard) {
    return new Guarded(text, guard);
  }

  static Permission filtered(String text, RowFilter filter) {
    return new Filtered(text, filter);
  }

  /**
   * Shows the rows on whose path the caller holds one of the privileges.
   *
   * @param path a template with fields of the row: {@code /vms/{vmid}}
   */
  static Permission rows(String path, String... privileges) {
    return new Filtered(
        "only the objects for which the caller has "
            + String.join(" or ", privileges)
            + " on "
            + path,
        (call, row) ->
            PathTemplate.fill(path, row).filter(own -> call.may(own, privileges)).isPresent());
  }

  static Permission partial(String text) {
    return new Partial(text);
  }
}
