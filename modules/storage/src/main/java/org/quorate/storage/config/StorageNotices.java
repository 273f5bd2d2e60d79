package org.quorate.storage.config;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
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
    List<String> problems = new ArrayList<>();
    List<FileNotice> notices = new ArrayList<>();
    if (StorageType.isSupported(section.type())) {
      StorageType type = StorageType.of(section.type());
      notices.addAll(options(type).notices(StorageConfig.PATH, section));
      type.needed().stream()
          .filter(key -> section.get(key).isEmpty())
          .forEach(key -> problems.add("cannot be used: it has no '" + key + "'"));
      if (section.get("content").isEmpty()) {
        problems.add(
            ("has no 'content', so it offers only %s. Other volumes on it are kept, but are not"
                    + " listed, created, migrated or removed: name all its content types with"
                    + " 'pvesm set %s --content'")
                .formatted(String.join(",", type.defaultContent()), section.id()));
      }
    } else if (!section.flag("disable", false)) {
      problems.add("cannot be used: type '" + Quoted.of(section.type()) + "' is not supported");
    }
    for (String problem : problems) {
      notices.add(section.notice(StorageConfig.PATH, "storage '" + section.id() + "' " + problem));
    }
    return notices;
  }

  private static KnownOptions options(StorageType type) {
    return KnownOptions.of(type.options())
        .checked(
            "content", words -> type.refusal("content", words).map(why -> "is invalid: " + why))
        .flags("shared")
        .properties("bwlimit", "default", "clone", "migration", "move", "restore")
        .withoutEffect("authsupported", "Ceph's own configuration decides", "cephx")
        .withoutEffect("krbd", "QEMU opens the disks of VMs with librbd", "0")
        .withoutEffect("max-protected-backups", "their number is not limited", "-1")
        .withoutEffect("maxfiles", "use 'prune-backups'")
        .withoutEffect("preallocation", "new images are sparse", "off")
        .withoutEffect("snapshot-as-volume-chain", "snapshots are not taken as volume chains", "0");
  }
}
