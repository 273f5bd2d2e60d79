package org.quorate.preflight;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.FirewallPaths;

/** Checks the firewall files with the parser that enforces them. */
final class FirewallChecks {
  private final SiteCopy site;

  /** Built at its first use: the files of all guests refer to {@code cluster.fw}. */
  private @Nullable RuleResolver resolver;

  FirewallChecks(SiteCopy site) {
    this.site = site;
  }

  List<Item> datacenter() throws IOException {
    Item.Draft draft = new Item.Draft();
    report(resolver().problems(), resolver().enabled(), draft);
    if (resolver().enabled() && !site.has(FirewallPaths.ENFORCED)) {
      draft.notes.add(
          "after the move, check with 'pve-firewall status' that the rules are enforced");
    }
    return draft.reasons.isEmpty() && draft.notes.isEmpty()
        ? List.of()
        : List.of(draft.item(Item.Kind.FILE, FirewallPath.CLUSTER.path(), ""));
  }

  /**
   * Checks the file of a node or guest. An invalid line is only a note while it filters nothing.
   *
   * @param ports how many of a guest's interfaces have {@code firewall=1}; 1 for a node
   */
  void check(FirewallPath path, int ports, Item.Draft draft) throws IOException {
    FirewallFile file = read(path);
    if (!file.enabled() && file.text().isBlank()) {
      return;
    }
    boolean enabled = file.enabled() && resolver().enabled();
    report(resolver().check(file, ports), enabled && ports > 0, draft);
    if (enabled && ports == 0) {
      draft.notes.add(path.path() + " has no effect: no network device has firewall=1");
    } else if (enabled && !resolver().valid()) {
      draft.reasons.add(
          Reason.change(
              Reason.Topic.FIREWALL,
              "its rules cannot be loaded: correct " + FirewallPath.CLUSTER.path()));
    }
  }

  void guest(GuestType type, VmId vmid, Map<String, String> options, Item.Draft draft)
      throws IOException {
    FirewallPath path = FirewallPath.guest(vmid);
    Optional<Message> unbridged = FilteredPorts.unbridged(options);
    int ports = FilteredPorts.of(type, vmid, options).size() + (unbridged.isPresent() ? 1 : 0);
    check(path, ports, draft);
    if (unbridged.isPresent() && read(path).enabled() && resolver().enabled()) {
      draft.reasons.add(Reason.change(Reason.Topic.FIREWALL, unbridged.get().text()));
    }
  }

  private static void report(List<FileProblem> problems, boolean inEffect, Item.Draft draft) {
    for (FileProblem problem : problems) {
      if (problem.isError() && inEffect) {
        draft.reasons.add(Reason.change(Reason.Topic.FIREWALL, problem.located().text()));
      } else {
        draft.notes.add(problem.located().text());
      }
    }
  }

  private RuleResolver resolver() throws IOException {
    if (resolver == null) {
      resolver = new RuleResolver(read(FirewallPath.CLUSTER), AddressSet.EMPTY);
    }
    return resolver;
  }

  private FirewallFile read(FirewallPath path) throws IOException {
    return FirewallFile.parse(
        path, site.file(path.path()).map(FileText::bytes).orElse(new byte[0]));
  }
}
