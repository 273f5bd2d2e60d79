package org.quorate.clusterfs.machine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.TreeOperation;
import org.quorate.clusterfs.sync.GroupMachine;
import org.quorate.clusterfs.sync.Mode;
import org.quorate.clusterfs.sync.SentRequest;
import org.quorate.clusterfs.tree.Entry;
import org.quorate.clusterfs.tree.EntryTree;
import org.quorate.clusterfs.wire.RoundId;
import org.quorate.clusterfs.wire.TreeMessage;
import org.quorate.clusterfs.wire.Turn;

/**
 * This node's pending appends. A WRITE names an offset (section 4), and the end of the file is
 * unknown while other nodes append too. Quorate's members therefore take turns per file: a member
 * requests a turn, waits until the earlier turns are over and all their changes are applied
 * locally, and sends its WRITE for the current end. pmxcfs does not take turns, so its concurrent
 * appends can be lost, as they can among its own nodes.
 */
final class Appends {
  /** One request. */
  private static final class Own {
    final TreeOperation.Append what;

    /** The round in which the turn was asked for. */
    RoundId askedIn = RoundId.NONE;

    /** Whether its WRITE is in flight; cleared if it must be resent. */
    boolean sent;

    Own(TreeOperation.Append what) {
      this.what = what;
    }

    Turn turn(long id) {
      return new Turn(id, what.path());
    }
  }

  /** By request, oldest first; an entry is removed when its request completes. */
  private final Map<Long, Own> all = new LinkedHashMap<>();

  void add(long id, TreeOperation.Append what) {
    all.put(id, new Own(what));
  }

  /** The WRITE that appends to what is there now. */
  static TreeMessage.Write write(TreeOperation.Append append, EntryTree tree) {
    return write(append.path(), append.bytes(), tree);
  }

  static TreeMessage.Write write(String path, byte[] bytes, EntryTree tree) {
    Entry entry = tree.find(path);
    int end = entry == null ? 0 : entry.data().length;
    return new TreeMessage.Write(path, end, bytes, false);
  }

  /** Requests turns, and sends the appends whose turn has come. */
  void proceed(GroupMachine group, EntryTree tree, Now now) {
    if (all.isEmpty() || group.mode() != Mode.SYNCED) {
      return;
    }
    all.forEach((id, own) -> {
      if (own.sent) {
        return;
      }
      if (!own.askedIn.equals(group.round())) {
        own.askedIn = group.round();
        group.askForTurn(own.turn(id), now);
      } else if (group.hasTurn(own.turn(id))) {
        own.sent = true;
        TreeMessage.Write write = write(own.what, tree);
        group.append(id, write.subtype(), write.encode(), now);
        group.endTurn(own.turn(id), now);
      }
    });
  }

  /** Fails the appends that cannot be performed now and have not been sent. */
  void refuse(Errno errno, BiConsumer<Long, Errno> refused) {
    List<Long> unsent =
        all.entrySet().stream().filter(own -> !own.getValue().sent).map(Map.Entry::getKey).toList();
    unsent.forEach(id -> refused.accept(id, errno));
  }

  /**
   * Completes a request; returns the turn to release, if one was requested in this round and not
   * used.
   */
  Optional<Turn> ended(long id, RoundId round) {
    return Optional.ofNullable(all.remove(id))
        .filter(own -> !own.sent && own.askedIn.equals(round))
        .map(own -> own.turn(id));
  }

  /**
   * Filters the appends out of the requests to resend: the end of the file may have moved, so they
   * wait for a new turn.
   */
  List<SentRequest> takeBack(List<SentRequest> again) {
    return again.stream()
        .filter(sent -> {
          Own own = all.get(sent.id());
          if (own != null) {
            own.sent = false;
            own.askedIn = RoundId.NONE;
          }
          return own == null;
        })
        .toList();
  }

  int size() {
    return all.size();
  }
}
