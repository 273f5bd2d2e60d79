package org.quorate.guest.qemu;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.storage.image.Image;

/**
 * The guest's security chip, which a program beside QEMU plays.
 *
 * @param state path of what it stores
 * @param volume an image that only QEMU reaches, such as one on RBD, and that is exported at that
 *     path; empty where the path is the volume's own
 * @param socket where QEMU finds it
 * @param tpm2 version 2.0, else 1.2
 * @param arriving whether QEMU brings the state along, from another node or from a saved memory
 */
public record Tpm(
    String state, Optional<Image> volume, String socket, boolean tpm2, boolean arriving) {
  /** What a swtpm says of itself that locks the state's file and can hand the lock over. */
  private static final String HANDS_OVER = "\"cmdarg-migration\"";

  /**
   * The program's command line. Two of them have the state's file open while a guest moves over a
   * shared storage: the source's writes nothing after it gave its state away, the target's nothing
   * before it has it. Since swtpm 0.8 each locks the file, unless it is told of the other.
   *
   * @param capabilities what {@code swtpm socket --print-capabilities} says
   * @param pid the file that takes its process id
   */
  public List<String> argv(String capabilities, String pid) {
    List<String> words = new ArrayList<>(List.of("/usr/bin/swtpm", "socket"));
    if (tpm2) {
      words.add("--tpm2");
    }
    words.addAll(
        List.of(
            "--tpmstate",
            "backend-uri=file://" + state + ",mode=0600",
            "--ctrl",
            "type=unixio,path=" + socket + ",mode=0600",
            "--pid",
            "file=" + pid));
    if (capabilities.contains(HANDS_OVER)) {
      words.add("--migration");
      words.add((arriving ? "incoming," : "") + "release-lock-outgoing");
    }
    words.addAll(List.of("--terminate", "--daemon"));
    return List.copyOf(words);
  }
}
