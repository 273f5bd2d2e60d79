package org.quorate.container.rootfs;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.container.config.IdMap;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;

/**
 * Selects the extended attributes that one copy writes for a container: those that it could set
 * itself (xattr(7)). A pattern is a name, or a prefix followed by {@code *}.
 */
final class ExtendedAttributes {
  /** No loss: other forms of the ACLs, and overlayfs's records about the original inodes. */
  private static final List<String> DERIVED =
      List.of(
          "system.posix_acl_*",
          "trusted.SGI_ACL_*",
          "trusted.overlay.impure",
          "trusted.overlay.nlink",
          "trusted.overlay.origin",
          "trusted.overlay.upper",
          "trusted.overlay.uuid");

  /** The host's security modules act on these, so an archive must not choose them. */
  private static final List<String> LABELS =
      List.of(
          "security.apparmor",
          "security.bpf.*",
          "security.evm",
          "security.ima",
          "security.selinux",
          "security.SMACK64*");

  private static final List<String> EXCLUDED =
      Stream.concat(DERIVED.stream(), LABELS.stream()).toList();

  /** An archive can have other names for each file. */
  private static final int MAX_WARNINGS = 50;

  private final List<String> included;
  private final Progress progress;

  /** The names that {@link #warnIfSkipped} has reported. */
  private final Set<String> reported = new HashSet<>();

  ExtendedAttributes(IdMap ids, Progress progress) {
    included =
        ids.isIdentity()
            ? List.of("user.*", "security.*", "trusted.*")
            : List.of("user.*", "security.capability");
    this.progress = progress;
  }

  /** An archive gets everything, because the container that it is restored to decides. */
  static List<String> packOptions() {
    return tarOptions(List.of("*"), DERIVED);
  }

  /**
   * Whether a walk by the host's root keeps it: the ACLs, and what the container's tar would pack.
   */
  static boolean isSaved(String name, IdMap ids) {
    return name.startsWith(MappedAttributes.ACL)
        || (!matches(DERIVED, name) && (ids.isIdentity() || !name.startsWith("trusted.")));
  }

  List<String> unpackOptions() {
    return tarOptions(included, EXCLUDED);
  }

  private static List<String> tarOptions(List<String> included, List<String> excluded) {
    return Stream.concat(
            included.stream().map("--xattrs-include="::concat),
            excluded.stream().map("--xattrs-exclude="::concat))
        .toList();
  }

  /** rsync matches a name as a path: {@code /} anchors it, and only {@code **} matches slashes. */
  List<String> rsyncOptions() {
    return Stream.of(
            EXCLUDED.stream().map("-x /"::concat),
            included.stream().map("+x /"::concat),
            Stream.of("-x *"))
        .flatMap(rules -> rules)
        .map(rule -> "--filter=" + rule.replace("*", "**"))
        .toList();
  }

  /** Warns once for each name. */
  void warnIfSkipped(String name) {
    boolean kept = matches(included, name) && !matches(EXCLUDED, name);
    if (kept
        || matches(DERIVED, name)
        || reported.size() > MAX_WARNINGS
        || !reported.add(Quoted.of(name))) {
      return;
    }
    progress.warn(
        reported.size() > MAX_WARNINGS
            ? "skipping further extended attributes"
            : "skipping the extended attribute '%s' of all files: %s"
                .formatted(
                    Quoted.of(name),
                    matches(List.of("security.*", "trusted.*"), name) && !matches(LABELS, name)
                        ? "an unprivileged container cannot set it"
                        : "it is specific to a host or file system"));
  }

  private static boolean matches(List<String> patterns, String name) {
    return patterns.stream()
        .anyMatch(pattern ->
            pattern.endsWith("*")
                ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                : name.equals(pattern));
  }
}
