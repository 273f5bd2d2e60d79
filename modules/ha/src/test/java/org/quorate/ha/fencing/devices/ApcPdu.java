package org.quorate.ha.fencing.devices;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An APC rack PDU with four outlets: net-snmp's snmpd on loopback. */
final class ApcPdu {
  static final String COMMUNITY = "c0mm#unity";
  static final String PRIVACY = "pr1vacy-phrase";

  /** For snmpd's "pass". A file for each outlet holds its state: 1 on, 2 off. */
  private static final String OUTLETS =
      """
      cd "${0%/*}"
      outlet=${2##*.} table=.1.3.6.1.4.1.318.1.1.12.3
      [ -f "$outlet" ] || { [ "$1" != -s ] || echo not-writable; exit; }
      case $1:${2%.*} in
        -g:$table.5.1.1.4) printf '%s\\ninteger\\n%s\\n' "$2" "$(cat "$outlet")" ;;
        -s:$table.3.1.1.4) [ -e stuck ] || echo "$4" >"$outlet" ;;
      esac
      """;

  private final Path directory;
  private final int port;

  ApcPdu(AgentHost host) throws IOException {
    directory = host.newDirectory();
    port = AgentHost.freeUdpPort();
    for (int outlet = 1; outlet <= 4; outlet++) {
      set(outlet, true);
    }
    Files.writeString(directory.resolve("outlets"), OUTLETS);
    Files.writeString(
        directory.resolve("pdu.conf"),
        """
        agentaddress udp:127.0.0.1:%d
        rwcommunity %s 127.0.0.1
        rocommunity public 127.0.0.1
        createUser fence SHA "%s" AES %s
        rwuser fence priv
        sysObjectID .1.3.6.1.4.1.318.1.3.4.5
        pass .1.3.6.1.4.1.318.1.1.12.3 /bin/sh %s/outlets
        """
            .formatted(
                port, COMMUNITY, AgentHost.PASSWORD.replace("\\", "\\\\"), PRIVACY, directory));
    ProcessBuilder snmpd =
        new ProcessBuilder(
            "/usr/sbin/snmpd",
            "-f",
            "-C",
            "-Lo",
            "-I",
            "system_mib,pass,vacm_conf,usmConf",
            "-c",
            "pdu.conf");
    snmpd.environment().put("MIBS", "");
    snmpd.environment().put("SNMP_PERSISTENT_DIR", directory.resolve("state").toString());
    host.start(snmpd, directory);
    IpmiSim.awaitUdpPort(port);
  }

  /** Its agent, address and login for that SNMP version, as options of a device line. */
  String device(String version) {
    String login =
        version.equals("3")
            ? "username=fence password_file=password snmp_auth_prot=SHA snmp_priv_prot=AES snmp_priv_passwd="
                + PRIVACY
            : "community=\"" + COMMUNITY + "\"";
    return "fence_apc_snmp ip=127.0.0.1 ipport=%d snmp_version=%s %s"
        .formatted(port, version, login);
  }

  boolean isOn(int outlet) throws IOException {
    return Files.readString(directory.resolve(Integer.toString(outlet))).startsWith("1");
  }

  void set(int outlet, boolean on) throws IOException {
    Files.writeString(directory.resolve(Integer.toString(outlet)), on ? "1\n" : "2\n");
  }

  /** From now on it acknowledges "off" and leaves the outlet on. */
  void stick() throws IOException {
    Files.writeString(directory.resolve("stuck"), "");
  }
}
