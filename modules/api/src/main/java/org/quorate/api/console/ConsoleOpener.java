package org.quorate.api.console;

import java.io.IOException;
import org.quorate.api.Request;

/** Opens the console that a request names, on this node or another one. */
@FunctionalInterface
public interface ConsoleOpener {
  /**
   * @param request for {@code …/vncwebsocket}, checked
   * @throws IOException when the console does not answer
   */
  ConsoleBackend open(Request request) throws IOException;
}
