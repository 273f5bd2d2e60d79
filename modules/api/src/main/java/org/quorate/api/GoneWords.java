package org.quorate.api;

import java.util.Collection;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;

/**
 * Keeps the words that clients take for "the object is gone" out of other errors. A client that
 * finds them in a status 500 forgets the object and creates it again.
 *
 * <p>The errors that do mean it are those of {@link ObjectKind}.
 */
final class GoneWords {
  private static final int BAD_REQUEST = 400;
  private static final int FAILED = 500;
  private static final Pattern SYSTEM_ERROR = Pattern.compile("(?i)no such file or directory");

  private GoneWords() {}

  /**
   * The answer to invalid input. An unknown name is a bad request in a parameter, but in the path
   * it means that the object is gone, which clients do not look for in a status 400.
   *
   * @param names the values of the path's variables
   */
  static ApiException invalid(Collection<String> names, Message message) {
    boolean gone =
        names.stream()
            .anyMatch(name ->
                Pattern.compile("['.:]" + Pattern.quote(name) + "'? does not exist")
                    .matcher(message.text())
                    .find());
    return gone
        ? ApiException.of(Refused.missing(message))
        : new ApiException(BAD_REQUEST, message);
  }

  /**
   * The error as clients may see it. A request that changes something can name further objects, and
   * may report that one of those does not exist.
   */
  static ApiException checked(Verb verb, ApiException error) {
    if (error.status() != FAILED || error.isVerbatim()) {
      return error;
    }
    // Also in the arguments: some clients search the whole body.
    Message message = error.message().replacing(text -> reworded(verb, text));
    if (message.equals(error.message())) {
      return error;
    }
    ApiException reworded = ApiException.failed(message);
    reworded.initCause(error.getCause());
    return reworded;
  }

  private static String reworded(Verb verb, String text) {
    String plain = SYSTEM_ERROR.matcher(text).replaceAll("missing file or socket (ENOENT)");
    return verb == Verb.GET || verb == Verb.DELETE
        ? plain.replace("does not exist", "is missing")
        : plain;
  }
}
