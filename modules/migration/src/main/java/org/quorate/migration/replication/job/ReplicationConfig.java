package org.quorate.migration.replication.job;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.SectionFile;
import org.quorate.tree.replication.ReplicationJob;

/** Reads and edits the jobs of {@code replication.cfg}. */
public final class ReplicationConfig {
  private static final String REMOVE = "remove_job";
  private static final String SOURCE = "source";

  /** Where guests and their replicas can be. */
  public interface Locations {
    /** The guest's node; empty when there is no such guest. */
    Optional<NodeName> of(VmId guest) throws IOException;

    boolean isNode(NodeName name);
  }

  private final SectionFile file;
  private final Locations locations;

  public ReplicationConfig(SectionFile file, Locations locations) {
    this.file = file;
    this.locations = locations;
  }

  /** All jobs with a valid ID. */
  public List<Section> list() throws IOException {
    return file.read().sections().stream()
        .filter(job -> job.type().equals(ReplicationJob.TYPE) && job.id().matches("[0-9]+-[0-9]+"))
        .toList();
  }

  public Section get(String id) throws IOException {
    return job(file.read(), id);
  }

  /** The digest of the file, for {@link #update}. */
  public String digest() throws IOException {
    return file.digest();
  }

  /** Creates a job; its source is the guest's current node. */
  public void create(String id, NodeName target, Map<String, String> options) throws IOException {
    VmId guest = ReplicationJob.guest(id);
    NodeName node =
        locations
            .of(guest)
            .orElseThrow(() ->
                new Refused(
                    Message.of("replication.vm-missing", "VM {guest} does not exist", guest)));
    if (!locations.isNode(target)) {
      throw Refused.parameter(
          "target",
          Message.of(
              "replication.target-missing",
              "Node '{target}' does not exist: see 'pvecm nodes'.",
              target));
    }
    if (target.equals(node)) {
      throw Refused.parameter(
          "target",
          Message.of(
              "replication.target-is-source",
              "VM {guest} is on node '{node}': choose another target.",
              guest,
              node));
    }
    if (!options.getOrDefault(SOURCE, node.value()).equals(node.value())) {
      throw Refused.parameter(
          SOURCE,
          Message.of("replication.wrong-source", "VM {guest} is on node '{node}'.", guest, node));
    }
    Section job =
        changed(Section.of(ReplicationJob.TYPE, id), options, List.of())
            .with("target", target.value())
            .with(SOURCE, node.value());
    var readable = ReplicationJob.of(job);
    file.edit(
        Optional.empty(),
        config -> {
          requireNew(config, guest, id, target);
          return config.with(job);
        });
  }

  /**
   * Sets and removes options of a job.
   *
   * @param digest the expected digest of the file; empty to skip the check
   */
  public void update(
      String id, Map<String, String> options, List<String> removed, Optional<String> digest) {
    file.edit(
        digest,
        config -> {
          Section job = changed(job(config, id), options, removed);
          var readable = ReplicationJob.of(job);
          return config.with(job);
        });
  }

  /**
   * Marks a job for removal, which the guest's node carries out.
   *
   * @param keep leave the replica on the target
   * @param force remove the job immediately, and leave the replica
   */
  public void delete(String id, boolean keep, boolean force) {
    file.edit(
        Optional.empty(),
        config -> {
          Section job = job(config, id);
          return force
              ? config.without(id)
              : config.with(job.with(REMOVE, keep ? "local" : "full"));
        });
  }

  private static Section job(SectionConfig config, String id) {
    return config
        .section(id)
        .filter(job -> job.type().equals(ReplicationJob.TYPE))
        .orElseThrow(() -> ObjectKind.REPLICATION_JOB.missing(id));
  }

  private static void requireNew(SectionConfig config, VmId guest, String id, NodeName target) {
    if (config.section(id).isPresent()) {
      throw new Refused(
          Message.of("replication.job-exists", "replication job '{id}' already exists", id));
    }
    for (Section other : config.sections()) {
      if (other.id().startsWith(guest + "-")
          && other.get("target").filter(target.value()::equals).isPresent()) {
        throw new Refused(
            Message.of(
                "replication.target-taken",
                "replication job '{id}' already replicates VM {guest} to '{target}'",
                other.id(),
                guest,
                target));
      }
    }
  }

  /** Sets and removes options; an empty value removes its option. */
  public static Section changed(Section before, Map<String, String> options, List<String> removed) {
    Section job = before;
    for (Map.Entry<String, String> given : options.entrySet()) {
      String key = given.getKey();
      String value =
          given.getKey().equals("comment")
              ? given.getValue()
              : given.getValue().replace("\n", " ").strip();
      boolean off = value.isEmpty() || key.equals("disable") && Flag.isOff(value);
      job = off ? job.without(key) : job.with(key, value);
    }
    for (String key : removed) {
      if (key.equals("target") || key.equals("type")) {
        throw new InvalidInput(
            Message.of(
                "replication.fixed-option",
                "option '{key}' of a replication job cannot be deleted: delete the job instead",
                key));
      }
      job = job.without(key);
    }
    return job;
  }
}
