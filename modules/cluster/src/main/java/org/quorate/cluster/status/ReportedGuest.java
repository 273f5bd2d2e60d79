package org.quorate.cluster.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import java.util.Optional;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * A guest in /cluster/resources. A text that does not apply is empty, and unreported usage is 0.
 *
 * @param statusReason why it has this status
 * @param cpu a fraction of its cores
 */
public record ReportedGuest(
    String id,
    @JsonProperty("type") Kind kind,
    VmId vmid,
    NodeName node,
    String name,
    String status,
    @JsonProperty(GuestState.QMP_STATUS) @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String qmpStatus,
    Optional<Message> statusReason,
    @JsonProperty(GuestState.HELD) Optional<Long> heldSeconds,
    boolean template,
    Number maxcpu,
    long maxmem,
    long maxdisk,
    Number cpu,
    Number mem,
    Number disk,
    Number uptime,
    Number netin,
    Number netout,
    Number diskread,
    Number diskwrite,
    Number memhost,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String lock,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String lockTask,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String tags,
    @JsonProperty("hastate") @JsonInclude(JsonInclude.Include.NON_EMPTY) String haState,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String pool)
    implements ClusterResource {
  public enum Kind {
    QEMU,
    LXC
  }

  public ReportedGuest {
    qmpStatus = Objects.requireNonNullElse(qmpStatus, "");
    lock = Objects.requireNonNullElse(lock, "");
    lockTask = Objects.requireNonNullElse(lockTask, "");
    tags = Objects.requireNonNullElse(tags, "");
    haState = Objects.requireNonNullElse(haState, "");
    pool = Objects.requireNonNullElse(pool, "");
  }

  public GuestType type() {
    return kind == Kind.LXC ? GuestType.CONTAINER : GuestType.VM;
  }

  /** The English text of {@link #statusReason}. */
  public String reason() {
    return statusReason.map(Message::text).orElse("");
  }

  public ReportedUsage usage() {
    return new ReportedUsage(
        maxcpu, maxmem, maxdisk, cpu, mem, disk, uptime, netin, netout, diskread, diskwrite);
  }

  public boolean isRunning() {
    return status.equals("running");
  }

  public boolean isHeld() {
    return heldSeconds.isPresent();
  }
}
