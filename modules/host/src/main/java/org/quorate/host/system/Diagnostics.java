package org.quorate.host.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.quorate.host.command.HostCommands;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/** Reads files and runs commands for a support report. A failure becomes part of the text. */
public final class Diagnostics {

  /** The commands of a report, in its order. */
  public enum Command {
    DATE("date --rfc-3339=seconds"),
    UPTIME("uptime"),
    VERSIONS("pveversion --verbose"),
    HEALTH("quorate doctor"),
    HA("ha-manager status"),
    VMS("qm list"),
    CONTAINERS("pct list"),
    STORAGES("pvesm status"),
    REPLICATION("pvesr status"),
    FIREWALL("pve-firewall status"),
    FIREWALL_NETWORKS("pve-firewall localnet"),
    NFTABLES("nft list tables"),
    CPU("lscpu"),
    MEMORY("free --mebi"),
    FAILED_UNITS("systemctl --no-pager --failed"),
    QUORUM("corosync-quorumtool -s"),
    LINKS("corosync-cfgtool -s"),
    ADDRESSES("ip -brief address"),
    ROUTES("ip route"),
    BLOCK_DEVICES("lsblk --ascii -o NAME,SIZE,TYPE,FSTYPE,MOUNTPOINT,MODEL"),
    FILE_SYSTEMS("df -hT --local"),
    PCI_DEVICES("lspci -nnk"),
    JOURNAL_ERRORS("journalctl --boot --priority=err --lines=100 --no-pager");

    private final String line;

    Command(String line) {
      this.line = line;
    }

    /** The command line; no argument contains a space. */
    public String line() {
      return line;
    }
  }

  /** A timeout, so that the report completes even on a host where commands hang. */
  private static final List<String> LIMITED = List.of("timeout", "10");

  private static final int FILE_MAX = 64 * 1024;

  private final Path root;
  private final HostCommands host;

  /**
   * @param root the host's {@code /}
   */
  public Diagnostics(Path root, HostCommands host) {
    this.root = root;
    this.host = host;
  }

  public String read(String file, UnaryOperator<String> view) {
    try {
      String text =
          view.apply(
              FileText.of(ReadLimit.DEFAULT.readBytes(root.resolve(file.substring(1)))).text());
      return text.substring(0, Math.min(text.length(), FILE_MAX));
    } catch (IOException unreadable) {
      return "(" + unreadable + ")";
    }
  }

  public String run(Command command) throws InterruptedException {
    List<String> argv =
        Stream.concat(LIMITED.stream(), Stream.of(command.line().split(" ", -1))).toList();
    try {
      // These exit with an error exactly when their output matters most.
      boolean verdict =
          command == Command.HEALTH || command == Command.QUORUM || command == Command.LINKS;
      String output = verdict ? host.output(argv) : "";
      return output.isBlank() ? host.run(argv) : output;
    } catch (IOException failed) {
      String reason = ErrorText.describe(failed).strip();
      return "(" + reason + (reason.endsWith(":") ? " no message; it may have timed out)" : ")");
    }
  }
}
