package org.quorate.cluster.restore;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a restore did, or would do, to one file.
 *
 * @param action {@link #CREATE}, {@link #CHANGE}, {@link #KEEP} or {@link #SKIP}
 * @param diff from the present file, for a skipped one to the saved file; empty unless requested
 */
public record RestoredFile(String path, String action, List<String> notes, String diff) {
  public static final String CREATE = "create";
  public static final String CHANGE = "change";

  /** The file is as a restore would leave it. */
  public static final String KEEP = "keep";

  /** The file was refused, or its change was not confirmed. */
  public static final String SKIP = "skip";

  RestoredFile withNotes(List<String> more) {
    return new RestoredFile(
        path, action, Stream.concat(notes.stream(), more.stream()).toList(), diff);
  }

  /** Whether an administrator needs to see it. */
  public boolean matters() {
    return !action.equals(KEEP) || !notes.isEmpty();
  }

  /** The action and the path, then each note. */
  public List<String> lines() {
    return Stream.concat(
            Stream.of("%-7s%s".formatted(action, path)),
            notes.stream().map(note -> "         " + note))
        .toList();
  }
}
