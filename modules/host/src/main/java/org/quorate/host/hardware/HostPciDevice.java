package org.quorate.host.hardware;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * A PCI device of a node. Numbers are as sysfs has them, such as {@code 0x10de}.
 *
 * @param id its address
 * @param iommugroup -1 for none
 * @param mdev whether it provides mediated devices
 */
@JsonNaming(SnakeCaseStrategy.class)
public record HostPciDevice(
    String id,
    @JsonProperty("class") String deviceClass,
    String vendor,
    String device,
    int iommugroup,
    @JsonInclude(Include.NON_EMPTY) String subsystemVendor,
    @JsonInclude(Include.NON_EMPTY) String subsystemDevice,
    @JsonInclude(Include.NON_DEFAULT) boolean mdev,
    @Nullable String vendorName,
    @Nullable String deviceName,
    @Nullable String subsystemVendorName,
    @Nullable String subsystemDeviceName)
    implements PciListing {}
