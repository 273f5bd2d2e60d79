package org.quorate.guest.backup.job;

import java.io.IOException;
import java.nio.file.Files;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.guest.BackupOptions;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.StartOptions;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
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

  /** The guests of one type, and what archives them. */
  public record Source(GuestDriver driver, Archiver archiver) {}

  /** Reports which guests are managed by HA. */
  @FunctionalInterface
  public interface Steered {
    boolean isSteered(VmId vmid) throws IOException;
  }

  private final List<Source> sources;
  private final Storages storages;
  private final NodeName node;
  private final Steered ha;
  private final Function<String, List<VmId>> pools;
  private final Supplier<String> cluster;
  private final InstantSource clock;
  private final BackupDefaults.Source defaults;
  private final BackupReport.Listener listener;

  /** For a node without vzdump.conf. */
  public BackupRunner(
      GuestDriver driver,
      Archiver archiver,
      Storages storages,
      NodeName node,
      Steered ha,
      Function<String, List<VmId>> pools,
      Supplier<String> cluster,
      InstantSource clock) {
    this(
        List.of(new Source(driver, archiver)),
        storages,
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
    this.node = node;
    this.ha = ha;
    this.pools = pools;
    this.cluster = cluster;
    this.clock = clock;
  }

  /** This node's defaults. */
  public BackupDefaults defaults() throws IOException {
    return defaults.read();
  }

  /**
   * The target storage, activated on this node.
   *
   * @throws InvalidInput if it cannot store backups
   */
  public DirectoryFiles target(BackupRequest request) throws IOException {
    return storages.files(request.target(storages.config()).id());
  }

  /** Those guests that are on this node now. */
  public List<VmId> here(BackupRequest request) throws IOException {
    List<VmId> all = new ArrayList<>();
    for (Source source : sources) {
      all.addAll(source.driver().local());
    }
    all.sort(Comparator.naturalOrder());
    if (!request.guests().isEmpty()) {
      all.retainAll(request.guests());
    } else if (!request.pool().isEmpty()) {
      all.retainAll(pools.apply(request.pool()));
    }
    all.removeAll(request.exclude());
    return all;
  }

  /** The first source for a guest that is not here, whose driver then says where it is. */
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
    return sources.getFirst();
  }

  /** Why a run on this node omits a guest that its request names. */
  public String whyOmitted(VmId vmid) throws IOException {
    GuestDriver driver = source(vmid).driver();
    String guest = driver.type().label(vmid);
    Optional<NodeName> owner = driver.owner(vmid);
    if (owner.isEmpty()) {
      return guest + " does not exist";
    }
    return owner.get().equals(node)
        ? guest + " is excluded by --node or --exclude"
        : guest + " is on node '" + owner.get() + "': run vzdump there";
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
    BackupReport.Recorder report = new BackupReport.Recorder(log, clock);
    request.warnings().forEach(report::warn);
    remarks(request, chosen).forEach(remark -> report.line("INFO: " + remark));
    try {
      for (VmId vmid : chosen) {
        backUp(request, vmid, prunable, report);
      }
    } finally {
      if (!chosen.isEmpty()) {
        listener.finished(report.end(request.recipients(), chosen), log);
      }
    }
    if (report.failures() > 0) {
      throw new IOException(
          "job errors: %d of %d %s failed"
              .formatted(
                  report.failures(), chosen.size(), chosen.size() == 1 ? "guest" : "guests"));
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

  private void backUp(
      BackupRequest request, VmId vmid, Prunable prunable, BackupReport.Recorder report)
      throws InterruptedException {
    report.begin();
    Source source = source(vmid);
    GuestDriver driver = source.driver();
    VzdumpLines.started(vmid, driver.type(), clock.instant()).forEach(report::line);
    String name = "";
    try {
      name = name(driver, vmid).orElse("");
      VolumeId made = save(source, request, vmid, prunable, report);
      long bytes = size(made);
      VzdumpLines.finished(vmid, bytes, report.seconds(), clock.instant()).forEach(report::line);
      report.succeeded(vmid, name, made.toString(), bytes);
    } catch (IOException | InvalidInput | Refused reason) {
      VzdumpLines.failed(vmid, String.valueOf(reason.getMessage()), clock.instant())
          .forEach(report::line);
      report.failed(vmid, name, String.valueOf(reason.getMessage()));
    }
  }

  /** Only for the report: 0 if it cannot be read. */
  private long size(VolumeId archive) {
    try {
      return Files.size(storages.path(archive));
    } catch (IOException | InvalidInput unknown) {
      return 0;
    }
  }

  /** Reports a job that failed before its first guest. */
  void reportFailure(BackupRecipients recipients, String reason, Progress log) {
    listener.finished(new BackupReport(recipients, List.of(), reason, List.of()), log);
  }

  private VolumeId save(
      Source source, BackupRequest request, VmId vmid, Prunable prunable, Progress log)
      throws IOException, InterruptedException {
    GuestDriver driver = source.driver();
    Progress progress = new VzdumpProgress(log);
    DirectoryFiles files = target(request); // checked before a guest is shut down
    boolean down = request.stopped() && driver.running(vmid);
    if (down && ha.isSteered(vmid)) {
      log.warn(driver.type().label(vmid) + " is managed by HA and is backed up without a shutdown");
      down = false;
    }
    if (down) {
      driver.shutdown(vmid, request.stopWait(), false, false, progress);
    }
    try {
      LocalDateTime now = LocalDateTime.ofInstant(clock.instant(), ZoneId.systemDefault());
      BackupOptions how =
          new BackupOptions(
              request.storage(),
              request.compression(),
              request.bytesPerSecond(),
              request.files(),
              request.format());
      VolumeId made = source.archiver().take(vmid, how, now.withNano(0), progress);
      files.note(made, request.notes(names(driver, vmid)));
      if (request.kept()) {
        files.keep(made, true);
      }
      if (request.prune()) {
        prune(
            request,
            backups(driver, files, vmid, prunable),
            files,
            BackupName.parse(made.name()).orElseThrow().time(),
            log);
      }
      return made;
    } finally {
      if (down) {
        driver.start(vmid, StartOptions.DEFAULT, progress);
      }
    }
  }

  /** A guest has one of the two options. */
  private static Optional<String> name(GuestDriver driver, VmId vmid) throws IOException {
    Optional<String> name = driver.option(vmid, "name");
    return name.isPresent() ? name : driver.option(vmid, "hostname");
  }

  private Map<String, String> names(GuestDriver driver, VmId vmid) throws IOException {
    return Map.of(
        "vmid",
        vmid.toString(),
        "guestname",
        name(driver, vmid).orElse(driver.type().label(vmid)),
        "node",
        node.value(),
        "cluster",
        cluster.get());
  }

  private List<StoredFile> backups(
      GuestDriver driver, DirectoryFiles files, VmId vmid, Prunable prunable) throws IOException {
    List<StoredFile> own = new ArrayList<>();
    for (StoredFile file : files.list(Content.BACKUP)) {
      boolean named =
          BackupName.parse(file.id().name())
              .filter(
                  name -> name.type().equals(driver.type().apiName()) && name.vmid().equals(vmid))
              .isPresent();
      if (named && prunable.test(file)) {
        own.add(file);
      }
    }
    return own;
  }

  private void prune(
      BackupRequest request,
      List<StoredFile> own,
      DirectoryFiles files,
      LocalDateTime made,
      Progress log)
      throws IOException {
    Retention retention =
        request
            .retention()
            .or(() -> rules(request).map(Retention::parse))
            .orElseGet(() -> new Retention(Map.of()));

    for (Map.Entry<StoredFile, String> mark : retention.marks(own, made).entrySet()) {
      if (mark.getValue().equals("remove")) {
        files.delete(mark.getKey().id());
        log.line("INFO: removed backup '" + mark.getKey().id() + "'");
      } else if (BackupName.parse(mark.getKey().id().name()).orElseThrow().time().isAfter(made)) {
        log.line("INFO: '" + mark.getKey().id() + "' is dated in the future and is not pruned");
      }
    }
  }

  private Optional<String> rules(BackupRequest request) {
    try {
      return storages.definition(request.storage()).option("prune-backups");
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
