package org.quorate.datastore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;

/** The texts about what a {@link ContentScan} finds besides backups, each with its remedy. */
final class Unaccounted {
  /** More would make a message unreadable. */
  static final int NAMED_MAX = 5;

  private static final int PATH_MAX_CHARS = 250;

  /** How Samba shows a name that Windows forbids (smb.conf(5), "mangled names"). */
  private static final Pattern SHORT_NAME = Pattern.compile("[\\w$-]{6}~[\\w$-]");

  private Unaccounted() {}

  /** Anyone who can write to the directory chooses the names. */
  private static String quoted(Path path) {
    return Quoted.upTo(PATH_MAX_CHARS, path.toString());
  }

  static Message misplacedBackup(Path directory, String name) {
    return SHORT_NAME.matcher(String.valueOf(directory.getFileName())).matches()
        ? Message.of(
            "datastore.mangled-name",
            "backup '{backup}' cannot be restored or pruned, because the SMB server shows its directory as '{path}'; its chunks are kept. On the server, replace each colon in its name with U+F022, or mount the datastore over NFS",
            Quoted.of(name),
            quoted(directory))
        : Message.of(
            "datastore.misplaced-backup",
            "'{path}' is a renamed or moved backup, which cannot be restored or pruned; its chunks are kept. Move it back to '{backup}' in the datastore, or delete it and run 'pvesm gc STORAGE --forget-missing 1'",
            quoted(directory),
            Quoted.of(name));
  }

  static Message misplacedIndex(Path file) {
    return Message.of(
        "datastore.misplaced-index",
        "'{path}' is an index that belongs to no backup; its chunks are kept. Move it back into its backup, or delete it",
        quoted(file));
  }

  static Message link(Path path) {
    return Message.of(
        "datastore.link",
        "'{path}' is a symbolic link, behind which there may be backups: replace it with its target, or delete it",
        quoted(path));
  }

  static Message inaccessible(Path path) {
    return Message.of(
        "datastore.inaccessible",
        "'{path}' is listed, but cannot be opened: check the file server. For an SMB server, replace each colon in its name with U+F022",
        quoted(path));
  }

  static Message unreadable(Path path, IOException failure) {
    return Message.of(
        "datastore.unknown-entry",
        "'{path}' may belong to a backup, and cannot be read: {cause}. Repair it or its permissions, or delete it if no backup needs it",
        quoted(path),
        ErrorText.message(failure).replacing(text -> Quoted.upTo(2 * PATH_MAX_CHARS, text)));
  }

  static Message inside(BackupId id, Path directory) {
    return Message.of(
        "datastore.directory-inside",
        "backup '{backup}' is not removed while it contains the directory '{path}': move or delete that",
        id,
        quoted(directory));
  }

  static Message missing(Collection<BackupId> backups) {
    return Message.of(
        "datastore.backups-missing",
        "{count} {count|backup has|backups have} vanished without a removal, including {backups}: check the file server, and put {count|it|them} back. If {count|it was|they were} deleted on purpose, run 'pvesm gc STORAGE --forget-missing 1'",
        backups.size(),
        backups.stream().limit(NAMED_MAX).toList());
  }
}
