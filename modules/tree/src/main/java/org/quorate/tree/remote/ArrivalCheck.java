package org.quorate.tree.remote;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.tree.reference.NamedObject;

/**
 * What a guest of another cluster would meet on this node. Every way into a cluster asks it before
 * the step that cannot be undone.
 */
@FunctionalInterface
public interface ArrivalCheck {

  /**
   * Each is a clause that names the guest.
   *
   * @param obstacle why it could not start
   * @param unfiltered why the firewall rules that its sender enforces would have no effect
   */
  record Risks(Optional<Message> obstacle, Optional<Message> unfiltered) {
    public static final Risks NONE = new Risks(Optional.empty(), Optional.empty());

    public List<Message> all() {
      return Stream.concat(obstacle.stream(), unfiltered.stream()).toList();
    }

    /**
     * Why a planned move must not take place.
     *
     * @param starts whether the guest is to run after it
     */
    public Optional<Message> refusal(boolean starts, boolean allowUnfiltered) {
      return obstacle
          .filter(_ -> starts)
          .or(() ->
              unfiltered
                  .filter(_ -> !allowUnfiltered)
                  .map(why ->
                      Message.of(
                          "arrival.unfiltered-refused",
                          "{reason}. Enable it there, or add --allow-unfiltered",
                          why)));
    }
  }

  /**
   * Changes nothing, and returns within seconds.
   *
   * @param guest as {@link Admission} has returned it; its disks need not exist
   */
  Risks risks(GuestDefinition guest) throws IOException, InterruptedException;

  /** The cluster's aliases, IP sets and security groups that the guest's rules refer to. */
  default List<NamedObject> firewallNames(GuestDefinition guest) {
    return List.of();
  }
}
