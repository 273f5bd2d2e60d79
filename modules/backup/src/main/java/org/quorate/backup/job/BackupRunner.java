package org.quorate.backup.job;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.backup.BackupOptions;
import org.quorate.datastore.BootTest;
import org.quorate.guest.GuestDriver;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Plural;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFile;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Backs up guests of this node sequentially, and prunes old backups. */
public final class BackupRunner {
  /** Writes the backup archive of one guest of the driver's type. */
  @FunctionalInterface
  public interface Archiver {
    VolumeId take(VmId vmid, BackupOptions options, LocalDateTime time, Progress progress)
        throws IOException, InterruptedException;

    /** Whether it copies files, so that {@link BackupOptions#files} applies. */
    default boolean copiesFiles() {
      return false;
    }
  }

  /** Writes a backup of the cluster configuration to a datastore. */
  @FunctionalInterface
  public interface ConfigurationArchiver {
    VolumeId take(StorageId storage, Progress progress) throws IOException, InterruptedException;
  }

  /** The nodes that are known to be able to write to a shared datastore. */
  public interface DatastoreWriters {
    List<NodeName> of(StorageId datastore) throws IOException;
  }

  /** The guests of one type, and what archives them. */
  public record Source(GuestDriver driver, Archiver archiver, Optional<BootTester> tester) {
    public Source(GuestDriver driver, Archiver archiver) {
      this(driver, archiver, Optional.empty());
    }
  }

  /** Runs and records the boot test of a new backup. */
  @FunctionalInterface
  public interface BootTester {
    BootTest run(VolumeId backup, Progress log) throws IOException, InterruptedException;
  }

  /** Reports which guests are managed by HA. */
  @FunctionalInterface
  public interface Steered {
    boolean isSteered(VmId vmid) throws IOException;
  }

  private final List<Source> sources;
  private final Storages storages;
  private final Journal journal;
  private final NodeName node;
  private final Steered ha;
  private final Function<String, List<VmId>> pools;
  private final Supplier<String> cluster;
  private final InstantSource clock;
  private final BackupDefaults.Source defaults;
  private final BackupReport.Listener listener;
  private final BackupQueue queue = new BackupQueue();

  /** Set once by {@link #leaveOut}. */
  private volatile Copies copies = Set::of;

  /** The guests that a backup leaves out unless it names them. */
  @FunctionalInterface
  public interface Copies {
    Set<VmId> get() throws IOException;
  }

  /** Set once, by {@link #withConfiguration}. */
  private volatile Optional<ConfigurationArchiver> configuration = Optional.empty();

  /** Replaced once, by {@link #withConfiguration}. */
  private volatile DatastoreWriters writers = _ -> List.of();

  /** For a node without vzdump.conf. */
  public BackupRunner(
      GuestDriver driver,
      Archiver archiver,
      Storages storages,
      Journal journal,
      NodeName node,
      Steered ha,
      Function<String, List<VmId>> pools,
      Supplier<String> cluster,
      InstantSource clock) {
    this(
        List.of(new Source(driver, archiver)),
        storages,
        journal,
        node,
        ha,
        pools,
        cluster,
        clock,
        () -> BackupDefaults.NONE,
        (_, _) -> {});
  }

  /**
   * @param ha restarts guests that were shut down
   * @param pools the guests of a pool
   * @param cluster the cluster's name
   */
  public BackupRunner(
      List<Source> sources,
      Storages storages,
      Journal journal,
      NodeName node,
      Steered ha,
      Function<String, List<VmId>> pools,
      Supplier<String> cluster,
      InstantSource clock,
      BackupDefaults.Source defaults,
      BackupReport.Listener listener) {
    this.listener = listener;
    this.defaults = defaults;
    this.sources = List.copyOf(sources);
    this.storages = storages;
    this.journal = journal;
    this.node = node;
    this.ha = ha;
    this.pools = pools;
    this.cluster = cluster;
    this.clock = clock;
  }

  /**
   * Supplies the option {@code cluster-config}, whose backups fail without it.
   *
   * @param known lets the nodes pass over one that cannot write a job's configuration backup
   */
  public void withConfiguration(ConfigurationArchiver archiver, DatastoreWriters known) {
    configuration = Optional.of(archiver);
    writers = known;
  }

  /** Whether the request includes the cluster configuration. */
  public boolean savesConfiguration(BackupRequest request) throws IOException {
    return request.savesConfiguration(storages.config());
  }

  /**
   * Whether this node saves the configuration if these nodes run the job: each does to a local
   * datastore, and to a shared one the first that can write to it. If none can, the first tries, so
   * that its error says why.
   */
  boolean isConfigurationNode(BackupRequest request, Set<NodeName> running) throws IOException {
    StorageDefinition target = storages.config().storage(request.storage()).orElse(null);
    if (target == null) {
      return true; // the run reports it
    }
    Predicate<NodeName> allowed = one -> target.nodes().isEmpty() || target.nodes().contains(one);
    if (!allowed.test(node) || !target.shared()) {
      return allowed.test(node);
    }
    List<NodeName> able = writers.of(target.id()).stream().filter(running::contains).toList();
    return (able.isEmpty()
            ? Stream.concat(running.stream(), Stream.of(node)).filter(allowed)
            : able.stream())
        .min(Comparator.naturalOrder())
        .equals(Optional.of(node));
  }

  /** This node's defaults. */
  public BackupDefaults defaults() throws IOException {
    return defaults.read();
  }

  /**
   * Checks the target before a task is started, unless a hook script may still provide it.
   *
   * @throws InvalidInput if it cannot store backups
   */
  public void requireTarget(BackupRequest request) throws IOException {
    if (request.script().isEmpty()) {
      var usable = request.open(storages);
    }
  }

  public void leaveOut(Copies guests) {
    copies = guests;
  }

  /** Those guests that are on this node now. */
  public List<VmId> here(BackupRequest request) throws IOException {
    List<VmId> all = new ArrayList<>();
    for (Source source : sources) {
      all.addAll(source.driver().local());
    }
    return selected(request, all);
  }

  /** Those of the guests that the request selects, in ascending order. */
  List<VmId> selected(BackupRequest request, Collection<VmId> guests) throws IOException {
    List<VmId> all = new ArrayList<>(request.datastore().withoutGuests() ? List.of() : guests);
    all.sort(Comparator.naturalOrder());
    if (!request.guests().isEmpty()) {
      all.retainAll(request.guests());
    } else {
      all.removeAll(copies.get());
      if (!request.pool().isEmpty()) {
        all.retainAll(pools.apply(request.pool()));
      }
    }
    all.removeAll(request.exclude());
    return all;
  }

  /** That of the guest's type, on whichever node it is; the first one if it does not exist. */
  private Source source(VmId vmid) {
    for (Source source : sources) {
      try {
        if (source.driver().local().contains(vmid)) {
          return source;
        }
      } catch (IOException unreadable) {
        // The guest's backup fails with the reason.
      }
    }
    for (Source source : sources) {
      try {
        if (source.driver().exists(vmid)) {
          return source;
        }
      } catch (IOException unreadable) { // Any driver can tell where the guest is.
      }
    }
    return sources.getFirst();
  }

  /**
   * The guests that a request asks for, wherever they are. {@code all} means those of this node.
   * Copies of another cluster's guests are among them only by name.
   */
  public List<VmId> asked(BackupRequest request) throws IOException {
    if (!request.guests().isEmpty()) {
      return request.guests();
    }
    return request.pool().isEmpty()
        ? here(request)
        : selected(request, pools.apply(request.pool()));
  }

  /** Whether another node has one of the guests. */
  public boolean anyElsewhere(List<VmId> guests) throws IOException {
    for (VmId vmid : guests) {
      if (sources
          .getFirst()
          .driver()
          .owner(vmid)
          .filter(owner -> !owner.equals(node))
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Why a run on this node omits a guest that its request names. */
  public Message whyOmitted(VmId vmid) throws IOException {
    return whyOmitted(vmid, source(vmid).driver().owner(vmid));
  }

  private Message whyOmitted(VmId vmid, Optional<NodeName> owner) throws IOException {
    String guest = source(vmid).driver().type().label(vmid);
    if (owner.isEmpty()) {
      return Message.of("backup.guest-missing", "{guest} does not exist", guest);
    }
    return owner.get().equals(node)
        ? Message.of("backup.guest-excluded", "{guest} is excluded by --node or --exclude", guest)
        : Message.of(
            "backup.guest-elsewhere",
            "skipping guest {vmid}: it is on node '{node}', run vzdump there",
            vmid,
            owner.get());
  }

  /** Which backups the caller of a run may remove. */
  @FunctionalInterface
  public interface Prunable {
    boolean test(StoredFile backup) throws IOException;
  }

  /**
   * Backs up all guests, continuing after a failure.
   *
   * @throws IOException if any backup failed
   */
  public void run(BackupRequest request, List<VmId> chosen, Prunable prunable, Progress log)
      throws IOException, InterruptedException {
    run(request, chosen, prunable, BackupPeers.NONE, Map.of(), List.of(), log);
  }

  /**
   * As {@link #run(BackupRequest, List, Prunable, Progress)}, and follows guests to other nodes.
   *
   * @param options those of the call
   * @param skipped why other guests that the call selects are left out
   */
  public void run(
      BackupRequest request,
      List<VmId> chosen,
      Prunable prunable,
      BackupPeers peers,
      Map<String, String> options,
      List<Message> skipped,
      Progress log)
      throws IOException, InterruptedException {
    try (BackupQueue.Place place = queue.joinManually(request.targetName())) {
      run(
          request,
          chosen,
          prunable,
          place,
          new BackupRounds.Following(peers, options, GuestClaims.NONE, skipped),
          log);
    }
  }

  BackupQueue queue() {
    return queue;
  }

  /**
   * Stops this node's running and waiting backups, and waits up to {@code lockwait} for their end.
   */
  public void stopAll(Map<String, String> options, Progress log)
      throws IOException, InterruptedException {
    Duration limit = BackupRequest.lockWait(defaults().under(options));
    List<String> left = queue.stopAll(limit.plus(BackupQueue.STOP_GRACE), log);
    if (!left.isEmpty()) {
      throw new Refused(
          Message.of(
              "backup.stop-timeout",
              "{tasks} did not stop within {minutes} min (lockwait): check the storages with 'pvesm status'",
              left,
              limit.toMinutes()));
    }
    log.line("INFO: no backup is running");
  }

  void run(
      BackupRequest request,
      List<VmId> chosen,
      Prunable prunable,
      BackupQueue.Place place,
      BackupRounds.Following following,
      Progress log)
      throws IOException, InterruptedException {
    BackupReport.Recorder report = new BackupReport.Recorder(log, clock);
    request.warnings().forEach(report::warn);
    following.skipped().forEach(why -> report.warn(why.text()));

    Map<VmId, Source> guests = new LinkedHashMap<>();
    chosen.forEach(vmid -> guests.put(vmid, source(vmid)));
    BackupRounds rounds =
        new BackupRounds(
            new GuestBackup.Run(
                request, storages, journal, node, cluster, ha, prunable, clock, report),
            guests,
            place,
            following,
            configuration);
    try {
      logIgnored(request, chosen, report);
      place.attach();
      if (request.stopOthers()) {
        place.stopEarlier(report);
      }
      rounds.run();
    } catch (IOException | InvalidInput | Refused reason) {
      report.aborted(ErrorText.message(reason), rounds.reported());
      throw reason;
    } finally {
      place.close();
      BackupReport result = report.end(request.recipients(), rounds.reported());
      if (!result.guests().isEmpty()
          || result.failed()
          || rounds.savedConfiguration()
          || !following.skipped().isEmpty()) {
        listener.finished(result.of(following), log);
      }
    }
    if (report.failures() > 0) {
      throw new ExplainedIOException(
          Message.of(
              "backup.job.errors",
              "job errors: {failed} of {count} {count|guest|guests} failed",
              report.failures(),
              chosen.size()));
    }
    log.line(
        following.skipped().isEmpty()
            ? VzdumpLines.JOB_SUCCEEDED
            : "INFO: Backup job finished, but skipped "
                + Plural.of(following.skipped().size(), "guest"));
  }

  private void logIgnored(BackupRequest request, List<VmId> chosen, Progress log)
      throws IOException {
    StorageConfig config = storages.config();
    boolean usesTmpdir = request.targetDatastore(config).isPresent();
    String tmpdir = IgnoredOption.of("tmpdir").text();
    remarks(request, chosen).stream()
        .filter(remark -> !(usesTmpdir && remark.endsWith(tmpdir)))
        .forEach(remark -> log.line("INFO: " + remark));
    for (IgnoredOption option : request.ignoredByTarget(config)) {
      if (option.important()) {
        log.warn(option.text());
      } else {
        log.line("INFO: " + option.text());
      }
    }
  }

  /** An option may have an effect on one type of guest only, so a run of both says on which. */
  private List<String> remarks(BackupRequest request, List<VmId> chosen) {
    long files = chosen.stream().filter(vmid -> source(vmid).archiver().copiesFiles()).count();
    if (files == 0) {
      return request.remarks();
    }
    if (files == chosen.size()) {
      return request.fileRemarks();
    }
    List<String> both = new ArrayList<>();
    for (String remark : request.remarks()) {
      both.add(request.fileRemarks().contains(remark) ? remark : "for VMs, " + remark);
    }
    request.fileRemarks().stream()
        .filter(remark -> !request.remarks().contains(remark))
        .forEach(remark -> both.add("for containers, " + remark));
    return both;
  }

  /** Reports a job that failed before its first guest. */
  void reportFailure(BackupRecipients recipients, Message reason, Progress log) {
    listener.finished(new BackupReport(recipients, List.of(), reason, List.of()), log);
  }

  /** Reports the results of a run that the previous daemon did not end. */
  void reportInterrupted(
      BackupRecipients recipients, List<BackupReport.GuestResult> results, long due) {
    listener.finished(
        new BackupReport(recipients, results, BackupReport.RESTARTED, List.of(), due),
        Progress.SILENT);
  }
}
