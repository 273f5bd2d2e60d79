package org.quorate.vm.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs programs, transfers files and sets passwords through one guest's agent. */
public final class AgentOperations {
  /** Sends one command of the agent's protocol and returns its result. */
  @FunctionalInterface
  public interface Connection {
    Object execute(String command, Map<String, ?> arguments)
        throws IOException, InterruptedException;
  }

  /**
   * A part of a file.
   *
   * @param truncated the file continues after it
   */
  public record FilePart(String base64, boolean truncated) {
    /** The content as UTF-8 text. */
    public String text() {
      return decode(base64);
    }
  }

  /** A file system freeze waits for pending writes. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private static final Duration LONG_LIMIT = Duration.ofMinutes(10);

  private final Connection agent;

  public AgentOperations(Connection agent) {
    this.agent = agent;
  }

  /** How long the agent may take for a command. */
  public static Duration timeout(String command) {
    return command.matches("guest-(fsfreeze-freeze|fstrim)") ? LONG_LIMIT : LIMIT;
  }

  /**
   * Starts a program and returns the agent's answer, which contains its pid.
   *
   * @param argv the program and its arguments; not empty
   */
  public Object exec(List<String> argv, Optional<String> input)
      throws IOException, InterruptedException {
    Map<String, Object> arguments = new LinkedHashMap<>();
    arguments.put("path", argv.getFirst());
    arguments.put("arg", argv.subList(1, argv.size()));
    arguments.put("capture-output", true);
    input.ifPresent(text -> arguments.put("input-data", encode(text)));
    return agent.execute("guest-exec", arguments);
  }

  /** The status of a program that {@link #exec} started, with its output decoded. */
  public Map<String, Object> execStatus(int pid) throws IOException, InterruptedException {
    Map<String, Object> status = new LinkedHashMap<>();
    if (agent.execute("guest-exec-status", Map.of("pid", pid)) instanceof Map<?, ?> fields) {
      fields.forEach((key, value) -> {
        String name = String.valueOf(key);
        status.put(
            name, value instanceof String data && name.endsWith("-data") ? decode(data) : value);
      });
    }
    return status;
  }

  /**
   * Sets a user's password and returns the agent's answer.
   *
   * @param crypted the password is a crypt(3) hash
   */
  public Object setPassword(String user, String password, boolean crypted)
      throws IOException, InterruptedException {
    return agent.execute(
        "guest-set-user-password",
        Map.of("username", user, "password", encode(password), "crypted", crypted));
  }

  /** Reads at most {@code count} bytes; empty if the agent's answer has no fields. */
  public Optional<FilePart> readFile(String path, long offset, int count)
      throws IOException, InterruptedException {
    Object handle = agent.execute("guest-file-open", Map.of("path", path, "mode", "r"));
    try {
      if (offset > 0) {
        agent.execute("guest-file-seek", Map.of("handle", handle, "offset", offset, "whence", 0));
      }
      Object answer = agent.execute("guest-file-read", Map.of("handle", handle, "count", count));
      if (answer instanceof Map<?, ?> fields) {
        boolean truncated =
            Boolean.FALSE.equals(fields.get("eof"))
                && Integer.valueOf(count).equals(fields.get("count"));
        return Optional.of(new FilePart(String.valueOf(fields.get("buf-b64")), truncated));
      }
      return Optional.empty();
    } finally {
      agent.execute("guest-file-close", Map.of("handle", handle));
    }
  }

  /** Replaces a file's content. */
  public void writeFile(String path, String base64) throws IOException, InterruptedException {
    Object handle = agent.execute("guest-file-open", Map.of("path", path, "mode", "w"));
    try {
      agent.execute("guest-file-write", Map.of("handle", handle, "buf-b64", base64));
    } finally {
      agent.execute("guest-file-close", Map.of("handle", handle));
    }
  }

  /** Encodes text as the agent's protocol carries it: UTF-8 in Base64. */
  public static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }
}
