package org.quorate.access.token;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.SecretFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/**
 * API tokens, with which a program authenticates each request without a login. A token's secret is
 * stored as a hash; the secret is long and random, so a fast hash suffices.
 */
public final class ApiTokens {
  /** The cache size; beyond it, a token's secret is hashed at every request. */
  private static final int KNOWN_MAX = 1000;

  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

  /** A token whose secret was verified. */
  private record Proven(UserId token, Secret secret) {}

  /**
   * Verified tokens by name, cached because programs send many requests.
   *
   * @param hashes the content of {@link SecretFile#TOKEN_HASHES} at that time
   * @param clear the content of {@link SecretFile#TOKENS} at that time
   */
  private record Cached(String hashes, String clear, Map<String, Proven> tokens) {
    @Override
    public String toString() {
      return tokens.keySet().toString();
    }
  }

  private final AccessStore users;
  private final BooleanSupplier foreign;

  /** Reset when one of the files changes. */
  private volatile Cached known = new Cached("", "", new ConcurrentHashMap<>());

  /**
   * @param foreign whether the cluster has Proxmox VE nodes, which need the secrets in clear text
   */
  public ApiTokens(AccessStore users, BooleanSupplier foreign) {
    this.users = users;
    this.foreign = foreign;
  }

  /**
   * Authenticates a token.
   *
   * @param text {@code USER@REALM!NAME=SECRET}
   */
  public Optional<UserId> find(String text) {
    int equals = text.lastIndexOf('=');
    if (equals < 0) {
      return Optional.empty();
    }
    String name = text.substring(0, equals);
    byte[] secret = bytes(text.substring(equals + 1));
    Map<String, Proven> tokens = known().tokens();
    Proven proven = tokens.get(name);
    if (proven == null || !Secret.of(secret).equals(proven.secret())) {
      proven = prove(restored(name, secret), secret);
      if (proven != null && tokens.size() < KNOWN_MAX) {
        tokens.put(name, proven);
      }
    }
    return Optional.ofNullable(proven).map(Proven::token).filter(users::active);
  }

  private Cached known() {
    String hashes = users.text(SecretFile.TOKEN_HASHES);
    String clear = users.text(SecretFile.TOKENS);
    Cached now = known;
    if (!now.hashes().equals(hashes) || !now.clear().equals(clear)) {
      now = new Cached(hashes, clear, new ConcurrentHashMap<>());
      known = now;
    }
    return now;
  }

  /**
   * The name as it was before the HTTP server replaced the non-ASCII bytes in the header. The
   * secret identifies the token, whichever character set the client used.
   */
  private String restored(String name, byte[] secret) {
    if (!NOT_ASCII.matcher(name).find()) {
      return name;
    }
    String received = NOT_ASCII.matcher(name).replaceAll("/");
    return Stream.concat(
            namesWith(SecretFile.TOKEN_HASHES, Secret.of(DigestUtils.sha256Hex(secret))),
            namesWith(SecretFile.TOKENS, Secret.of(secret)))
        .filter(kept -> NOT_ASCII.matcher(kept).replaceAll("/").equals(received))
        .findFirst()
        .orElse(name);
  }

  private Stream<String> namesWith(SecretFile file, Secret value) {
    return file.namesWith(users.text(file), value).stream();
  }

  private @Nullable Proven prove(String name, byte[] secret) {
    UserId token;
    try {
      token = UserId.parse(name);
    } catch (InvalidInput malformed) {
      return null;
    }
    boolean kept =
        isKept(SecretFile.TOKEN_HASHES, token, bytes(DigestUtils.sha256Hex(secret)))
            || isKept(SecretFile.TOKENS, token, secret);
    return token.isToken() && kept ? new Proven(token, Secret.of(secret)) : null;
  }

  private boolean isKept(SecretFile file, UserId token, byte[] given) {
    return users
        .secret(file, token.toString())
        .filter(kept -> MessageDigest.isEqual(given, bytes(kept)))
        .isPresent();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Gives a token a new secret, which is shown only once. */
  public String renew(UserId token) {
    String secret = UUID.randomUUID().toString();
    boolean clear = foreign.getAsBoolean();
    users.keep(SecretFile.TOKENS, token.toString(), clear ? secret : null);
    users.keep(
        SecretFile.TOKEN_HASHES, token.toString(), clear ? null : DigestUtils.sha256Hex(secret));
    return secret;
  }
}
