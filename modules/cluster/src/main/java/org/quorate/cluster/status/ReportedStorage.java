package org.quorate.cluster.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;

/**
 * A node's storage in /cluster/resources. A disabled storage is neither available nor absent.
 *
 * @param reason why it is absent; release 0.2.0 publishes none
 */
public record ReportedStorage(
    String id,
    Kind type,
    String node,
    String storage,
    String status,
    @JsonProperty("disk") long usedBytes,
    @JsonProperty("maxdisk") long totalBytes,
    boolean shared,
    String content,
    String plugintype,
    @JsonProperty("absent") Optional<Long> absentSeconds,
    Optional<Message> reason)
    implements ClusterResource {
  public enum Kind {
    STORAGE
  }

  static ReportedStorage of(Map<String, Object> published) {
    RowFields fields = new RowFields(published);
    return new ReportedStorage(
        fields.text("id"),
        Kind.STORAGE,
        fields.text("node"),
        fields.text("storage"),
        fields.text("status"),
        fields.orZero("disk").longValue(),
        fields.orZero("maxdisk").longValue(),
        fields.flag("shared"),
        fields.text("content"),
        fields.text("plugintype"),
        fields.whole("absent"),
        fields.message("reason"));
  }

  public boolean available() {
    return status.equals("available");
  }

  public boolean absent() {
    return absentSeconds.isPresent();
  }

  public ReportedUsage usage() {
    return ReportedUsage.of(new RowFields(Map.of("disk", usedBytes, "maxdisk", totalBytes)));
  }
}
