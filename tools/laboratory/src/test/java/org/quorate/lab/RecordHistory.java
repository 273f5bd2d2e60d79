package org.quorate.lab;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.lab.plan.Site;

/**
 * The records that one guest has acknowledged on either site. It finds lost records and second
 * writers.
 */
final class RecordHistory {
  /**
   * One acknowledgement; see {@code hb.acknowledge} in heartbeat.c.
   *
   * @param found the record from which this boot started, which {@code foundBoot} wrote
   * @param verified the newest record when the guest last read all of them back
   * @param faults how many were missing then, and how many foreign writes it has seen
   */
  record Acknowledged(
      Site site,
      Instant at,
      String boot,
      String foundBoot,
      long found,
      long number,
      long verified,
      long faults) {
    /** From the words that follow the guest's name. */
    static Acknowledged parse(Site site, Instant at, String text) {
      String[] words = text.strip().split(" ", -1);
      return new Acknowledged(
          site,
          at,
          words[0],
          words[1],
          Long.parseLong(words[2]),
          Long.parseLong(words[3]),
          Long.parseLong(words[4]),
          Long.parseLong(words[5]));
    }
  }

  /** In the order of their arrival, without those that a failover has given up. */
  private final List<Acknowledged> kept = new ArrayList<>();

  private final Set<String> boots = new HashSet<>();
  private final Set<String> written = new HashSet<>();

  /** Since {@link #takeFaults}. */
  private final Set<String> faults = new LinkedHashSet<>();

  /** The boot that may write; empty from a failover to the next boot. */
  private String current = "";

  synchronized void add(Acknowledged record) {
    if (record.faults() > 0) {
      faults.add("boot %s found missing or foreign records on its disk".formatted(record.boot()));
    }
    if (boots.add(record.boot())) {
      last().ifPresent(last -> requireContinuation(last, record));
      current = record.boot();
    } else if (!record.boot().equals(current)) {
      faults.add("two writers: boot %s wrote after it was replaced".formatted(record.boot()));
      return;
    }
    if (!written.add(record.boot() + " " + record.number())) {
      faults.add("two writers: boot %s wrote a record twice".formatted(record.boot()));
    }
    kept.add(record);
  }

  private void requireContinuation(Acknowledged last, Acknowledged first) {
    // A boot may have written records that it could not acknowledge any more.
    boolean older =
        !first.foundBoot().equals(last.boot())
            && kept.stream().anyMatch(record -> record.boot().equals(first.foundBoot()));
    if (first.found() < last.number() || older) {
      faults.add(
          "record %d of boot %s was acknowledged, but the next boot found record %d of boot %s"
              .formatted(last.number(), last.boot(), first.found(), first.foundBoot()));
    }
  }

  /**
   * Allows the loss of what was acknowledged after a recovery point; returns how many those are.
   */
  synchronized int giveUpAfter(Instant point) {
    int before = kept.size();
    kept.removeIf(record -> record.at().isAfter(point));
    current = "";
    return before - kept.size();
  }

  synchronized Optional<Acknowledged> last() {
    return kept.reversed().stream().findFirst();
  }

  synchronized List<String> takeFaults() {
    List<String> found = List.copyOf(faults);
    faults.clear();
    return found;
  }
}
