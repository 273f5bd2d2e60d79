package org.quorate.clusterfs.daemon;

import java.util.List;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.cpg.CorosyncConnections;

/** The engine's interface to the other nodes; no method blocks. */
interface Cluster {
  void join(Group group, long connection);

  void leave(Group group);

  void multicast(Group group, byte[] message);

  /** See {@link org.quorate.clusterfs.Command.MulticastBulk}. */
  void multicastBulk(Group group, List<byte[]> messages);

  /** See {@link org.quorate.clusterfs.Command.ReadVotes}. */
  void readVotes(long asked);

  static Cluster of(CorosyncConnections ties) {
    return new Cluster() {
      @Override
      public void join(Group group, long connection) {
        ties.join(group, connection);
      }

      @Override
      public void leave(Group group) {
        ties.leave(group);
      }

      @Override
      public void multicast(Group group, byte[] message) {
        ties.multicast(group, message);
      }

      @Override
      public void multicastBulk(Group group, List<byte[]> messages) {
        ties.multicastBulk(group, messages);
      }

      @Override
      public void readVotes(long asked) {
        ties.readVotes(asked);
      }
    };
  }

  /** For a standalone node, whose state machine issues none of these commands. */
  static Cluster none() {
    return new Cluster() {
      @Override
      public void join(Group group, long connection) {
        throw new IllegalStateException("a standalone node cannot join a group");
      }

      @Override
      public void leave(Group group) {
        throw new IllegalStateException("a standalone node cannot leave a group");
      }

      @Override
      public void multicast(Group group, byte[] message) {
        throw new IllegalStateException("a standalone node cannot send messages");
      }

      @Override
      public void multicastBulk(Group group, List<byte[]> messages) {
        throw new IllegalStateException("a standalone node cannot send updates");
      }

      @Override
      public void readVotes(long asked) {
        throw new IllegalStateException("a standalone node has no votes");
      }
    };
  }
}
