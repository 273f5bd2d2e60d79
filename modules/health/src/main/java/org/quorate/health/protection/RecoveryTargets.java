package org.quorate.health.protection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/**
 * {@code protection.cfg}: a section {@code target: VMID} or {@code target: pool/NAME}, with keys
 * such as {@code site-rpo}. Each value of a guest overrides its pool's.
 */
public record RecoveryTargets(SectionConfig file) {
  public static final String FILE = "protection.cfg";
  public static final String POOL = "pool/";

  /** Removes a target. */
  public static final String UNSET = "none";

  private static final String TYPE = "target";
  private static final Pattern DURATION =
      Pattern.compile("([0-9]{1,7}) ?(s|m|min|h|d)?", Pattern.CASE_INSENSITIVE);

  public static RecoveryTargets read(Tree tree) throws IOException {
    return new RecoveryTargets(SectionConfig.parse(tree.read(FILE).orElse("")));
  }

  /** Stores the change that {@link #with} describes. */
  public static void set(SectionFile stored, String id, Map<String, String> values) {
    stored.edit(Optional.empty(), before -> new RecoveryTargets(before).with(id, values).file());
  }

  /** Reads {@code 90}, {@code 90s}, {@code 15m}, {@code 4h} or {@code 2d}. */
  public static Optional<Long> seconds(String text) {
    Matcher parts = DURATION.matcher(text.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    long unit =
        switch (Objects.toString(parts.group(2), "s").toLowerCase(Locale.ROOT)) {
          case "d" -> 86_400;
          case "h" -> 3600;
          case "m", "min" -> 60;
          default -> 1;
        };
    return Optional.of(Long.parseLong(parts.group(1)) * unit);
  }

  public static Message invalid(String text) {
    return Message.of(
        "protection.invalid-duration",
        "'{value}' is not a duration: use a number with s, m, h or d, such as 15m",
        Quoted.of(text));
  }

  /** The key of {@code rto} or {@code rpo}. */
  public static String key(GuestLoss loss, String objective) {
    return loss.word() + "-" + objective;
  }

  boolean isEmpty() {
    return file.sections().isEmpty() && file.problems().isEmpty();
  }

  /** Whether a guest or pool has a target for this loss. */
  boolean hasAny(GuestLoss loss) {
    return file.sections().stream()
        .anyMatch(section -> !of(section.id(), loss).equals(RecoveryTarget.NONE));
  }

  /**
   * @param pool empty text for none
   */
  RecoveryTarget of(VmId guest, String pool, GuestLoss loss) {
    return of(guest.toString(), loss).orElse(of(POOL + pool, loss));
  }

  private RecoveryTarget of(String id, GuestLoss loss) {
    return file.section(id)
        .filter(section -> section.type().equals(TYPE))
        .map(section ->
            new RecoveryTarget(
                section.get(key(loss, "rto")).flatMap(RecoveryTargets::seconds),
                section.get(key(loss, "rpo")).flatMap(RecoveryTargets::seconds)))
        .orElse(RecoveryTarget.NONE);
  }

  /**
   * @param values by key; {@link #UNSET} removes one
   */
  public RecoveryTargets with(String id, Map<String, String> values) {
    Section section = file.section(id).orElseGet(() -> Section.of(TYPE, id));
    for (Map.Entry<String, String> value : values.entrySet()) {
      section =
          value.getValue().equals(UNSET)
              ? section.without(value.getKey())
              : section.with(value.getKey(), value.getValue());
    }
    return new RecoveryTargets(
        section.properties().isEmpty() ? file.without(id) : file.with(section));
  }

  /**
   * The text without a destroyed guest's targets, which the next guest with its ID must not
   * inherit.
   */
  public static String withoutGuest(String text, VmId guest) {
    SectionConfig file = SectionConfig.parse(text);
    return file.section(guest.toString()).isEmpty() ? text : file.without(guest.toString()).text();
  }

  /** The lines without effect. */
  public List<FileNotice> notices() {
    List<String> keys =
        Stream.of(GuestLoss.values())
            .flatMap(loss -> Stream.of(key(loss, "rto"), key(loss, "rpo")))
            .toList();
    List<FileNotice> notices = new ArrayList<>(file.notices(FILE, TYPE));
    for (Section section : file.sections()) {
      if (!VmId.isValid(section.id()) && !section.id().startsWith(POOL)) {
        notices.add(
            section.notice(
                FILE,
                Message.of(
                    "protection.invalid-section",
                    "a target is for a guest's ID or for pool/NAME")));
      }
      section
          .properties()
          .forEach((key, value) -> {
            if (!keys.contains(key)) {
              notices.add(
                  section.notice(
                      FILE,
                      Message.of(
                          "protection.unknown-key",
                          "'{key}' is not one of {keys}",
                          Quoted.of(key),
                          keys)));
            } else if (seconds(value).isEmpty()) {
              notices.add(section.notice(FILE, invalid(value)));
            }
          });
    }
    return notices;
  }
}
