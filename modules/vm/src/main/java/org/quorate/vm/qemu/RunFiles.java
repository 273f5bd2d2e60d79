package org.quorate.vm.qemu;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.containment.writes.VmProcesses;
import org.quorate.model.VmId;

/**
 * The files of a running guest.
 *
 * @param directory normally {@code /run/qemu-server}
 */
public record RunFiles(String directory) {
  /** Follows the ID in the name of {@link #output}. */
  public static final String OUTPUT = ".stderr";

  private static final int SERIAL_PORTS = 4;

  /** How many directories a guest may share. */
  public static final int FOLDERS = 10;

  private String file(VmId vmid, String kind) {
    return directory + "/" + vmid + "." + kind;
  }

  public String pid(VmId vmid) {
    return file(vmid, "pid");
  }

  public String qmp(VmId vmid) {
    return file(vmid, "qmp");
  }

  /** The monitor through which quorate-ha holds the guest. */
  public String haMonitor(VmId vmid) {
    return directory + "/" + VmProcesses.haMonitor(vmid);
  }

  /** The monitor to which quorate-api stays connected. */
  public String eventMonitor(VmId vmid) {
    return file(vmid, "qmp-ev");
  }

  /** QEMU's standard error. */
  public String output(VmId vmid) {
    return directory + "/" + vmid + OUTPUT;
  }

  /** The guest agent's channel. */
  public String agent(VmId vmid) {
    return file(vmid, "qga");
  }

  public String serial(VmId vmid, int port) {
    return file(vmid, "serial" + port);
  }

  /** The temporary firmware variables of a guest without an EFI disk. */
  public String firmware(VmId vmid) {
    return file(vmid, "efivars");
  }

  /** The socket of the guest's TPM. */
  public String tpm(VmId vmid) {
    return file(vmid, "swtpm");
  }

  /** The pid file of the TPM. */
  public String tpmPid(VmId vmid) {
    return tpm(vmid) + ".pid";
  }

  /** Where a TPM's state is exported that has no path on the host. */
  public String tpmState(VmId vmid) {
    return file(vmid, "tpmstate");
  }

  /** The VNC socket. */
  public String vnc(VmId vmid) {
    return file(vmid, "vnc");
  }

  /** The SPICE socket. */
  public String spice(VmId vmid) {
    return file(vmid, "spice");
  }

  /** The virtiofsd socket of a shared directory. */
  public String folder(VmId vmid, int index) {
    return file(vmid, "virtiofs" + index);
  }

  /** The record of the host resources that the guest has reserved. */
  public String loans(VmId vmid) {
    return file(vmid, "loans");
  }

  /** The socket through which a guest's memory is saved and restored. */
  public String state(VmId vmid) {
    return file(vmid, "state");
  }

  /** The socket through which an outgoing migration is encrypted. */
  public String relay(VmId vmid) {
    return file(vmid, "relay");
  }

  /** The directory, for root only, of the sockets that lead to another cluster. */
  public String tunnels() {
    return directory + "/tunnels";
  }

  /** Carries the memory of a migration between clusters. */
  public String memoryTunnel(VmId vmid) {
    return tunnels() + "/" + vmid + ".ram";
  }

  /** Carries its disks. */
  public String diskTunnel(VmId vmid) {
    return tunnels() + "/" + vmid + ".nbd";
  }

  /** The record of the options on the guest's cloud-init drive. */
  public String seed(VmId vmid) {
    return file(vmid, "cloudinit");
  }

  /** Exists while the guest's QEMU waits for an incoming migration; quorate-ha reads it. */
  public String incoming(VmId vmid) {
    return file(vmid, "incoming");
  }

  /** Everything a guest may leave behind. */
  public List<String> all(VmId vmid) {
    return Stream.concat(
            Stream.of(
                pid(vmid),
                qmp(vmid),
                haMonitor(vmid),
                eventMonitor(vmid),
                file(vmid, "still"),
                file(vmid, "flushing"),
                file(vmid, "move-source"),
                agent(vmid),
                firmware(vmid),
                tpm(vmid),
                vnc(vmid),
                spice(vmid),
                relay(vmid),
                memoryTunnel(vmid),
                diskTunnel(vmid),
                seed(vmid)),
            Stream.concat(
                IntStream.range(0, SERIAL_PORTS).mapToObj(port -> serial(vmid, port)),
                IntStream.range(0, FOLDERS)
                    .mapToObj(index -> folder(vmid, index))
                    .flatMap(socket -> Stream.of(socket, socket + ".pid", socket + ".log"))))
        .toList();
  }

  /** The socket on which quorate-api serves the backup of a live restore. It outlasts QEMU. */
  public String backupExport(VmId vmid) {
    return directory + "/" + vmid + ".restore-from";
  }

  /** The socket through which a live restore writes the VM's volumes. */
  public String restoreTarget(VmId vmid) {
    return directory + "/" + vmid + ".restore-to";
  }
}
