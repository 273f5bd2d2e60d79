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
            "Check a console's ticket that this node gave.",
            Parameters.builder()
                .required("authid", Type.text(3, 130), "To whom")
                .required("vncticket", Type.text(512), "The ticket")
                .required("path", Type.text(256), "What it shows: /vms/100 or /nodes/NODE")
                .required("privs", Type.LIST, "What the user must hold on that path")
                .optional("port", Type.integer(1, 65_535), "Has no effect: the ticket is enough")
                .build(),
            Permission.world(),
            this::check));
  }

  private @Nullable Object check(Call call) {
    UserId user;
    try {
      user = UserId.parse(call.string("authid"));
    } catch (InvalidInput nobody) {
      throw new ApiException(401, "permission denied - invalid PVEVNC ticket");
    }
    String path = call.string("path");
    if (consoles.opens(user, call.string("vncticket")).filter(path::equals).isEmpty()) {
      throw new ApiException(401, "permission denied - invalid PVEVNC ticket");
    }
    Set<String> held = privileges.apply(user, path);
    if (held.isEmpty() || !held.containsAll(call.list("privs"))) {
      throw new ApiException(403, "Permission check failed (" + path + ")");
    }
    return null;
  }
}
