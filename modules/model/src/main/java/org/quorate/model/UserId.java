package org.quorate.model;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A user with its realm, {@code root@pam}, or one of the user's API tokens, {@code
 * root@pam!monitor}.
 *
 * @param token the token's name; empty for a user
 * @throws InvalidInput when built from anything else
 */
public record UserId(String name, String realm, String token) {
  /**
   * Excludes what text files cannot hold: control characters, line separators, unpaired surrogates,
   * and at the start the white space and byte order mark that readers strip.
   */
  private static final Pattern NAME =
      Pattern.compile(
          "(?![\\p{javaWhitespace}\\x{FEFF}])[^\\s:/\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}]{1,60}");

  /** Begins an escaped byte in {@link #toHeaderText}. No user id contains it. */
  private static final char ESCAPE = '/';

  private static final Pattern ESCAPED = Pattern.compile(ESCAPE + "([0-9A-F]{2})");

  /** Not allowed in a cookie (RFC 6265, 4.1.1), or decoded on the way. */
  private static final String UNSAFE_IN_HEADERS = "%\",;\\";

  private static final Pattern REALM = Pattern.compile("[A-Za-z][A-Za-z0-9._-]{1,31}");

  /** Monitoring programs name their tokens by address and time, so this is generous. */
  public static final int TOKEN_MAX = 128;

  private static final Pattern TOKEN = Pattern.compile("([A-Za-z][A-Za-z0-9._-]*)?");

  /** The administrator. Declared after the patterns, which its constructor needs. */
  public static final UserId ROOT = new UserId("root", "pam");

  public UserId {
    if (!NAME.matcher(name).matches() || !REALM.matcher(realm).matches()) {
      throw refused(format(name, realm, token));
    }
    if (token.length() > TOKEN_MAX || !TOKEN.matcher(token).matches()) {
      throw new InvalidInput(
          Message.of(
              "value.token-name",
              "'{value}' is not a user id: a token's name begins with a letter and has at most {max} letters, digits and . _ -",
              Quoted.of(format(name, realm, token)),
              TOKEN_MAX));
    }
  }

  /** A user, not a token. */
  public UserId(String name, String realm) {
    this(name, realm, "");
  }

  /** Reads {@code NAME@REALM} or {@code NAME@REALM!TOKEN}. */
  public static UserId parse(String text) {
    int at = text.lastIndexOf('@');
    if (at < 1) {
      throw refused(text);
    }
    int mark = text.indexOf('!', at);
    if (mark == text.length() - 1) {
      throw refused(text);
    }
    return mark < 0
        ? new UserId(text.substring(0, at), text.substring(at + 1))
        : new UserId(text.substring(0, at), text.substring(at + 1, mark), text.substring(mark + 1));
  }

  /**
   * Reads what {@link #toHeaderText} wrote. Text without escapes, as 0.2.0 and Proxmox VE write it,
   * stands for itself; in particular a percent sign is never decoded.
   */
  public static UserId parseHeaderText(String text) {
    if (text.indexOf(ESCAPE) < 0) {
      return parse(text);
    }
    // Escaped text is ASCII, so each character that results stands for one byte.
    String bytes =
        ESCAPED
            .matcher(text)
            .replaceAll(hex ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(hex.group(1)))));
    UserId user =
        parse(new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));

    if (!user.toHeaderText().equals(text)) {
      throw refused(text);
    }
    return user;
  }

  /**
   * The id for tickets and HTTP headers: ASCII that no cookie or header parser changes. Other bytes
   * of its UTF-8 form are written as {@code /XX}, so {@code 50%off@pve} is {@code 50/25off@pve}.
   *
   * <p>Percent-encoding would be ambiguous, because 0.2.0 wrote a percent sign as it is. That
   * release refuses an id with a slash, so it never takes it for another user.
   */
  public String toHeaderText() {
    StringBuilder out = new StringBuilder();
    for (byte b : toString().getBytes(StandardCharsets.UTF_8)) {
      // Clients take a ticket that begins with "!tfa!" for a two-factor challenge.
      if (b < 0 || UNSAFE_IN_HEADERS.indexOf(b) >= 0 || (b == '!' && out.isEmpty())) {
        out.append(ESCAPE).append(HexFormat.of().withUpperCase().toHexDigits(b));
      } else {
        out.append((char) b);
      }
    }
    return out.toString();
  }

  /** Whether the id can be an item in the lists of user.cfg, which have no escapes. */
  public boolean fitsInList() {
    return name.indexOf(',') < 0 && name.indexOf(';') < 0;
  }

  /** Whether {@code id} is this id or, for a user, one of the user's API tokens. */
  public boolean owns(String id) {
    String own = toString();
    // A name may contain "@" and "!", so a@pve!x@pve is not a token of a@pve but another user.
    return id.equals(own) || (id.startsWith(own + "!") && id.indexOf('@', own.length()) < 0);
  }

  public boolean isToken() {
    return !token.isEmpty();
  }

  /** The user that a token belongs to, or this user. */
  public UserId owner() {
    return isToken() ? new UserId(name, realm) : this;
  }

  /** The user's token of this name. */
  public UserId withToken(String tokenName) {
    return new UserId(name, realm, tokenName);
  }

  @Override
  public String toString() {
    return format(name, realm, token);
  }

  private static String format(String name, String realm, String token) {
    return name + "@" + realm + (token.isEmpty() ? "" : "!" + token);
  }

  private static InvalidInput refused(String text) {
    return new InvalidInput(
        Message.of("value.user-id", "'{value}' is not a user id: use NAME@REALM", Quoted.of(text)));
  }
}
