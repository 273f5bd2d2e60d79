package org.quorate.storage.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageType;

/** The notices about storage.cfg. */
public final class StorageNotices {
  private StorageNotices() {}

  /** The skipped lines and sections, and the options without effect. */
  public static List<FileNotice> of(FileText file) {
    StorageConfig config = StorageConfig.parse(file);
    List<FileNotice> notices = new ArrayList<>(config.notices());
    for (Section section : SectionConfig.parse(file.text()).sections()) {
      if (!config.skipped().containsKey(section.id())) {
        notices.addAll(of(section));
      }
    }
    return notices;
  }

  /** Those about one storage that was not skipped. */
  public static List<FileNotice> of(Section section) {
    List<Message> problems = new ArrayList<>();
    List<FileNotice> notices = new ArrayList<>();
    if (StorageType.isSupported(section.type())) {
      StorageType type = StorageType.of(section.type());
      notices.addAll(options(type).notices(StorageConfig.PATH, section));
      type.needed().stream()
          .filter(key -> section.get(key).isEmpty())
          .forEach(key ->
              problems.add(
                  Message.of(
                      "option-notice.storage-incomplete",
                      "cannot be used: it has no '{key}'",
                      key)));
      if (section.get("content").isEmpty() && type.content().size() > 1) {
        problems.add(
            Message.of(
                "option-notice.storage-content",
                "has no 'content', so it offers only {content}. Other volumes on it are kept, but are not listed, created, migrated or removed: name all its content types with 'pvesm set {id} --content'",
                String.join(",", type.defaultContent()),
                section.id()));
      }
    } else if (!section.flag("disable", false)) {
      problems.add(
          Message.of(
              "option-notice.storage-type",
              "cannot be used: type '{type}' is not supported",
              Quoted.of(section.type())));
    }
    for (Message problem : problems) {
      notices.add(
          section.notice(
              StorageConfig.PATH,
              Message.of(
                  "option-notice.storage", "storage '{id}' {problem}", section.id(), problem)));
    }
    return notices;
  }

  private static KnownOptions options(StorageType type) {
    KnownOptions common = commonOptions(type);
    return StorageTrait.DEDUPLICATED.appliesTo(type.name())
        ? common
            .checked(
                "max-protected-backups",
                value ->
                    value.matches("-1|[0-9]{1,10}")
                        ? Optional.empty()
                        : Optional.of(
                            Message.of(
                                "option-notice.number",
                                "has an invalid value: use a whole number")))
            .checked(
                String.join(" ", DatastoreSettings.SCHEDULES),
                value ->
                    DatastoreSettings.scheduleProblem(value)
                        .map(
                            why -> Message.of("option-notice.invalid", "is invalid: {cause}", why)))
        : common;
  }

  private static KnownOptions commonOptions(StorageType type) {
    return KnownOptions.of(type.options())
        .checked(
            "content",
            words ->
                type.refusal("content", words)
                    .map(why -> Message.of("option-notice.invalid", "is invalid: {cause}", why)))
        .flags("shared")
        .properties("bwlimit", "default", "clone", "migration", "move", "restore")
        .withoutEffect(
            "authsupported",
            Message.of("option-notice.authsupported", "Ceph's own configuration decides"),
            "cephx")
        .withoutEffect(
            "krbd",
            Message.of("option-notice.krbd", "QEMU opens the disks of VMs with librbd"),
            "0")
        .withoutEffect(
            "max-protected-backups",
            Message.of("option-notice.max-protected-backups", "their number is not limited"),
            "-1")
        .withoutEffect("maxfiles", Message.of("option-notice.maxfiles", "use 'prune-backups'"))
        .withoutEffect(
            "preallocation",
            Message.of("option-notice.preallocation", "new images are sparse"),
            "off")
        .withoutEffect(
            "snapshot-as-volume-chain",
            Message.of("option-notice.volume-chains", "snapshots are not taken as volume chains"),
            "0");
  }
}
