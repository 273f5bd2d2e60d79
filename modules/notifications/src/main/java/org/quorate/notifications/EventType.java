package org.quorate.notifications;

import java.util.Locale;

/** The values of the field {@code type}. The first three are those of Proxmox VE. */
public enum EventType {
  FENCING("A node failed; the message has the timeline of fencing and failover"),
  REPLICATION("A replication job failed, or succeeds again"),
  VZDUMP("A backup finished or failed"),
  PACKAGE_UPDATES("Package updates are available"),
  NODE("A failed node is back online, or a node is quarantined"),
  FAILOVER("HA restarted, relocated or evacuated a guest whose node did not fail"),
  HEALTH("A health check found a problem, or the problem is resolved"),
  ROLLING_UPDATE("A rolling update or reboot finished or failed"),
  CERTIFICATE("The renewal of an ACME certificate failed"),
  TEST("A test of a target");

  private final String description;

  EventType(String description) {
    this.description = description;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String description() {
    return description;
  }
}
