package org.quorate.offsite.job;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.migration.replication.job.ReplicationConfig;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.offsite.source.RemoteSyncSource;
import org.quorate.offsite.visit.Visit;
import org.quorate.tree.SectionFile;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.Remotes;
import org.quorate.tree.replication.ReplicationJob;

/** Reads and edits the jobs of {@code remote-replication.cfg}. */
public record RemoteJobConfig(RemoteCoverage coverage, Remotes remotes, RemoteSyncSource source) {
  /** For the way back of a guest that has had no job. */
  private static final String REVERSE_SCHEDULE = "*/1";

  private SectionFile file() {
    return coverage.file();
  }

  public List<RemoteJobRow> list() throws IOException {
    String digest = file().digest();
    return file().read().sections().stream().map(job -> RemoteJobRow.of(job, digest)).toList();
  }

  public RemoteJobRow get(String id) throws IOException {
    return RemoteJobRow.of(job(file().read(), id), file().digest());
  }

  /**
   * Creates a job, and returns its ID.
   *
   * @param id empty to derive it from the remote and the first guest or the pool
   */
  public String create(Optional<String> id, Map<String, String> options) throws IOException {
    Section job = changed(Section.of(RemoteJob.TYPE, id.orElse("new")), options, List.of());
    if (job.get(RemoteJob.GUESTS).isPresent() == job.get(RemoteJob.POOL).isPresent()) {
      throw new InvalidInput(Message.of("remote.job.no-guests", "give either guests or a pool"));
    }
    RemoteJob read = RemoteJob.of(job);
    String name =
        id.orElseGet(() ->
            read.remote()
                + "-"
                + read.pool()
                    .map(pool -> pool.replace('/', '.'))
                    .orElseGet(() -> read.guests().getFirst().toString()));
    Section named = changed(Section.of(RemoteJob.TYPE, name), options, List.of());
    var paired = remotes.api(read.remote());
    requireReplicable(read, List.of(), Optional.empty());
    file()
        .edit(
            Optional.empty(),
            config -> {
              requireAlone(config.without(name), RemoteJob.of(named));
              if (config.section(name).isPresent()) {
                throw new Refused(
                    Message.of(
                        "remote.job.exists",
                        "remote replication job '{id}' already exists: change it, or choose another ID with --job",
                        name));
              }
              return config.with(named);
            });
    return name;
  }

  /**
   * Sets and removes options of a job.
   *
   * @param digest the expected digest of the file; empty to skip the check
   */
  public void update(
      String id, Map<String, String> options, List<String> removed, Optional<String> digest)
      throws IOException {
    Section before = job(file().read(), id);
    Optional<RemoteJob> valid = RemoteJob.in(SectionConfig.empty().with(before)).stream().findAny();
    requireReplicable(
        RemoteJob.of(changed(before, options, removed)),
        valid.map(RemoteJob::guests).orElse(List.of()),
        before.get(RemoteJob.POOL));
    file()
        .edit(
            digest,
            config -> {
              Section job = changed(job(config, id), options, removed);
              if (Stream.concat(options.keySet().stream(), removed.stream())
                  .anyMatch(key -> !key.matches("disable|comment"))) {
                job = job.without(RemoteJob.REVERSE);
              }
              requireAlone(config.without(id), RemoteJob.of(job));
              return config.with(job);
            });
  }

  /** The replicas and their recovery points stay, because only the other cluster removes them. */
  public void delete(String id) {
    file().edit(Optional.empty(), config -> config.without(job(config, id).id()));
  }

  /** As {@link RemoteSyncs#protect}. */
  public void protect(VmId guest, RemoteName remote) throws IOException {
    Map<String, String> options = reverseSettings(guest);
    Optional<RemoteJob> present = coverage.jobOf(guest);
    if (present.isEmpty()) {
      String id = remote + "-" + guest;
      boolean taken = file().read().section(id).isPresent();
      options.put(RemoteJob.REMOTE, remote.value());
      options.put(RemoteJob.GUESTS, guest.toString());
      var created = create(Optional.of(taken ? id + "-" + ReplicaCatalogs.random() : id), options);
    } else if (job(file().read(), present.get().id()).flag(RemoteJob.REVERSE, false)) {
      file()
          .edit(
              Optional.empty(),
              config ->
                  config.with(
                      changed(
                          job(config, present.get().id()).without(RemoteJob.RATE),
                          options,
                          List.of())));
    }
  }

  /** Those of the job that has brought the guest, as far as this cluster can read them. */
  private Map<String, String> reverseSettings(VmId guest) throws IOException {
    Map<String, String> options =
        new TreeMap<>(Map.of(RemoteJob.SCHEDULE, REVERSE_SCHEDULE, RemoteJob.REVERSE, "1"));
    Optional<GuestOwnership.Claim> claim = coverage.ownership().of(guest);
    Optional<Visit> visit =
        claim.isPresent()
            ? Visit.read(file().tree().root(), guest, claim.get().identity())
            : Optional.empty();
    try {
      if (visit.isPresent() && !visit.get().rate().isEmpty()) {
        var valid = ReplicationJob.bytes(visit.get().rate());
        options.put(RemoteJob.RATE, visit.get().rate());
      }
      if (visit.isPresent() && !visit.get().schedule().isEmpty()) {
        options.put(RemoteJob.SCHEDULE, CalendarEvent.parse(visit.get().schedule()).toString());
      }
    } catch (InvalidInput unreadable) {
      // The guest needs a job all the same.
    }
    return options;
  }

  /** The jobs that need a remote. */
  public List<Message> using(RemoteName remote) throws IOException {
    return RemoteJob.in(file().read()).stream()
        .filter(job -> job.remote().equals(remote))
        .map(job -> Message.of("remote.job.use", "replication job '{id}'", job.id()))
        .toList();
  }

  /** Setting the guests removes the pool, and the reverse. */
  private static Section changed(Section job, Map<String, String> options, List<String> removed) {
    Section rest =
        options.containsKey(RemoteJob.GUESTS) || options.containsKey(RemoteJob.POOL)
            ? job.without(RemoteJob.GUESTS).without(RemoteJob.POOL)
            : job;
    return ReplicationConfig.changed(rest, new TreeMap<>(options), removed);
  }

  /** Checks what is new in the job; a pool's members change, so each run checks them again. */
  private void requireReplicable(RemoteJob job, List<VmId> had, Optional<String> hadPool)
      throws IOException {
    List<VmId> added = new ArrayList<>(job.guests());
    added.removeAll(had);
    if (job.pool().isPresent() && !job.pool().equals(hadPool)) {
      String pool = job.pool().get();
      var exists = coverage.pools().members(pool).orElseThrow(() -> ObjectKind.POOL.missing(pool));
    }
    Map<VmId, NodeName> nodes = source.guests().vms().everywhere();
    for (VmId guest : added) {
      NodeName node = nodes.get(guest);
      Optional<? extends GuestConfig> config =
          node == null ? Optional.empty() : source.guests().read(node, guest);
      if (config.isEmpty()) {
        throw RemoteCoverage.missing(guest);
      }
      source.requireSupported(guest, config.get());
      Optional<RemoteName> other = coverage.ownership().of(guest).map(GuestOwnership.Claim::remote);
      if (other.isPresent() && !other.get().equals(job.remote())) {
        throw new Refused(
            Message.of(
                "remote.job.other-remote",
                "guest {vmid} is shared with remote '{remote}', and can have only one: see 'quorate remote guests'",
                guest,
                other.get()));
      }
    }
  }

  private static void requireAlone(SectionConfig others, RemoteJob job) {
    for (RemoteJob other : RemoteJob.in(others)) {
      Optional<String> shared =
          job.guests().stream()
              .filter(other.guests()::contains)
              .map(VmId::toString)
              .findFirst()
              .or(() -> job.pool().filter(_ -> job.pool().equals(other.pool())));
      if (shared.isPresent()) {
        throw covered(other, shared.get());
      }
    }
  }

  static Refused covered(RemoteJob job, String guestOrPool) {
    return new Refused(
        Message.of(
            "remote.job.covered",
            "job '{id}' already replicates '{subject}' to remote '{remote}': change or remove that job",
            job.id(),
            guestOrPool,
            job.remote()));
  }

  private static Section job(SectionConfig config, String id) {
    return config.section(id).orElseThrow(() -> ObjectKind.REPLICATION_JOB.missing(id));
  }
}
