package org.quorate.model.remote;

import java.util.Optional;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/**
 * Everything that defines a guest besides the content of its disks.
 *
 * @param config the text of its configuration file, without snapshots, pending changes and lock
 * @param firewall the text of its firewall file, if it has one
 * @param highlyAvailable whether it is an HA resource
 */
public record GuestDefinition(
    GuestType type, VmId vmid, String config, Optional<String> firewall, boolean highlyAvailable) {}
