package org.quorate.cluster.join;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one-time join tokens, in their file format: one {@code HASH END} per line, with the expiry in
 * seconds since 1970. Immutable.
 */
public record JoinTokens(List<Token> tokens) {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "priv/quorate-join-tokens";

  /**
   * Long enough to install a host, and short enough that a token found in old notes has expired.
   */
  public static final Duration LIFE = Duration.ofHours(3);

  /** How far the clock of the node that created a token may be ahead. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) ([0-9]{1,12})");

  /**
   * One token.
   *
   * @param hash of the secret
   */
  public record Token(String hash, long endsAtSecond) {
    /** Without the hash. */
    @Override
    public String toString() {
      return "join token valid until " + Instant.ofEpochSecond(endsAtSecond);
    }
  }

  public JoinTokens {
    tokens = List.copyOf(tokens);
  }

  /** Parses any text; invalid lines are ignored. */
  public static JoinTokens parse(String text) {
    List<Token> tokens = new ArrayList<>();
    for (String line : text.lines().toList()) {
      Matcher fields = LINE.matcher(line.strip());
      if (fields.matches()) {
        tokens.add(new Token(fields.group(1), Long.parseLong(fields.group(2))));
      }
    }
    return new JoinTokens(tokens);
  }

  /** A copy with a new token and without the expired ones. */
  public JoinTokens with(String secret, Instant now) {
    List<Token> more = new ArrayList<>(living(now));
    more.add(new Token(OneTimeSecret.hash(secret), now.plus(LIFE).getEpochSecond()));
    return new JoinTokens(more);
  }

  /** The token for a secret, unless it has expired. */
  public Optional<Token> find(String secret, Instant now) {
    String hash = OneTimeSecret.hash(secret);
    return living(now).stream().filter(token -> token.hash().equals(hash)).findFirst();
  }

  /** A copy without a used token. */
  public JoinTokens without(Token used) {
    return new JoinTokens(tokens.stream().filter(token -> !token.equals(used)).toList());
  }

  /** A copy with a token restored that was not used after all. */
  public JoinTokens with(Token back) {
    List<Token> more = new ArrayList<>(tokens);
    more.add(back);
    return new JoinTokens(more);
  }

  /** Those that have not expired, and were not created by a clock that was ahead. */
  public List<Token> living(Instant now) {
    return tokens.stream()
        .filter(token -> token.endsAtSecond() > now.getEpochSecond())
        .filter(token -> token.endsAtSecond() <= now.plus(LIFE).plus(SKEW).getEpochSecond())
        .toList();
  }

  /** The text for the file. */
  public String text() {
    StringBuilder text = new StringBuilder();
    tokens.forEach(
        token -> text.append(token.hash()).append(' ').append(token.endsAtSecond()).append('\n'));
    return text.toString();
  }
}
