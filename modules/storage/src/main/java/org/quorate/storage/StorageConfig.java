package org.quorate.storage;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * The parsed storage.cfg.
 *
 * @param storages in file order; {@code local} is added when the file does not define it
 * @param notices what was skipped, or parsed with an assumption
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

  /** The configuration of a cluster without the file. */
  public static StorageConfig absent() {
    return parse("");
  }

  /** Parses any text; parse errors are reported in {@link #notices()}. */
  public static StorageConfig parse(String text) {
    return parse(FileText.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Parses any file; parse errors are reported in {@link #notices()}. */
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
        FileNotice notice = section.notice(PATH, ErrorText.message(refused));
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

  /** A message that explains why no storage has that name. */
  public Message absence(StorageId id) {
    FileNotice notice = skipped.get(id.value());
    return notice == null
        ? ObjectKind.STORAGE.absence(id)
        : Message.of(
            "storage.skipped", "storage '{storage}' was skipped: {notice}", id, notice.located());
  }

  /**
   * The storage that a request names. One whose section was skipped is not reported as missing.
   *
   * @param kind the words for a missing storage
   */
  public StorageDefinition require(StorageId id, ObjectKind kind) {
    return storage(id)
        .orElseThrow(
            () -> skipped.containsKey(id.value()) ? new Refused(absence(id)) : kind.missing(id));
  }

  public Optional<StorageDefinition> storage(StorageId id) {
    return storages.stream().filter(storage -> storage.id().equals(id)).findFirst();
  }
}
