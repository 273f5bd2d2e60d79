package org.quorate.api.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Call;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.simulate.GuestAddressing;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;

/**
 * Warns of the faults in a guest's firewall rules that a call has brought about: a restore of rules
 * that are invalid here, or a change after which they block the guest's addressing.
 */
record GuestRuleWarnings(Tree tree) {

  /**
   * @param rest of the method's path, after the VMID; null for a creation or a restore
   */
  Supplier<List<Message>> begin(Call call, @Nullable String rest) {
    String id = rest == null ? call.optional("vmid").orElse("") : call.path("vmid");
    if (!VmId.isValid(id)
        || (rest != null && !rest.matches("/config|/firewall/.*|/snapshot/.*/rollback"))) {
      return List::of;
    }
    // A restore that replaces invalid rules by the same ones says so too.
    List<Message> before = rest == null ? List.of() : faults(VmId.parse(id));
    return () -> faults(VmId.parse(id)).stream().filter(one -> !before.contains(one)).toList();
  }

  private List<Message> faults(VmId vmid) {
    try {
      FirewallPath path = FirewallPath.guest(vmid);
      FirewallFile file = FirewallFile.parse(path, tree.read(path.path()).orElse(""));
      List<Message> faults = new ArrayList<>();
      for (StoredGuest guest : file.enabled() ? tree.guests().all() : List.<StoredGuest>of()) {
        if (guest.id().equals(vmid)) {
          Map<String, String> options = guest.config().settings();
          List<Integer> filtered = FilteredPorts.indexes(guest.type(), vmid, options);
          faults.addAll(invalid(guest, file, filtered.size()));
          faults.addAll(new GuestAddressing(tree).conflicts(guest.type(), vmid, options, filtered));
        }
      }
      return faults;
    } catch (IOException | InvalidInput | Refused unreadable) {
      return List.of(ErrorText.message(unreadable).about("firewall"));
    }
  }

  private List<Message> invalid(StoredGuest guest, FirewallFile file, int ports)
      throws IOException {
    FirewallPath path = FirewallPath.CLUSTER;
    FirewallFile cluster = FirewallFile.parse(path, tree.read(path.path()).orElse(""));
    return new RuleResolver(cluster, AddressSet.EMPTY)
        .check(file, ports).stream()
            .filter(FileProblem::isError)
            .limit(1)
            .map(error ->
                Message.of(
                    "guest.firewall-invalid",
                    "the firewall rules of {guest} are invalid, which can prevent its start: {error}",
                    guest.type().label(guest.id()),
                    error.located()))
            .toList();
  }
}
