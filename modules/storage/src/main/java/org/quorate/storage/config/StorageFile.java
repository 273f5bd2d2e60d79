package org.quorate.storage.config;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.Secret;
import org.quorate.model.StorageId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.key.ConfigurationTargets;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** {@code storage.cfg} and the storages' credentials, which only root can read. */
public final class StorageFile {
  private final Tree tree;
  private final SectionFile file;
  private final Consumer<String> removed;

  /**
   * @param removed receives the ID of each storage that an edit deletes, to revoke its permissions
   */
  public StorageFile(Tree tree, FileLock lock, Consumer<String> removed) {
    this.tree = tree;
    this.removed = removed;
    this.file = new SectionFile(tree, lock, StorageConfig.PATH);
  }

  /** As {@link SectionFile#digest}. */
  public String digest() throws IOException {
    return file.digest();
  }

  /** As {@link SectionFile#read}. */
  public SectionConfig read() throws IOException {
    return file.read();
  }

  /** The text of datacenter.cfg, which has the proxy for downloads; empty when there is none. */
  public String datacenter() throws IOException {
    return tree.read("datacenter.cfg").orElse("");
  }

  /**
   * As {@link SectionFile#edit}. A storage that it deletes loses its permissions first, so that a
   * failure leaves none to the next storage of that name.
   */
  public void edit(Optional<String> seen, UnaryOperator<SectionConfig> edit) {
    file.edit(
        seen,
        before -> {
          SectionConfig after = edit.apply(before);
          before.sections().stream()
              .map(Section::id)
              .filter(id -> after.section(id).isEmpty())
              .forEach(removed);
          return after;
        });
  }

  /** Stores a storage's password in {@code priv/storage/ID.pw}. */
  void password(StorageId storage, String user, String password) throws IOException {
    secret("priv/storage", storage + ".pw", "username=" + user + "\npassword=" + password + "\n");
  }

  /** Stores a Ceph client's keyring, {@code priv/ceph/ID.keyring}, or only its secret. */
  public void cephKey(StorageId storage, String ending, String text) throws IOException {
    secret("priv/ceph", storage + ending, text.endsWith("\n") ? text : text + "\n");
  }

  /** Stores a datastore's key. Another key that was copied into its file is moved aside. */
  void datastoreKey(DatastoreKey key) throws IOException {
    String path = KeyRing.keyFile(key.fingerprint());
    Optional<DatastoreKey> present = tree.read(path).map(Secret::of).flatMap(KeyRing::valid);
    if (present.isPresent()) {
      if (present.get().master().equals(key.master())) {
        return;
      }
      tree.move(path, KeyRing.keyFile(present.get().fingerprint()) + ".found");
    }
    tree.directories(KeyRing.DIRECTORY);
    tree.write(path, KeyText.format(key).reveal());
  }

  /** Records that the administrator has a copy of the key. */
  void keyExported(DatastoreKey key) throws IOException {
    tree.write(KeyRing.exportFile(key.fingerprint()), Instant.now().getEpochSecond() + "\n");
  }

  private void secret(String directory, String name, String text) throws IOException {
    tree.directories(directory);
    tree.write(directory + "/" + name, text);
  }

  /**
   * Deletes all credentials and records of a storage. A datastore's key stays, as its backups do.
   */
  public void forget(StorageId storage) throws IOException {
    for (String path :
        new String[] {
          "priv/storage/" + storage + ".pw",
          ConfigurationTargets.file(storage),
          "priv/ceph/" + storage + ".keyring",
          "priv/ceph/" + storage + ".secret"
        }) {
      if (tree.exists(path)) {
        tree.remove(path);
      }
    }
  }
}
