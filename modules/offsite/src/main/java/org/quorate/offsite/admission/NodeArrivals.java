package org.quorate.offsite.admission;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.lifecycle.ContainerStartCheck;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.network.PortFilter;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileText;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.lifecycle.StartCheck;

/** Applies the start checks that HA uses to a guest of another cluster. */
public record NodeArrivals(
    NodeName node, StartCheck vms, ContainerStartCheck containers, PortFilter filter)
    implements ArrivalCheck {

  @Override
  public List<NamedObject> firewallNames(GuestDefinition guest) {
    return guest
        .firewall()
        .map(rules -> filter.clusterNames(guest.vmid(), rules))
        .orElse(List.of());
  }

  @Override
  public Risks risks(GuestDefinition guest) throws IOException, InterruptedException {
    FileText text = FileText.of(guest.config().getBytes(StandardCharsets.UTF_8));
    List<Message> obstacles = new ArrayList<>();
    List<StartObstacle> found =
        switch (guest.type()) {
          case VM -> vms.ofArriving(guest.vmid(), VmConfig.parse(text));
          case CONTAINER -> containers.ofArriving(guest.vmid(), ContainerConfig.parse(text));
        };
    found.forEach(obstacle -> obstacles.add(obstacle.message()));
    GuestFirewall.Enforcement firewall =
        guest.sender().filtered() ? filter.enforcement() : GuestFirewall.Enforcement.ENFORCED;
    if (firewall == GuestFirewall.Enforcement.STOPPED) {
      obstacles.add(Message.of("arrival.firewall-stopped", "the firewall is stopped there"));
    }
    if (guest.sender().filtered()
        && firewall == GuestFirewall.Enforcement.ENFORCED
        && guest.firewall().isPresent()) {
      filter
          .error(guest.vmid(), guest.firewall().get())
          .ifPresent(error ->
              obstacles.add(
                  Message.of(
                      "arrival.invalid-rules",
                      "its firewall rules are invalid there: {error}",
                      error)));
    }
    String label = guest.type().label(guest.vmid());
    return new Risks(
        obstacles.isEmpty()
            ? Optional.empty()
            : Optional.of(
                Message.of(
                    "arrival.cannot-start",
                    "{guest} could not start on node '{node}': {reason}",
                    label,
                    node,
                    Message.joined("; ", obstacles))),
        firewall == GuestFirewall.Enforcement.OFF
            ? Optional.of(
                Message.of(
                    "arrival.unfiltered",
                    "{guest} would run unfiltered on node '{node}', whose cluster does not enforce its firewall",
                    label,
                    node))
            : Optional.empty());
  }
}
