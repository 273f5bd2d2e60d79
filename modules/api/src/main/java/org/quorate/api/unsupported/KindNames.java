package org.quorate.api.unsupported;

import org.quorate.model.Message;

/** The kinds of objects that Proxmox VE has and Quorate lacks, as messages name them. */
final class KindNames {
  static final Message IPAM_PLUGIN = Message.of("unsupported.kind.ipam-plugin", "IPAM plugin");
  static final Message SDN_ZONE = Message.of("unsupported.kind.sdn-zone", "SDN zone");
  static final Message SDN_CONTROLLER =
      Message.of("unsupported.kind.sdn-controller", "SDN controller");
  static final Message SDN_DNS_PLUGIN =
      Message.of("unsupported.kind.sdn-dns-plugin", "SDN DNS plugin");
  static final Message SDN_VNET = Message.of("unsupported.kind.sdn-vnet", "SDN vnet");
  static final Message SDN_FABRIC = Message.of("unsupported.kind.sdn-fabric", "SDN fabric");
  static final Message SDN_PREFIX_LIST =
      Message.of("unsupported.kind.sdn-prefix-list", "SDN prefix list");
  static final Message SDN_ROUTE_MAP =
      Message.of("unsupported.kind.sdn-route-map", "SDN route map");

  private KindNames() {}
}
