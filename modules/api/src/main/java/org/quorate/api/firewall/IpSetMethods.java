package org.quorate.api.firewall;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.firewall.config.IpSetEntry;
import org.quorate.firewall.edit.EditRequest;
import org.quorate.firewall.edit.IpSetEditor;

/** {@code firewall/ipset}. */
record IpSetMethods(FileScope scope, IpSetEditor editor) implements MethodSet {
  private static final String ALL = "/ipset";
  private static final String SET = ALL + "/{name}";
  private static final String ENTRY = SET + "/{cidr}";

  @Override
  public List<Method> methods() {
    return Stream.concat(sets(), entries()).toList();
  }

  private Stream<Method> sets() {
    return Stream.of(
        scope.read(
            ALL,
            "List the IP sets.",
            Answering.withList(
                IpSetEditor.FirewallIpSet.class, call -> editor.list(scope.file().of(call)))),
        scope.change(
            Verb.POST,
            ALL,
            "Create an IP set, or change its name or comment.",
            FirewallParameters.commented(FirewallParameters.withDigest())
                .required("name", FirewallParameters.NAME, "The set's new name")
                .optional(
                    "rename",
                    FirewallParameters.NAME,
                    "The current name of the set to change; references follow"),
            this::save),
        // Clients send force with every deletion, so it cannot also override the lockout guard.
        scope.change(
            Verb.DELETE,
            SET,
            "Delete an unused IP set.",
            Parameters.builder().optional("force", Type.BOOLEAN, "Also delete its entries"),
            "force-lockout",
            (call, request) ->
                editor.delete(request, call.path("name"), call.flag("force", false))));
  }

  private Stream<Method> entries() {
    return Stream.of(
        scope.read(
            SET,
            "List the entries of an IP set.",
            Answering.withList(
                IpSetEditor.FirewallIpSetEntry.class,
                call -> editor.entries(scope.file().of(call), call.path("name")))),
        scope.read(
            ENTRY,
            "Get an entry of an IP set.",
            Answering.with(
                IpSetEditor.FirewallIpSetEntry.class,
                call -> editor.entry(scope.file().of(call), call.path("name"), call.path("cidr")))),
        scope.change(
            Verb.POST,
            SET,
            "Add an entry to an IP set.",
            fields(Parameters.builder())
                .required("cidr", FirewallParameters.LINE, "An address, network or alias"),
            (call, request) -> editor.addEntry(request, call.path("name"), entry(call))),
        scope.change(
            Verb.PUT,
            ENTRY,
            "Replace an entry of an IP set.",
            fields(FirewallParameters.withDigest()),
            (call, request) ->
                editor.updateEntry(
                    request,
                    call.path("name"),
                    call.path("cidr"),
                    call.optional("nomatch").map(_ -> call.flag("nomatch", false)),
                    call.optional("comment"))),
        scope.change(
            Verb.DELETE,
            ENTRY,
            "Remove an entry from an IP set.",
            FirewallParameters.withDigest(),
            (call, request) -> editor.deleteEntry(request, call.path("name"), call.path("cidr"))));
  }

  private void save(Call call, EditRequest request) {
    String name = call.string("name");
    FirewallParameters.given(call, "rename")
        .ifPresentOrElse(
            old -> editor.update(request, old, name, call.optional("comment")),
            () -> editor.create(request, name, FirewallParameters.comment(call)));
  }

  private static Parameters.Builder fields(Parameters.Builder parameters) {
    return FirewallParameters.commented(parameters)
        .optional("nomatch", Type.BOOLEAN, "Exclude these addresses from the set")
        .omittedIfEmpty("nomatch");
  }

  private static IpSetEntry entry(Call call) {
    return new IpSetEntry(
        call.string("cidr"), call.flag("nomatch", false), FirewallParameters.comment(call));
  }
}
