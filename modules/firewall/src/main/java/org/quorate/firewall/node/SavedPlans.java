package org.quorate.firewall.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node's rules on its own disks: a plan for the next daemon, and a ruleset for {@code
 * load-firewall}. Those for the next boot have no guests, which are admitted again when they start.
 */
final class SavedPlans {
  private static final String PLAN = "plan.json";
  private static final String RULESET = "ruleset.nft";

  /**
   * @param cluster an index into {@link Stored#clusters}
   */
  record StoredRules(
      int vmid, List<String> identity, String text, int cluster, List<GuestInterface> ports) {}

  /**
   * @param clusters each version of {@code cluster.fw} once, the plan's own first
   */
  record Stored(
      List<String> clusters,
      Optional<RuleSource> host,
      AddressSet network,
      List<RequiredTraffic> required,
      List<StoredRules> guests) {
    Stored {
      Objects.checkIndex(0, clusters.size());
      for (StoredRules guest : guests) {
        Objects.checkIndex(guest.cluster(), clusters.size());
      }
    }

    NodePlan plan() {
      return new NodePlan(clusters.getFirst(), host, network, required, new TreeMap<>())
          .withGuests(
              guests.stream()
                  .map(one ->
                      new NodePlan.Guest(
                          new VmId(one.vmid()),
                          new GuestIdentity(one.identity()),
                          new RuleSource(one.text(), clusters.get(one.cluster())),
                          one.ports()))
                  .toList());
    }
  }

  private final FirewallSettings settings;
  private final FirewallKernel kernel;

  /** What the saving job has last written; null before that. */
  private @Nullable NodePlan forBoot;

  private @Nullable NodeRules forReload;

  SavedPlans(FirewallSettings settings, FirewallKernel kernel) {
    this.settings = settings;
    this.kernel = kernel;
  }

  /** Whether an earlier daemon or the boot may have loaded rules. */
  boolean exist() {
    return Stream.of(PLAN, RULESET)
        .anyMatch(name ->
            Files.exists(settings.untilReboot(name)) || Files.exists(settings.persistent(name)));
  }

  NodePlan restore() {
    Path running = settings.untilReboot(PLAN);
    return LocalFiles.read(
            Files.exists(running) ? running : settings.persistent(PLAN), Stored.class)
        .map(Stored::plan)
        .orElse(NodePlan.NONE);
  }

  void saveForRestart(NodePlan plan) throws IOException {
    DurableFile.writeUnsynced(settings.untilReboot(PLAN), json(plan));
  }

  void saveForReload(NodeRules rules) throws IOException, InterruptedException {
    if (!rules.equals(forReload)) {
      // An empty file keeps load-firewall from using the ruleset for the boot.
      DurableFile.writeUnsynced(
          settings.untilReboot(RULESET), rules.filtersNothing() ? "" : script(rules));
    }
    forReload = rules;
  }

  void saveForBoot(NodePlan plan) throws IOException, InterruptedException {
    NodePlan boot =
        plan.withGuests(List.of())
            .withTraffic(plan.network(), RejoinTraffic.addedTo(plan.required()));
    if (boot.equals(forBoot)) {
      return;
    }
    forBoot = null;
    if (boot.filtersNothing()) {
      Files.deleteIfExists(settings.persistent(PLAN));
      if (Files.deleteIfExists(settings.persistent(RULESET))) {
        DurableFile.sync(settings.persistent(""));
      }
    } else {
      String script = script(new PlanResolver(settings.node()).resolve(boot));
      DurableFile.write(settings.persistent(RULESET), script.getBytes(UTF_8));
      DurableFile.write(settings.persistent(PLAN), json(boot).getBytes(UTF_8));
    }
    forBoot = boot;
  }

  /** Another firewall may be loaded with it, and drop untracked packets. */
  private String script(NodeRules rules) throws IOException, InterruptedException {
    return kernel.script(rules.allTracked());
  }

  private static String json(NodePlan plan) {
    List<String> clusters = new ArrayList<>(List.of(plan.cluster()));
    List<StoredRules> guests = new ArrayList<>();
    for (NodePlan.Guest guest : plan.guests().values()) {
      RuleSource source = guest.source();
      if (!clusters.contains(source.cluster())) {
        clusters.add(source.cluster());
      }
      guests.add(
          new StoredRules(
              guest.vmid().value(),
              guest.identity().marks(),
              source.text(),
              clusters.indexOf(source.cluster()),
              guest.ports()));
    }
    return JsonMapper.shared()
        .writeValueAsString(
            new Stored(clusters, plan.host(), plan.network(), plan.required(), guests));
  }
}
