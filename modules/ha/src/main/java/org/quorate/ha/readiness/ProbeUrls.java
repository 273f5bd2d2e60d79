package org.quorate.ha.readiness;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Secret;

/** Masks the user info and the query of probe URLs, either of which may be a credential. */
public final class ProbeUrls {
  private static final String AFTER_SCHEME = "://";
  private static final Pattern WORD = Pattern.compile("(?<=://)[^\\s\"]+");
  private static final Pattern REST_OF_LINE = Pattern.compile("(?<=://)[^\\n]+");
  private static final Pattern HOST =
      Pattern.compile("(\\[[^\\]@/]*]|[^\\s:@/?#]*)(:[0-9]*)?(?=[/?#]|$)");

  private ProbeUrls() {}

  /** Masks the well-formed URLs in a sentence. */
  public static String maskedSentence(String text) {
    return masked(WORD, text);
  }

  /** Masks values or lines of a file, where a URL ends its line and may be malformed. */
  public static String maskedLines(String text) {
    return masked(REST_OF_LINE, text);
  }

  private static String masked(Pattern url, String text) {
    return text.contains(AFTER_SCHEME)
        ? url.matcher(text).replaceAll(found -> Matcher.quoteReplacement(masked(found.group())))
        : text;
  }

  /** Masks the part that follows the scheme. */
  private static String masked(String address) {
    String head = address.split("[?#]", 2)[0];
    String query = head.equals(address) ? "" : "?" + Secret.MASK;
    if (HOST.matcher(head).lookingAt()) {
      return head + query;
    }
    // People leave '@' and '/' in passwords unescaped, so the last '@' ends the password.
    int at = head.lastIndexOf('@');
    return at < 0 ? Secret.MASK : Secret.MASK + head.substring(at) + query;
  }
}
