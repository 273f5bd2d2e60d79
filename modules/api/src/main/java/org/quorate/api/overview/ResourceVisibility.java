package org.quorate.api.overview;

import java.util.ArrayList;
import java.util.List;
import org.quorate.access.users.UserFile;
import org.quorate.api.Call;
import org.quorate.cluster.status.ClusterResource;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.cluster.status.GuestRow;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.cluster.status.ReportedPool;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskSummary;

/** Filters the cluster's lists by what a caller may see. */
public final class ResourceVisibility {

  private ResourceVisibility() {}

  static List<GuestRow> guests(Call call, List<GuestRow> rows) {
    return rows.stream().filter(row -> call.may("/vms/" + row.guest().vmid(), "VM.Audit")).toList();
  }

  static List<ReportedStorage> storages(Call call, List<ReportedStorage> rows) {
    return rows.stream()
        .filter(row ->
            call.may("/storage/" + row.storage(), "Datastore.Audit", "Datastore.AllocateSpace"))
        .toList();
  }

  static List<ReportedPool> pools(Call call, List<ReportedPool> rows) {
    return rows.stream().filter(row -> call.may("/pool/" + row.pool(), "Pool.Audit")).toList();
  }

  /** Everyone sees which nodes there are, since paths name them. */
  static List<ReportedNode> nodes(Call call, List<ReportedNode> rows) {
    return rows.stream()
        .map(row -> call.may("/nodes/" + row.node(), "Sys.Audit") ? row : row.withoutUsage())
        .toList();
  }

  static boolean task(Call call, TaskSummary task) {
    return call.owns(String.valueOf(task.user())) || call.may("/nodes/" + task.node(), "Sys.Audit");
  }

  static boolean entry(Call call, LogEntry entry) {
    return call.owns(entry.ident()) || call.may("/", "Sys.Syslog");
  }

  /** Guests and storages, as far as the caller sees them. */
  public static List<ClusterResource> members(Call call, ClusterResources resources) {
    List<ClusterResource> rows = new ArrayList<>();
    guests(call, resources.shownGuests()).forEach(row -> rows.add(row.guest()));
    rows.addAll(storages(call, resources.storages()));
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
