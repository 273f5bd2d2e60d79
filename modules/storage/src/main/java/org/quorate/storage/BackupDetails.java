package org.quorate.storage;

import java.util.List;
import java.util.Optional;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.Verification;
import org.quorate.model.Message;

/**
 * What a datastore records about a backup.
 *
 * @param fingerprint of its key; empty text if it is not encrypted
 * @param pins the operations that need it, such as live restores
 * @param unreadable why the other facts are incomplete, such as an I/O error; retention keeps it
 * @param suspect why it may lack data although it is intact
 */
public record BackupDetails(
    String fingerprint,
    Optional<Verification.Status> verification,
    Optional<BootTest> bootTest,
    List<String> pins,
    Optional<Message> unreadable,
    Optional<Message> suspect) {
  /** For a file. */
  public static final BackupDetails NONE =
      new BackupDetails("", Optional.empty(), Optional.empty(), List.of(), Optional.empty());

  /** For a backup that is not suspect. */
  public BackupDetails(
      String fingerprint,
      Optional<Verification.Status> verification,
      Optional<BootTest> bootTest,
      List<String> pins,
      Optional<Message> unreadable) {
    this(fingerprint, verification, bootTest, pins, unreadable, Optional.empty());
  }

  /** Whether it is known not to be restorable. */
  public boolean isDamaged() {
    return verification.filter(last -> last.state() == Verification.State.DAMAGED).isPresent();
  }

  public boolean hasBooted() {
    return bootTest.filter(last -> last.state() == BootTest.State.PASSED).isPresent();
  }

  boolean mayBoot() {
    return bootTest.filter(last -> last.state() == BootTest.State.FAILED).isEmpty();
  }
}
