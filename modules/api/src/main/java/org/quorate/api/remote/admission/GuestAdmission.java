package org.quorate.api.remote.admission;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.access.users.Privileges;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.lxc.ArrivalRights;
import org.quorate.api.qemu.GuestRights;
import org.quorate.api.rights.TagRights;
import org.quorate.container.config.ContainerConfig;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.guest.network.Taps;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.Tags;
import org.quorate.model.io.ErrorText;
import org.quorate.offsite.admission.SentContainer;
import org.quorate.offsite.admission.SentText;
import org.quorate.offsite.admission.SentVm;
import org.quorate.offsite.admission.Translation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.Admission;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.Peer;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;

/** Applies the rules for creating a guest to one that another cluster sends. */
public record GuestAdmission(
    VmConfigStore configs,
    Taps taps,
    NodeName here,
    Storages storages,
    Tree tree,
    Privileges users,
    Terms terms,
    Claims claims)
    implements Admission {
  /** What the pairing with a cluster allows it. */
  @FunctionalInterface
  public interface Terms {
    /** Refuses an ID that the peer may not use; returns the pool for its guests. */
    Optional<String> poolFor(Peer peer, VmId guest) throws IOException;
  }

  /** This cluster's claims. */
  @FunctionalInterface
  public interface Claims {
    List<GuestOwnership.Claim> all() throws IOException;
  }

  @Override
  public GuestDefinition admit(
      Peer from,
      GuestDefinition sent,
      VmId here,
      NodeName node,
      Mappings mappings,
      Set<String> granted)
      throws IOException {
    Message failure =
        Message.of(
            "admission.refused",
            "the receiving cluster does not accept {guest}",
            sent.type().label(sent.vmid()));
    try {
      SenderRights rights =
          SenderRights.of(users, UserId.parse(from.rights()), here, terms.poolFor(from, here));
      Translation names = new Translation(mappings);
      GuestConfig config = config(from, sent, names, rights, granted);
      if (sent.firewall().isPresent()) {
        rights.requireFirewall();
        requireValid(sent.firewall().get(), here, config);
      }
      requirePresent(node, sent.type(), names);
      return sent.withConfig(here, config.text());
    } catch (ApiException denied) {
      throw new Refused(Refused.Reason.FORBIDDEN, failure.then(": ", denied.message()));
    } catch (InvalidInput invalid) {
      throw new Refused(failure.then(": ", ErrorText.message(invalid)), invalid);
    }
  }

  private GuestConfig config(
      Peer from, GuestDefinition sent, Translation names, SenderRights rights, Set<String> granted)
      throws IOException {
    ConfigFile file = withPermittedTags(SentText.config(sent.type(), sent.config()), rights.call());
    return switch (sent.type()) {
      case VM -> {
        VmConfig config =
            new SentVm(names, image -> rights.mayUse(image) && hasStorage(image)).translate(file);
        SortedMap<String, String> checked = new TreeMap<>(config.values());
        checked.keySet().removeAll(granted);
        new GuestRights(configs)
            .requireArriving(
                rights.call(), rights.path(), config.withValues(checked), sharedWith(from));
        yield config;
      }
      case CONTAINER -> {
        ContainerConfig config = new SentContainer(names).translate(file);
        ArrivalRights.require(rights.call(), rights.path(), tree.root(), config);
        yield config;
      }
    };
  }

  /** A tag must not stop a guest's replication, so one that the sender may not set is left out. */
  private ConfigFile withPermittedTags(ConfigFile sent, Call sender) throws IOException {
    Map<String, String> present =
        tree.guests().all().stream()
            .filter(guest -> guest.id().equals(sender.vmid()))
            .map(guest -> guest.config().settings())
            .findFirst()
            .orElse(Map.of());
    String tags = new TagRights(tree.root()).permitted(sender, present, sent.values());
    return tags.isEmpty() ? sent.without(Tags.KEY) : sent.with(Tags.KEY, tags);
  }

  private Set<VmId> sharedWith(Peer peer) throws IOException {
    return claims.all().stream()
        .filter(claim -> claim.remote().equals(peer.name()))
        .map(GuestOwnership.Claim::vmid)
        .collect(Collectors.toSet());
  }

  private boolean hasStorage(VolumeId image) throws IOException {
    return storages.config().storage(image.storage()).isPresent();
  }

  /** With this cluster's security groups, aliases and IP sets. */
  private void requireValid(String rules, VmId guest, GuestConfig config) throws IOException {
    FirewallFile cluster =
        FirewallFile.parse(FirewallPath.CLUSTER, tree.read(FirewallPath.CLUSTER.path()).orElse(""));
    FirewallFile file = FirewallFile.parse(FirewallPath.guest(guest), SentText.bytes(rules));
    int ports = FilteredPorts.of(config.type(), guest, config.values()).size();
    Optional<FileProblem> error =
        new RuleResolver(cluster, AddressSet.EMPTY)
            .check(file, ports).stream().filter(FileProblem::isError).findFirst();
    if (error.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "admission.firewall",
              "its firewall rules are invalid there ({error}). Correct them, or define what they refer to in both clusters",
              error.get().located()));
    }
  }

  /** Only a node itself knows its bridges. */
  private void requirePresent(NodeName node, GuestType type, Translation names) throws IOException {
    boolean local = node.equals(here);
    Storages there = local ? storages : new Storages(tree.root().resolve("storage.cfg"), node);
    for (StorageId storage : names.storages()) {
      switch (type) {
        case VM -> there.requireImages(storage);
        case CONTAINER -> there.requireContainers(storage);
      }
    }
    for (String bridge : names.bridges()) {
      if (local && !taps.bridgeExists(bridge)) {
        throw new InvalidInput(taps.absence(bridge));
      }
    }
  }
}
