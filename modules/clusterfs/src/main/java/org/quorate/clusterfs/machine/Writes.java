package org.quorate.clusterfs.machine;

import java.util.Optional;
import org.quorate.clusterfs.Operation;
import org.quorate.clusterfs.tree.Entry;
import org.quorate.clusterfs.tree.Tree;
import org.quorate.clusterfs.wire.TreeMessage;

/** The content and the message of a local write. */
final class Writes {
  private Writes() {}

  /** Empty for an operation that writes no content. */
  static Optional<byte[]> bytes(Operation operation) {
    return switch (operation) {
      case Operation.Write write -> Optional.of(write.bytes());
      case Operation.Append append -> Optional.of(append.bytes());
      case Operation.Create other -> Optional.empty();
      case Operation.Mkdir other -> Optional.empty();
      case Operation.Delete other -> Optional.empty();
      case Operation.Rename other -> Optional.empty();
      case Operation.SetTimes other -> Optional.empty();
    };
  }

  /**
   * Growing an empty file by truncation leaves pmxcfs with a size but no data (section 4.1), so the
   * zeros are sent.
   */
  static TreeMessage message(Operation.Write write, Tree tree) {
    Entry entry = tree.find(write.path());
    boolean growsEmpty =
        write.truncate()
            && write.bytes().length == 0
            && write.offset() > 0
            && entry != null
            && entry.data().length == 0;
    return growsEmpty
        ? new TreeMessage.Write(write.path(), 0, new byte[write.offset()], true)
        : new TreeMessage.Write(write.path(), write.offset(), write.bytes(), write.truncate());
  }
}
