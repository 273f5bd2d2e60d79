package org.quorate.ceph;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.ceph.StretchState.Monitor;
import org.quorate.ceph.StretchState.Osd;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.config.Sites;

/**
 * Ceph's stretch mode: each of two sites has two replicas of all data, and either continues without
 * the other. Source: docs.ceph.com, "Stretch Clusters".
 */
public final class Stretch {
  /**
   * With the connectivity strategy, older monitors never finish an election when a site returns
   * (github.com/ceph/ceph, pull request 58687). They elect by rank instead, which requires stopping
   * the monitors of nodes without quorum: {@link MonitorStandby}.
   */
  private static final List<Integer> ELECTS = List.of(18, 2, 5);

  private final CephNode place;

  public Stretch(CephNode place) {
    this.place = place;
  }

  /** The unmet prerequisites, and the steps that enabling it would take. */
  public StretchPlan plan() throws IOException {
    return StretchPlan.of(StretchState.of(place), new CrushLocations(place).sites());
  }

  /** Whether it is on. */
  boolean enabled() throws IOException {
    return place.json("mon", "dump").path("stretch_mode").asBoolean(false);
  }

  /** Waits a limited time for placement groups if they are the only obstacle. */
  private StretchState settled(Sites sites, Progress progress) throws IOException {
    return ConvergenceWait.await(
        () -> StretchState.of(place),
        facts ->
            facts.unclean() > 0 && StretchPlan.of(facts, sites).obstacles().size() == 1
                ? Optional.of(facts.unclean() + " placement groups")
                : Optional.empty(),
        progress);
  }

  /**
   * Enables stretch mode.
   *
   * @throws InvalidInput before anything is changed, listing all obstacles
   */
  public void enable(Progress progress) throws IOException {
    CrushLocations places = new CrushLocations(place);
    Sites sites = places.sites();
    StretchState facts = settled(sites, progress);
    StretchPlan plan = StretchPlan.of(facts, sites);
    if (plan.enabled()) {
      progress.line("stretch mode is already enabled");
      return;
    }
    if (!plan.obstacles().isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ceph.stretch.not-ready",
              "cannot enable stretch mode yet: {obstacles}",
              Message.joined("; ", plan.obstacles())));
    }
    plan.steps().forEach(progress::line);
    String tiebreaker = plan.tiebreaker().orElseThrow();
    for (Monitor one : facts.monitors()) {
      String site = StretchPlan.site(sites, one.host()).orElse(one.name());
      if (!one.location().equals(Optional.of(site))) {
        place.ceph("mon", "set_location", one.name(), CrushLocations.BUCKET + "=" + site);
      }
    }
    Set<String> placed = new TreeSet<>();
    for (Osd osd : facts.osds()) {
      String site = StretchPlan.site(sites, osd.host()).orElseThrow();
      if (!osd.site().equals(Optional.of(site)) && placed.add(osd.host())) {
        places.placeHost(osd.host(), site, progress);
      }
    }
    new SiteRule(place).make();
    place.ceph("mon", "set", "election_strategy", "connectivity");
    place.ceph("mon", "enable_stretch_mode", tiebreaker, SiteRule.NAME, CrushLocations.BUCKET);
    if (CephPackages.before(place.json("version").path("version").asString(""), ELECTS)) {
      place.ceph("mon", "set", "election_strategy", "classic");
    }
    place
        .shared()
        .edit(before ->
            before
                .withGlobal("osd_pool_default_size", Integer.toString(SiteRule.COPIES))
                .withGlobal("osd_pool_default_min_size", "2"));
    progress.line("stretch mode is enabled: see 'pveceph status'");
  }
}
