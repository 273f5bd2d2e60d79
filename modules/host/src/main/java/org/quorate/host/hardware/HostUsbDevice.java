package org.quorate.host.hardware;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * A USB device of a node.
 *
 * @param speed in Mbit/s
 * @param usbpath its port, such as {@code 1-2.3}; empty for a root hub
 */
public record HostUsbDevice(
    int busnum,
    int devnum,
    @JsonProperty("class") int deviceClass,
    int level,
    int port,
    String vendid,
    String prodid,
    String speed,
    @JsonInclude(Include.NON_EMPTY) String usbpath,
    @JsonInclude(Include.NON_EMPTY) String manufacturer,
    @JsonInclude(Include.NON_EMPTY) String product,
    @JsonInclude(Include.NON_EMPTY) String serial) {}
