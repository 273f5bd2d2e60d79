package org.quorate.storage.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * A storage's status on a node, with sizes in bytes.
 *
 * @param storage left out if the request names it
 * @param absent the seconds since an enabled storage was last available
 * @param reason why it is absent, or not known to be reachable
 * @param readOnly only for an active datastore
 */
public record StorageStatusRow(
    @Nullable String storage,
    String type,
    String content,
    boolean enabled,
    boolean shared,
    boolean active,
    long total,
    long used,
    long avail,
    @JsonProperty("used_fraction") @Nullable Double usedFraction,
    @Nullable Long absent,
    @Nullable Message reason,
    @Nullable StorageFormats formats,
    @Nullable String reachability,
    @Nullable Boolean readOnly) {
  /** The formats of its disks. */
  public record StorageFormats(@JsonProperty("default") String usual, List<String> supported) {}
}
