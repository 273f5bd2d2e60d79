package org.quorate.preflight;

import java.util.Comparator;
import java.util.List;

/**
 * The results for a site.
 *
 * @param debian the number of the release that it was checked against
 * @param unchecked what the copy does not show about the site as a whole
 */
public record Report(String debian, List<Item> items, List<String> unchecked) {
  public Report {
    items = List.copyOf(items);
    unchecked = List.copyOf(unchecked);
  }

  /** The worst of all verdicts. */
  public Verdict verdict() {
    return items.stream().map(Item::verdict).max(Comparator.naturalOrder()).orElse(Verdict.WORKS);
  }

  public long count(Verdict verdict) {
    return items.stream().filter(item -> item.verdict() == verdict).count();
  }
}
