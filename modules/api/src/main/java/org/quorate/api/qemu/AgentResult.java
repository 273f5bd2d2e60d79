package org.quorate.api.qemu;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The guest agent's own JSON, unchanged: see the QEMU Guest Agent Protocol Reference. */
record AgentResult(JsonNode result) {
  static AgentResult of(Object json) {
    return new AgentResult(JsonMapper.shared().valueToTree(json));
  }
}
