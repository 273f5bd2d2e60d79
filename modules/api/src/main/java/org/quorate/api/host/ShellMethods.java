package org.quorate.api.host;

import java.util.ArrayList;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.console.ConsoleOffer;
import org.quorate.api.console.ConsoleTarget;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.model.UserId;

/** A node's shell: a ticket first, then the WebSocket that it opens. */
public final class ShellMethods implements MethodSet {
  private static final String NODE = "/nodes/{node}";
  private static final Permission MAY = Permission.on(NODE, "Sys.Console");

  private final ConsoleTickets consoles;

  public ShellMethods(ConsoleTickets consoles) {
    this.consoles = consoles;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            NODE + "/termproxy",
            "Create a single-use ticket for a node shell, valid for 40 seconds.",
            Parameters.builder()
                .optional("cmd", Type.oneOf("login"), "Command to run")
                .optional("cmd-opts", Type.text(0), "Command options; must be empty for 'login'")
                .build(),
            MAY,
            Answering.with(
                ConsoleOffer.class,
                call -> consoles.offer(call, "", new ConsoleTarget.Shell(getty(call.user()))))),
        consoles.socket(NODE, MAY));
  }

  /** Root is already authenticated; all other users log in to the host. */
  private static List<String> getty(UserId user) {
    List<String> argv = new ArrayList<>(ConsoleTarget.Shell.GETTY);
    if (user.equals(UserId.ROOT)) {
      argv.addAll(List.of("--autologin", "root"));
    }
    return argv;
  }
}
