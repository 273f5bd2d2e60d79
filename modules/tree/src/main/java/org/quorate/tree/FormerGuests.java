package org.quorate.tree;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.io.ReadLimit;

/**
 * When a VMID belonged to guests that have been destroyed. Backups, their results, metrics and
 * incidents are kept by VMID and time, so this tells whose they are. Times are seconds since 1970.
 *
 * @param periods in order; the time after the last one is the present guest's
 */
public record FormerGuests(List<Period> periods) {
  public static final String DIRECTORY = "priv/former-guests";
  public static final FormerGuests NONE = new FormerGuests(List.of());

  /** The guest that has the VMID, or will get it next. */
  public static final int PRESENT = 0;

  /** Before the first known guest. A backup of that time was brought from elsewhere. */
  private static final int NOBODY = -1;

  private static final Pattern OWN_NAME = Pattern.compile("(uuid|hwaddr)=[^,]+");

  /** The oldest periods are then merged. */
  private static final int PERIODS_MAX = 64;

  /**
   * From the end of the previous period.
   *
   * @param until inclusive
   * @param guest positive for a former guest
   * @param mark see {@link #mark}; empty if it is unknown
   */
  public record Period(long until, int guest, String mark) {}

  public FormerGuests {
    periods = List.copyOf(periods);
  }

  public static String path(VmId vmid) {
    return DIRECTORY + "/" + vmid;
  }

  /** A line has the two numbers of a period, and may have its mark. Invalid lines are ignored. */
  public static FormerGuests parse(String text) {
    List<Period> periods = new ArrayList<>();
    for (String line : text.lines().map(String::strip).toList()) {
      if (line.matches("[0-9]{1,12} (-1|[0-9]{1,9})( [0-9a-f]+)?")) {
        String[] words = line.split(" ", -1);
        periods.add(
            new Period(
                Long.parseLong(words[0]),
                Integer.parseInt(words[1]),
                words.length > 2 ? words[2] : ""));
      }
    }
    return new FormerGuests(periods);
  }

  public String text() {
    return periods.stream()
        .map(period -> (period.until() + " " + period.guest() + " " + period.mark()).strip() + "\n")
        .collect(Collectors.joining());
  }

  public static FormerGuests read(Tree tree, VmId vmid) throws IOException {
    return parse(tree.read(path(vmid)).orElse(""));
  }

  public static FormerGuests read(Path etcPve, VmId vmid) throws IOException {
    try {
      return parse(
          ReadLimit.DEFAULT.readString(etcPve.resolve(path(vmid)), StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException none) {
      return NONE;
    }
  }

  /** Only the VMIDs that had a former guest are in the result. */
  public static Map<VmId, FormerGuests> read(Tree tree, Collection<VmId> vmids) throws IOException {
    Set<String> files = new HashSet<>(tree.list(DIRECTORY));
    Map<VmId, FormerGuests> all = new HashMap<>();
    for (VmId vmid : vmids) {
      if (files.contains(vmid.toString())) {
        all.put(vmid, read(tree, vmid));
      }
    }
    return all;
  }

  public void write(Tree tree, VmId vmid) throws IOException {
    tree.directories(DIRECTORY);
    tree.write(path(vmid), text());
  }

  /** {@link #PRESENT}, or a number that tells the former guests apart. */
  public int guestAt(long time) {
    return Math.max(PRESENT, labelAt(time).orElse(PRESENT));
  }

  /** Whether the guest of that time was destroyed, and is the present one again. */
  public boolean hasReturned(long time) {
    return labelAt(time).equals(Optional.of(PRESENT));
  }

  private Optional<Integer> labelAt(long time) {
    return periods.stream().filter(period -> time <= period.until()).findFirst().map(Period::guest);
  }

  public boolean isFormer(long time) {
    return guestAt(time) != PRESENT;
  }

  /** Grows with each recorded end of a guest. */
  public int count() {
    return Math.max(PRESENT, periods.stream().mapToInt(Period::guest).max().orElse(PRESENT));
  }

  /** The end of the last former guest; 0 if there was none. */
  public long lastEnd() {
    return periods.stream().filter(one -> one.guest() > 0).mapToLong(Period::until).max().orElse(0);
  }

  /**
   * After the destruction of the present guest.
   *
   * @param created 0 if it is unknown
   */
  public FormerGuests ended(long created, long now) {
    return ended(created, now, "");
  }

  /** As {@link #ended(long, long)}, for a guest that may return. */
  public FormerGuests ended(long created, long now, String mark) {
    int number = 1 + periods.stream().mapToInt(Period::guest).max().orElse(PRESENT);
    List<Period> all = new ArrayList<>(relabelled(PRESENT, Math.max(1, number)).periods());
    if (all.isEmpty() && created > 0 && created <= now) {
      all.add(new Period(created - 1, NOBODY, ""));
    }
    long last = all.isEmpty() ? 0 : all.getLast().until();
    all.add(new Period(Math.max(now, last), Math.max(1, number), mark));
    return new FormerGuests(all.subList(Math.max(0, all.size() - PERIODS_MAX), all.size()));
  }

  /** With the last period extended to a time at which no other guest had the VMID. */
  public FormerGuests lasting(long until) {
    if (periods.isEmpty() || periods.getLast().until() >= until || periods.getLast().guest() <= 0) {
      return this;
    }
    List<Period> all = new ArrayList<>(periods);
    Period last = all.removeLast();
    all.add(new Period(until, last.guest(), last.mark()));
    return new FormerGuests(all);
  }

  /**
   * After a restore under the backup's own VMID: the guest of that time is the present one again.
   *
   * @param replaces whether a guest had the VMID, which is then a former one
   */
  public FormerGuests restored(long backupTime, boolean replaces, long now) {
    int guest = labelAt(backupTime).orElse(PRESENT);
    if (guest == PRESENT || guest == NOBODY) {
      return relabelled(guest, PRESENT);
    }
    return (replaces ? ended(0, now) : this).relabelled(guest, PRESENT);
  }

  /**
   * After a guest has come from another cluster, or from a backup of another name.
   *
   * @param replaced the mark of the guest that had the VMID until then
   */
  public FormerGuests arrived(String mark, Optional<String> replaced, long now) {
    if (!mark.isEmpty() && replaced.equals(Optional.of(mark))) {
      return this;
    }
    FormerGuests others = replaced.map(old -> ended(0, now, old)).orElse(this);
    return periods.reversed().stream()
        .filter(period -> period.guest() > 0 && !mark.isEmpty() && period.mark().equals(mark))
        .findFirst()
        .map(period -> others.relabelled(period.guest(), PRESENT))
        .orElse(others);
  }

  /**
   * Recognizes a guest: a VM by its UUID, and a container by its host name and MAC addresses. Empty
   * if it has none of them.
   */
  public static String mark(GuestSummary config) {
    String known =
        config.get("hostname", "")
            + new TreeMap<>(config.settings())
                .entrySet().stream()
                    .filter(option -> option.getKey().matches("smbios1|net[0-9]+"))
                    .flatMap(option -> OWN_NAME.matcher(option.getValue()).results())
                    .map(MatchResult::group)
                    .collect(Collectors.joining());
    return known.isEmpty() ? "" : TextDigest.of(known).substring(0, 16);
  }

  private FormerGuests relabelled(int from, int to) {
    return new FormerGuests(
        periods.stream()
            .map(period ->
                period.guest() == from ? new Period(period.until(), to, period.mark()) : period)
            .toList());
  }
}
