package org.quorate.lab.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.access.Request.get;
import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Request.put;
import static org.quorate.lab.access.Tenant.NODE1;
import static org.quorate.lab.access.Tenant.NODE2;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.TestLab;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** The key renewal of the upgrade notes invalidates every secret that the history exposed. */
@Tag(Suite.ACCESS)
class KeyRenewalLabTest {
  @RegisterExtension static final TestLab LAB = new TestLab("renewal-state", 2, Client.LIMIT);

  private static final List<LabNode> NODES = List.of(NODE1, NODE2);
  private static final Request CHANGE = put("/cluster/options", "keyboard=de");

  @Test
  void anAuditorReadsNoKeyFromTheHistory() throws IOException {
    Client root = root();
    root.require(post("/access/users", "userid=auditor@pve", "password=long enough"));
    root.require(put("/access/acl", "path=/", "users=auditor@pve", "roles=PVEAuditor"));
    Client auditor = Client.login("auditor@pve", "long enough", NODE1);
    for (String key : List.of("pve-www.key", "nodes/node2/pve-ssl.key")) {
      Request history = get("/nodes/node1/quorate/history", "path=" + key, "diff=1");
      assertThat(auditor.send(history).status()).isEqualTo(403);
      assertThat(LAB.run(NODE1, "stat", "-c", "%a", "/etc/pve/" + key).strip()).isEqualTo("600");
    }
  }

  @Test
  void oldNodeKeysTicketsAndCsrfTokensAreRefusedOnAllNodes() throws IOException {
    Client before = root();
    for (LabNode node : NODES) {
      LAB.run(node, "cp", "/etc/pve/local/pve-ssl.key", "/run/old.key");
      LAB.run(node, "cp", "/etc/pve/local/pve-ssl.pem", "/run/old.pem");
      assertThat(statusWithOldKey(node)).isEqualTo("200");
      before.through(node).require(CHANGE);
    }

    LAB.run(NODE1, "pvecm", "updatecerts", "--renew-authority");

    for (LabNode node : NODES) {
      LAB.waitFor("the old key's refusal", node, () -> !statusWithOldKey(node).equals("200"));
      LAB.waitFor(
          "the old ticket's refusal",
          node,
          () -> before.through(node).send(get("/version")).status() == 401);
    }
    Client after = root();
    Map<String, String> oldCsrf = new HashMap<>(after.credentials());
    oldCsrf.put(
        "CSRFPreventionToken", before.credentials().getOrDefault("CSRFPreventionToken", ""));
    for (LabNode node : NODES) {
      assertThat(new Client("root@pam", oldCsrf, node).send(CHANGE).status()).isEqualTo(401);
      after.through(node).require(CHANGE);
      NODES.forEach(
          other -> after.through(node).require(get("/nodes/" + other.name() + "/status")));
    }
  }

  private static Client root() throws IOException {
    return Client.login("root@pam", Files.readString(LAB.paths.passwordFile()).strip(), NODE1);
  }

  /** The HTTP status of a request to the node's own API; 000 if the handshake is refused. */
  private static String statusWithOldKey(LabNode node) {
    String curl =
        "curl -sk --noproxy '*' -o /dev/null -w '%{http_code}' --cert /run/old.pem --key /run/old.key"
            + " -H 'Quorate-User: root@pam' https://127.0.0.1:8006/api2/json/version || true";
    return LAB.run(node, "sh", "-c", curl).strip();
  }
}
