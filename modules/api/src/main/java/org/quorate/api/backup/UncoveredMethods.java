package org.quorate.api.backup;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.guest.config.Drive;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestConfig;
import org.quorate.model.config.Section;
import org.quorate.model.tree.SectionFile;
import org.quorate.storage.VolumeId;

/** Whom the backup jobs take care of, with which disks, and whom none does. */
public final class UncoveredMethods implements MethodSet {
  private final SectionFile file;
  private final Function<Call, List<Map<String, Object>>> resources;
  private final Function<VmId, GuestConfig> configs;
  private final Function<String, List<VmId>> pools;
  private final BackupDefaults.Source defaults;

  /** For a node without vzdump.conf. */
  public UncoveredMethods(
      SectionFile file,
      Function<Call, List<Map<String, Object>>> resources,
      Function<VmId, GuestConfig> configs,
      Function<String, List<VmId>> pools) {
    this(file, resources, configs, pools, () -> BackupDefaults.NONE);
  }

  /**
   * Compares jobs and guests.
   *
   * @param resources rows of {@code /cluster/resources}
   * @param configs each guest's configuration
   * @param pools the guests of a pool
   */
  public UncoveredMethods(
      SectionFile file,
      Function<Call, List<Map<String, Object>>> resources,
      Function<VmId, GuestConfig> configs,
      Function<String, List<VmId>> pools,
      BackupDefaults.Source defaults) {
    this.defaults = defaults;
    this.file = file;
    this.resources = resources;
    this.configs = configs;
    this.pools = pools;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/cluster/backup-info",
            "What lies below this path.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> List.of(Map.of("name", "not-backed-up", "subdir", "not-backed-up"))),
        new Method(
            Verb.GET,
            "/cluster/backup-info/not-backed-up",
            "The guests that no enabled backup job saves.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            this::uncovered),
        new Method(
            Verb.GET,
            "/cluster/backup/{id}/included_volumes",
            "The guests that a backup job saves, and which of their disks.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            this::covered));
  }

  private Object covered(Call call) throws IOException {
    Section job = JobList.read(file).job(call.path("id"));
    return Map.of(
        "children",
        resources.apply(call).stream()
            .filter(row -> "qemu".equals(row.get("type")) && saves(job, row))
            .map(this::withDisks)
            .toList());
  }

  private Map<String, Object> withDisks(Map<String, Object> guest) {
    SortedMap<String, String> settings =
        new TreeMap<>(configs.apply(VmId.parse(String.valueOf(guest.get("vmid")))).settings());
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", guest.get("vmid"));
    row.put("name", guest.getOrDefault("name", ""));
    row.put("type", "qemu");
    row.put(
        "children",
        Drive.seen(settings).stream().filter(drive -> !drive.isEmpty()).map(this::disk).toList());
    return row;
  }

  private Map<String, Object> disk(Drive drive) {
    String reason =
        drive.cdrom()
            ? "a CD is not saved"
            : drive.volume().isEmpty()
                ? "it lies on no storage"
                : drive.properties().flag("backup", true) ? "" : "it has backup=0";
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", drive.key());
    row.put("name", drive.volume().map(VolumeId::toString).or(drive::device).orElse(""));
    row.put("included", reason.isEmpty() ? 1 : 0);
    row.put("reason", reason.isEmpty() ? "it is saved" : reason);
    row.put("leaf", 1);
    return row;
  }

  private Object uncovered(Call call) throws IOException {
    JobList jobs = JobList.read(file);
    BackupDefaults here = defaults.read();
    return resources.apply(call).stream()
        .filter(row -> "qemu".equals(row.get("type")))
        .filter(
            row ->
                jobs.all().stream()
                    .noneMatch(job -> saves(job, row) && canRun(jobs, job, here, row)))
        .map(UncoveredMethods::named)
        .toList();
  }

  private static Map<String, Object> named(Map<String, Object> guest) {
    Map<String, Object> row = new LinkedHashMap<>(guest);
    row.keySet().retainAll(List.of("vmid", "name", "type"));
    return row;
  }

  /** Whether the job can run on the guest's node. This node's defaults stand in for that node's. */
  private static boolean canRun(
      JobList jobs, Section job, BackupDefaults defaults, Map<String, Object> guest) {
    try {
      NodeName node = new NodeName(String.valueOf(guest.get("node")));
      return jobs.target(JobList.runnable(job, defaults)).refusal(node).isEmpty();
    } catch (InvalidInput cannot) {
      return false;
    }
  }

  /** Whether the job selects the guest. */
  private boolean saves(Section job, Map<String, Object> guest) {
    try {
      BackupWish wish = BackupWish.of(job.properties());
      VmId vmid = VmId.parse(String.valueOf(guest.get("vmid")));
      boolean here = job.get("node").map(node -> node.equals(guest.get("node"))).orElse(true);
      boolean meant =
          !wish.guests().isEmpty()
              ? wish.guests().contains(vmid)
              : wish.pool().isEmpty() || pools.apply(wish.pool()).contains(vmid);
      return here && meant && !wish.exclude().contains(vmid);
    } catch (InvalidInput broken) {
      return false;
    }
  }
}
