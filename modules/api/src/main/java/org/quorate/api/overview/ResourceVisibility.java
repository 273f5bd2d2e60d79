package org.quorate.api.overview;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.access.users.UserFile;
import org.quorate.api.Call;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.VmId;

/** Filters the cluster's lists by what a caller may see. */
public final class ResourceVisibility {
  /** The fields that are shown of a node that the caller may not audit. */
  private static final Set<String> NODE =
      Set.of("id", "type", "node", "status", "level", "unresponsive");

  private ResourceVisibility() {}

  static List<Map<String, Object>> guests(Call call, List<Map<String, Object>> rows) {
    return rows.stream().filter(row -> call.may("/vms/" + row.get("vmid"), "VM.Audit")).toList();
  }

  static List<Map<String, Object>> storages(Call call, List<Map<String, Object>> rows) {
    return rows.stream()
        .filter(
            row ->
                call.may(
                    "/storage/" + row.get("storage"), "Datastore.Audit", "Datastore.AllocateSpace"))
        .toList();
  }

  static List<Map<String, Object>> pools(Call call, List<Map<String, Object>> rows) {
    return rows.stream().filter(row -> call.may("/pool/" + row.get("pool"), "Pool.Audit")).toList();
  }

  /** Everyone sees which nodes there are, since paths name them. */
  static List<Map<String, Object>> nodes(Call call, List<Map<String, Object>> rows) {
    return rows.stream()
        .map(row -> call.may("/nodes/" + row.get("node"), "Sys.Audit") ? row : named(row))
        .toList();
  }

  private static Map<String, Object> named(Map<String, Object> row) {
    Map<String, Object> out = new LinkedHashMap<>(row);
    out.keySet().retainAll(NODE);
    return out;
  }

  static boolean task(Call call, Map<String, Object> task) {
    return call.owns(String.valueOf(task.get("user")))
        || call.may("/nodes/" + task.get("node"), "Sys.Audit");
  }

  static boolean entry(Call call, LogEntry entry) {
    return call.owns(entry.ident()) || call.may("/", "Sys.Syslog");
  }

  /** Guests and storages, as far as the caller sees them. */
  public static List<Map<String, Object>> members(Call call, ClusterResources resources) {
    List<Map<String, Object>> rows = new ArrayList<>(guests(call, resources.shownGuestRows()));
    rows.addAll(storages(call, resources.storageRows()));
    return rows;
  }

  /** The VMIDs that are assigned to others, so that the caller cannot create a guest with them. */
  static List<VmId> reservedForOthers(Call call, UserFile users) {
    return users.assignedVmids().stream()
        .filter(id -> VmId.isValid(id) && !call.may("/vms/" + id, "VM.Allocate"))
        .map(VmId::parse)
        .toList();
  }
}
