package org.quorate.cli.training;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.local.CommandSession;
import org.quorate.api.local.LocalCalls;
import org.quorate.model.NodeName;

/**
 * A session that only captures output, without input or API calls.
 *
 * @param out where the command writes
 * @param daemon whose methods the command offers
 */
record CapturedSession(PrintStream out, ApiDaemon daemon) implements CommandSession {
  private static final int COLUMNS = 100;

  @Override
  public PrintStream err() {
    return System.err;
  }

  @Override
  public InputStream in() {
    return InputStream.nullInputStream();
  }

  @Override
  public String secret(String prompt) {
    return "";
  }

  @Override
  public int columns() {
    return COLUMNS;
  }

  @Override
  public boolean tty() {
    return false;
  }

  @Override
  public Path cwd() {
    return Path.of("/");
  }

  @Override
  public Map<String, String> env() {
    return Map.of();
  }

  @Override
  public LocalCalls calls() {
    return (verb, path, parameters) -> {
      throw new ApiException(501, "API calls are not available while manual pages are generated");
    };
  }

  @Override
  public List<Method> methods() {
    return daemon.methods();
  }

  @Override
  public NodeName node() {
    return new NodeName("localhost");
  }
}
