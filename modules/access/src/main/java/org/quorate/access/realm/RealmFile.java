package org.quorate.access.realm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.access.ldap.DirectoryReader;
import org.quorate.access.store.AccessStore;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.LineNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/** {@code domains.cfg}, and the passwords with which directories are searched. */
public final class RealmFile {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "domains.cfg";

  private static final String TFA = "tfa";
  private static final Pattern TFA_LINE = Pattern.compile("(?iU)\\s*tfa\\b");

  private final AccessStore files;

  public RealmFile(AccessStore files) {
    this.files = files;
  }

  public SectionConfig read() {
    return SectionConfig.parse(files.text(PATH));
  }

  public Optional<Section> realm(String name) {
    return read().section(name);
  }

  /**
   * Whether users of the realm must have a second factor: it has the option {@code tfa}, with any
   * value. When a line with that option was skipped, its realm is unknown and it holds for all.
   */
  public boolean requiresSecondFactor(String realm) {
    String text = files.text(PATH);
    SectionConfig config = SectionConfig.parse(text);
    return config.section(realm).flatMap(section -> section.get(TFA)).isPresent()
        || hasStrayTfaLine(text, config);
  }

  private static boolean hasStrayTfaLine(String text, SectionConfig config) {
    long read = config.sections().stream().filter(realm -> realm.get(TFA).isPresent()).count();
    return text.lines().filter(line -> TFA_LINE.matcher(line).lookingAt()).count() > read;
  }

  /** What was skipped in this text of the file. Lines are not quoted: they may hold secrets. */
  public static List<FileNotice> notices(String text) {
    SectionConfig config = SectionConfig.parse(text);
    List<FileNotice> notices = new ArrayList<>();
    for (LineNotice problem : config.problems()) {
      notices.add(
          new FileNotice(
              PATH,
              problem.line(),
              "skipped: it is malformed, repeats a realm or option, or is outside a section"));
    }
    if (hasStrayTfaLine(text, config)) {
      notices.add(
          new FileNotice(
              PATH,
              0,
              "a 'tfa' option belongs to no realm, so all realms require a second factor"));
    }
    return notices;
  }

  /** A realm whose users a directory knows. */
  public Optional<Section> directory(String name) {
    return realm(name).filter(one -> isDirectory(one.type()));
  }

  /** Whether a directory knows the passwords of such realms. */
  public static boolean isDirectory(String type) {
    return type.equals("ldap") || type.equals("ad");
  }

  /** Whether somebody else knows who the users of such realms are. */
  public static boolean isElsewhere(String type) {
    return isDirectory(type) || type.equals("openid");
  }

  /** Whether it can name an attribute of a directory's entries (RFC 4512). */
  public static boolean isAttribute(String text) {
    return text.matches("[A-Za-z][A-Za-z0-9-]{0,63}");
  }

  /**
   * Refuses a directory that does not answer.
   *
   * @param given the password of {@code bind_dn}, when it is a new one
   */
  public void requireAnswer(Section realm, Optional<String> given) {
    try {
      new DirectoryReader(realm, given.orElseGet(() -> password(realm.id()))).check();
    } catch (IOException away) {
      throw Refused.parameter("check-connection", String.valueOf(away.getMessage()));
    }
  }

  /** What {@code bind_dn} logs in with; empty when there is none. */
  public String password(String realm) {
    return files.text(secret(realm)).lines().findFirst().orElse("");
  }

  public static String secret(String realm) {
    return "priv/realm/" + realm + ".pw";
  }
}
