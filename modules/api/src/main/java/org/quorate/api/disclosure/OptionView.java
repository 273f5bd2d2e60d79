package org.quorate.api.disclosure;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.api.Call;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;

/**
 * The options of one kind of object that a caller who may read the object is shown. Listed options
 * are shown without embedded passwords. Other options are omitted if their name suggests a
 * credential; otherwise their value is shown to root@pam and masked for everybody else.
 */
public enum OptionView {
  /** datacenter.cfg. */
  DATACENTER(
      """
      bwlimit consent-text console crs description email_from fencing ha http_proxy keyboard
      language location mac_prefix max_workers migration migration_unsecure next-id notify
      registered-tags replication tag-style u2f user-tag-access webauthn
      """),

  /** nodes/NODE/config. */
  NODE(
      "acme acmedomain[0-9] ballooning-target description location startall-onboot-delay wakeonlan"),

  /** A section of storage.cfg. */
  STORAGE(
      """
      authsupported base blocksize bwlimit comstar_hg comstar_tg content content-dirs
      create-base-path create-subdirs data-pool datastore disable domain export fingerprint format
      fs-name fuse is_mountpoint iscsiprovider krbd lio_tpg max-protected-backups maxfiles mkdir
      monhost mountpoint namespace nocow nodes nowritecache options path pool port portal
      preallocation prune-backups saferemove saferemove-stepsize saferemove_throughput server share
      shared skip-cert-verification smbversion snapshot-as-volume-chain sparse subdir tagged_only
      target thinpool username vgname zfs-base-path (gc|sync|verify)-schedule sync-to
      """),

  /** A section of status.cfg. */
  METRIC_SERVER(
      """
      api-path-prefix bucket disable influxdbproto max-body-size mtu organization path port proto
      server timeout verify-certificate
      otel-(compression|max-body-size|path|protocol|resource-attributes|timeout|verify-ssl)
      """),

  /** A device of ha/fence.cfg: the options that most fence agents share. */
  FENCE_DEVICE(
      """
      auth cipher delay inet[46]_only ip ipaddr ipport lanplus login login_timeout method plug port
      power_timeout power_wait privlvl retry_on secure shell_timeout snmp_version ssh ssl
      ssl_insecure ssl_secure username
      """);

  /** Notes that people write for all readers; they are shown and stored as they are. */
  private static final Set<String> FREE_TEXT = Set.of("description", "consent-text");

  private final Pattern listed;

  OptionView(String names) {
    listed = Pattern.compile(names.strip().replaceAll("\\s+", "|"));
  }

  /** Whether the option is on the allow-list. */
  public boolean lists(String key) {
    return listed.matcher(key).matches();
  }

  /** The options as the caller sees them, in their order. */
  public Map<String, String> shown(Call call, Map<String, String> options) {
    Map<String, String> shown = new LinkedHashMap<>();
    options.forEach((key, value) -> {
      if (lists(key)) {
        shown.put(key, redacted(key, value));
      } else if (!Redaction.isSecretName(key)) {
        shown.put(key, call.isRoot() ? redacted(key, value) : Secret.MASK);
      }
    });
    return shown;
  }

  /**
   * The value to store when a client sends one. A masked value that comes back unchanged keeps the
   * stored one. A changed one is refused, since the password could otherwise be sent to another
   * server by someone who does not know it.
   *
   * @throws Refused if the value has a mask and is not what was shown
   */
  public String toStore(String key, String sent, Optional<String> stored) {
    if (FREE_TEXT.contains(key) || !sent.contains(Secret.MASK)) {
      return sent;
    }
    return stored
        .filter(value -> sent.equals(Secret.MASK) || sent.equals(redacted(key, value)))
        .orElseThrow(() ->
            Refused.parameter(
                key,
                Message.of(
                    "parameter.masked",
                    "the value contains the mask '{mask}' but differs from the stored value. Enter the password in place of the mask.",
                    Secret.MASK)));
  }

  private String redacted(String key, String value) {
    if (FREE_TEXT.contains(key)) {
      return value;
    }
    if (this == STORAGE && key.equals("options")) {
      return Redaction.mountOptions(value);
    }
    return key.contains("proxy") ? Redaction.proxy(value) : Redaction.urls(value);
  }
}
