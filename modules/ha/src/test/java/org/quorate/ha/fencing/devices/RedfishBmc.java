package org.quorate.ha.fencing.devices;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A Redfish service on loopback with a self-signed certificate, as far as fence_redfish uses it.
 */
final class RedfishBmc implements AutoCloseable {
  /** How a vendor names the system, and whether its URIs end with a slash. */
  enum Layout {
    IDRAC("System.Embedded.1", ""),
    ILO("1", "/");

    final String systems;
    final String system;
    final String reset;

    Layout(String id, String end) {
      systems = "/redfish/v1/Systems" + end;
      system = "/redfish/v1/Systems/" + id + end;
      reset = "/redfish/v1/Systems/" + id + "/Actions/ComputerSystem.Reset" + end;
    }
  }

  enum Fault {
    NONE,
    /** Accepts connections and never answers. */
    SILENT,
    /** Reports {@code PoweringOff} twice before it is off. */
    SLOW,
    /** Acknowledges a reset and stays on. */
    STUCK,
    /** The user may read but not reset. */
    READ_ONLY,
    /** Lists {@link #OTHER_SYSTEM} last. */
    TWO_SYSTEMS
  }

  /** Another host in the same chassis; it cannot be reset. */
  static final String OTHER_SYSTEM = "/redfish/v1/Systems/2";

  volatile Fault fault = Fault.NONE;
  volatile boolean otherSystemIsOn;
  volatile long offAtNanos;
  final AtomicInteger resets = new AtomicInteger();

  /** The command lines of the test's processes during each request. */
  final List<String> commandLines = new CopyOnWriteArrayList<>();

  private final Layout layout;
  private final HttpsServer server;
  private final AtomicInteger readsUntilOff = new AtomicInteger();
  private volatile boolean on = true;

  RedfishBmc(AgentHost host, Layout layout) throws Exception {
    this.layout = layout;
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls(host.newDirectory())));
    server.createContext("/", this::answer);
    server.start();
  }

  private static SSLContext tls(Path directory) throws Exception {
    String key = directory.resolve("key.pem").toString();
    String certificate = directory.resolve("cert.pem").toString();
    Path store = directory.resolve("store.p12");
    AgentHost.run(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        "/CN=bmc",
        "-keyout",
        key,
        "-out",
        certificate);
    AgentHost.run(
        "openssl",
        "pkcs12",
        "-export",
        "-inkey",
        key,
        "-in",
        certificate,
        "-passout",
        "pass:test",
        "-out",
        store.toString());
    char[] password = "test".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(store.toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  /** Its agent, address and login, as options of a device line. */
  String device() {
    return "fence_redfish ip=127.0.0.1 ipport=%d username=admin password_file=password ssl_insecure=1"
        .formatted(server.getAddress().getPort());
  }

  boolean isOn() {
    return on || readsUntilOff.get() > 0;
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    commandLines.addAll(AgentHost.commandLines());
    if (fault == Fault.SILENT) {
      return;
    }
    String path = exchange.getRequestURI().getPath();
    String login =
        Base64.getEncoder().encodeToString(("admin:" + AgentHost.PASSWORD).getBytes(UTF_8));
    if (path.equals("/redfish/v1")) {
      send(exchange, 200, "{'Systems':" + link(layout.systems) + "}");
    } else if (!("Basic " + login).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      send(exchange, 401, "{'error':{}}");
    } else if (path.equals(layout.systems)) {
      String other = fault == Fault.TWO_SYSTEMS ? "," + link(OTHER_SYSTEM) : "";
      send(exchange, 200, "{'Members':[" + link(layout.system) + other + "]}");
    } else if (path.equals(layout.system)) {
      boolean poweringOff = readsUntilOff.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
      send(exchange, 200, system(poweringOff ? "PoweringOff" : on ? "On" : "Off", layout.reset));
    } else if (path.equals(OTHER_SYSTEM)) {
      send(exchange, 200, system(otherSystemIsOn ? "On" : "Off", OTHER_SYSTEM + "/Reset"));
    } else if (path.equals(layout.reset) && exchange.getRequestMethod().equals("POST")) {
      reset(exchange);
    } else {
      send(exchange, 404, "{'error':{}}");
    }
  }

  private void reset(HttpExchange exchange) throws IOException {
    boolean off = new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("ForceOff");
    resets.incrementAndGet();
    offAtNanos = off ? System.nanoTime() : offAtNanos;
    if (fault == Fault.READ_ONLY) {
      send(exchange, 403, "{'error':{}}");
      return;
    }
    readsUntilOff.set(off && fault == Fault.SLOW ? 2 : 0);
    on = !off || fault == Fault.STUCK;
    send(exchange, 200, "{}");
  }

  private static String link(String uri) {
    return "{'@odata.id':'" + uri + "'}";
  }

  private static String system(String state, String reset) {
    return "{'PowerState':'%s','Actions':{'#ComputerSystem.Reset':{'target':'%s'}}}"
        .formatted(state, reset);
  }

  private static void send(HttpExchange exchange, int status, String json) throws IOException {
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
