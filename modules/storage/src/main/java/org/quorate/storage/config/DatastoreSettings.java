package org.quorate.storage.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.StorageConfig;

/** Checks the options that only a datastore has. */
final class DatastoreSettings {
  static final List<String> SCHEDULES = List.of("gc-schedule", "sync-schedule", "verify-schedule");

  private DatastoreSettings() {}

  /** Why the value is no schedule; empty if it is one. */
  static Optional<Message> scheduleProblem(String value) {
    try {
      if (!value.equals("never")) {
        var readable = CalendarEvent.parse(value);
      }
      return Optional.empty();
    } catch (InvalidInput invalid) {
      return Optional.of(ErrorText.message(invalid));
    }
  }

  /** Refuses invalid values among those that are being set. */
  static void require(StorageId id, Map<String, String> options, StorageConfig config) {
    for (String key : SCHEDULES) {
      Optional<Message> problem =
          Optional.ofNullable(options.get(key))
              .filter(value -> !value.isEmpty())
              .flatMap(DatastoreSettings::scheduleProblem);
      if (problem.isPresent()) {
        throw Refused.parameter(key, problem.get());
      }
    }
    String target = options.getOrDefault("sync-to", "");
    if (!target.isEmpty()
        && config
            .storage(new StorageId(target))
            .filter(other -> other.has(StorageTrait.DEDUPLICATED) && !other.id().equals(id))
            .isEmpty()) {
      throw Refused.parameter(
          "sync-to",
          Message.of(
              "datastore.sync-to-invalid",
              "The target must be another storage of type datastore."));
    }
  }
}
