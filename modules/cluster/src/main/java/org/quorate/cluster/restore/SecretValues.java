package org.quorate.cluster.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the secrets inside the ordinary files of {@code /etc/pve}. The constants are an allow-list:
 * a file of no kind may be secret as a whole.
 */
enum SecretValues {
  GUEST(
      "nodes/[^/]+/(qemu-server|lxc)/[0-9]+\\.conf",
      "^\\[.*",
      line("cipassword|env|lxc\\.environment[\\w.]*", ""),
      line("args|entrypoint|lxc\\.[\\w.]+", Words.IN_LINE)),
  FENCING("ha/fence\\.cfg", "^\\s*\\w+\\s+\\S+(\\s+node=\\S+)?", Words.ASSIGNMENT, Words.USER_INFO),
  /** The last field has a second factor's key, or the marker {@code x}, or nothing. */
  USERS("user\\.cfg", "^\\s*user:[^:]+", "^\\s*user:(?:[^:\\n]*:){7}(?!x[:!])(?<keys>[^:\\n]*)"),
  CEPH("ceph\\.conf", "^\\s*\\[.*", Words.CEPH, Words.USER_INFO),
  /** Never restored. Its option {@code token} is a timeout. */
  COROSYNC("corosync\\.conf", "^\\S.*", line("key", "")),
  /** The address of a webhook often is its credential. */
  NOTIFICATIONS(
      "notifications\\.cfg", Words.SECTION, line("url|body|" + Words.OPTION, ""), Words.USER_INFO),
  SECTIONS(
      "(storage|domains|status|jobs|remotes|template-mirrors)\\.cfg",
      Words.SECTION,
      line(Words.OPTION, ""),
      line("options", "%|" + Words.IN_LINE),
      Words.ASSIGNMENT,
      Words.USER_INFO),
  SETTINGS(
      "(datacenter|quorate|protection|recovery-plans|replication|remote-replication)\\.cfg"
          + "|vzdump\\.cron|ha/(resources|rules|groups|quorate-[a-z]+)\\.cfg"
          + "|nodes/[^/]+/config|mapping/[a-z]+\\.cfg|virtual-guest/cpu-models\\.conf"
          + "|notification-templates/.*\\.hbs|recovery/[^/]+\\.(plan|results)",
      "^[\\w-]+:",
      line("http_proxy", "@"),
      Words.ASSIGNMENT,
      Words.USER_INFO),
  /** Public keys, firewall rules, and the records that a restore or a permission check needs. */
  WITHOUT_SECRETS(
      "pve-root-ca\\.pem|authkey\\.pub|nodes/[^/]+/(pve-ssl\\.pem|host\\.fw)"
          + "|firewall/([\\w-]+\\.fw|enforced)|replicas/[0-9]+|remote-guests/([0-9]+|ended)"
          + "|priv/(former-guests|guest-grants|guest-identities|guest-rules|vmid-claims)/[0-9]+"
          + "|priv/remotes/cluster-identity",
      "^");

  private static final class Words {
    static final String SECRET = "pass|secret|token|psk|key|community|credential";
    static final String IN_LINE = SECRET + "|://\\S*@";
    static final String SECTION = "^[\\w-]+:.*";

    /** Not those that name a fingerprint, a file or public keys. */
    static final String OPTION =
        "(?!(?:encryption-key|certkey|keyring)\\s)[\\w-]*(?:" + SECRET + "|header)[\\w-]*";

    static final String ASSIGNMENT =
        "[, \\t]?(?<![\\w-])(?<name>[\\w-]*(?:"
            + SECRET
            + "|kg)[\\w-]*)(?<!file|script)=(?:\"(?:\\\\.|[^\"\\\\\\n])*+\"|'[^'\\n]*'|\\S)*+";

    /** People leave '@' and '/' in passwords unescaped, so the last '@' ends the password. */
    static final String USER_INFO = "(?<=://)\\S+@";

    /** A backslash continues a line. */
    static final String CEPH =
        "^[ \\t#;]*+(?!keyring\\s*=)(?<name>[\\w /.-]*(?:"
            + SECRET
            + ")[\\w /.-]*)=(?:.*\\\\\\n)*+.*\\n?";
  }

  /**
   * One secret.
   *
   * @param owner the section or line that has it, for a reader; empty at the top of a file
   * @param id tells it from the others in any version of the file
   */
  record Span(int start, int end, String owner, String name, String id) {}

  private static final int FLAGS =
      Pattern.MULTILINE | Pattern.UNIX_LINES | Pattern.CASE_INSENSITIVE;

  private final Pattern paths;
  private final Pattern owners;

  @SuppressWarnings("ImmutableEnumChecker") // Stream.toList is unmodifiable
  private final List<Pattern> secrets;

  SecretValues(String paths, String owners, String... secrets) {
    this.paths = Pattern.compile(paths);
    this.owners = Pattern.compile(owners, FLAGS);
    this.secrets = Stream.of(secrets).map(one -> Pattern.compile(one, FLAGS)).toList();
  }

  /** A whole line, also as a comment, that sets one of these options to a value with that text. */
  private static String line(String names, String text) {
    return "^[ \\t#]*+(?<name>" + names + ")(?:[ \\t:=]|%3A)(?=.*?(?:" + text + ")).*\\n?";
  }

  static Optional<SecretValues> of(String path) {
    return Stream.of(values()).filter(kind -> kind.paths.matcher(path).matches()).findFirst();
  }

  /** In their order, without overlaps. */
  List<Span> in(String text) {
    List<Span> found = new ArrayList<>();
    for (Pattern pattern : secrets) {
      for (Matcher match = pattern.matcher(text); match.find(); ) {
        boolean field = this == USERS;
        String name =
            field
                ? "second factor"
                : match.namedGroups().containsKey("name")
                    ? match.group("name").strip()
                    : "login in a URL";
        found.add(new Span(field ? match.start("keys") : match.start(), match.end(), "", name, ""));
      }
    }
    found.sort(Comparator.comparingInt(Span::start).thenComparingInt(span -> -span.end()));
    List<Span> spans = new ArrayList<>();
    Map<String, Integer> counts = new HashMap<>();
    Matcher header = owners.matcher(text);
    boolean more = !found.isEmpty() && header.find();
    String owner = "";
    for (Span span : found) {
      for (; more && header.end() <= span.start(); more = header.find()) {
        owner = header.group().strip();
      }
      if (spans.isEmpty() || span.start() >= spans.getLast().end()) {
        String key = owner + " " + span.name();
        String id = key + " " + counts.merge(key, 1, Integer::sum);
        spans.add(new Span(span.start(), span.end(), owner, span.name(), id));
      } else if (span.end() > spans.getLast().end()) {
        Span last = spans.removeLast();
        spans.add(new Span(last.start(), span.end(), last.owner(), last.name(), last.id()));
      }
    }
    return spans;
  }
}
