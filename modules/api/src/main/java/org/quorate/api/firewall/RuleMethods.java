package org.quorate.api.firewall;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.firewall.config.RuleList;
import org.quorate.firewall.edit.EditRequest;
import org.quorate.firewall.edit.RuleChange;
import org.quorate.firewall.edit.RuleEditor;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.model.ObjectKind;

/** {@code firewall/rules}, or the rules of a security group. */
record RuleMethods(FileScope scope, RuleEditor editor, boolean ofGroup) implements MethodSet {
  private static final Type COUNT = Type.integer(0, Integer.MAX_VALUE);
  private static final Type TYPE = Type.oneOf("in", "out", "forward", "group");
  private static final Type LEVEL =
      new Type.OneOf(
          Stream.of(LogLevel.values())
              .map(level -> level.name().toLowerCase(Locale.ROOT))
              .toList());
  private static final String TYPE_TEXT =
      "The direction, or 'group' for the rules of a security group";
  private static final String ACTION_TEXT = "ACCEPT, DROP or REJECT, or the security group's name";

  @Override
  public List<Method> methods() {
    String all = ofGroup ? "/groups/{group}" : "/rules";
    String one = all + "/{pos}";
    return List.of(
        scope.read(
            all,
            "List the firewall rules.",
            Answering.withList(
                RuleEditor.FirewallRule.class,
                call -> editor.list(scope.file().of(call), list(call)))),
        scope.read(
            one,
            "Get a firewall rule.",
            Answering.with(
                RuleEditor.SingleFirewallRule.class,
                call -> editor.read(scope.file().of(call), list(call), position(call)))),
        scope.change(
            Verb.POST,
            all,
            "Create a firewall rule; it is disabled without enable=1.",
            fields()
                .required("type", TYPE, TYPE_TEXT)
                .required("action", FirewallParameters.NAME, ACTION_TEXT)
                .optional("pos", COUNT, "Its position; default: 0, the first"),
            (call, request) ->
                editor.insert(
                    request,
                    list(call),
                    call.integer("pos", 0),
                    new RuleChange(call.all(), List.of()))),
        scope.change(
            Verb.PUT,
            one,
            "Change or move a firewall rule.",
            fields()
                .optional("type", TYPE, TYPE_TEXT)
                .optional("action", FirewallParameters.NAME, ACTION_TEXT)
                .optional(
                    "moveto",
                    COUNT,
                    "Move it above the rule at this position; the other fields are then ignored")
                .optional("delete", Type.LIST, "The fields to remove"),
            this::update),
        scope.change(
            Verb.DELETE,
            one,
            "Delete a firewall rule.",
            FirewallParameters.withDigest(),
            (call, request) -> editor.delete(request, list(call), position(call))));
  }

  private static Parameters.Builder fields() {
    return FirewallParameters.commented(FirewallParameters.withDigest())
        .optional("enable", COUNT, "1 enables the rule, 0 disables it")
        .optional("macro", FirewallParameters.NAME, "A predefined service, such as SSH")
        .optional(
            "iface",
            FirewallParameters.NAME,
            "The interface: netN for a guest, such as vmbr0 for a host")
        .optional(
            "source",
            FirewallParameters.LINE,
            "Source addresses, networks or ranges, an alias, or +IPSET")
        .optional(
            "dest",
            FirewallParameters.LINE,
            "Destination addresses, networks or ranges, an alias, or +IPSET")
        .optional("proto", FirewallParameters.NAME, "The IP protocol's name or number")
        .optional("sport", FirewallParameters.LINE, "Source ports, such as 1024:65535")
        .optional("dport", FirewallParameters.LINE, "Destination ports, such as ssh,80,6000:6010")
        .optional("icmp-type", FirewallParameters.NAME, "The type of ICMP or ICMPv6 messages")
        .optional("log", LEVEL, "The log level of matching packets");
  }

  private void update(Call call, EditRequest request) {
    if (call.optional("moveto").isPresent()) {
      editor.move(request, list(call), position(call), call.integer("moveto", 0));
    } else {
      // An empty moveto arrives as a field to delete.
      List<String> deleted =
          call.list("delete").stream().filter(name -> !name.equals("moveto")).toList();
      editor.update(request, list(call), position(call), new RuleChange(call.all(), deleted));
    }
  }

  private RuleList list(Call call) {
    return ofGroup ? RuleList.group(call.path("group")) : RuleList.MAIN;
  }

  private static int position(Call call) {
    String text = call.path("pos");
    if (COUNT.refusal(text).isPresent()) {
      throw ObjectKind.FIREWALL_RULE.missing(text);
    }
    return Integer.parseInt(text);
  }
}
