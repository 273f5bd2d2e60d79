package org.quorate.ha.watchdog;

import java.util.stream.Stream;
import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.ha.text.Wording;
import org.quorate.model.Message;

/** The published states of a watchdog. */
final class WatchdogTexts {
  private static final TextFormats ALL = new TextFormats();

  static final Format UNUSED = ALL.add(_ -> Message.of("watchdog.unused", "not in use"));
  static final Format EXPIRING =
      ALL.add(values ->
          Message.of(
              "watchdog.expiring", "no longer fed, this node will be reset, {driver}", values[0]));
  static final Format STANDBY =
      ALL.add(values -> Message.of("watchdog.standby", "standby, {driver}", values[0]));
  static final Format ARMED =
      ALL.add(values ->
          Message.of(
              "watchdog.armed",
              "armed by {holders}, {seconds} s left, {driver}",
              Stream.of(values[0].split(" and ", 2))
                  .map(Message::verbatim)
                  .reduce(Wording::both)
                  .orElseThrow(),
              values[1],
              values[2]));

  private WatchdogTexts() {}

  static Message parse(String text) {
    return ALL.parse(text);
  }
}
