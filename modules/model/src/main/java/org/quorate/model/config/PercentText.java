package org.quorate.model.config;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Free text on one line of a file, percent-encoded as in the files of Proxmox VE. */
public final class PercentText {
  private static final HexFormat HEX = HexFormat.of().withUpperCase().withPrefix("%");
  private static final Pattern ESCAPES = Pattern.compile("(?:%\\p{XDigit}{2})++");

  /** The escapes that {@link #encode} writes for a comment. */
  private static final Pattern COMMENT_ESCAPES =
      Pattern.compile("(?:%(?:0[9AD]|25|3A|[89A-F][0-9A-F]))++");

  private PercentText() {}

  /** Encodes ':', '%' and everything that is not printable ASCII. */
  public static String encode(String text) {
    StringBuilder out = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      out.append(isPlain(b) && b != '%' ? String.valueOf((char) b) : HEX.formatHex(new byte[] {b}));
    }
    return out.toString();
  }

  /**
   * Encodes a text so that {@link #decodeComment} returns it.
   *
   * @throws InvalidInput if it has control characters other than tabs and line breaks
   */
  public static String encodeComment(String text) {
    if (!isComment(text)) {
      throw new InvalidInput(
          Message.of(
              "value.comment",
              "the comment '{value}' contains a control character: remove it",
              Quoted.of(text)));
    }
    return encode(text);
  }

  /** Decodes every escape. A '%' that begins none stands for itself. */
  public static String decode(String stored) {
    return ESCAPES.matcher(stored).replaceAll(run -> Matcher.quoteReplacement(text(run.group())));
  }

  /**
   * Decodes a comment that may have been stored without encoding, by hand or by 0.1.0 or 0.2.0.
   * What {@link #encode} cannot have written stands for itself: a whole text with a colon or a
   * character outside ASCII, such as a URL, and escapes such as {@code %20} or invalid UTF-8.
   */
  public static String decodeComment(String stored) {
    if (!stored.chars().allMatch(PercentText::isPlain)) {
      return stored;
    }
    return COMMENT_ESCAPES
        .matcher(stored)
        .replaceAll(run -> {
          String text = text(run.group());
          boolean exact = encode(text).equals(run.group()) && isComment(text);
          return Matcher.quoteReplacement(exact ? text : run.group());
        });
  }

  /** Whether the text has no control characters other than tabs and line breaks. */
  private static boolean isComment(String text) {
    return text.chars().noneMatch(c -> Character.isISOControl(c) && "\t\n\r".indexOf(c) < 0);
  }

  private static boolean isPlain(int c) {
    return c >= ' ' && c < 0x7f && c != ':';
  }

  private static String text(String escapes) {
    return new String(HEX.parseHex(escapes), StandardCharsets.UTF_8);
  }
}
