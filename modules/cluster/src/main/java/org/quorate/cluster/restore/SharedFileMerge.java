package org.quorate.cluster.restore;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.cluster.removal.NodeCleanup;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.replication.ReplicationJob;
import org.quorate.tree.restore.RestoreMode;

/** Fits the saved storages, HA resources and replication jobs to the guests as they are now. */
record SharedFileMerge(
    SavedFiles copy,
    PresentFiles present,
    Set<NodeName> members,
    RestoreMode mode,
    List<String> notes) {
  static final String STORAGES = "storage.cfg";
  static final String RESOURCES = "ha/resources.cfg";

  /** The options of a storage on which no guest's disk depends. */
  private static final Set<String> HARMLESS =
      Set.of(
          "bwlimit",
          "comment",
          "content",
          "disable",
          "format",
          "max-protected-backups",
          "maxfiles",
          "preallocation",
          "prune-backups",
          "sparse");

  /** The options that decide whether this cluster can read a datastore. */
  private static final List<String> ACCESS =
      List.of("path", "is_mountpoint", "shared", "nodes", "disable", "encryption-key");

  private static final String STATE = "state";

  /** The content to write. */
  byte[] of(String path) throws IOException {
    byte[] content = withoutFormerMembers(path);
    if (!path.equals(ReplicationJob.FILE)
        && (mode.force() || !Set.of(STORAGES, RESOURCES).contains(path))) {
      return content;
    }
    present.refresh();
    FileText text = FileText.of(content);
    SectionConfig saved = SectionConfig.parse(text.text());
    SectionConfig now = present.sections(path);
    SectionConfig merged =
        switch (path) {
          case STORAGES -> withSource(storages(saved, now), now);
          case RESOURCES -> mode.undo() ? withSavedStates(saved, now) : resources(saved, now);
          default -> jobs(saved, now);
        };
    return merged.text().equals(saved.text()) ? content : text.bytes(merged.text());
  }

  /**
   * Not even --force keeps their fence devices: an unknown node's outlet disables those of the
   * members.
   */
  private byte[] withoutFormerMembers(String path) {
    byte[] content = copy.content(path);
    if (mode.force() && !path.equals("ha/fence.cfg")) {
      return content;
    }
    for (NodeName node : copy.members().stream().filter(one -> !members.contains(one)).toList()) {
      FileText file = FileText.of(content);
      String text = NodeCleanup.without(node, path, file.text(), notes);
      if (!text.equals(file.text())) {
        content = file.bytes(text);
        notes.add(
            "node "
                + node
                + " is left out, with the entries that only it had, because it is no longer a member");
      }
    }
    return content;
  }

  private SectionConfig withSavedStates(SectionConfig saved, SectionConfig now) {
    for (Section resource : saved.sections()) {
      if (now.section(resource.id()).filter(one -> state(one).equals(state(resource))).isEmpty()) {
        notes.add(
            "HA now applies the state '%s' to %s:%s"
                .formatted(state(resource), resource.type(), resource.id()));
      }
    }
    return saved;
  }

  private SectionConfig storages(SectionConfig saved, SectionConfig now) throws IOException {
    SectionConfig merged = saved;
    for (var use : present.usedStorages().entrySet()) {
      Section storage = now.section(use.getKey()).orElse(null);
      if (storage != null
          && saved.section(storage.id()).filter(old -> servesAs(old, storage)).isEmpty()) {
        String guest = use.getValue().type().label(use.getValue().vmid());
        if (mode.undo()) {
          notes.add(
              "storage '%s' is changed or removed, and %s uses it".formatted(storage.id(), guest));
        } else {
          merged = merged.without(storage.id()).with(storage);
          notes.add(
              "storage '%s' stays as it is, because %s uses it; --force takes the file as it was saved"
                  .formatted(storage.id(), guest));
        }
      }
    }
    return merged;
  }

  /**
   * The rest of a rebuild needs the datastore, which may be mounted elsewhere now, or be a synced
   * copy.
   */
  private SectionConfig withSource(SectionConfig saved, SectionConfig now) {
    Section source = copy.source().flatMap(id -> now.section(id.value())).orElse(null);
    if (source == null) {
      return saved;
    }
    SectionConfig merged = saved;
    for (Section other : saved.without(source.id()).sections()) {
      if (other.type().equals(source.type()) && other.get("path").equals(source.get("path"))) {
        merged = merged.without(other.id());
        notes.add(
            "storage '%s' is left out, because its directory is now '%s': change the jobs that use it"
                .formatted(other.id(), source.id()));
      } else if (other.get("encryption-key").isPresent() && now.section(other.id()).isEmpty()) {
        notes.add(
            "the backup has no encryption keys: import that of storage '" + other.id() + "' again");
      }
    }
    Optional<Section> old =
        saved.section(source.id()).filter(one -> one.type().equals(source.type()));
    if (old.isPresent()
        && ACCESS.stream().allMatch(key -> source.get(key).equals(old.get().get(key)))) {
      return merged;
    }
    // The retention and the sync target of another directory could remove backups from this one.
    notes.add(
        "storage '%s' stays as it is, because it holds this backup: set its retention and schedules again"
            .formatted(source.id()));
    return merged.without(source.id()).with(source);
  }

  private static boolean servesAs(Section old, Section now) {
    return old.type().equals(now.type())
        && (!old.flag("disable", false) || now.flag("disable", false))
        && Stream.of("images", "rootdir").allMatch(kind -> holds(old, kind) || !holds(now, kind))
        && Stream.of(old, now)
            .flatMap(one -> one.properties().keySet().stream())
            .allMatch(key -> HARMLESS.contains(key) || old.get(key).equals(now.get(key)));
  }

  private static boolean holds(Section storage, String kind) {
    return storage.get("content").orElse("images").contains(kind);
  }

  /** A requested state is the last start or stop, so an old one would start or stop the guest. */
  private SectionConfig resources(SectionConfig saved, SectionConfig now) {
    SectionConfig merged = saved;
    for (Section resource : saved.sections()) {
      String sid = resource.type() + ":" + resource.id();
      Optional<GuestFile> guest =
          present.guest(sid).filter(one -> one.type().serviceType().equals(resource.type()));
      Optional<String> state =
          now.section(resource.id())
              .map(SharedFileMerge::state)
              .or(() -> guest.map(one -> harmlessState(resource, one)));
      if (state.isEmpty()) {
        merged = merged.without(resource.id());
        notes.add(sid + " is left out, because the guest does not exist");
      } else if (!state.get().equals(state(resource))) {
        merged = merged.with(resource.with(STATE, state.get()));
        notes.add(
            "%s has the state '%s'; for the saved one, run 'ha-manager set %s --state %s'"
                .formatted(sid, state.get(), sid, state(resource)));
      }
    }
    for (Section resource : now.sections()) {
      if (saved.section(resource.id()).isPresent()) {
        continue;
      }
      if (present.guest(resource.id()).filter(guest -> copy.predates(guest.vmid())).isPresent()) {
        merged = merged.with(resource);
      } else {
        notes.add(resource.type() + ":" + resource.id() + " is no longer managed by HA");
      }
    }
    return merged;
  }

  private static String state(Section resource) {
    return resource.get(STATE).filter(state -> !state.equals("enabled")).orElse("started");
  }

  private String harmlessState(Section saved, GuestFile guest) {
    Optional<Boolean> running = present.isRunning(guest);
    if (running.isEmpty() || state(saved).equals("ignored")) {
      return "ignored";
    }
    if (running.get()) {
      return "started";
    }
    return state(saved).equals("disabled") ? "disabled" : "stopped";
  }

  /**
   * A job's direction follows its guest, and only 'pvesr delete' removes a job with its replica.
   */
  private SectionConfig jobs(SectionConfig saved, SectionConfig now) {
    SectionConfig merged = now;
    for (Section job : saved.sections()) {
      Section current =
          now.section(job.id()).filter(one -> one.get("target").isPresent()).orElse(null);
      if (current != null) {
        for (String key : List.of("schedule", "rate", "disable", "comment")) {
          current =
              job.get(key).isPresent()
                  ? current.with(key, job.get(key).get())
                  : current.without(key);
        }
        merged = merged.with(current);
      } else if (job.get("remove_job").isEmpty()) {
        merged = withJob(merged, job);
      }
    }
    now.sections().stream()
        .filter(job -> saved.section(job.id()).isEmpty())
        .forEach(job ->
            notes.add(
                "job %s is not in the copy, and stays until 'pvesr delete %s'"
                    .formatted(job.id(), job.id())));
    return merged;
  }

  private SectionConfig withJob(SectionConfig jobs, Section job) {
    String vmid = job.id().split("-", 2)[0];
    Optional<String> owner = present.guest(vmid).map(guest -> guest.node().value());
    Optional<String> target =
        job.get("target").equals(owner) ? job.get("source") : job.get("target");
    String why;
    if (owner.isEmpty()) {
      why = "its guest does not exist";
    } else if (target.equals(owner)
        || target.flatMap(NodeName::of).filter(members::contains).isEmpty()) {
      why = "its target is not another member of the cluster";
    } else if (jobs.sections().stream()
        .anyMatch(
            other -> other.id().startsWith(vmid + "-") && other.get("target").equals(target))) {
      why = "another job has its target";
    } else {
      return jobs.with(job.with("target", target.orElseThrow()).with("source", owner.get()));
    }
    notes.add("job " + job.id() + " is left out, because " + why);
    return jobs;
  }
}
