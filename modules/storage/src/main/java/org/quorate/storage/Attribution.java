package org.quorate.storage;

import java.util.Optional;
import org.quorate.tree.identity.GuestUid;

/**
 * What a backup is to this cluster.
 *
 * @param guest empty unless it is known to be of a guest of this cluster
 * @param recorded whether the backup names its owner; if not, it was judged by its content
 * @param order see {@link BackupOwner#order}
 */
public record Attribution(Kind kind, Optional<GuestUid> guest, boolean recorded, long order) {
  public enum Kind {
    /** Of the guest that has its VMID now, or of this cluster's configuration. */
    CURRENT("current"),
    /** Of a guest that had the VMID in this cluster. */
    FORMER_GUEST("former-guest"),
    OTHER_CLUSTER("other-cluster"),
    /** It names no owner, and its configuration is that of no known guest. */
    OTHER_GUEST("other-guest"),
    /** It names no owner or cannot be read, and nothing in it identifies a guest. */
    UNKNOWN("unknown");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    /** As the API shows it. */
    public String word() {
      return word;
    }
  }

  public boolean isCurrent() {
    return kind == Kind.CURRENT;
  }

  /** Whether this cluster has made it. No retention removes another backup. */
  public boolean isOfThisCluster() {
    return kind == Kind.CURRENT || kind == Kind.FORMER_GUEST;
  }

  /** Whether nothing shows that it is another's than the present guest's. */
  public boolean mayBeCurrent() {
    return kind == Kind.CURRENT || kind == Kind.UNKNOWN;
  }
}
