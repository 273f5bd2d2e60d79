package org.quorate.api.overview;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.access.AccessNotices;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.cluster.config.CorosyncNotices;
import org.quorate.cluster.status.EtcPve;
import org.quorate.guest.backup.job.BackupJobList;
import org.quorate.guest.config.ConfigNotices;
import org.quorate.ha.files.HaFileNotices;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.model.config.FileNotice;
import org.quorate.notifications.config.NotificationConfig;
import org.quorate.storage.config.StorageNotices;

/**
 * {@code /cluster/quorate/notices}: the configuration lines in {@code /etc/pve} that were skipped
 * or interpreted by guessing, with file, line and reason.
 */
public final class NoticeMethods implements MethodSet {
  private final HaFiles files;

  public NoticeMethods(HaFiles files) {
    this.files = files;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/cluster/quorate/notices",
            "List the lines of the configuration files in /etc/pve that were skipped, or for"
                + " which a value was assumed.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit")
                .and(Permission.partial("notices about objects that the caller may read")),
            call ->
                all().stream()
                    .flatMap(notice -> ClusterFileView.notice(call, notice).stream())
                    .map(NoticeMethods::row)
                    .toList()));
  }

  static Map<String, Object> row(FileNotice notice) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("file", notice.file());
    if (notice.line() > 0) {
      row.put("line", notice.line());
    }
    row.put("reason", notice.reason());
    return row;
  }

  /** The notices about all files. */
  public List<FileNotice> all() {
    List<FileNotice> notices = new ArrayList<>();
    try {
      notices.addAll(CorosyncNotices.read(files.tree()));
      notices.addAll(ConfigNotices.read(files.tree(), HaFiles.DATACENTER));
      notices.addAll(ConfigNotices.read(files.tree(), ProfileFiles.QUORATE));
      notices.addAll(StorageNotices.read(files.tree()));
      notices.addAll(AccessNotices.read(files.tree()));
      notices.addAll(new HaFileNotices(files).read());
      notices.addAll(NotificationConfig.read(files.tree()).notices());
      notices.addAll(BackupJobList.notices(files.tree()));
      for (var home : files.homes().entrySet()) {
        String path = HaFiles.guestPath(home.getKey(), home.getValue());
        notices.addAll(ConfigNotices.read(files.tree(), path));
      }
    } catch (IOException unreadable) {
      throw EtcPve.unavailable(unreadable);
    }
    return notices;
  }
}
