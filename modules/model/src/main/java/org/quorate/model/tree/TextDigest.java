package org.quorate.model.tree;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.quorate.model.Refused;
import org.quorate.model.config.FileDigest;

/** What clients get with a file's text and give back, so that they change only what they saw. */
public final class TextDigest {
  private TextDigest() {}

  public static String of(String text) {
    return FileDigest.of(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Refuses an edit of another text than the client saw.
   *
   * @param seen the digest that it gave back; empty when any text will do
   */
  public static void require(Optional<String> seen, String text) {
    if (seen.isPresent() && !seen.get().equals(of(text))) {
      throw new Refused("detected modified configuration - file changed by other user? Try again.");
    }
  }
}
