package org.quorate.storage;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * What storage.cfg says.
 *
 * @param storages in the order of the file; {@code local} is added when the file does not define it
 * @param notices what was skipped, or read with a guess
 * @param skipped the storages that were skipped, by name
 */
public record StorageConfig(
    List<StorageDefinition> storages, List<FileNotice> notices, Map<String, FileNotice> skipped) {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "storage.cfg";

  public StorageConfig {
    storages = List.copyOf(storages);
    notices = List.copyOf(notices);
    skipped = Map.copyOf(skipped);
  }

  /** A cluster without the file. */
  public static StorageConfig absent() {
    return parse("");
  }

  /** Reads any text; what cannot be read is in {@link #notices()}. */
  public static StorageConfig parse(String text) {
    return parse(FileText.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Reads any file; what cannot be read is in {@link #notices()}. */
  public static StorageConfig parse(FileText read) {
    SectionConfig file = SectionConfig.parse(read.text());
    List<StorageDefinition> storages = new ArrayList<>();
    List<FileNotice> notices = new ArrayList<>();
    Map<String, FileNotice> skipped = new HashMap<>();
    read.notices().forEach(notice -> notices.add(notice.in(PATH)));
    file.problems().forEach(problem -> notices.add(problem.in(PATH)));
    for (Section section : file.sections()) {
      try {
        storages.add(StorageDefinition.of(section));
      } catch (InvalidInput refused) {
        FileNotice notice = section.notice(PATH, String.valueOf(refused.getMessage()));
        notices.add(notice);
        skipped.put(section.id(), notice);
      }
    }
    StorageDefinition local = StorageDefinition.local();
    if (file.section(local.id().value()).isEmpty()) {
      storages.addFirst(local);
    }
    return new StorageConfig(storages, notices, skipped);
  }

  /** Why there is no storage of that name, as a sentence. */
  public String absence(StorageId id) {
    FileNotice notice = skipped.get(id.value());
    return notice == null
        ? "storage '" + id + "' is not defined in " + PATH
        : "storage '" + id + "' was skipped: " + notice;
  }

  public Optional<StorageDefinition> storage(StorageId id) {
    return storages.stream().filter(storage -> storage.id().equals(id)).findFirst();
  }
}
