package org.quorate.api.rest;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A small OpenID provider on loopback, with one client; it logs in the user that the test names.
 */
final class Issuer implements AutoCloseable {
  static final String CLIENT = "quorate";
  static final String SECRET = "the client's: 100% secret";

  final Map<String, Object> user = new HashMap<>();

  /** False claims for the next token. */
  final Map<String, Object> lies = new HashMap<>();

  private final HttpServer server;
  private final EllipticCurveJsonWebKey key;
  private Map<String, String> asked = Map.of();

  Issuer() throws IOException, JoseException {
    key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    key.setKeyId("one");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/.well-known/openid-configuration",
        exchange ->
            answer(
                exchange,
                Map.of(
                    "issuer", address(),
                    "authorization_endpoint", address() + "/login",
                    "token_endpoint", address() + "/token",
                    "userinfo_endpoint", address() + "/user",
                    "jwks_uri", address() + "/keys")));
    server.createContext(
        "/keys",
        exchange ->
            answer(
                exchange,
                Map.of("keys", List.of(key.toParams(JsonWebKey.OutputControlLevel.PUBLIC_ONLY)))));
    server.createContext("/token", this::token);
    server.createContext("/user", exchange -> answer(exchange, user));
    server.start();
  }

  String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Simulates a user who opens the URL and logs in; returns the code and state of the redirect. */
  Map<String, String> login(String address) {
    asked = pairs(URI.create(address).getRawQuery());
    return Map.of("code", "the-code", "state", asked.get("state"));
  }

  private void token(HttpExchange exchange) throws IOException {
    Map<String, String> given =
        pairs(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    String client = exchange.getRequestHeaders().getFirst("Authorization");
    boolean right =
        "the-code".equals(given.get("code"))
            && asked.get("redirect_uri").equals(given.get("redirect_uri"))
            && asked.get("code_challenge").equals(challenge(given.get("code_verifier")))
            && client != null
            && basic(client).equals(CLIENT + ":" + SECRET);
    if (!right) {
      exchange.sendResponseHeaders(400, -1);
      exchange.close();
      return;
    }
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(address());
    claims.setAudience(CLIENT);
    claims.setSubject(String.valueOf(user.get("sub")));
    claims.setExpirationTimeMinutesInTheFuture(5);
    claims.setClaim("nonce", asked.get("nonce"));
    lies.forEach(claims::setClaim);
    JsonWebSignature token = new JsonWebSignature();
    token.setPayload(claims.toJson());
    token.setKey(key.getPrivateKey());
    token.setKeyIdHeaderValue("one");
    token.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
    try {
      answer(
          exchange, Map.of("id_token", token.getCompactSerialization(), "access_token", "access"));
    } catch (JoseException unsigned) {
      throw new IOException(unsigned);
    }
  }

  private static String basic(String header) {
    String both =
        new String(
            Base64.getDecoder().decode(header.substring("Basic ".length())),
            StandardCharsets.UTF_8);
    return URLDecoder.decode(both, StandardCharsets.UTF_8);
  }

  private static String challenge(String verifier) {
    try {
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(
              MessageDigest.getInstance("SHA-256")
                  .digest(verifier.getBytes(StandardCharsets.US_ASCII)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static Map<String, String> pairs(String query) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : query.split("&")) {
      String[] parts = pair.split("=", 2);
      pairs.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
    }
    return pairs;
  }

  private static void answer(HttpExchange exchange, Object data) throws IOException {
    byte[] body = JsonMapper.shared().writeValueAsBytes(data);
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
