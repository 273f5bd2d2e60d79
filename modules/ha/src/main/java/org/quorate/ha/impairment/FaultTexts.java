package org.quorate.ha.impairment;

import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.model.Message;

/** What is wrong with a node, as the history and incidents store it after the node's name. */
public final class FaultTexts {
  private static final TextFormats ALL = new TextFormats();

  public static final Format STORAGE =
      ALL.add(values -> Message.of("fault.storage", "cannot reach storage '{storage}'", values[0]));
  public static final Format UPLINK =
      ALL.add(
          values -> Message.of("fault.uplink", "has no uplink on bridge '{bridge}'", values[0]));
  public static final Format HARDWARE =
      ALL.add(values ->
          Message.of(
              "fault.hardware", "has failing hardware ({part})", SensorTexts.parse(values[0])));
  public static final Format QUARANTINE =
      ALL.add(_ -> Message.of("fault.quarantine", "is quarantined"));
  public static final Format PRESSURE =
      ALL.add(values -> Message.of("fault.pressure", "is under {resource} pressure", values[0]));

  private FaultTexts() {}

  public static Message parse(String text) {
    return ALL.parse(text);
  }
}
