package org.quorate.simulator.ha.invariant;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Storage;
import org.quorate.simulator.ha.world.World;

/**
 * No held guest resumes, and no blocked write is sent, after an instance on another node could
 * write.
 */
public final class NoStaleResume extends Invariant {
  @Override
  public void released(World world, SimNode node, ServiceId guest, long suspendedMs) {
    List<Storage.Writer> others =
        Stream.concat(world.storage.history().stream(), world.storage.writers(guest).stream())
            .filter(writer -> writer.guest().equals(guest) && writer.untilMs() > suspendedMs)
            .filter(writer -> !writer.node().equals(node.name))
            .toList();
    check(
        others.isEmpty(),
        () ->
            "%s was held on %s from %d ms on, and is released after %s"
                .formatted(guest, node.name, suspendedMs, others));
  }

  @Override
  public boolean holdsWithALyingDevice() {
    return false;
  }
}
