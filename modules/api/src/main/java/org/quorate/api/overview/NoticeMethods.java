package org.quorate.api.overview;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.access.AccessNotices;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.cluster.status.EtcPve;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.guest.backup.job.BackupJobList;
import org.quorate.guest.config.VmConfig;
import org.quorate.ha.files.HaFileNotices;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.storage.StorageConfig;

/**
 * {@code /cluster/quorate/notices}: the configuration lines in {@code /etc/pve} that were skipped
 * or interpreted by guessing, with file, line and reason.
 */
public final class NoticeMethods implements MethodSet {
  private static final String COROSYNC = "corosync.conf";

  /** How {@link CorosyncConf} begins its refusals. */
  private static final Pattern COROSYNC_LINE =
      Pattern.compile("corosync\\.conf line ([0-9]{1,9}): (.*)", Pattern.DOTALL);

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

  List<FileNotice> all() {
    List<FileNotice> notices = new ArrayList<>();
    try {
      corosync(notices);
      options(notices, HaFiles.DATACENTER);
      options(notices, ProfileFiles.QUORATE);
      files
          .tree()
          .file(StorageConfig.PATH)
          .ifPresent(file -> notices.addAll(StorageConfig.parse(file).notices()));
      notices.addAll(AccessNotices.read(files.tree()));
      notices.addAll(new HaFileNotices(files).read());
      notices.addAll(BackupJobList.notices(files.tree()));
      for (var home : files.homes().entrySet()) {
        options(notices, HaFiles.guestPath(home.getKey(), home.getValue()));
      }
    } catch (IOException unreadable) {
      throw EtcPve.unavailable(unreadable);
    }
    return notices;
  }

  /** Guests' files, and others of lines {@code key: value}. */
  private void options(List<FileNotice> notices, String path) throws IOException {
    files
        .tree()
        .file(path)
        .map(file -> VmConfig.parse(file).problems())
        .ifPresent(problems -> problems.forEach(problem -> notices.add(problem.in(path))));
  }

  private void corosync(List<FileNotice> notices) throws IOException {
    FileText file = files.tree().file(COROSYNC).orElse(null);
    if (file == null) {
      return;
    }
    file.notices().forEach(notice -> notices.add(notice.in(COROSYNC)));
    try {
      CorosyncConf.parse(file.text());
    } catch (InvalidInput refused) {
      String reason = String.valueOf(refused.getMessage());
      Matcher line = COROSYNC_LINE.matcher(reason);
      notices.add(
          line.matches()
              ? new FileNotice(COROSYNC, Integer.parseInt(line.group(1)), line.group(2))
              : new FileNotice(COROSYNC, 0, reason));
    }
  }
}
