package org.quorate.model;

/**
 * The kinds of object that a request can name, with the words that report a missing one.
 *
 * <p>A missing object is status 500 like any other failure, so clients of Proxmox VE recognize it
 * by its text. They compare the beginning, which differs by kind, or look for "does not exist",
 * some only at the end. Every text therefore begins with the words of its kind and ends with those.
 */
public enum ObjectKind {
  USER,
  TOKEN,
  GROUP,
  ROLE,
  REALM,
  FACTOR,
  POOL,
  VM,
  CONTAINER,
  SNAPSHOT,
  STORAGE,
  /** A storage whose status is requested. */
  STORAGE_STATUS,
  VOLUME,
  HA_RESOURCE,
  HA_RULE,
  HA_GROUP,
  SITE,
  START_ORDER,
  FENCE_DEVICE,
  /** A backup job or a realm sync job. */
  JOB,
  REPLICATION_JOB,
  METRIC_SERVER,
  CPU_MODEL,
  ACME_ACCOUNT,
  ACME_PLUGIN,
  INTERFACE,
  FIREWALL_RULE,
  FIREWALL_ALIAS,
  IP_SET,
  IP_SET_ENTRY,
  SECURITY_GROUP,
  TASK;

  /** The text that reports that no object of this kind has the name. */
  public Message absence(Object name) {
    String quoted = Quoted.of(name.toString());
    return switch (this) {
      case USER -> Message.of("missing.user", "no such user ('{name}'): it does not exist", quoted);
      case TOKEN ->
          Message.of("missing.token", "no such token '{name}': it does not exist", quoted);
      case GROUP -> Message.of("missing.group", "group '{name}' does not exist", quoted);
      case ROLE -> Message.of("missing.role", "role '{name}' does not exist", quoted);
      case REALM -> Message.of("missing.realm", "realm '{name}' does not exist", quoted);
      case FACTOR ->
          Message.of(
              "missing.factor", "two-factor authentication entry '{name}' does not exist", quoted);
      case POOL -> Message.of("missing.pool", "pool '{name}' does not exist", quoted);
      case VM -> Message.of("missing.vm", "VM {name} does not exist", quoted);
      case CONTAINER -> Message.of("missing.container", "CT {name} does not exist", quoted);
      case SNAPSHOT -> Message.of("missing.snapshot", "snapshot '{name}' does not exist", quoted);
      case STORAGE -> Message.of("missing.storage", "storage '{name}' does not exist", quoted);
      case STORAGE_STATUS ->
          Message.of(
              "missing.storage-status", "No such storage '{name}': it does not exist", quoted);
      case VOLUME -> Message.of("missing.volume", "volume '{name}' does not exist", quoted);
      case HA_RESOURCE ->
          Message.of(
              "missing.ha-resource",
              "no such resource '{name}': the guest is not under HA management, so the resource does not exist",
              quoted);
      case HA_RULE ->
          Message.of("missing.ha-rule", "no such ha rule '{name}': it does not exist", quoted);
      case HA_GROUP ->
          Message.of("missing.ha-group", "no such ha group '{name}': it does not exist", quoted);
      case SITE -> Message.of("missing.site", "site '{name}' does not exist", quoted);
      case START_ORDER ->
          Message.of("missing.start-order", "start order rule '{name}' does not exist", quoted);
      case FENCE_DEVICE ->
          Message.of("missing.fence-device", "fence device '{name}' does not exist", quoted);
      case JOB -> Message.of("missing.job", "No such job '{name}': it does not exist", quoted);
      case REPLICATION_JOB ->
          Message.of(
              "missing.replication-job",
              "no such replication job '{name}': it does not exist",
              quoted);
      case METRIC_SERVER ->
          Message.of(
              "missing.metric-server", "no such metric server '{name}': it does not exist", quoted);
      case CPU_MODEL ->
          Message.of(
              "missing.cpu-model", "no such custom CPU model '{name}': it does not exist", quoted);
      case ACME_ACCOUNT ->
          Message.of("missing.acme-account", "ACME account '{name}' does not exist", quoted);
      case ACME_PLUGIN ->
          Message.of("missing.acme-plugin", "ACME plugin '{name}' does not exist", quoted);
      case INTERFACE ->
          Message.of(
              "missing.interface",
              "interface does not exist: the stanza of '{name}' in /etc/network/interfaces does not"
                  + " exist",
              quoted);
      case FIREWALL_RULE ->
          Message.of(
              "missing.firewall-rule", "no rule at position {name}: it does not exist", quoted);
      case FIREWALL_ALIAS ->
          Message.of("missing.firewall-alias", "no such alias '{name}': it does not exist", quoted);
      case IP_SET ->
          Message.of("missing.ip-set", "no such IPSet '{name}': it does not exist", quoted);
      case IP_SET_ENTRY ->
          Message.of(
              "missing.ip-set-entry", "no such IP/Network '{name}': it does not exist", quoted);
      case SECURITY_GROUP ->
          Message.of(
              "missing.security-group",
              "no such security group '{name}': it does not exist",
              quoted);
      case TASK -> Message.of("missing.task", "no such task '{name}': it does not exist", quoted);
    };
  }

  /** The refusal of a request that names a missing object of this kind. */
  public Refused missing(Object name) {
    return Refused.missing(absence(name));
  }
}
