package org.quorate.cluster.options;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.PropertyString;
import org.quorate.model.config.Tags;

/**
 * Which tags a user without {@code Sys.Modify} may add to a guest or remove from it, according to
 * {@code user-tag-access} and {@code registered-tags}. Case is ignored, so that no other spelling
 * passes for a registered tag.
 *
 * @param mode the value of {@code user-allow}; an invalid one allows nothing
 */
public record TagPolicy(String mode, List<String> listed, List<String> registered) {
  static final String ACCESS = "user-tag-access";
  static final String REGISTERED = "registered-tags";
  static final String MODE = "user-allow";
  static final String LIST = "user-allow-list";

  public TagPolicy {
    listed = List.copyOf(listed);
    registered = List.copyOf(registered);
  }

  /** The policy in the text of datacenter.cfg. */
  public static TagPolicy of(String datacenterCfg) {
    Map<String, String> options = new OptionFile(datacenterCfg).values();
    return of(options.getOrDefault(ACCESS, ""), Tags.split(options.getOrDefault(REGISTERED, "")));
  }

  static TagPolicy of(String access, List<String> registered) {
    try {
      PropertyString parts = PropertyString.parse(access, MODE);
      return new TagPolicy(
          parts.get(MODE).orElse("free"), Tags.split(parts.get(LIST).orElse("")), registered);
    } catch (InvalidInput damaged) {
      return new TagPolicy("", List.of(), registered);
    }
  }

  boolean hasValidMode() {
    return List.of("free", "existing", "list", "none").contains(mode);
  }

  /**
   * @param existing the tags of all guests; asked only if they matter
   */
  public boolean allows(String tag, Supplier<List<String>> existing) {
    return !has(registered, tag)
        && switch (mode) {
          case "free" -> true;
          case "list" -> has(listed, tag);
          case "existing" -> has(listed, tag) || has(existing.get(), tag);
          default -> false;
        };
  }

  private static boolean has(List<String> tags, String tag) {
    return tags.stream().anyMatch(tag::equalsIgnoreCase);
  }
}
