package org.quorate.guest.launch;

import java.util.List;

/**
 * How a guest would be started.
 *
 * @param words the command line
 * @param missing what this node lacks to carry it out, a sentence each
 */
public record CommandPreview(List<String> words, List<String> missing) {
  public CommandPreview {
    words = List.copyOf(words);
    missing = List.copyOf(missing);
  }
}
