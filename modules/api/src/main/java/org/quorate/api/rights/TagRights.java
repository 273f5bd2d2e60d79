package org.quorate.api.rights;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.cluster.options.TagPolicy;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.guest.config.ConfigFile;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Tags;
import org.quorate.tree.Tree;

/**
 * Applies the {@link TagPolicy} to every way in which a guest gets or loses a tag. A tag that stays
 * needs no right.
 */
public record TagRights(Path etcPve) {
  private static final String UNRESTRICTED = "Sys.Modify";

  /** For a call whose parameters set, delete or revert options. */
  public void requireEdit(Call call, ConfigFile present) {
    String now = tags(present.values());
    call.optional(Tags.KEY).ifPresent(given -> require(call, now, given));
    if (call.cleared().contains(Tags.KEY) || call.list("delete").contains(Tags.KEY)) {
      require(call, now, "");
    }
    if (call.list("revert").contains(Tags.KEY)) {
      require(call, tags(present.pending().over(present.values())), now);
    }
  }

  /**
   * For a creation, clone, restore or rollback.
   *
   * @param before the guest's options; none for a new guest
   */
  public void requireChange(Call call, Map<String, String> before, Map<String, String> after) {
    require(call, tags(before), tags(after));
  }

  /** The tags after those changes that the caller may make; the other tags stay as they are. */
  public String permitted(Call call, Map<String, String> before, Map<String, String> after) {
    List<String> forbidden = forbidden(call, tags(before), tags(after));
    if (forbidden.isEmpty()) {
      return tags(after);
    }
    return String.join(
        ";",
        Stream.concat(
                Tags.split(tags(after)).stream().filter(tag -> !forbidden.contains(tag)),
                Tags.split(tags(before)).stream().filter(forbidden::contains))
            .toList());
  }

  private void require(Call call, String before, String after) {
    List<String> forbidden = forbidden(call, before, after);
    if (!forbidden.isEmpty()) {
      throw ApiException.denied(
          Message.of(
              "permission.tag",
              "/, {privilege}: the datacenter's options do not let users add or remove the tag '{tag}'",
              UNRESTRICTED,
              Quoted.of(forbidden.getFirst())));
    }
  }

  private List<String> forbidden(Call call, String before, String after) {
    if (before.equals(after) || call.isRoot() || call.may("/", UNRESTRICTED)) {
      return List.of();
    }
    List<String> had = Tags.split(before);
    List<String> gets = Tags.split(after);
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      GuestConfigs guests = new GuestConfigs(tree);
      TagPolicy policy = TagPolicy.of(guests.datacenterCfg());
      return Stream.concat(gets.stream(), had.stream())
          .filter(tag -> had.contains(tag) != gets.contains(tag))
          .filter(tag -> !policy.allows(tag, () -> existing(guests)))
          .toList();
    }
  }

  private static List<String> existing(GuestConfigs guests) {
    return guests.all().stream()
        .flatMap(guest -> Tags.split(guest.config().get(Tags.KEY, "")).stream())
        .toList();
  }

  private static String tags(Map<String, String> options) {
    return options.getOrDefault(Tags.KEY, "");
  }
}
