package org.quorate.api;

import java.util.regex.Pattern;
import org.quorate.model.ObjectKind;

/**
 * Keeps the words that clients take for "the object is gone" out of other errors. A client that
 * finds them in a status 500 forgets the object and creates it again.
 *
 * <p>The errors that do mean it are those of {@link ObjectKind}.
 */
final class GoneWords {
  private static final int FAILED = 500;
  private static final Pattern SYSTEM_ERROR = Pattern.compile("(?i)no such file or directory");

  private GoneWords() {}

  /**
   * The error as clients may see it. A request that changes something can name further objects, and
   * may report that one of those does not exist.
   */
  static ApiException checked(Verb verb, ApiException error) {
    if (error.status() != FAILED || error.isVerbatim()) {
      return error;
    }
    String text =
        SYSTEM_ERROR.matcher(error.sentence()).replaceAll("missing file or socket (ENOENT)");
    if (verb == Verb.GET || verb == Verb.DELETE) {
      text = text.replace("does not exist", "is missing");
    }
    if (text.equals(error.sentence())) {
      return error;
    }
    ApiException reworded = ApiException.failed(text);
    reworded.initCause(error.getCause());
    return reworded;
  }
}
