package org.quorate.container.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.rootfs.GuestRoot;
import org.quorate.guest.DnsSettings;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/**
 * Sets up the files of a stopped container whose tree is mounted at {@code root}. Nothing is
 * written for {@code ostype: unmanaged}. A setting that cannot be written is a warning, so that no
 * content of a container prevents its start; only the credentials and the identity must succeed.
 */
public final class GuestSetup {
  private interface Step {
    void run() throws IOException;
  }

  private GuestSetup() {}

  /**
   * Writes the host name, DNS, network, time zone and gettys. Unchanged files are not rewritten.
   */
  public static void atStart(Path root, VmId vmid, ContainerConfig config, Progress progress)
      throws IOException {
    if (isUnmanaged(config)) {
      return;
    }
    try (GuestRoot guest = GuestRoot.open(root, config)) {
      ManagedFiles files = new ManagedFiles(guest);
      GuestSystem system = GuestSystem.of(guest, config, progress);
      if (system.type().equals(GuestSystem.UNMANAGED)) {
        return;
      }
      DnsSettings resolver =
          new DnsSettings(config.nameServers(), config.searchDomains()).or(DnsSettings.ofHost());
      NameFiles names = new NameFiles(files, config.hostname(vmid));
      attempt("hosts file", progress, () -> names.writeHosts(config.nets(), resolver));
      attempt("DNS settings", progress, () -> names.writeResolver(resolver));
      attempt(
          "network",
          progress,
          () -> NetworkSetup.write(files, system, config.nets(), resolver, progress));
      // After the network, which may create the file in which Red Hat systems have the name.
      attempt("host name", progress, () -> names.writeHostname(system));
      attempt("time zone", progress, () -> TimeZoneFiles.write(files, config.timezone()));
      attempt("gettys", progress, () -> Gettys.write(files, config.ttys()));
    }
  }

  /**
   * A warning if an unprivileged container boots systemd without nesting: AppArmor then denies the
   * mounts for its services' sandboxes. Nesting would weaken a privileged container's confinement.
   */
  public static Optional<String> nestingWarning(Path root, VmId vmid, ContainerConfig config) {
    boolean customized =
        config.entrypoint().isPresent()
            || config.rawLines().stream()
                .anyMatch(line ->
                    line.key().startsWith("lxc.apparmor.") || line.key().equals("lxc.init.cmd"));
    if (customized || !config.isUnprivileged() || config.features().nesting()) {
      return Optional.empty();
    }
    try (GuestRoot guest = GuestRoot.open(root, config)) {
      return guest
          .readLink("/sbin/init")
          .filter(init -> init.endsWith("/systemd"))
          .map(_ ->
              "CT %s runs systemd without nesting, so some of its services may fail: add nesting=1 to the option 'features'"
                  .formatted(vmid));
    } catch (IOException unreadable) {
      return Optional.empty(); // LXC reports an init that it cannot run
    }
  }

  /** Gives a container from a template its credentials, its own identity and its settings. */
  public static void atCreation(
      Path root, VmId vmid, ContainerConfig config, Credentials credentials, Progress progress)
      throws IOException, InterruptedException {
    afterRestore(root, vmid, config, credentials, progress);
    afterClone(root, vmid, config, progress);
    atStart(root, vmid, config, progress);
  }

  /** Sets the credentials that are given. A restored container keeps its identity. */
  public static void afterRestore(
      Path root, VmId vmid, ContainerConfig config, Credentials credentials, Progress progress)
      throws IOException, InterruptedException {
    if (credentials.equals(Credentials.NONE)) {
      return;
    }
    if (isUnmanaged(config)) {
      progress.warn(
          "the password and SSH keys have no effect: container "
              + vmid
              + " has the OS type 'unmanaged'");
      return;
    }
    try (GuestRoot guest = GuestRoot.open(root, config)) {
      RootAccount.write(new ManagedFiles(guest), credentials, progress);
    } catch (IOException failed) {
      throw new IOException(
          "cannot set root's credentials in container " + vmid + ": " + ErrorText.describe(failed),
          failed);
    }
  }

  /** Replaces what no two systems may share: SSH host keys and the machine ID. */
  public static void afterClone(Path root, VmId vmid, ContainerConfig config, Progress progress)
      throws IOException, InterruptedException {
    if (isUnmanaged(config)) {
      return;
    }
    try (GuestRoot guest = GuestRoot.open(root, config)) {
      ManagedFiles files = new ManagedFiles(guest);
      Identity.renewHostKeys(files, config.hostname(vmid), progress);
      attempt("machine ID", progress, () -> Identity.clearMachineId(files));
      attempt("cron schedule", progress, () -> Identity.spreadCron(files, new SecureRandom()));
    }
  }

  private static boolean isUnmanaged(ContainerConfig config) {
    return config.osType().filter(GuestSystem.UNMANAGED::equals).isPresent();
  }

  private static void attempt(String what, Progress progress, Step step) {
    try {
      step.run();
    } catch (IOException failed) {
      progress.warn(
          "cannot set up the container's %s: %s. Correct this in the container, or create a file .pve-ignore.NAME beside the file."
              .formatted(what, ErrorText.describe(failed)));
    }
  }
}
