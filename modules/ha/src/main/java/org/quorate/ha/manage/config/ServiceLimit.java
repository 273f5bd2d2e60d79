package org.quorate.ha.manage.config;

import java.util.Collection;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.config.SectionConfig;

/**
 * Keeps {@code ha/manager_status} within the size of a file in {@code /etc/pve}. A master that
 * cannot write it manages no guest at all.
 */
public final class ServiceLimit {
  /**
   * A file has at most 1 MiB. The rest is for the fields that records have only for a while, as
   * during a failover.
   */
  private static final int RECORDS_BYTES_MAX = 900 << 10;

  /** The record of a running service, without its ID and its node's name. */
  private static final int RECORD_BYTES = 76;

  private ServiceLimit() {}

  /**
   * @throws Refused if the status has no room for the record of this service
   */
  static void refuseAnother(ServiceId sid, SectionConfig resources, Collection<NodeName> nodes) {
    if (isReached(resources, nodes)) {
      throw new Refused(
          Message.of(
              "ha.resource-limit",
              "cannot add '{sid}': HA has {count} resources, and its status file has no room for more. Remove a resource with 'ha-manager remove' first",
              sid,
              resources.sections().size()));
    }
  }

  /** Whether the status has no room for another record. */
  public static boolean isReached(SectionConfig resources, Collection<NodeName> nodes) {
    int name = nodes.stream().mapToInt(node -> node.value().length()).max().orElse(0);
    int records =
        resources.sections().stream()
            .mapToInt(one -> RECORD_BYTES + name + (one.type() + ":" + one.id()).length())
            .sum();
    return records > RECORDS_BYTES_MAX;
  }
}
