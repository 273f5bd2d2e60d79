package org.quorate.api.console;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.api.Request;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;

/** Opens consoles of this node and its guests, and through their nodes those of others. */
public final class NodeConsoles implements ConsoleOpener {
  private static final Pattern PATH = Pattern.compile("/nodes/([^/]+)(|/.+)/vncwebsocket");

  /** Asks another node for a console. */
  @FunctionalInterface
  public interface RemoteOpener {
    ConsoleBackend open(NodeName node, Request request) throws IOException;
  }

  private final NodeName me;
  private final ConsoleTickets consoles;
  private final RemoteOpener others;

  public NodeConsoles(NodeName me, ConsoleTickets consoles, RemoteOpener others) {
    this.me = me;
    this.consoles = consoles;
    this.others = others;
  }

  @Override
  public ConsoleBackend open(Request request) throws IOException {
    Matcher path = PATH.matcher(request.path());
    if (!path.matches()) {
      throw new IOException("'" + request.path() + "' is not a console path");
    }
    boolean here = path.group(1).equals("localhost") || path.group(1).equals(me.value());
    if (!here) {
      return others.open(new NodeName(path.group(1)), request);
    }
    Map<String, String> given = request.parameters();
    UserId user = request.caller().user();
    if (user == null) {
      throw new ApiException(401, Message.of("console.no-ticket", "No ticket"));
    }
    ConsoleTicket console =
        consoles.take(
            "/nodes/" + me + path.group(2),
            user,
            Integer.parseInt(given.getOrDefault("port", "0")),
            given.getOrDefault("vncticket", ""));
    try {
      return ConsoleSocket.open(console);
    } catch (IOException | RuntimeException failed) {
      console.ended().complete(true); // Otherwise its task would run for ever.
      throw failed;
    }
  }
}
