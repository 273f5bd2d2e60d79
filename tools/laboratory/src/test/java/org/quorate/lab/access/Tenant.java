package org.quorate.lab.access;

import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Request.put;

import java.io.IOException;
import java.nio.file.Files;
import java.util.UUID;
import org.quorate.lab.TestLab;
import org.quorate.lab.plan.LabNode;

/** A customer who is confined to one pool and one VLAN, and shares a storage with others. */
record Tenant(String pool, int vlan, String password, Client ticket, Client token) {
  static final LabNode NODE1 = new LabNode(1);
  static final LabNode NODE2 = new LabNode(2);
  static final String STORAGE = "shared";

  /** It has no uplink, so tagged NICs also work on a kernel without 802.1Q. */
  static final String BRIDGE = "vmbr1";

  /** Prepares the storage, bridge and role that all tenants use, and returns root's client. */
  static Client prepareCluster(TestLab lab) throws IOException {
    String password = Files.readString(lab.paths.passwordFile()).strip();
    Client root = Client.login("root@pam", password, NODE1);
    root.require(put("/storage/" + STORAGE, "content=images,iso,snippets,backup,import"));
    root.require(post("/access/roles", "roleid=Uploader", "privs=Datastore.AllocateTemplate"));
    for (LabNode node : new LabNode[] {NODE1, NODE2}) {
      lab.run(node, "ip", "link", "add", "name", BRIDGE, "up", "type", "bridge");
    }
    return root;
  }

  /** Creates the user {@code NAME@pve} and the pool {@code NAME}. */
  static Tenant create(Client root, String name, int vlan) {
    String user = name + "@pve";
    String password = UUID.randomUUID().toString();
    root.require(post("/access/users", "userid=" + user, "password=" + password));
    root.require(post("/pools", "poolid=" + name));
    grant(root, user, "/pool/" + name, "PVEVMAdmin,PVEPoolUser");
    grant(root, user, "/storage/" + STORAGE, "PVEDatastoreUser,Uploader");
    grant(root, user, "/sdn/zones/localnetwork/" + BRIDGE + "/" + vlan, "PVESDNUser");
    Client ticket = Client.login(user, password, NODE1);
    return new Tenant(name, vlan, password, ticket, ticket.newToken("automation"));
  }

  static void grant(Client root, String user, String path, String roles) {
    root.require(put("/access/acl", "path=" + path, "users=" + user, "roles=" + roles));
  }

  /** The value of {@code netN} for a NIC in this tenant's VLAN. */
  String card() {
    return "virtio,bridge=" + BRIDGE + ",tag=" + vlan;
  }
}
