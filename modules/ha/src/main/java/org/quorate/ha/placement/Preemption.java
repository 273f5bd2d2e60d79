package org.quorate.ha.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.quorate.model.ServiceId;

/**
 * The expendable guests whose shutdown frees enough memory on one node. No guest is chosen if those
 * of lower priorities suffice. Within that limit they are as few as possible, and then the least
 * important and smallest.
 *
 * @param priority the highest among the guests
 */
public record Preemption(int priority, List<ServiceId> guests) {
  public static final Comparator<Preemption> CHEAPEST_FIRST =
      Comparator.comparingInt(Preemption::priority).thenComparingInt(one -> one.guests().size());

  /** A guest that may be shut down. */
  public record Candidate(ServiceId sid, int priority, long bytes) {}

  public Preemption {
    guests = List.copyOf(guests);
  }

  /** Empty if all candidates together free too little. */
  public static Optional<Preemption> of(List<Candidate> candidates, long missingBytes) {
    List<Candidate> ordered = new ArrayList<>(candidates);
    ordered.sort(
        Comparator.comparingInt(Candidate::priority)
            .thenComparingLong(Candidate::bytes)
            .thenComparing(Candidate::sid));
    long freed = 0;
    for (Candidate last : ordered) {
      freed += last.bytes();
      if (freed >= missingBytes) {
        List<Candidate> allowed =
            ordered.stream().filter(one -> one.priority() <= last.priority()).toList();
        return Optional.of(new Preemption(last.priority(), fewest(allowed, missingBytes)));
      }
    }
    return Optional.empty();
  }

  private static List<ServiceId> fewest(List<Candidate> ordered, long missingBytes) {
    List<Candidate> left = new ArrayList<>(ordered);
    List<ServiceId> chosen = new ArrayList<>();
    long missing = missingBytes;
    while (missing > 0) {
      long least = leastUsefulBytes(left, missing);
      Candidate next = left.stream().filter(one -> one.bytes() >= least).findFirst().orElseThrow();
      left.remove(next);
      chosen.add(next.sid());
      missing -= next.bytes();
    }
    return chosen;
  }

  /**
   * What the last guest must free if the largest go first; a smaller guest is in no smallest set.
   */
  private static long leastUsefulBytes(List<Candidate> candidates, long missingBytes) {
    long[] sizes = candidates.stream().mapToLong(Candidate::bytes).sorted().toArray();
    long rest = missingBytes;
    for (int i = sizes.length - 1; sizes[i] < rest; i--) {
      rest -= sizes[i];
    }
    return rest;
  }
}
