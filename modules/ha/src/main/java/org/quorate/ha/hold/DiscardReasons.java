package org.quorate.ha.hold;

import org.quorate.ha.text.TextFormats;
import org.quorate.model.Message;

/** Why a held guest does not resume. */
public final class DiscardReasons {
  private static final TextFormats ALL = new TextFormats();

  static final TextFormats.Format MOVED_AWAY =
      ALL.add(_ ->
          Message.of("incident.hold.moved-away", "its configuration is no longer on this node"));
  static final TextFormats.Format CHANGED =
      ALL.add(_ ->
          Message.of(
              "incident.hold.changed", "its configuration was moved or changed while it was held"));
  static final TextFormats.Format DISKS_USED =
      ALL.add(_ -> Message.of("incident.hold.disks-used", "another host has used its disks"));
  static final TextFormats.Format UNKNOWN =
      ALL.add(_ ->
          Message.of(
              "incident.hold.unknown",
              "without a majority of the nodes, it is unknown whether it ran elsewhere"));

  static final TextFormats.Format TAKEN_OVER =
      ALL.add(_ -> Message.of("incident.hold.taken-over", "another cluster has taken it over"));

  public static final TextFormats.Format ABANDONED =
      ALL.add(_ ->
          Message.of("incident.hold.abandoned", "it could not resume, and had to stop or move"));

  private DiscardReasons() {}

  public static Message parse(String text) {
    return ALL.parse(text);
  }
}
