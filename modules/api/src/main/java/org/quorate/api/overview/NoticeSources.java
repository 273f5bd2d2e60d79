package org.quorate.api.overview;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.access.AccessNotices;
import org.quorate.access.ldap.SyncJobs;
import org.quorate.api.remote.plans.PlanStartOrder;
import org.quorate.backup.job.BackupJobList;
import org.quorate.cluster.acme.config.PluginFile;
import org.quorate.cluster.config.CorosyncNotices;
import org.quorate.cluster.options.OptionNotices;
import org.quorate.cluster.options.OptionStore;
import org.quorate.container.catalog.TemplateMirrors;
import org.quorate.ha.files.HaFileNotices;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.health.protection.RecoveryTargets;
import org.quorate.host.hardware.CustomCpuModels;
import org.quorate.host.hardware.MappingKind;
import org.quorate.metrics.push.MetricNotices;
import org.quorate.metrics.push.MetricServers;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.CephConfig;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.MappingFile;
import org.quorate.model.config.OptionLine;
import org.quorate.model.config.OptionLines;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.config.NotificationConfig;
import org.quorate.offsite.job.RemoteJob;
import org.quorate.preflight.forecast.GuestNotices;
import org.quorate.remote.pairing.Pairing;
import org.quorate.remote.pairing.RemoteNotices;
import org.quorate.remote.plan.PlanDefinition;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.config.StorageNotices;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;
import org.quorate.tree.Tree;
import org.quorate.tree.replication.ReplicationJob;
import org.quorate.vm.config.CpuModels;

/**
 * The configuration files in {@code /etc/pve}, each with the module that knows what has no effect
 * in it. A configuration file that is not in this table is reported as read by nothing.
 */
final class NoticeSources {
  /** The names that people give configuration files; copies such as {@code x.cfg.bak} are not. */
  private static final Pattern CONFIGURATION = Pattern.compile("[^.].*\\.(cfg|conf|cron)|config");

  /** The directories that are searched, besides those of the nodes. */
  private static final List<String> DIRECTORIES =
      List.of("", "ha/", "mapping/", "priv/", "priv/acme/", "sdn/", "virtual-guest/");

  private static final List<String> NODE_DIRECTORIES =
      List.of("", "qemu-server/", "lxc/", "openvz/");

  /** Files that only Quorate writes. */
  static final Pattern STATE =
      Pattern.compile(
          "ha/quorate-(acted|held)\\.cfg|priv/quorate-(early-disks|ldap-servers|tfa-overrides)\\.cfg");

  private static final String JOBS = "jobs.cfg";

  /** Finds the notices about one file, besides those about its encoding. */
  private interface Reader {
    List<FileNotice> notices(String path, FileText file) throws IOException;
  }

  /** Finds the notices about files that refer to each other. */
  private interface Group {
    List<FileNotice> notices() throws IOException;
  }

  /** The reader of a file that a {@link Group} covers. */
  private static final Reader IN_GROUP = (_, _) -> List.of();

  private static final StoredGuest.Fact<List<FileNotice>> OF_GUEST =
      guest -> notices(guest.path(), guest.file(), guestReader(guest.type()));

  private record Source(Pattern paths, Reader reader) {}

  private final HaFiles files;
  private final Tree tree;

  /** In the order of the notices. */
  private final List<Source> sources = new ArrayList<>();

  NoticeSources(HaFiles files) {
    this.files = files;
    this.tree = files.tree();
    add("corosync.conf", (_, _) -> CorosyncNotices.read(tree));
    add(OptionStore.DATACENTER, (_, file) -> OptionNotices.ofDatacenter(file.text()));
    add(
        ProfileFiles.QUORATE,
        (path, file) -> OptionLines.notices(path, file.text(), KnownOptions.of("ha impairments")));
    add(StorageConfig.PATH, (_, file) -> StorageNotices.of(file));
    add(
        "ceph.conf",
        (path, file) ->
            CephConfig.parse(file.text()).notices().stream()
                .map(notice -> notice.in(path))
                .toList());
    add(
        "(user|domains|priv/(shadow|token|tfa|quorate-token|quorate-revoked-tickets)).cfg",
        IN_GROUP);
    add(
        "ha/(resources|rules|groups|fence|quorate-(default|order|priorities|probes|rules|sites)).cfg",
        IN_GROUP);
    add(NotificationConfig.FILE, (_, _) -> NotificationConfig.read(tree).notices());
    add(
        NotificationConfig.PRIVATE_FILE,
        (_, file) -> NotificationConfig.read(tree).privateNotices(file.text()));
    add(JOBS, (_, file) -> jobs(SectionConfig.parse(file.text())));
    add("vzdump.cron", IN_GROUP);
    add(ReplicationJob.FILE, (_, file) -> ReplicationJob.notices(file.text()));
    add(
        RecoveryTargets.FILE,
        (_, file) -> new RecoveryTargets(SectionConfig.parse(file.text())).notices());
    add(Pairing.FILE, (_, file) -> RemoteNotices.of(file.text()));
    add(RemoteJob.FILE, (_, file) -> RemoteJob.notices(file.text()));
    add(
        PlanDefinition.FILE,
        (_, file) -> PlanDefinition.notices(file.text(), new PlanStartOrder(new HaFiles(tree))));
    add(MetricServers.FILE, (_, file) -> MetricNotices.of(file.text()));
    add(PluginFile.PATH, (_, file) -> new PluginFile(SectionConfig.parse(file.text())).notices());
    add(TemplateMirrors.FILE, (_, file) -> TemplateMirrors.notices(file.text()));
    add(CustomCpuModels.FILE, (path, file) -> CpuModels.parse(file.text()).notices(path));
    for (MappingKind kind : MappingKind.values()) {
      add(
          String.join("|", MappingFile.paths(kind.word())),
          (path, _) ->
              MappingFile.notices(kind.word(), path, other -> tree.read(other).orElse("")));
    }
    add(
        "nodes/[^/]+/config",
        (path, file) -> OptionLines.notices(path, file.text(), OptionNotices.NODE));
    for (GuestType type : GuestType.values()) {
      add("nodes/[^/]+/" + type.directory() + "/[1-9][0-9]{2,8}.conf", guestReader(type));
    }
  }

  /**
   * @param paths a regular expression, in which a dot stands for itself
   */
  private void add(String paths, Reader reader) {
    sources.add(new Source(Pattern.compile(paths.replace(".", "\\.")), reader));
  }

  private static List<FileNotice> jobs(SectionConfig jobs) {
    List<FileNotice> notices = new ArrayList<>(jobs.notices(JOBS, "vzdump", SyncJobs.TYPE));
    notices.addAll(SyncJobs.notices(JOBS, jobs));
    return notices;
  }

  /**
   * The notices about all files. An unreadable file is one of them.
   *
   * @throws IOException if /etc/pve is not available
   */
  List<FileNotice> read() throws IOException {
    Set<FileNotice> notices = new LinkedHashSet<>();
    List<String> paths = paths(notices);
    StoredGuests guests = storedGuests();
    for (String path : paths) {
      Optional<StoredGuest> guest = guests.at(path);
      collect(notices, path, () -> guest.isPresent() ? guest.get().get(OF_GUEST) : ofFile(path));
    }
    collect(notices, "user.cfg", () -> AccessNotices.read(tree));
    collect(notices, "ha", new HaFileNotices(files)::read);

    collect(notices, JOBS, () -> BackupJobList.notices(tree));
    Map<String, Integer> ranks = new HashMap<>();
    return notices.stream()
        .sorted(
            Comparator.comparing(
                    (FileNotice notice) -> ranks.computeIfAbsent(notice.file(), this::rank))
                .thenComparing(FileNotice::file)
                .thenComparing(FileNotice::line))
        .toList();
  }

  private StoredGuests storedGuests() {
    try {
      return tree.guests();
    } catch (IOException | InvalidInput unreadable) {
      return StoredGuests.NONE; // reading each file tells which one it is
    }
  }

  private void collect(Set<FileNotice> notices, String path, Group group) throws IOException {
    try {
      notices.addAll(group.notices());
    } catch (IOException | InvalidInput unreadable) {
      var available = tree.list("");
      notices.add(
          new FileNotice(
              path,
              0,
              Message.of(
                  "notice.unchecked",
                  "cannot be checked: {cause}",
                  ErrorText.message(unreadable))));
    }
  }

  private List<String> paths(Set<FileNotice> notices) throws IOException {
    List<String> directories = new ArrayList<>(DIRECTORIES);
    for (String name : tree.list("nodes")) {
      if (NodeName.of(name).isPresent()) {
        NODE_DIRECTORIES.forEach(below -> directories.add("nodes/" + name + "/" + below));
      } else {
        notices.add(
            new FileNotice(
                "nodes/" + name,
                0,
                Message.of(
                    "notice.not-a-node",
                    "this is not a node's name, so the guests in it are ignored: move it out of /etc/pve")));
      }
    }
    List<String> paths = new ArrayList<>();
    for (String directory : directories) {
      collect(
          notices,
          directory,
          () -> {
            tree.list(directory).stream()
                .filter(CONFIGURATION.asMatchPredicate())
                .map(name -> directory + name)
                .filter(STATE.asMatchPredicate().negate())
                .forEach(paths::add);
            return List.of();
          });
    }
    return paths;
  }

  private int rank(String path) {
    int rank = 0;
    while (rank < sources.size() && !sources.get(rank).paths().matcher(path).matches()) {
      rank++;
    }
    return rank;
  }

  private List<FileNotice> ofFile(String path) throws IOException {
    FileText file = tree.file(path).orElse(null);
    int rank = rank(path);
    if (file == null
        || (rank == sources.size() && file.text().lines().allMatch(OptionLine::isComment))) {
      return List.of();
    } else if (rank == sources.size()) {
      return List.of(
          new FileNotice(
              path,
              0,
              Message.of("notice.unread", "this file has no effect: {reason}", whyUnread(path))));
    }
    return notices(path, file, sources.get(rank).reader());
  }

  private static Reader guestReader(GuestType type) {
    return (path, file) -> GuestNotices.of(type, path, file);
  }

  private static List<FileNotice> notices(String path, FileText file, Reader reader)
      throws IOException {
    List<FileNotice> notices = new ArrayList<>();
    file.notices().forEach(notice -> notices.add(notice.in(path)));
    notices.addAll(reader.notices(path, file));
    return List.copyOf(notices);
  }

  private static Message whyUnread(String path) {
    if (path.startsWith("sdn/")) {
      return Message.of(
          "notice.unread.sdn", "Quorate has no SDN. Define the bridges in /etc/network/interfaces");

    } else if (path.equals("vzdump.conf")) {
      return Message.of(
          "notice.unread.vzdump",
          "the backup defaults are read from /etc/vzdump.conf on each node");
    }
    return Message.of(
        "notice.unread.unknown", "Quorate reads no file of this name. Rename or remove it");
  }
}
