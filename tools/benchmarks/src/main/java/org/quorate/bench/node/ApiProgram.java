package org.quorate.bench.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs inside a node as a client of its API: {@code reads SECONDS PORT PID BARE_PORT BARE_PID
 * PATH}, {@code changes SECONDS PORT} or {@code refusals SECONDS PORT COUNT}. It prints one {@link
 * Measure} a line and nothing else.
 */
public final class ApiProgram {
  /** The name prefix of a {@link BareServer} measure; the path follows. */
  public static final String BARE = "bare ";

  /** The name prefix of a measure whose times are the server's CPU time per request. */
  public static final String PROCESSOR = "processor ";

  /** The variables with an API token and with a user's password. */
  public static final String TOKEN = "BENCH_TOKEN";

  public static final String PASSWORD = "BENCH_PASSWORD";

  public static final String USER = "bench@pve";

  /** The first of the guests that changes are made to, one for each writer. */
  public static final int GUEST = 100;

  private static final List<Integer> AT_ONCE = List.of(1, 8);
  private static final int MANY = 8;

  /**
   * A daemon runs for months; after this many requests per client, both sides' code is
   * JIT-compiled.
   */
  private static final int WARM_UP_REQUESTS = 2_000;

  /** Limits the warm-up, since large responses and busy machines may not reach that count. */
  private static final Duration WARM_UP = Duration.ofSeconds(15);

  private ApiProgram() {}

  public static void main(String[] arguments) throws Exception {
    Duration duration = Duration.ofMillis(Math.round(Double.parseDouble(arguments[1]) * 1000));
    int port = Integer.parseInt(arguments[2]);
    switch (arguments[0]) {
      case "reads" ->
          reads(
              arguments[6],
              List.of(
                  new Server("", port, Long.parseLong(arguments[3])),
                  new Server(BARE, Integer.parseInt(arguments[4]), Long.parseLong(arguments[5]))),
              duration);
      case "changes" -> changes(port, duration);
      case "refusals" -> refusals(port, Integer.parseInt(arguments[3]), duration);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private record Server(String name, int port, long pid) {
    /** The total CPU time of all its threads so far. */
    long processorNanos() {
      return ProcessHandle.of(pid)
          .flatMap(process -> process.info().totalCpuDuration())
          .orElse(Duration.ZERO)
          .toNanos();
    }
  }

  private static void reads(String path, List<Server> servers, Duration duration)
      throws InterruptedException {
    byte[] request = HttpsConnection.request("GET", path, token(), "");
    for (Server server : servers) {
      warmUp(server.port(), request);
    }
    for (int writers : AT_ONCE) {
      for (Server server : servers) {
        long before = server.processorNanos();
        Measure measure =
            Load.run(
                    server.name() + path,
                    writers,
                    duration,
                    w -> new Asking(server.port(), i -> request))
                .measure();
        say(measure);
        long each = (server.processorNanos() - before) / Math.max(1, measure.operations());
        say(
            new Measure(
                PROCESSOR + server.name() + path,
                writers,
                measure.operations(),
                0,
                measure.nanos(),
                each,
                each,
                each));
      }
    }
  }

  private static void warmUp(int port, byte[] request) throws InterruptedException {
    var unused =
        Load.run("warm-up", MANY, WARM_UP, w -> new Asking(port, WARM_UP_REQUESTS, i -> request));
  }

  private static void changes(int port, Duration duration)
      throws InterruptedException, IOException {
    byte[] login =
        HttpsConnection.request(
            "POST",
            "/access/ticket",
            "",
            "username=" + USER + "&password=" + System.getenv(PASSWORD));
    FileOperations files = new FileOperations("/etc/pve/bench", NodeProgram.BYTES);
    Files.createDirectories(Path.of("/etc/pve/bench"));
    for (int writers : AT_ONCE) {
      say(
          Load.run("POST /access/ticket", writers, duration, w -> new Asking(port, i -> login))
              .measure());
      say(
          Load.run(
                  "PUT config", writers, duration, w -> new Asking(port, i -> change(GUEST + w, i)))
              .measure());
      var made = Load.run("create", writers, duration, w -> files.create(w, 1));
      say(Load.run("replace", writers, duration, w -> files.replace(w, 1)).measure());
      var gone = Load.run("unlink", writers, duration, w -> files.unlink(w, 1));
    }
  }

  private static byte[] change(int guest, int number) {
    return HttpsConnection.request(
        "PUT", "/nodes/localhost/qemu/" + guest + "/config", token(), "description=" + number);
  }

  /** Many clients wait for their delayed refusal while others are served. */
  private static void refusals(int port, int count, Duration duration)
      throws IOException, InterruptedException {
    byte[] version = HttpsConnection.request("GET", "/version", token(), "");
    byte[] unknown =
        HttpsConnection.request("GET", "/version", "Cookie: PVEAuthCookie=PVE:a@pve:0::x\r\n", "");
    List<HttpsConnection> waiting = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      waiting.add(new HttpsConnection(port));
    }
    warmUp(port, version);
    for (HttpsConnection connection : waiting) {
      connection.send(unknown);
    }
    ready();
    say(Load.run("/version", 1, duration, w -> new Asking(port, i -> version)).measure());
    for (HttpsConnection connection : waiting) {
      if (connection.receive().status() != 401) {
        throw new IllegalStateException("a forged ticket was accepted");
      }
      connection.close();
    }
    say(Load.run("/version", 1, duration, w -> new Asking(port, i -> version)).measure());
  }

  private static String token() {
    return "Authorization: PVEAPIToken=" + System.getenv(TOKEN) + "\r\n";
  }

  @SuppressWarnings("SystemOut") // the parent process reads this
  private static void say(Measure measure) {
    System.out.println(measure.line());
  }

  @SuppressWarnings("SystemOut")
  private static void ready() {
    System.out.println(NodeProgram.READY);
  }

  /** Supplies the next request. */
  private interface Requests {
    byte[] get(int index);
  }

  /** One client with one connection. */
  private static final class Asking implements Load.Operation {
    private final HttpsConnection connection;
    private final int limit;
    private final Requests requests;

    Asking(int port, Requests requests) {
      this(port, Integer.MAX_VALUE, requests);
    }

    Asking(int port, int limit, Requests requests) {
      this.limit = limit;
      this.requests = requests;
      try {
        connection = new HttpsConnection(port);
      } catch (IOException refused) {
        throw new UncheckedIOException(refused);
      }
    }

    @Override
    public int limit() {
      return limit;
    }

    @Override
    public boolean run(int index) {
      try {
        return connection.ask(requests.get(index)).status() == 200;
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }

    @Override
    public void close() {
      connection.close();
    }
  }
}
