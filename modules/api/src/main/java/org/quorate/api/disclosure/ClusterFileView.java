package org.quorate.api.disclosure;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.api.Call;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.OptionLine;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * What a caller is shown of a file of /etc/pve in its history, the node report and notices: no more
 * than the method that reads the same object shows. Files that are not listed here, such as keys,
 * are for root@pam only.
 */
public final class ClusterFileView {
  private static final String STORAGES = "storage.cfg";
  private static final String DATACENTER = "datacenter.cfg";
  private static final Pattern GUEST =
      Pattern.compile("nodes/[^/]+/qemu-server/([1-9][0-9]*)\\.conf");

  /** Files without credentials, all of whose settings are shown with Sys.Audit on /. */
  private static final Pattern PLAIN =
      Pattern.compile(
          "corosync\\.conf|quorate\\.cfg|ha/manager_status"
              + "|ha/(resources|rules|groups|quorate-(default|order|priorities|probes|rules|sites))\\.cfg");

  /** Those of {@link #PLAIN} that hold probe URLs. */
  private static final Pattern PROBES = Pattern.compile("ha/quorate-(order|probes)\\.cfg");

  /** Files of which Sys.Audit on / shows only a part. */
  private static final Pattern PARTLY_SHOWN =
      Pattern.compile(
          "(datacenter|jobs|replication|status|ha/fence)\\.cfg|ceph\\.conf|vzdump\\.cron"
              + "|nodes/[^/]+/config");

  private ClusterFileView() {}

  public static boolean isGuest(String path) {
    return GUEST.matcher(path).matches();
  }

  /**
   * Whether the caller may learn when, by whom and to what size the file was changed.
   *
   * @param path below /etc/pve, without links
   */
  public static boolean mayAudit(Call call, String path) {
    if (call.isRoot()) {
      return true;
    }
    Matcher guest = GUEST.matcher(path);
    if (guest.matches()) {
      return call.may("/vms/" + guest.group(1), "VM.Audit");
    }
    return switch (path) {
      case STORAGES -> call.may("/storage", "Datastore.Audit", "Datastore.Allocate");
      case "user.cfg" -> call.may("/access", "Sys.Audit");
      case "domains.cfg" -> call.may("/access/realm", "Sys.Audit", "Realm.Allocate");
      default ->
          (PLAIN.matcher(path).matches() || PARTLY_SHOWN.matcher(path).matches())
              && call.may("/", "Sys.Audit");
    };
  }

  /**
   * The function from the file's text to what the caller is shown; empty if that is nothing. The
   * passwords in storage.cfg and datacenter.cfg are masked for root@pam too.
   */
  public static Optional<UnaryOperator<String>> content(Call call, String path) {
    if (!mayAudit(call, path)) {
      return Optional.empty();
    }
    if (isGuest(path)) {
      return Optional.of(text -> GuestView.text(call, text));
    }
    if (PROBES.matcher(path).matches() && !call.isRoot()) {
      return Optional.of(text -> ProbeView.text(call, withoutComments(text)));
    }
    if (PLAIN.matcher(path).matches()) {
      return Optional.of(text -> call.isRoot() ? text : withoutComments(text));
    }
    return switch (path) {
      case STORAGES -> Optional.of(text -> storages(call, text));
      case DATACENTER -> Optional.of(text -> datacenter(call, text));
      default -> Optional.empty();
    };
  }

  /** A notice's reason may quote the line, so it is shown only for files without credentials. */
  public static Optional<FileNotice> notice(Call call, FileNotice notice) {
    if (!mayAudit(call, notice.file())) {
      return Optional.empty();
    }
    if (call.isRoot() || PLAIN.matcher(notice.file()).matches()) {
      return Optional.of(notice);
    }
    return Optional.of(
        new FileNotice(
            notice.file(),
            notice.line(),
            Message.of(
                "file.notice-hidden",
                "this line was skipped, or a value was assumed for it; run 'pvesh get /cluster/quorate/notices' as root for the reason")));
  }

  /** Whether the caller may see that a storage exists, and its definition. */
  public static boolean mayAuditStorage(Call call, String storage) {
    return call.may("/storage/" + storage, "Datastore.Audit", "Datastore.AllocateSpace");
  }

  private static String storages(Call call, String text) {
    StringBuilder shown = new StringBuilder();
    for (Section storage : SectionConfig.parse(text).sections()) {
      if (mayAuditStorage(call, storage.id())) {
        shown.append(storage.type()).append(": ").append(storage.id()).append('\n');
        OptionView.STORAGE
            .shown(call, storage.properties())
            .forEach((key, value) -> shown.append('\t').append(key + " " + value).append('\n'));
        shown.append('\n');
      }
    }
    return shown.toString();
  }

  private static String datacenter(Call call, String text) {
    Map<String, String> options = new LinkedHashMap<>();
    text.lines()
        .flatMap(line -> OptionLine.read(line).stream())
        .forEach(option -> options.putIfAbsent(option.key(), option.value()));
    StringBuilder shown = new StringBuilder();
    OptionView.DATACENTER
        .shown(call, options)
        .forEach((key, value) -> shown.append(key).append(": ").append(value).append('\n'));
    return shown.toString();
  }

  private static String withoutComments(String text) {
    return text.replaceAll("(?md)^[ \\t]*#.*\\n?", "");
  }
}
