package org.quorate.datastore;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.json.StoredJson;
import tools.jackson.core.JacksonException;

/**
 * The result of a backup's last boot test.
 *
 * @param time when it began, in seconds since 1970
 * @param seconds how long the guest ran until its agent answered or the test failed
 * @param reason empty if it passed
 */
public record BootTest(State state, long time, long seconds, Message reason) {
  public static final String ANNOTATION = "boot-test";

  public enum State {
    PASSED,
    FAILED,
    /** Nothing is known about the backup, for example because the guest has no agent. */
    NOT_TESTED
  }

  public BootTest {
    Objects.requireNonNull(state);
    Objects.requireNonNull(reason);
  }

  /** Empty if no test was attempted, or its record is damaged. */
  public static Optional<BootTest> read(Datastore store, BackupId id) throws IOException {
    try {
      return store.annotation(id, ANNOTATION).map(json -> StoredJson.read(json, BootTest.class));
    } catch (JacksonException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  /** An attempt that tested nothing does not replace the result of a test. */
  public void write(Datastore store, BackupId id) throws IOException {
    if (state != State.NOT_TESTED
        || read(store, id).filter(last -> last.state != State.NOT_TESTED).isEmpty()) {
      store.annotate(id, ANNOTATION, Optional.of(StoredJson.text(this)));
    }
  }

  /** One line for a log or a notification. */
  public Message describe(String volume) {
    return switch (state) {
      case PASSED ->
          Message.of(
              "boot-test.passed",
              "boot test of '{volume}' passed: the guest agent answered after {seconds} s",
              volume,
              seconds);
      case FAILED ->
          Message.of(
              "boot-test.failed", "boot test of '{volume}' failed: {reason}", volume, reason);
      case NOT_TESTED ->
          Message.of(
              "boot-test.not-tested",
              "boot test of '{volume}': not tested: {reason}",
              volume,
              reason);
    };
  }

  /** Whether backups of this kind can be tested at all. */
  public static boolean appliesTo(BackupId id) {
    return id.type().equals(BackupId.VM);
  }
}
