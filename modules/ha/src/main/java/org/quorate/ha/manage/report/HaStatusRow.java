package org.quorate.ha.manage.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A row of {@code ha-manager status}. Times are in seconds since 1970. */
public sealed interface HaStatusRow {
  /** What all rows have, and all that some have; {@code type} tells which row it is. */
  record HaLine(String type, String id, NodeName node, Message status) implements HaStatusRow {
    /** A line that only commands print: the console shows the other components of its row. */
    static HaLine plain(String type, String id, NodeName node, String status) {
      return new HaLine(type, id, node, Message.verbatim(status));
    }
  }

  record HaQuorumRow(@JsonUnwrapped HaLine head, boolean quorate) implements HaStatusRow {}

  /** The master or an LRM; the guests are listed only for a node in maintenance. */
  record HaDaemonRow(
      @JsonUnwrapped HaLine head,
      long timestamp,
      String daemonState,
      @Nullable List<Evacuation.RemainingGuest> guestsLeft)
      implements HaStatusRow {}

  /** The mode and the time are set only while HA is disarmed. */
  record HaArmingRow(
      @JsonUnwrapped HaLine head,
      String armedState,
      @JsonProperty("resource_mode") @Nullable String resourceMode,
      @Nullable Long armedAgain)
      implements HaStatusRow {}

  /** {@code impairment} is the kind of facility that a started guest lacks. */
  record HaServiceRow(
      @JsonUnwrapped HaLine head,
      ServiceId sid,
      String state,
      @JsonProperty("crm_state") @Nullable String crmState,
      @JsonUnwrapped @Nullable HaServiceSettings settings,
      Optional<String> impairment)
      implements HaStatusRow {}

  record HaServiceSettings(
      @JsonProperty("request_state") String requestState,
      @JsonProperty("max_restart") int maxRestart,
      @JsonProperty("max_relocate") int maxRelocate,
      boolean failback,
      boolean autoRebalance) {
    static HaServiceSettings of(ServiceConfig config) {
      return new HaServiceSettings(
          config.requested().text(),
          config.maxRestart(),
          config.maxRelocate(),
          config.failback(),
          config.autoRebalance());
    }
  }

  /** A guest that should run, but does not or may not. */
  record HaDownRow(@JsonUnwrapped HaLine head, ServiceId sid, String state, Message reason)
      implements HaStatusRow {}

  /** A start that waits for other guests. */
  record HaOrderRow(
      @JsonUnwrapped HaLine head,
      ServiceId sid,
      String rule,
      List<ServiceId> after,
      String ready,
      long since,
      @Nullable Long until)
      implements HaStatusRow {}

  /** {@code failed} and {@code failure} are the time and cause of the last failed probe. */
  record HaProbeRow(
      @JsonUnwrapped HaLine head,
      ServiceId sid,
      String state,
      boolean healthy,
      int strikes,
      String check,
      long since,
      long nextLook,
      @Nullable Message reason,
      Optional<Long> failed,
      Optional<String> failure)
      implements HaStatusRow {}

  record HaFenceDeviceRow(@JsonUnwrapped HaLine head, String state, Message warning)
      implements HaStatusRow {}

  record HaNoticeRow(@JsonUnwrapped HaLine head, String file, int line, Message reason)
      implements HaStatusRow {}
}
