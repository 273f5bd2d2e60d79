package org.quorate.access.tfa;

import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;

/** Reports damaged two-factor authentication files and the consequences. */
public final class FactorNotices {
  /** The files, below {@code /etc/pve}. */
  public static final List<String> PATHS = List.of(ProxmoxFactors.PATH, SecondFactors.PATH);

  private FactorNotices() {}

  /** The notices for the text of one of {@link #PATHS}. */
  public static List<FileNotice> of(String path, String text) {
    if (path.equals(ProxmoxFactors.PATH)) {
      return ProxmoxFactors.read(text).isPresent()
          ? List.of()
          : damaged(
              path,
              Message.of(
                  "access.only-enrolled-logins",
                  "only users who enrolled their second factors in Quorate can log in"));
    }
    try {
      var unused = FactorText.read(Optional.of(text));
      return List.of();
    } catch (Refused damaged) {
      return damaged(
          path, Message.of("access.no-password-logins", "nobody can log in with a password"));
    }
  }

  private static List<FileNotice> damaged(String path, Message consequence) {
    return List.of(
        new FileNotice(
            path,
            0,
            Message.of(
                "access.file-corrupt",
                "the file is corrupt, so {consequence}: restore or remove it",
                consequence)));
  }
}
