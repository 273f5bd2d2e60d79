package org.quorate.health.datastore;

import java.util.Optional;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.StorageDefinition;

/** The jobs that each writable datastore has. */
public enum MaintenanceJob {
  /** Backups usually run at night, and prune when they end. */
  GC("gc", "06:00"),
  /** It reads everything, so it begins with the weekend. */
  VERIFY("verify", "sat 08:00"),
  /** Without new backups it only lists both datastores. */
  SYNC("sync", "hourly");

  static final String SYNC_TO = "sync-to";
  private static final String NEVER = "never";

  private final String word;
  private final String defaultSchedule;

  MaintenanceJob(String word, String defaultSchedule) {
    this.word = word;
    this.defaultSchedule = defaultSchedule;
  }

  /** Its subcommand of {@code pvesm}. */
  public String word() {
    return word;
  }

  String taskType() {
    return "datastore-" + word;
  }

  public Message label() {
    return switch (this) {
      case GC -> Message.of("maintenance.gc", "garbage collection");
      case VERIFY -> Message.of("maintenance.verify", "verification");
      case SYNC -> Message.of("maintenance.sync", "sync");
    };
  }

  /** Empty if it is switched off. A mistyped schedule does not do that: the default applies. */
  Optional<CalendarEvent> schedule(StorageDefinition storage) {
    String text = storage.option(word + "-schedule").orElse(defaultSchedule);
    if (text.equals(NEVER) || (this == SYNC && storage.option(SYNC_TO).isEmpty())) {
      return Optional.empty();
    }
    try {
      return Optional.of(CalendarEvent.parse(text));
    } catch (InvalidInput mistyped) {
      return Optional.of(CalendarEvent.parse(defaultSchedule));
    }
  }
}
