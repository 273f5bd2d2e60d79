package org.quorate.ha.manage.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.StatusJson;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.InvalidInput;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** The HA files as JSON data. */
public final class HaRecords {
  private HaRecords() {}

  /** The manager's status and that of each LRM. */
  public static Map<String, Object> status(HaFiles files, ClusterInfo cluster) throws IOException {
    Map<String, Object> records = new LinkedHashMap<>();
    records.put("manager_status", manager(files.managerStatus()));
    records.put(
        "quorum", Map.of("node", cluster.node().value(), "quorate", cluster.quorate() ? "1" : "0"));
    Map<String, Object> lrms = new LinkedHashMap<>();
    for (ClusterNode node : cluster.nodes()) {
      try {
        files.lrmStatus(node.name()).ifPresent(lrm -> lrms.put(node.name().value(), lrm(lrm)));
      } catch (InvalidInput broken) {
        lrms.put(node.name().value(), Map.of());
      }
    }
    records.put("lrm_status", lrms);
    return records;
  }

  /** The ledgers of the nodes that are or were lost. */
  public static List<LedgerRow> ledgers(HaFiles files, ClusterInfo cluster) throws IOException {
    List<LedgerRow> rows = new ArrayList<>();
    for (ClusterNode node : cluster.nodes()) {
      LedgerFile file = files.ledger(node.name());
      if (!file.open().isEmpty() || !file.history().isEmpty()) {
        rows.add(LedgerRow.of(file, node.member()));
      }
    }
    return rows;
  }

  private static Map<String, Object> manager(ManagerStatus status) {
    return data(StatusJson.text(status));
  }

  private static Map<String, Object> lrm(LrmStatus status) {
    return data(StatusJson.text(status));
  }

  /** Uses the file's own text, so that no field can be omitted. */
  private static Map<String, Object> data(String text) {
    return JsonMapper.shared().readValue(text, new TypeReference<>() {});
  }
}
