package org.quorate.ha.explain;

import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** The messages that several parts of an explanation use. "It" is the guest. */
final class Phrases {
  private Phrases() {}

  static Message it(Message phrase) {
    return Message.of("why.guest", "it {phrase}", phrase);
  }

  static Message itsNode(NodeName node, Message phrase) {
    return Message.of("why.its-node", "its node {node} {phrase}", node, phrase);
  }

  static Message cannotMigrate(Message obstacle) {
    return Message.of("why.cannot-migrate", "it cannot migrate: {why}", obstacle);
  }

  static Message cannotFailOver(Message why) {
    return Message.of("why.cannot-fail-over", "it cannot fail over: {why}", why);
  }
}
