package org.quorate.simulator.ha.fault;

import java.util.Optional;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * Not a fault: an administrator takes a guest out of HA, runs it by hand, and puts it back.
 *
 * @param removed whether its resource is removed; otherwise it is set to ignored
 * @param movedTo the node to which it is migrated offline
 * @param pauseMs between the administrator's steps
 */
public record OutsideHa(
    NodeName by, ServiceId guest, boolean removed, Optional<NodeName> movedTo, long pauseMs)
    implements Fault {
  @Override
  public void strike(World world) {
    if (removed) {
      world.remove(world.console(by), guest);
    } else {
      world.request(world.console(by), guest, RequestedState.IGNORED);
    }
    movedTo.ifPresent(target -> world.schedule.after(pauseMs, () -> migrate(world, target)));
    world.schedule.after(
        2 * pauseMs, () -> home(world).ifPresent(node -> node.startManually(guest)));
  }

  private void migrate(World world, NodeName target) {
    home(world)
        .filter(node -> node.hasOpenEpoch() && node.knows().isOutsideHa(guest))
        .filter(node -> !node.name.equals(target) && node.members().contains(target))
        .filter(node -> !node.held.isSuspended(guest) && !world.node(target).hasObstacle(guest))
        .ifPresent(node -> node.moveManually(guest, target));
  }

  private Optional<SimNode> home(World world) {
    return Optional.ofNullable(world.services().get(guest))
        .map(ServiceConfig::home)
        .map(world::node)
        .filter(SimNode::on);
  }

  @Override
  public void heal(World world) {
    world.request(world.console(by), guest, RequestedState.STARTED);
  }
}
