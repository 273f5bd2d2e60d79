package org.quorate.ha.probe;

import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.model.Message;

/** Why a probe has triggered a recovery, or may not. */
public final class ProbeReasons {
  private static final TextFormats ALL = new TextFormats();

  static final Format NEVER_RESPONDED =
      ALL.add(_ ->
          Message.of(
              "probe-reason.never-responded",
              "it has never responded on this node since this probe was added: check the probe's configuration"));
  static final Format MANY_SILENT =
      ALL.add(values ->
          Message.of(
              "probe-reason.many-silent",
              "{silent} of the {probed} probed guests on this node stopped responding at the same time: check the node's network",
              values[0],
              values[1]));
  static final Format GUEST_LIMIT =
      ALL.add(values ->
          Message.of(
              "probe-reason.guest-limit",
              "it was restarted or relocated {count} times within an hour: check the guest itself",
              values[0]));
  static final Format CLUSTER_LIMIT =
      ALL.add(values ->
          Message.of(
              "probe-reason.cluster-limit",
              "{count} guests were restarted or relocated in this cluster within an hour: look for a common cause",
              values[0]));
  static final Format RESPONDS =
      ALL.add(_ -> Message.of("probe-reason.responds", "responds again"));
  static final Format RESTART_LIMIT =
      ALL.add(_ ->
          Message.of(
              "probe-reason.restart-limit",
              "its restart limit is reached and its max_relocate is 0: check the guest"));
  static final Format SUSPENDED =
      ALL.add(values ->
          Message.of(
              "probe-reason.suspended",
              "does not respond, and automatic recovery is suspended: {reason}",
              parse(values[0])));
  static final Format FAILURES =
      ALL.add(values ->
          Message.of(
              "probe-reason.failures",
              "{probe} failed {count} times in a row",
              values[0],
              values[1]));

  private ProbeReasons() {}

  public static Message parse(String text) {
    return ALL.parse(text);
  }
}
