package org.quorate.api.hardware;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.hardware.HostDevices;
import org.quorate.host.hardware.HostPciDevice;
import org.quorate.host.hardware.HostUsbDevice;
import org.quorate.host.hardware.MediatedType;
import org.quorate.host.hardware.PciListing;
import org.quorate.model.Message;

/** {@code /nodes/{node}/hardware}: the devices that a node can pass through to guests. */
public final class HardwareMethods implements MethodSet {
  /** Memory controllers, bridges and processors, which are never passed through. */
  private static final List<String> UNFIT = List.of("05", "06", "0b");

  private static final String EXCEPT = "pci-class-blacklist";

  private final HostDevices devices;

  public HardwareMethods(HostDevices devices) {
    this.devices = devices;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/hardware/pci",
            "List the node's PCI devices.",
            Parameters.builder()
                .optional(EXCEPT, Type.LIST, "PCI class codes to exclude (default: 05, 06 and 0b)")
                .optional(
                    "verbose", Type.BOOLEAN, "Include device details; 0 returns only the addresses")
                .build(),
            Permission.anyOn("/", "Sys.Audit", "Sys.Modify"),
            Answering.withList(PciListing.class, this::pci)),
        new Method(
            Verb.GET,
            "/nodes/{node}/hardware/pci/{pci-id-or-mapping}/mdev",
            "List the mediated device types of a PCI device.",
            Parameters.none(),
            Permission.anyOn("/", "Sys.Audit", "Sys.Modify"),
            Answering.withList(MediatedType.class, this::parts)),
        new Method(
            Verb.GET,
            "/nodes/{node}/hardware/usb",
            "List the node's USB devices.",
            Parameters.none(),
            Permission.on("/", "Sys.Modify"),
            Answering.withList(HostUsbDevice.class, call -> devices.usb())));
  }

  private List<MediatedType> parts(Call call) throws IOException {
    String address = call.path("pci-id-or-mapping");
    if (!address.matches("[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\\.[0-7]")) {
      throw ApiException.parameter(
          "pci-id-or-mapping",
          Message.of(
              "host.invalid-pci-address",
              "Specify the PCI address of the device, such as 0000:01:00.0."));
    }
    return devices.parts(address);
  }

  private List<? extends PciListing> pci(Call call) throws IOException {
    List<String> except = call.optional(EXCEPT).isPresent() ? call.list(EXCEPT) : UNFIT;
    List<HostPciDevice> rows = new ArrayList<>(devices.pci());
    rows.removeIf(device -> {
      String number = device.deviceClass().replaceFirst("^0x", "");
      return except.stream().anyMatch(one -> number.startsWith(one.replaceFirst("^0x", "")));
    });
    return call.flag("verbose", true)
        ? rows
        : rows.stream().map(device -> new PciListing.HostPciAddress(device.id())).toList();
  }
}
