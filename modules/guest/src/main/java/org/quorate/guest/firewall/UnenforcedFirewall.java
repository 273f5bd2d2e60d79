package org.quorate.guest.firewall;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.model.tree.TextFiles;

/**
 * Which traffic Proxmox VE would filter, and Quorate does not. A guest's network device is filtered
 * when three switches are on: the datacenter's, the guest's and its own. A host is filtered when
 * the datacenter's switch is on and its own is not off. Source: pve-firewall(8).
 *
 * <p>The methods throw an IOException that names the file if the answer depends on one that cannot
 * be read.
 *
 * @param root {@code /etc/pve}, or a copy of it
 */
public record UnenforcedFirewall(Path root) {
  private static final String DATACENTER = "firewall/cluster.fw";
  private static final Pattern DEVICE = Pattern.compile("net[0-9]+");

  /**
   * Filtering that is configured and does not happen.
   *
   * @param problem a clause
   * @param remedy a sentence
   */
  public record Gap(Message problem, Message remedy) {
    /** Both, for a log. */
    public String text() {
      return problem + ". " + remedy;
    }
  }

  /** For a guest with these options. */
  public Optional<Gap> ofGuest(GuestType type, VmId vmid, Map<String, String> options)
      throws IOException {
    List<String> devices =
        options.entrySet().stream()
            .filter(option -> DEVICE.matcher(option.getKey()).matches())
            .filter(option -> isFiltered(option.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (devices.isEmpty()) {
      return Optional.empty();
    }
    String path = "firewall/" + vmid + ".fw";
    return active(path, false)
        .map(
            file ->
                new Gap(
                    Message.of(
                        "finding.firewall.guest",
                        "the firewall of {guest} is not enforced: {devices} {devices|is|are} not filtered by {rules} of {file}",
                        type.label(vmid),
                        devices,
                        file.filters(),
                        path),
                    Message.of(
                        "remedy.firewall.guest",
                        "Quorate has no firewall: filter inside the guest or on the network, then set 'enable: 0' in /etc/pve/{file}.",
                        path)));
  }

  /** For a node; it includes the datacenter's rules, which apply to hosts and not to guests. */
  public Optional<Gap> ofHost(NodeName node) throws IOException {
    String path = "nodes/" + node + "/host.fw";
    Optional<FirewallFile> host = active(path, true);
    if (host.isEmpty()) {
      return Optional.empty();
    }
    FirewallFile both =
        new FirewallFile(Optional.of(true), host.get().rules() + read(DATACENTER).rules());
    return Optional.of(
        new Gap(
            Message.of(
                "finding.firewall.host",
                "the host firewall of node '{node}' is not enforced: it is not filtered by {rules} of {files}",
                node,
                both.filters(),
                host.get().rules() == 0
                    ? DATACENTER
                    : Message.of("firewall.files", "{first} and {second}", DATACENTER, path)),
            Message.of(
                "remedy.firewall.host",
                "Quorate has no firewall: filter with nftables on the host, then set 'enable: 0' in the section [OPTIONS] of /etc/pve/{file}.",
                path)));
  }

  /**
   * Logs the gap of a guest that starts or migrates. It is a plain line, because clients treat a
   * task that ends with warnings as failed.
   */
  public void warn(GuestType type, VmId vmid, Map<String, String> options, Progress progress) {
    try {
      ofGuest(type, vmid, options).ifPresent(gap -> progress.line("WARN: " + gap.text()));
    } catch (IOException unknown) {
      progress.line(
          "WARN: %s may have firewall rules, which are not enforced: %s"
              .formatted(type.label(vmid), ErrorText.describe(unknown)));
    }
  }

  /** The file, if its switch and the datacenter's are on. One that is surely off decides alone. */
  private Optional<FirewallFile> active(String path, boolean byDefault) throws IOException {
    FirewallFile file;
    try {
      file = read(path);
    } catch (IOException unreadable) {
      if (isEnabled()) {
        throw unreadable;
      }
      return Optional.empty();
    }
    return file.enable().orElse(byDefault) && isEnabled() ? Optional.of(file) : Optional.empty();
  }

  private boolean isEnabled() throws IOException {
    return read(DATACENTER).enable().orElse(false);
  }

  private static boolean isFiltered(String device) {
    try {
      return Flag.guards(PropertyString.parse(device, "model").get("firewall"));
    } catch (InvalidInput malformed) {
      return device.contains("firewall=");
    }
  }

  private FirewallFile read(String path) throws IOException {
    try {
      return FirewallFile.parse(TextFiles.read(root.resolve(path)).map(FileText::text).orElse(""));
    } catch (IOException unreadable) {
      throw new IOException(
          "cannot read " + path + ": " + ErrorText.reason(unreadable), unreadable);
    }
  }
}
