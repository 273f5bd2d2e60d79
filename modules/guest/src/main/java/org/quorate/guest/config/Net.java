package org.quorate.guest.config;

import java.math.BigDecimal;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * A network device: {@code virtio=BC:24:11:12:34:56,bridge=vmbr0}, or {@code virtio,bridge=vmbr0}
 * before it has a MAC address.
 *
 * @param index the device's number
 * @param model QEMU's name of the model, except {@code virtio}
 * @throws InvalidInput if the text is not a network device
 */
public record Net(int index, String model, PropertyString properties) {
  /** The supported NIC models. */
  public static final List<String> MODELS =
      List.of(
          "virtio",
          "e1000",
          "e1000e",
          "e1000-82540em",
          "e1000-82544gc",
          "e1000-82545em",
          "i82551",
          "i82557b",
          "i82559er",
          "ne2k_pci",
          "pcnet",
          "rtl8139",
          "vmxnet3");

  private static final int MAX_TAG = 4094;
  private static final int MAX_INTERFACE_NAME = 15;

  /** Reads the value of {@code netN}. */
  public static Net parse(String key, String text) {
    PropertyString properties = PropertyString.parse(text, "model");
    String model =
        properties
            .get("model")
            .or(() -> MODELS.stream().filter(m -> properties.get(m).isPresent()).findFirst())
            .orElse("");
    if (!MODELS.contains(model)) {
      throw new InvalidInput(
          Message.of(
              "option.net.model",
              "{key}: '{value}' specifies no known network device model: use virtio,bridge=vmbr0",
              key,
              Quoted.of(text)));
    }
    Net net = new Net(Integer.parseInt(key.substring("net".length())), model, properties);
    net.mac();
    net.bridge();
    net.number("tag", 1, MAX_TAG);
    net.trunks();
    net.number("mtu", 1, 65_520);
    net.number("queues", 0, 64);
    net.linkDown();
    net.bytesPerSecond();
    return net;
  }

  /** The network devices of a configuration, ordered by number. */
  public static List<Net> in(SortedMap<String, String> values) {
    return values.entrySet().stream()
        .filter(entry -> entry.getKey().matches("net[0-9]{1,2}"))
        .map(entry -> parse(entry.getKey(), entry.getValue()))
        .sorted(Comparator.comparingInt(Net::index))
        .toList();
  }

  /** The MAC address; empty until one is generated. */
  public Optional<MacAddress> mac() {
    return properties.get("macaddr").or(() -> properties.get(model)).map(MacAddress::new);
  }

  /** The bridge; empty for a device that is not attached to the host's network. */
  public Optional<String> bridge() {
    Optional<String> bridge = properties.get("bridge");
    bridge.ifPresent(name -> {
      if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]*") || name.length() > MAX_INTERFACE_NAME) {
        throw new InvalidInput(
            Message.of(
                "option.net.bridge", "'{name}' is not a valid bridge name", Quoted.of(name)));
      }
    });
    return bridge;
  }

  public OptionalInt tag() {
    return number("tag", 1, MAX_TAG);
  }

  /** The VLANs that the guest may tag itself, {@code 2;10-20}; empty for all. */
  public String trunks() {
    String text = properties.get("trunks").orElse("");
    if (!text.matches("|[0-9]{1,4}(-[0-9]{1,4})?(;[0-9]{1,4}(-[0-9]{1,4})?)*")) {
      throw new InvalidInput(
          Message.of(
              "option.net.trunks",
              "net{index}: trunks '{value}' is not a valid VLAN list: use the format 2;10-20",
              index,
              Quoted.of(text)));
    }
    return text;
  }

  /** The VLANs of {@link #trunks}. */
  public BitSet trunkVlans() {
    BitSet vlans = new BitSet();
    for (String range : trunks().split(";", -1)) {
      if (!range.isEmpty()) {
        int first = Integer.parseInt(range.replaceFirst("-.*", ""));
        int last = Integer.parseInt(range.replaceFirst(".*-", ""));
        vlans.set(Math.min(first, last), Math.max(first, last) + 1);
      }
    }
    return vlans;
  }

  /** The requested MTU; 1 means the bridge's MTU. */
  public OptionalInt mtu() {
    return number("mtu", 1, 65_520);
  }

  public OptionalInt queues() {
    return number("queues", 0, 64);
  }

  /** The option {@code rate} is in MB/s; 0 is without limit. */
  public long bytesPerSecond() {
    String text = properties.get("rate").orElse("0");
    if (!text.matches("[0-9]{1,6}(\\.[0-9]{1,9})?")) {
      throw new InvalidInput(
          Message.of(
              "option.net.rate",
              "net{index}: rate '{value}' is not a valid rate in MB/s, such as 12.5",
              index,
              Quoted.of(text)));
    }
    return new BigDecimal(text).movePointRight(6).longValue();
  }

  public boolean linkDown() {
    return properties.flag("link_down", false);
  }

  /** This device with a MAC address, in Proxmox VE's notation: {@code virtio=MAC,…}. */
  public Net with(MacAddress mac) {
    Map<String, String> rest = new LinkedHashMap<>(properties.asMap());
    List.of("model", "macaddr", model).forEach(rest::remove);
    PropertyString text = PropertyString.empty("model").with(model, mac.toString());
    for (Map.Entry<String, String> property : rest.entrySet()) {
      text = text.with(property.getKey(), property.getValue());
    }
    return new Net(index, model, text);
  }

  private OptionalInt number(String key, int min, int max) {
    Optional<String> text = properties.get(key);
    if (text.isEmpty()) {
      return OptionalInt.empty();
    }
    if (!text.get().matches("[0-9]{1,6}")
        || Integer.parseInt(text.get()) < min
        || Integer.parseInt(text.get()) > max) {
      throw new InvalidInput(
          Message.of(
              "option.net.range",
              "net{index}: {key} '{value}' is outside the range {min} to {max}",
              index,
              key,
              Quoted.of(text.get()),
              min,
              max));
    }
    return OptionalInt.of(Integer.parseInt(text.get()));
  }

  /** The text for the file. */
  @Override
  public String toString() {
    return properties.toString();
  }
}
