package org.quorate.api.console;

import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.UserId;

/**
 * {@code /access/vncticket}: verifies a console ticket for programs that proxy consoles themselves.
 */
public final class TicketMethods implements MethodSet {
  private final ConsoleTickets consoles;
  private final BiFunction<UserId, String, Set<String>> privileges;

  /**
   * @param privileges that a user has on a path; none when the user is disabled or has expired
   */
  public TicketMethods(
      ConsoleTickets consoles, BiFunction<UserId, String, Set<String>> privileges) {
    this.consoles = consoles;
    this.privileges = privileges;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/access/vncticket",
            "Verify a console ticket issued by this node.",
            Parameters.builder()
                .required(
                    "authid", Type.text(3, 130), "User or API token to which the ticket was issued")
                .required("vncticket", Type.text(512), "Console ticket")
                .required(
                    "path", Type.text(256), "ACL path of the console: /vms/100 or /nodes/NODE")
                .required(
                    "privs",
                    Type.LIST,
                    "Privileges that the user must have on the console's ACL path")
                .noEffect("port", Type.integer(1, 65_535), "the ticket is sufficient")
                .build(),
            Permission.world(),
            this::check));
  }

  private @Nullable Object check(Call call) {
    UserId user;
    try {
      user = UserId.parse(call.string("authid"));
    } catch (InvalidInput nobody) {
      throw new ApiException(
          401, Message.of("console.ticket-denied", "permission denied - invalid PVEVNC ticket"));
    }
    String path = call.string("path");
    if (consoles.opens(user, call.string("vncticket")).filter(path::equals).isEmpty()) {
      throw new ApiException(
          401, Message.of("console.ticket-denied", "permission denied - invalid PVEVNC ticket"));
    }
    Set<String> held = privileges.apply(user, path);
    if (held.isEmpty() || !held.containsAll(call.list("privs"))) {
      throw ApiException.denied(Message.verbatim(path));
    }
    return null;
  }
}
