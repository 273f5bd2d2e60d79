package org.quorate.health.settings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.backup.job.BackupJobList;
import org.quorate.backup.job.BackupRequest;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.storage.StorageConfig;
import org.quorate.tree.reference.ConfigReference;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.NamedObject.Kind;

/**
 * Finds the enabled backup jobs that back up nothing, although all that they name exists.
 *
 * @param references those of all files, which include the members of the pools
 */
record IdleBackupJobs(
    BackupJobList jobs,
    StorageConfig storages,
    Map<VmId, GuestConfigs.Guest> guests,
    List<ConfigReference> references) {
  /**
   * @param dangling the references to missing objects; a job with one needs no second report
   */
  List<IneffectiveSetting> besides(List<IneffectiveSetting> dangling) {
    Set<Message> reported =
        dangling.stream().map(IneffectiveSetting::holder).collect(Collectors.toSet());
    List<IneffectiveSetting> idle = new ArrayList<>();
    for (Section job : jobs.all()) {
      if (JobSchedule.isSwitchedOff(job) || reported.contains(holder(job))) {
        continue;
      }
      try {
        problem(job, jobs.planned(job)).ifPresent(problem -> idle.add(setting(job, problem, true)));
      } catch (InvalidInput cannot) {
        // Its lasting notice comes from BackupJobList.
        idle.add(
            setting(
                job,
                Message.of(
                    "reference.job.cannot-run", "cannot run: {cause}", ErrorText.message(cannot)),
                false));
      }
    }
    return idle;
  }

  private Optional<Message> problem(Section job, BackupRequest request) {
    Optional<NodeName> node = job.get("node").flatMap(NodeName::of);
    boolean all = request.guests().isEmpty() && request.pool().isEmpty();
    Set<VmId> selected =
        new HashSet<>(
            all
                ? guests.keySet()
                : request.guests().isEmpty() ? members(request.pool()) : request.guests());
    request.exclude().forEach(selected::remove);
    Set<NodeName> homes =
        selected.stream()
            .flatMap(id -> Stream.ofNullable(guests.get(id)))
            .map(GuestConfigs.Guest::node)
            .collect(Collectors.toSet());
    // A job for all guests is also meant for those that are created or arrive later.
    if (homes.isEmpty() && !(all && guests.isEmpty())) {
      return Optional.of(Message.of("reference.job.no-guest", "selects no guest"));
    }
    if (!all && node.isPresent() && !homes.contains(node.get())) {
      return Optional.of(
          Message.of("reference.job.no-guest-on-node", "selects no guest on its node"));
    }
    Set<NodeName> runsOn = node.map(Set::of).orElse(homes);
    return job.get("storage")
        .flatMap(_ -> storages.storage(request.storage()))
        .filter(storage ->
            !runsOn.isEmpty()
                && !storage.nodes().isEmpty()
                && Collections.disjoint(storage.nodes(), runsOn))
        .map(_ ->
            Message.of(
                "reference.job.restricted", "uses a storage that is restricted to other nodes"));
  }

  private List<VmId> members(String pool) {
    return references.stream()
        .filter(member ->
            member.entry().type().equals("pool")
                && member.entry().id().equals(pool)
                && member.target().kind() == Kind.GUEST)
        .map(member -> VmId.parse(member.target().name()))
        .toList();
  }

  private IneffectiveSetting setting(Section job, Message problem, boolean lasting) {
    List<String> paths = new ArrayList<>(List.of(Kind.JOB.named(job.id()).accessPath()));
    references.stream()
        .filter(
            named -> named.entry().id().equals(job.id()) && named.entry().type().equals(job.type()))
        .forEach(named -> paths.add(named.target().accessPath()));
    FileNotice place = jobs.notice(job, problem);
    return new IneffectiveSetting(
        place.file(), place.line(), holder(job), "", problem, Optional.empty(), paths, lasting);
  }

  private static Message holder(Section job) {
    return NamedObject.label(Message.of("reference.noun.backup-job", "backup job"), job.id());
  }
}
