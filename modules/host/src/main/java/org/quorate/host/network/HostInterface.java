package org.quorate.host.network;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.config.Flag;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * A network interface of a node, with its pending changes. Settings are text, as in the file.
 *
 * @param exists whether the kernel has it
 * @param active whether it is up
 */
@JsonNaming(SnakeCaseStrategy.class)
public record HostInterface(
    String iface,
    String type,
    @Nullable String method,
    @Nullable String address,
    @Nullable String netmask,
    @Nullable String cidr,
    @Nullable String gateway,
    @Nullable String comments,
    @Nullable String method6,
    @Nullable String address6,
    @Nullable String netmask6,
    @Nullable String cidr6,
    @Nullable String gateway6,
    @Nullable String comments6,
    @Nullable String mtu,
    @Nullable String bridgePorts,
    @Nullable String bridgeVids,
    @Nullable String bridgeStp,
    @Nullable String bridgeFd,
    @Nullable String slaves,
    @Nullable String bondMode,
    @Nullable String bondXmitHashPolicy,
    @JsonProperty("bond-primary") @Nullable String bondPrimary,
    @JsonProperty("vlan-id") @Nullable String vlanId,
    @JsonProperty("vlan-raw-device") @Nullable String vlanRawDevice,
    @Nullable Boolean bridgeVlanAware,
    @JsonInclude(Include.NON_DEFAULT) boolean autostart,
    @JsonInclude(Include.NON_DEFAULT) boolean exists,
    @JsonInclude(Include.NON_DEFAULT) boolean active) {
  /**
   * @param settings from {@link NetworkInterfaces#read}
   */
  static HostInterface of(
      String name, String type, Map<String, Object> settings, boolean exists, boolean active) {
    String vlanAware = text(settings, "bridge_vlan_aware");
    return new HostInterface(
        name,
        type,
        text(settings, "method"),
        text(settings, "address"),
        text(settings, "netmask"),
        text(settings, "cidr"),
        text(settings, "gateway"),
        text(settings, "comments"),
        text(settings, "method6"),
        text(settings, "address6"),
        text(settings, "netmask6"),
        text(settings, "cidr6"),
        text(settings, "gateway6"),
        text(settings, "comments6"),
        text(settings, "mtu"),
        text(settings, "bridge_ports"),
        text(settings, "bridge_vids"),
        text(settings, "bridge_stp"),
        text(settings, "bridge_fd"),
        text(settings, "slaves"),
        text(settings, "bond_mode"),
        text(settings, "bond_xmit_hash_policy"),
        text(settings, "bond-primary"),
        text(settings, "vlan-id"),
        text(settings, "vlan-raw-device"),
        vlanAware == null ? null : Flag.isOn(vlanAware),
        settings.containsKey("autostart"),
        exists,
        active);
  }

  private static @Nullable String text(Map<String, Object> settings, String key) {
    Object value = settings.get(key);
    return value == null ? null : value.toString();
  }
}
