package org.quorate.api.storage.download;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.tls.UnprovenTls;

/**
 * A file on a web server, which must not be at one of the {@link ForbiddenAddresses}. Each host
 * name is resolved once, and the connection goes to an address that was checked; the JDK's HTTP
 * client would resolve it again.
 */
public final class Download {
  private static final int MAX_REDIRECTS = 5;
  private static final int MAX_PORT = 65_535;
  private static final Duration CONNECT = Duration.ofSeconds(10);

  /** A server that sends nothing for so long has stalled. */
  private static final Duration SILENCE = Duration.ofSeconds(60);

  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  /** What a proxy cannot take for an address in some notation, or for itself. */
  private static final Pattern DOMAIN =
      Pattern.compile("(?i)(?:[a-z0-9-]+\\.)*(?!localhost\\.?$)[a-z][a-z0-9-]*\\.?");

  private final boolean verified;
  private final Optional<HttpProxy> proxy;
  private final Resolver resolver;
  private final Function<InetAddress, Optional<String>> refusal;

  /** Finds the addresses of a host name. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  /**
   * @param refusal why an address must not be asked; empty when it may
   */
  Download(
      boolean verified,
      Optional<HttpProxy> proxy,
      Resolver resolver,
      Function<InetAddress, Optional<String>> refusal) {
    this.verified = verified;
    this.proxy = proxy;
    this.resolver = resolver;
    this.refusal = refusal;
  }

  /**
   * Downloads as this node makes them.
   *
   * @param verified whether the server must show a certificate that this node trusts
   * @param datacenter the text of datacenter.cfg, for its {@code http_proxy}
   */
  public static Download of(boolean verified, String datacenter) throws IOException {
    return new Download(
        verified,
        HttpProxy.of(datacenter),
        InetAddress::getAllByName,
        ForbiddenAddresses.ofThisNode()::refusal);
  }

  /** An open answer. */
  public record File(URI uri, long length, Optional<String> type, InputStream content) {}

  /**
   * Checks a URL.
   *
   * @throws InvalidInput unless it is HTTP or HTTPS without credentials
   */
  public static URI uri(String text) {
    try {
      URI uri = URI.create(text.strip());
      if (uri.getHost() != null
          && Set.of("http", "https")
              .contains(String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT))
          && uri.getUserInfo() == null
          && uri.getPort() <= MAX_PORT) {
        return uri;
      }
    } catch (IllegalArgumentException malformed) {
      // Refused below.
    }
    throw new InvalidInput(
        "'"
            + Quoted.of(masked(text))
            + "' is not an http:// or https:// URL without user and password");
  }

  /** A checked URL for logs: without its query, which may hold a credential. */
  public static String shown(URI uri) {
    return withoutQuery(uri.toString());
  }

  /** Text that may be no valid URL, without anything that could be a password or a query. */
  private static String masked(String text) {
    String credentials = text.matches("(?s).*[?#].*@.*") ? ".*" : ".*(?=@)";
    return withoutQuery(text.replaceFirst("(?s)^([A-Za-z]+://)?" + credentials, "$1***"));
  }

  private static String withoutQuery(String url) {
    return url.replaceFirst("(?s)[?#].*", "?***");
  }

  /**
   * Asks for the file, following redirects.
   *
   * @param verb GET, or HEAD to learn its size
   * @throws InvalidInput when the URL or a redirect leads to a forbidden address
   * @throws IOException when it cannot be had, in one sentence
   */
  public File open(String verb, URI from) throws IOException {
    URI uri = from;
    for (int i = 0; i <= MAX_REDIRECTS; i++) {
      HttpAnswer answer = ask(verb, uri, allowedAddresses(uri.getHost()));
      if (answer.status() == 200) {
        return new File(uri, answer.length(), answer.header("content-type"), answer.body());
      }
      answer.body().close();
      String next = answer.header("location").orElse("");
      if (!REDIRECTS.contains(answer.status()) || next.isEmpty()) {
        throw new IOException(
            "'%s' answers with status %d: is the URL right%s?"
                .formatted(
                    uri.getHost(),
                    answer.status(),
                    proxy.isPresent() ? ", and http_proxy in datacenter.cfg" : ""));
      }
      uri = redirected(uri, next);
    }
    throw new IOException("the URL leads to more than " + MAX_REDIRECTS + " others");
  }

  private static URI redirected(URI from, String location) throws IOException {
    URI next;
    try {
      next = from.resolve(location);
    } catch (IllegalArgumentException malformed) {
      // Not as the cause, whose message repeats the whole URL.
      throw new IOException("'" + from.getHost() + "' redirects to an invalid URL");
    }
    return uri(next.toString());
  }

  /** Empty for a domain that only the proxy can resolve. */
  private List<InetAddress> allowedAddresses(String host) throws IOException {
    List<InetAddress> addresses;
    try {
      addresses = List.of(resolver.addresses(host));
    } catch (UnknownHostException unknown) {
      if (proxy.isPresent() && DOMAIN.matcher(host).matches()) {
        return List.of();
      }
      throw new IOException("the name '" + host + "' is not known", unknown);
    }
    for (InetAddress address : addresses) {
      Optional<String> why = refusal.apply(address);
      if (why.isPresent()) {
        throw new InvalidInput(why.get());
      }
    }
    return addresses;
  }

  private HttpAnswer ask(String verb, URI uri, List<InetAddress> addresses) throws IOException {
    boolean secure = uri.getScheme().equalsIgnoreCase("https");
    int port = uri.getPort() >= 0 ? uri.getPort() : secure ? 443 : 80;
    URI ascii = URI.create(uri.toASCIIString());
    String authority = uri.getHost() + (uri.getPort() < 0 ? "" : ":" + port);
    String target =
        (ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath())
            + (ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery());
    Socket socket =
        proxy.isPresent()
            ? connect(proxy.get())
            : connect("'" + uri.getHost() + "'", addresses, port);
    boolean answered = false;
    try {
      String headers = "User-Agent: Quorate\r\nAccept: */*\r\nConnection: close\r\n";
      if (secure) {
        if (proxy.isPresent()) {
          tunnel(socket, uri.getHost() + ":" + port);
        }
        socket = secured(socket, uri.getHost(), port);
      } else if (proxy.isPresent()) {
        target = "http://" + authority + target;
        headers += proxyAuthorization();
      }
      send(socket, verb + " " + target, authority, headers);
      HttpAnswer answer = new HttpAnswer(new BufferedInputStream(socket.getInputStream()));
      answered = true;
      return answer;
    } catch (IOException failed) {
      throw new IOException(
          "cannot download from '" + uri.getHost() + "': " + failed.getMessage(), failed);
    } finally {
      if (!answered) {
        socket.close();
      }
    }
  }

  /** The administrator chose the proxy, so it may be anywhere, also on this node. */
  private Socket connect(HttpProxy via) throws IOException {
    String name = "the proxy '" + via.host() + "' (http_proxy in datacenter.cfg)";
    try {
      return connect(name, List.of(resolver.addresses(via.host())), via.port());
    } catch (UnknownHostException unknown) {
      throw new IOException("the name of " + name + " is not known", unknown);
    }
  }

  private static Socket connect(String name, List<InetAddress> addresses, int port)
      throws IOException {
    String why = "it has no address";
    for (InetAddress address : addresses) {
      Socket socket = SocketChannel.open().socket(); // so that stopping the task interrupts a read
      try {
        socket.connect(new InetSocketAddress(address, port), (int) CONNECT.toMillis());
        socket.setSoTimeout((int) SILENCE.toMillis());
        return socket;
      } catch (IOException | UnsupportedAddressTypeException failed) {
        socket.close();
        why = String.valueOf(failed.getMessage());
      }
    }
    throw new IOException(name + " cannot be reached: " + why);
  }

  private void tunnel(Socket socket, String authority) throws IOException {
    send(socket, "CONNECT " + authority, authority, proxyAuthorization());
    int status = new HttpAnswer(socket.getInputStream()).status();
    if (status / 100 != 2) {
      throw new IOException(
          "the proxy answers with status " + status + ": check http_proxy in datacenter.cfg");
    }
  }

  private String proxyAuthorization() {
    return proxy
        .flatMap(HttpProxy::authorization)
        .map(value -> "Proxy-Authorization: " + value.reveal() + "\r\n")
        .orElse("");
  }

  private static void send(Socket socket, String request, String host, String headers)
      throws IOException {
    String head = request + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers + "\r\n";
    socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
  }

  private Socket secured(Socket plain, String host, int port) throws IOException {
    String name = host.replaceAll("[\\[\\]]", "");
    SSLSocket socket = (SSLSocket) tls().getSocketFactory().createSocket(plain, name, port, true);
    if (verified) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    socket.startHandshake();
    return socket;
  }

  private SSLContext tls() throws IOException {
    if (!verified) {
      return UnprovenTls.context(); // as the caller asked for; the file's checksum can still tell
    }
    try {
      return SSLContext.getDefault();
    } catch (GeneralSecurityException broken) {
      throw new IOException("TLS cannot be used: " + broken.getMessage(), broken);
    }
  }
}
