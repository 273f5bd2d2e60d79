package org.quorate.api.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.access.acl.RemovedObjects;
import org.quorate.model.StorageId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.SectionFile;
import org.quorate.model.tree.Tree;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.usage.EarlyDisks;

/** {@code storage.cfg}, and what storages need to log in somewhere, which only root reads. */
public final class StorageFile {
  private final Tree tree;
  private final SectionFile file;
  private final RemovedObjects removed;
  private final EarlyDisks earlyDisks;

  public StorageFile(Tree tree, FileLock lock) {
    this.tree = tree;
    this.removed = new RemovedObjects(tree, lock);
    this.earlyDisks = new EarlyDisks(tree, lock);
    this.file = new SectionFile(tree, lock, StorageConfig.PATH);
  }

  EarlyDisks earlyDisks() {
    return earlyDisks;
  }

  /** As {@link SectionFile#digest}. */
  String digest() throws IOException {
    return file.digest();
  }

  /** As {@link SectionFile#read}. */
  public SectionConfig read() throws IOException {
    return file.read();
  }

  /** The text of datacenter.cfg, which has the proxy for downloads; empty when there is none. */
  String datacenter() throws IOException {
    return tree.read("datacenter.cfg").orElse("");
  }

  /** As {@link SectionFile#edit}; a storage that it deletes loses its permissions. */
  public void edit(Optional<String> seen, UnaryOperator<SectionConfig> edit) {
    List<String> deleted = new ArrayList<>();
    file.edit(
        seen,
        before -> {
          SectionConfig after = edit.apply(before);
          before.sections().stream()
              .map(Section::id)
              .filter(id -> after.section(id).isEmpty())
              .forEach(deleted::add);
          return after;
        });
    deleted.forEach(id -> removed.revoke("/storage/" + id));
  }

  /** Keeps what a storage logs in with, as {@code priv/storage/ID.pw}. */
  void password(StorageId storage, String user, String password) throws IOException {
    secret("priv/storage", storage + ".pw", "username=" + user + "\npassword=" + password + "\n");
  }

  /** Keeps a Ceph client's key, {@code priv/ceph/ID.keyring}, or only the key itself. */
  public void cephKey(StorageId storage, String ending, String text) throws IOException {
    secret("priv/ceph", storage + ending, text.endsWith("\n") ? text : text + "\n");
  }

  private void secret(String directory, String name, String text) throws IOException {
    tree.directories(directory);
    tree.write(directory + "/" + name, text);
  }

  /** Forgets all that a storage logs in with. */
  public void forget(StorageId storage) throws IOException {
    for (String path :
        new String[] {
          "priv/storage/" + storage + ".pw",
          "priv/ceph/" + storage + ".keyring",
          "priv/ceph/" + storage + ".secret"
        }) {
      if (tree.exists(path)) {
        tree.remove(path);
      }
    }
  }
}
