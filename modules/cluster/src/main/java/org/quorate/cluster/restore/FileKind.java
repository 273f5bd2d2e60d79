package org.quorate.cluster.restore;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.clusterfs.tree.Path;
import org.quorate.model.Message;
import org.quorate.tree.restore.RestoreMode;

/** What a file of {@code /etc/pve} is to a restore. The first matching kind applies. */
enum FileKind {
  /** Never restored. */
  MEMBERSHIP("corosync\\.conf.*", "priv/(qdevice/.*|quorate-join.*)"),
  /** Restored only by name and by force: a removed node may have an old key. */
  KEY(
      "pve-root-ca\\.pem|pve-www\\.key|authkey\\.pub(\\.old)?",
      "nodes/[^/]+/(pve-ssl\\.(key|pem)|ssh_known_hosts)",
      "priv/(authkey\\.key|pve-root-ca\\.(key|srl)|known_hosts|authorized_keys)"),
  /** Restored if it is missing: the present one matches something outside /etc/pve. */
  EXTERNAL(
      "ceph\\.conf|ceph/.*|priv/ceph[./].*|priv/storage/.*|priv/vmid-claims/.*",
      "priv/(former-guests|guest-grants|guest-identities)/.*",
      "priv/remotes/.*",
      "nodes/[^/]+/pveproxy-ssl\\.(key|pem)",
      "remote-guests/([0-9]+|ended)"),
  /** Users, their permissions and their credentials. */
  ACCESS(
      "user\\.cfg|priv/(shadow|token|tfa|quorate-token|quorate-tfa-overrides)\\.cfg",
      "priv/quorate-tfa\\.json"),
  /** Also every file that matches no kind, such as an administrator's own. */
  SETTINGS(
      "ha/(resources|rules|groups|fence)\\.cfg",
      "ha/quorate-(default|order|priorities|probes|rules|sites)\\.cfg",
      "nodes/[^/]+/(config|host\\.fw)"),
  /** Never restored. Whole directories are listed, so that a new record is safe by default. */
  STATE(
      "(ha|nodes|replicas|remote-guests|remote-replication)/.*",
      "firewall/(last-valid/.*|awaiting-enforce)",
      "priv/(health|notification-queue)/.*",
      "priv/(quorate-.*|rolling-update\\.json)",
      "\\..*");

  /**
   * Files whose old versions would falsify the membership, fencing, replicas or a running
   * operation.
   */
  private static final Pattern NEVER_UNDONE =
      Pattern.compile(
          "corosync\\.conf|(ha|replicas)/[^.]*(\\.cfg|\\.json)?|nodes/[^/]+/(replicas|local-data|lrm_status)"
              + "|remote-guests/(confirmations|ended)"
              + "|ha/.*/.*|priv/(quorate-.*|rolling-update\\.json|lock/.*|backup-runs/.*)");

  private final Pattern paths;

  FileKind(String... paths) {
    this.paths = Pattern.compile(String.join("|", paths), Pattern.DOTALL);
  }

  /** The kind of any file but a {@link GuestFile}. */
  static FileKind of(String path) {
    return Path.isTemporary(path) || Path.isVolatile(path)
        ? STATE
        : Stream.of(values())
            .filter(kind -> kind.paths.matcher(path).matches())
            .findFirst()
            .orElse(SETTINGS);
  }

  /** Why this file is not restored; empty if it is. */
  static Optional<Message> refusal(String path, RestoreMode mode) {
    // A certificate alone admits nobody.
    boolean admits = of(path) == KEY && !path.endsWith("/pve-ssl.pem");
    return mode.undo() && !admits && !NEVER_UNDONE.matcher(path).matches()
        ? Optional.empty()
        : of(path).refusal(mode.force());
  }

  /** Why such a file is not restored; empty if it is. */
  Optional<Message> refusal(boolean forced) {
    return switch (this) {
      case MEMBERSHIP ->
          Optional.of(
              Message.of(
                  "config-restore.membership",
                  "an old version may list different nodes. View it with --diff, and apply the settings you need to corosync.conf with a higher config_version"));
      case KEY ->
          forced
              ? Optional.empty()
              : Optional.of(
                  Message.of(
                      "config-restore.old-key",
                      "an old key or certificate can lock out the members and admit removed nodes. Run 'pvecm updatecerts', or add --force"));
      case STATE ->
          Optional.of(
              Message.of(
                  "config-restore.run-time-state",
                  "it is run-time state, which is valid only when it is written"));
      case EXTERNAL, ACCESS, SETTINGS -> Optional.empty();
    };
  }
}
