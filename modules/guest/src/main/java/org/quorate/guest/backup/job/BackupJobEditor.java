package org.quorate.guest.backup.job;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.quorate.model.CalendarEvent;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.tree.SectionFile;

/** Creates, changes and deletes the backup jobs of {@code jobs.cfg}. */
public final class BackupJobEditor {
  private final SectionFile file;

  public BackupJobEditor(SectionFile file) {
    this.file = file;
  }

  /**
   * Creates a job.
   *
   * @param name empty for a generated ID
   */
  public void create(Optional<String> name, Map<String, String> options) {
    String id = name.orElseGet(() -> "backup-" + UUID.randomUUID().toString().substring(0, 13));
    if (!options.containsKey("schedule") && !options.containsKey("starttime")) {
      throw Refused.parameter("schedule", "A job requires a schedule, such as 'mon..fri 02:00'.");
    }
    Section job = changed(Section.of(BackupJobs.TYPE, id), options, List.of());
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(id).isPresent()) {
            throw new Refused("Job '" + id + "' already exists");
          }
          return config.with(job);
        });
  }

  /** Sets and removes options of a job; an empty value also removes its option. */
  public void update(String name, Map<String, String> options, List<String> removed)
      throws IOException {
    String id = BackupJobList.read(file).editable(name).id();
    file.edit(
        Optional.empty(),
        config ->
            config.with(
                changed(
                    config.section(id).orElseThrow(() -> ObjectKind.JOB.missing(id)),
                    options,
                    removed)));
  }

  public void delete(String name) throws IOException {
    String id = BackupJobList.read(file).editable(name).id();
    file.edit(Optional.empty(), config -> config.without(id));
  }

  private static Section changed(
      Section before, Map<String, String> options, List<String> removed) {
    Section job = before;
    for (Map.Entry<String, String> given : options.entrySet()) {
      if (given.getKey().equals(BackupRequest.EXCLUDE_PATH) && given.getValue().contains("\0")) {
        job = job.withAll(given.getKey(), BackupRequest.patterns(given.getValue()));
        continue;
      }
      String value =
          given.getKey().equals("comment")
              ? given.getValue()
              : given.getValue().replace("\n", "\\n");
      job = value.isEmpty() ? job.without(given.getKey()) : job.with(given.getKey(), value);
    }
    for (String key : removed) {
      job = job.without(key);
    }
    if (before.line() > 0 && Flag.isOff(options.getOrDefault("enabled", ""))) {
      return job; // an existing job can be disabled whatever is wrong with it
    }
    if (job.get("schedule").isPresent()) {
      var readable = CalendarEvent.parse(job.get("schedule").get());
    }
    var readable = BackupRequest.of(job.properties());
    return job;
  }
}
