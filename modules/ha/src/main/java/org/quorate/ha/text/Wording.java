package org.quorate.ha.text;

import java.util.Collection;
import org.quorate.model.Message;

/** Phrases that several of HA's messages contain. */
public final class Wording {
  private Wording() {}

  /** At most {@code max} of the names, and the number of the others. */
  public static Message some(Collection<?> names, int max) {
    return names.size() > max
        ? Message.of(
            "ha.names-and-more",
            "{names} and {more} more",
            names.stream().limit(max).toList(),
            names.size() - max)
        : Message.of("ha.names", "{names}", names);
  }

  public static Message either(Object first, Object last) {
    return Message.of("ha.either", "{first} or {last}", first, last);
  }

  public static Message both(Object first, Object last) {
    return Message.of("ha.both", "{first} and {last}", first, last);
  }

  /** A name, followed by what is said about it. */
  public static Message about(Object name, Message phrase) {
    return Message.verbatim(name.toString()).then(" ", phrase);
  }

  /** A remark in parentheses. */
  public static Message remark(Object subject, Object remark) {
    return Message.of("ha.remark", "{subject} ({remark})", subject, remark);
  }

  /** About a section of a configuration file. */
  public static Message noEffect(String id, Message why) {
    return Message.of("ha.no-effect", "'{id}' has no effect: {why}", id, why);
  }
}
