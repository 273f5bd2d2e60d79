package org.quorate.fencing.agent;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.io.OsRelease;

/**
 * The Debian package of a fence agent. Debian 12 has one for all. On Debian 13, that one installs
 * every agent with the clouds' libraries and multipath-tools, and each agent has its own.
 */
final class AgentPackages {
  /** The agents of Debian 13 (fence-agents 4.16.0) after which a package is named. */
  private static final Set<String> EPONYMOUS =
      Set.of(
          """
          ack_manual aliyun alom amt apc apc_snmp aws azure_arm bladecenter brocade cdu cisco_mds
          cisco_ucs compute crosslink cyberpower_ssh docker drac drac5 dummy eaton_snmp eaton_ssh
          ecloud emerson eps gce hds_cb heuristics_ping hpblade ibm_powervs ibm_vpc ibmblade ibmz
          ifmib ilo2 ilo_moonshot ilo_mp ilo_ssh intelmodular ipdu ipmilan ironic kdump kubevirt
          ldom lpar mpath netio nutanix_ahv openstack ovh ovm powerman pve raritan raritan_px3
          rcd_serial redfish rhevm rsa rsb sanbox2 sbd scsi skalar vbox virsh vmware vmware_rest
          vmware_soap vmware_vcloud wti xenapi\
          """
              .split("\\s+"));

  /** Its other agents, with the last part of their package's name. */
  private static final Map<String, String> OTHERS =
      Map.ofEntries(
          Map.entry("tripplite_snmp", "apc-snmp"),
          Map.entry("evacuate", "compute"),
          Map.entry("epsr2", "eps"),
          Map.entry("ilo3_ssh", "ilo-ssh"),
          Map.entry("ilo4_ssh", "ilo-ssh"),
          Map.entry("ilo5_ssh", "ilo-ssh"),
          Map.entry("ilo", "ilo2"),
          Map.entry("idrac", "ipmilan"),
          Map.entry("ilo3", "ipmilan"),
          Map.entry("ilo4", "ipmilan"),
          Map.entry("ilo5", "ipmilan"),
          Map.entry("imm", "ipmilan"),
          Map.entry("ipmilanplus", "ipmilan"),
          Map.entry("lindypdu", "lindy-pdu"),
          Map.entry("zvmip", "zvm"));

  private AgentPackages() {}

  /**
   * A clause that says how to get the agent.
   *
   * @param host empty if it is unknown
   */
  static Message remedy(String agent, Optional<OsRelease> host) {
    if (host.equals(Optional.of(OsRelease.debian("12")))) {
      return install("fence-agents");
    }
    String name = agent.replaceFirst("^fence_", "");
    String part = EPONYMOUS.contains(name) ? name.replace('_', '-') : OTHERS.get(name);
    Message own =
        part == null
            ? Message.of(
                "fence.search-package",
                "install the package fence-agents-NAME that has it ('apt search fence-agents')")
            : install("fence-agents-" + part);
    return host.equals(Optional.of(OsRelease.debian("13")))
        ? own
        : Message.of("fence.package-by-release", "{remedy} (Debian 12: fence-agents)", own);
  }

  private static Message install(String name) {
    return Message.of("fence.install-package", "install the package {name}", name);
  }
}
