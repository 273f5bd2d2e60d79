package org.quorate.vm.config;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.commons.codec.digest.Sha2Crypt;
import org.quorate.guest.config.OptionKind;
import org.quorate.guest.config.ShellWords;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.Tags;
import org.quorate.storage.DiskFormat;

/** Validates option values before they are used. */
public final class OptionValidator {

  private OptionValidator() {}

  /**
   * The value in its stored form.
   *
   * @throws InvalidInput naming the option, if the key is unknown or the value is invalid
   */
  public static String normal(String key, String value) {
    VmOption option =
        VmOption.of(key)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of("option.not-of-vm", "'{key}' is not a VM option", Quoted.of(key))));
    String plain = option.kind().normal(key, value);
    return switch (option.kind()) {
      case OptionKind.Text _ -> {
        content(key, plain);
        yield key.equals("cipassword") ? hashed(plain) : plain;
      }
      case OptionKind.Disk _ -> drive(key, value);
      case OptionKind.Keys _ -> SshKeys.normal(value);
      default -> plain;
    };
  }

  private static String drive(String key, String value) {
    Drive drive = Drive.of(key, value).orElseThrow();
    // Only a restore marks a drive as unfinished.
    drive.properties().get("format").ifPresent(DiskFormat::parse);
    return drive.toString();
  }

  /**
   * Applies the rules that hold for new input only: files and backups that break them still load.
   *
   * @return the value for {@link #normal}, or empty text if it removes the option
   * @throws InvalidInput if the value is invalid
   */
  public static String entered(String key, String value) {
    return switch (key) {
      case Tags.KEY -> Tags.checked(value);
      case "sshkeys" -> SshKeys.entered(value);
      default -> value;
    };
  }

  /** A password is stored as a crypt(3) hash, which cloud-init accepts. */
  private static String hashed(String password) {
    return password.matches("\\$[0-9a-zA-Z]+\\$.+")
        ? password
        : Sha2Crypt.sha256Crypt(password.getBytes(StandardCharsets.UTF_8));
  }

  /** Validates the options whose text is structured. */
  private static void content(String key, String value) {
    switch (key) {
      case "amd-sev", "intel-tdx" -> MemoryEncryption.parse(key, value);
      case "args" -> ShellWords.split(value);
      case "audio0" -> Audio.parse(value);
      case "memory" -> Memory.parse(value);
      case "cicustom" -> CustomCloudInit.parse(value);
      case "cpu" -> Cpu.parse(value);
      case "hotplug" -> Hotplug.parse(value);
      case "ivshmem" -> SharedMemory.parse(new VmId(VmId.MIN), value);
      case "rng0" -> Rng.parse(value);
      case "vga" -> Display.parse(value);
      case "watchdog" -> WatchdogOption.parse(value);
      case "boot" -> BootOrder.parse(Optional.of(value), Optional.empty());
      case "smbios1" -> Smbios.parse(value);
      case "machine" -> {
        MachineType.parse(value);
      }

      default -> device(key, value);
    }
  }

  private static void device(String key, String value) {
    switch (key.replaceFirst("[0-9]+$", "")) {
      case "hostpci" -> HostPci.parse(key, value);
      case "ipconfig" -> IpConfig.parse(key, value);
      case "numa" -> NumaNode.parse(key, value);
      case "virtiofs" -> VirtiofsShare.parse(key, value);
      case "usb" -> HostUsb.parse(key, value);
      default -> {
        // Stored unchanged: it is validated where it is used.
      }
    }
  }
}
