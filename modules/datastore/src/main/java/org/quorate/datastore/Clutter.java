package org.quorate.datastore;

import java.util.regex.Pattern;

/** What file systems, file servers and desktops add to any directory. */
final class Clutter {
  /** Only root can read it, and fsck may have moved a backup there. */
  static final String LOST_AND_FOUND = "lost+found";

  /** A snapshot has its own chunks, and what is in a recycle bin was removed. */
  private static final Pattern NAMES =
      Pattern.compile(
          String.join(
              "|",
              "[.~#]snapshots?|\\.snap|\\.zfs|@Recently-Snapshot|@GMT-.*",
              "[.#@]recycle|\\$RECYCLE\\.BIN|\\.Trash(es|-\\d+)?",
              "@eaDir|@tmp|\\.@__.*|System Volume Information|Thumbs\\.db|desktop\\.ini",
              "\\.DS_Store|\\._.*|\\.AppleDouble|\\.fseventsd|\\.Spotlight-V100|\\.TemporaryItems",
              // Deleted files that are still open.
              "\\.(nfs|cifs|smbdelete|__smb|fuse_hidden)[0-9a-f]+"),
          Pattern.CASE_INSENSITIVE);

  private Clutter() {}

  /** Whether nothing in it can be a backup that needs the datastore's chunks. */
  static boolean isIrrelevant(String name) {
    return NAMES.matcher(name).matches();
  }

  static boolean includes(String name) {
    return isIrrelevant(name) || name.equals(LOST_AND_FOUND);
  }
}
