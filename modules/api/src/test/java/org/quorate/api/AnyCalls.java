package org.quorate.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.TaskBody;

/**
 * Calls every method of a table with valid and invalid parameters and reports defects: an
 * unexpected exception, an error without a message, an accepted invalid value, a refusal that
 * changed files, an admitted caller without privileges. For tables whose host is a directory.
 */
public final class AnyCalls {
  private static final Pattern VARIABLE = Pattern.compile("\\{([^}]+)}");
  private static final UserId POOR = UserId.parse("poor@pve");

  /** Values that fit many parameters; some name objects of the test fixture. */
  private static final List<String> PLAIN =
      List.of(
          "node1",
          "100",
          "101",
          "vm:100",
          "anna@pve",
          "ops",
          "web",
          "vms",
          "/vms/100",
          "VM.Audit",
          "PVEVMUser",
          "local",
          "a",
          "0",
          "1",
          "7",
          "2026-01-31",
          "192.0.2.1",
          "node1:2",
          "started");

  private static final List<String> WRONG =
      List.of(
          "",
          " ",
          "\0",
          "\n",
          "a\nb: c",
          "-1",
          "99999999999999999999",
          "../../etc/passwd",
          "%00",
          "{",
          "a:b:c",
          "é💥\u202e",
          "'; true",
          "--help",
          "vm:99",
          "1e9",
          "x".repeat(70_000));

  /** Parameters that name a server, which a method may contact immediately. */
  private static final Set<String> SERVERS =
      Set.of("server", "server1", "server2", "portal", "port", "issuer-url", "url");

  private final MethodTable table;
  private final Path files;

  /** Closes every connection: methods must contact no server other than this one. */
  private final ServerSocket server;

  /** The cached content of each file, valid while the file is unchanged. */
  private final Map<Path, Seen> read = new HashMap<>();

  private final Random random;
  private final List<String> found = new ArrayList<>();

  private record Seen(String mark, String text) {}

  private AnyCalls(MethodTable table, Path files, long seed, ServerSocket server) {
    this.server = server;
    this.table = table;
    this.files = files;
    this.random = new Random(seed);
  }

  /**
   * Runs the calls and collects the defects.
   *
   * @param files the directory that holds all state
   * @param rounds the number of calls of a method with many parameters; others get fewer
   * @return each defect, with its call
   */
  public static List<String> defects(MethodTable table, Path files, long seed, int rounds) {
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread hangingUp = Thread.ofVirtual().start(() -> hangUp(server));
      AnyCalls calls = new AnyCalls(table, files, seed, server);
      for (Method method : table.methods()) {
        calls.withoutPrivileges(method);
        for (int i = 0; i < Math.min(rounds, draws(method)); i++) {
          calls.call(method, i % 2 == 0);
        }
      }
      server.close();
      hangingUp.join();
      return calls.found;
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static void hangUp(ServerSocket server) {
    while (!server.isClosed()) {
      try {
        server.accept().close();
      } catch (IOException closed) {
        // The search has ended, or the client has disconnected.
      }
    }
  }

  /** Without parameters there is nothing to vary but the path. */
  private static int draws(Method method) {
    int variables = (int) VARIABLE.matcher(method.path()).results().count();
    return 2 + 2 * variables + 3 * method.parameters().declared().size();
  }

  private void withoutPrivileges(Method method) {
    Map<String, String> right = parameters(method, true);
    String path = path(method, true);
    int stranger = status(method, path, right, Caller.nobody("192.0.2.9"));
    int poor = status(method, path, right, new Caller(POOR, "192.0.2.9", null, null, false));
    boolean wrong =
        switch (method.permission().parts().getFirst()) {
          case Permission.World() -> false;
          case Permission.AnyUser _, Permission.Filtered _, Permission.Partial _ ->
              stranger != 401 && stranger != 403;
          case Permission.On on -> stranger != 401 || poor != 403;
          case Permission.RootOnly() -> stranger != 401 || poor != 403;
          // Their outcome depends on the objects named; PermissionMatrixTest has those.
          case Permission.Guarded _,
              Permission.AnyOf _,
              Permission.AllOf _,
              Permission.IfGiven _,
              Permission.NoToken _,
              Permission.RootParameters _ ->
              stranger != 401;
          case Permission.NodesOnly() -> stranger != 403 || poor != 403;
        };
    if (wrong) {
      found.add(name(method) + " answers strangers " + stranger + ", the poor " + poor);
    }
  }

  private int status(Method method, String path, Map<String, String> given, Caller caller) {
    try {
      var unused = table.answer(table.find(method.verb(), path), caller, given, AnyCalls::task);
      return 200;
    } catch (ApiException refused) {
      return refused.status();
    }
  }

  private void call(Method method, boolean right) {
    Map<String, String> given = parameters(method, right);
    String path = path(method, right || random.nextBoolean());
    String call = method.verb() + " " + path + " " + shown(given);
    Map<String, String> before = state();
    try {
      var unused = table.answer(method.verb(), path, given, AnyCalls::task);
      refused(method, given).ifPresent(name -> found.add(call + " took a wrong " + name));
    } catch (ApiException error) {
      if (error.sentence().isBlank()) {
        found.add(call + " is refused without a sentence");
      }
      if (error.getCause() instanceof RuntimeException defect) {
        found.add(call + ": " + defect + " at " + defect.getStackTrace()[0]);
      }
      if (!state().equals(before)) {
        found.add(call + " changed files and said: " + error.sentence());
      }
    } catch (RuntimeException defect) {
      found.add(call + ": " + defect);
    }
  }

  private static java.util.Optional<String> refused(Method method, Map<String, String> given) {
    return method.parameters().declared().stream()
        .filter(one -> given.containsKey(one.name()))
        .filter(one -> one.required() || !given.get(one.name()).isBlank())
        .filter(one -> one.type().refusal(given.get(one.name())).isPresent())
        .map(Parameters.Declared::name)
        .findFirst();
  }

  private Map<String, String> parameters(Method method, boolean right) {
    Map<String, String> given = new LinkedHashMap<>();
    for (Parameters.Declared one : method.parameters().declared()) {
      if (SERVERS.contains(one.name())) {
        given.put(one.name(), right || random.nextInt(4) > 0 ? own(one) : "\n");
      } else if (one.required() ? right || random.nextInt(8) > 0 : random.nextInt(3) == 0) {
        boolean wrong = !right && random.nextInt(3) == 0;
        given.put(one.name(), wrong ? any(WRONG) : value(one.type()));
      }
    }
    if (!right && random.nextInt(6) == 0) {
      given.put("nosuch", "1");
    }
    return given;
  }

  private String own(Parameters.Declared parameter) {
    String address = "127.0.0.1";
    return switch (parameter.name()) {
      case "port" -> Integer.toString(server.getLocalPort());
      case "portal" -> address + ":" + server.getLocalPort();
      case "url", "issuer-url" -> "http://" + address + ":" + server.getLocalPort() + "/";
      default -> address;
    };
  }

  private String value(Type type) {
    return switch (type) {
      case Type.OneOf(List<String> values) -> any(values);
      case Type.Whole(long min, long max) ->
          Long.toString(any(List.of(min, max, Math.clamp(100, min, max))));
      case Type.Bool() -> any(List.of("0", "1", "yes", "off"));
      case Type.NotHere _ -> any(List.of("", "0"));
      case Type.Items() -> any(PLAIN) + "," + any(PLAIN);
      case Type other -> {
        List<String> fitting = PLAIN.stream().filter(v -> other.refusal(v).isEmpty()).toList();
        yield fitting.isEmpty() ? any(PLAIN) : any(fitting);
      }
    };
  }

  private String path(Method method, boolean right) {
    return VARIABLE
        .matcher(method.path())
        .replaceAll(variable ->
            java.util.regex.Matcher.quoteReplacement(
                switch (variable.group(1)) {
                  case "node" -> "node1";
                  case "vmid" -> right ? "100" : any(List.of("7", "x", "100"));
                  default -> right ? any(PLAIN).replace("/", "%2F") : "..%2F%0A";
                }));
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static Upid task(String type, String id, UserId user, TaskBody body) {
    return new Upid(new NodeName("node1"), 1, 1, 1, type, id, user.toString());
  }

  private static String name(Method method) {
    return method.verb() + " " + method.path();
  }

  private static String shown(Map<String, String> given) {
    Map<String, String> shown = new HashMap<>();
    given.forEach((name, value) -> shown.put(name, value.length() > 40 ? "(long)" : value));
    return shown.toString();
  }

  private Map<String, String> state() {
    Map<String, String> state = new TreeMap<>();
    try {
      Files.walkFileTree(
          files,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes now)
                throws IOException {
              if (now.isRegularFile()) {
                state.put(file.toString(), text(file, now));
              }
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return state;
  }

  private String text(Path file, BasicFileAttributes now) throws IOException {
    String mark = now.fileKey() + " " + now.size() + " " + now.lastModifiedTime();
    Seen seen = read.get(file);
    if (seen == null || !seen.mark().equals(mark)) {
      seen = new Seen(mark, Files.readString(file, StandardCharsets.ISO_8859_1));
      read.put(file, seen);
    }
    return seen.text();
  }
}
