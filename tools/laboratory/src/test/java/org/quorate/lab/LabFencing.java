package org.quorate.lab;

import java.util.List;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.supervisor.Reply.NodeStatus;
import org.quorate.lab.supervisor.SupervisorClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a scenario observes of fencing: a node's real power, and its ledger. */
record LabFencing(TestLab lab) {
  static final JsonMapper JSON = new JsonMapper();

  /** The state of a node's host, BMC and outlets, as the lab knows it. */
  NodeStatus power(LabNode node) {
    return new SupervisorClient(lab.paths).status().nodes().get(node.index() - 1);
  }

  /** The kind of proof for a node that is lost now. */
  String proof(LabNode reader, LabNode lost) {
    lab.waitFor("the proof in the ledger", reader, () -> ledger(reader, lost).has("proven"));
    return ledger(reader, lost).path("proven").path("proof").asString("");
  }

  /** The details of the entries of one kind, for a node that is lost now. */
  List<String> evidence(LabNode reader, LabNode lost, String kind) {
    return ledger(reader, lost)
        .path("evidence")
        .valueStream()
        .filter(entry -> entry.path("kind").asString("").equals(kind))
        .map(entry -> entry.path("detail").asString(""))
        .toList();
  }

  private JsonNode ledger(LabNode reader, LabNode lost) {
    String file = "/etc/pve/ha/ledger/" + lost.name() + ".json";
    return JSON.readTree(lab.shell.command(reader, "cat", file).run().out());
  }
}
