package org.quorate.guest.hotplug;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts in which two command lines of QEMU differ: what a running guest has to get and to lose
 * so that it is as if it had been started with the other one.
 *
 * @param gone in the order in which they were made
 * @param fresh in the order in which they are to be made
 */
public record DeviceDiff(List<Part> gone, List<Part> fresh) {
  private static final Pattern ID = Pattern.compile("(?:^|.*,)(?:id|node-name)=([^,]+)(?:,.*)?");
  private static final Pattern JSON_ID = Pattern.compile(".*?\"node-name\":\"([^\"]+)\".*");

  /**
   * One option that makes something which can come and go.
   *
   * @param kind {@code device}, {@code blockdev}, {@code netdev}, {@code chardev} or {@code object}
   * @param text the option's value
   */
  public record Part(String kind, String text) {
    /** By what the part is known; empty when nobody can name it. */
    public String id() {
      Matcher id = (text.startsWith("{") ? JSON_ID : ID).matcher(text);
      return id.matches() ? id.group(1) : "";
    }

    /** The same without a fixed place on its bus. */
    Part anywhere(String bus) {
      return new Part(kind, text.replaceFirst(",bus=[^,]+(,addr=[^,]+)?", ",bus=" + bus));
    }
  }

  public DeviceDiff {
    gone = List.copyOf(gone);
    fresh = List.copyOf(fresh);
  }

  /**
   * @return empty when the lines differ in more than such parts
   */
  public static Optional<DeviceDiff> between(List<String> now, List<String> then) {
    List<Part> before = parts(now);
    List<Part> after = parts(then);
    List<Part> gone = new ArrayList<>(before);
    after.forEach(gone::remove);
    List<Part> fresh = new ArrayList<>(after);
    before.forEach(fresh::remove);
    boolean pluggable =
        gone.stream().allMatch(DeviceDiff::comesAndGoes)
            && fresh.stream().allMatch(DeviceDiff::comesAndGoes);
    return pluggable ? Optional.of(new DeviceDiff(gone, fresh)) : Optional.empty();
  }

  /** Options with their values; what the firmware tries first is told otherwise. */
  private static List<Part> parts(List<String> argv) {
    List<Part> parts = new ArrayList<>();
    for (String word : argv.subList(1, argv.size())) {
      if (word.startsWith("-") || parts.isEmpty()) {
        parts.add(new Part(word.replaceFirst("^-", ""), ""));
      } else {
        Part option = parts.removeLast();
        parts.add(new Part(option.kind, word.replaceFirst(",bootindex=[0-9]+", "")));
      }
    }
    // A card with link_down makes QEMU start paused, which does not matter to one that runs.
    parts.removeIf(part -> part.kind.equals("S"));
    return parts;
  }

  private static boolean comesAndGoes(Part part) {
    return part.kind.matches("device|blockdev|netdev|chardev|object") && !part.id().isEmpty();
  }

  /**
   * The other places that a device may take when its own is not free, or no device can come there.
   */
  public static Part elsewhere(Part device) {
    // Nothing comes to the root bus of a q35 machine while it runs; its bridge takes devices.
    return device.anywhere(device.text.contains(",bus=pcie.0") ? "pci.1" : "pci.0");
  }
}
