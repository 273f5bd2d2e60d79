package org.quorate.tree;

import java.io.IOException;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** Removes a destroyed guest from the cluster's files. Each step can be repeated. */
public record GuestEntries(Tree tree, FileLock lock, GuestType type, VmId vmid, Progress log) {
  /** Removes a guest from a file's text. */
  public interface Edit {
    String without(String text, VmId vmid);
  }

  /** Edits a file that several guests share; one that does not name the guest is not locked. */
  public void removeFrom(String file, Edit edit) throws IOException, InterruptedException {
    try {
      String before = tree.read(file).orElse("");
      if (!edit.without(before, vmid).equals(before)) {
        lock.hold(
            file,
            () -> {
              tree.write(file, edit.without(tree.read(file).orElse(""), vmid));
              return null;
            });
        log.line("removed " + type.label(vmid) + " from " + file);
      }
    } catch (InterruptedException stopped) {
      throw stopped;
    } catch (Exception failed) {
      throw new ExplainedIOException(
          Message.of(
              "guest.entry-remains",
              "cannot remove {guest} from {file}: {cause}",
              type.label(vmid),
              file,
              ErrorText.message(failed)),
          failed);
    }
  }

  /** Removes a file that belongs to the guest alone, if it exists. */
  public void removeFile(String file) throws IOException {
    if (tree.exists(file)) {
      tree.remove(file);
      log.line("removed " + file);
    }
  }
}
