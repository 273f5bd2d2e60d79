package org.quorate.cli.beside;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.quorate.api.Method;
import org.quorate.api.beside.BesideProxmoxVe;
import org.quorate.api.local.CommandSession;
import org.quorate.api.local.LocalCalls;
import org.quorate.model.NodeName;

/** The terminal this process was started in. */
record ProcessTerminal(PrintStream out, PrintStream err, BesideProxmoxVe host)
    implements CommandSession {
  static ProcessTerminal of(BesideProxmoxVe host) {
    return new ProcessTerminal(
        new PrintStream(System.out, true, StandardCharsets.UTF_8),
        new PrintStream(System.err, true, StandardCharsets.UTF_8),
        host);
  }

  @Override
  public InputStream in() {
    return System.in;
  }

  @Override
  public String secret(String prompt) {
    throw new IllegalStateException("these commands do not prompt for secrets");
  }

  @Override
  public int columns() {
    return Integer.getInteger("quorate.columns", 80);
  }

  @Override
  public boolean tty() {
    return Boolean.getBoolean("quorate.tty");
  }

  @Override
  public Path cwd() {
    return Path.of("").toAbsolutePath();
  }

  @Override
  public Map<String, String> env() {
    return System.getenv();
  }

  @Override
  public LocalCalls calls() {
    return (verb, path, parameters) -> host.calls().call(verb, path, parameters);
  }

  @Override
  public List<Method> methods() {
    return host.methods();
  }

  @Override
  public NodeName node() {
    return host.node();
  }
}
