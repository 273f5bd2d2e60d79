package org.quorate.access;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.SecretFile;
import org.quorate.access.tfa.FactorNotices;
import org.quorate.access.users.UserFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Tree;

/** Reports parse errors in the files that authentication depends on. */
public final class AccessNotices {
  private AccessNotices() {}

  /** Reads all these files; an unreadable file is also reported as a notice. */
  public static List<FileNotice> read(Tree tree) {
    Map<String, Function<String, List<FileNotice>>> readers = new LinkedHashMap<>();
    readers.put(
        UserFile.PATH,
        text -> UserFile.parse(text).notices().stream().map(n -> n.in(UserFile.PATH)).toList());
    readers.put(RealmFile.PATH, RealmFile::notices);
    FactorNotices.PATHS.forEach(path -> readers.put(path, text -> FactorNotices.of(path, text)));
    for (SecretFile file : SecretFile.values()) {
      readers.put(file.path(), file::notices);
    }
    List<FileNotice> notices = new ArrayList<>();
    readers.forEach((path, reader) -> {
      try {
        tree.read(path).map(reader).ifPresent(notices::addAll);
      } catch (IOException | InvalidInput unreadable) {
        notices.add(
            new FileNotice(
                path,
                0,
                Message.of(
                    "access.file-unreadable",
                    "cannot read the file, so logins that depend on it are refused: {cause}",
                    ErrorText.message(unreadable))));
      }
    });
    return notices;
  }
}
