package org.quorate.cli.pveceph;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code pveceph mon create} and similar commands, whose name argument is part of the API path and
 * has a default.
 */
final class CreateCommand {
  private static final Type NAME = Type.matching("[A-Za-z0-9_-]{1,63}");

  private CreateCommand() {}

  /**
   * @param variable the path variable, which is also the option's name
   * @param usual the default; empty for the node's name
   */
  static CommandSpec spec(CommandSession session, String kind, String variable, String usual) {
    String template = "/nodes/{node}/ceph/" + kind + "/{" + variable + "}";
    List<Parameters.Declared> declared =
        session.methods().stream()
            .filter(method -> method.verb() == Verb.POST && method.path().equals(template))
            .findFirst()
            .map(Method::parameters)
            .orElse(Parameters.none())
            .declared();
    CommandSpec spec =
        Commands.command(
            "create",
            "Create the daemon on this node.",
            parsed -> {
              String node = session.node().value();
              Map<String, String> given = new LinkedHashMap<>();
              for (Parameters.Declared one : declared) {
                if (parsed.hasMatchedOption("--" + one.name())) {
                  given.put(one.name(), parsed.matchedOptionValue("--" + one.name(), ""));
                }
              }
              String name =
                  parsed.matchedOptionValue("--" + variable, usual.isEmpty() ? node : usual);
              String path = template.replace("{node}", node).replace("{" + variable + "}", name);
              return TaskFollower.show(session, session.calls().call(Verb.POST, path, given));
            },
            "pveceph " + kind + " create");
    spec.addOption(
        Options.option(
            variable,
            NAME,
            "The name (default: " + (usual.isEmpty() ? "the node's name" : usual) + ")"));
    declared.forEach(
        one -> spec.addOption(Options.option(one.name(), one.type(), one.description())));
    return spec;
  }
}
