package org.quorate.guest.config;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.commons.codec.digest.Sha2Crypt;
import org.quorate.guest.Startup;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Tags;
import org.quorate.storage.DiskFormat;

/** Validates option values before they are used. */
public final class OptionValidator {
  /** Longer values are refused: no real option comes near, and the file has a limit of its own. */
  public static final int MAX_LENGTH = 1 << 16;

  private OptionValidator() {}

  /**
   * The value in its stored form.
   *
   * @throws InvalidInput naming the option, if the key is unknown or the value is invalid
   */
  public static String normal(String key, String value) {
    VmOption option =
        VmOption.of(key)
            .orElseThrow(
                () ->
                    new InvalidInput(
                        Message.of(
                            "option.not-of-vm", "'{key}' is not a VM option", Quoted.of(key))));
    return normal(key, option.kind(), value);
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

  /** The value in its stored form, for an option of this kind. */
  public static String normal(String key, VmOption.Kind kind, String value) {
    if (value.length() > MAX_LENGTH) {
      throw new InvalidInput(
          Message.of(
              "option.too-long",
              "option '{key}' is longer than {max} characters",
              key,
              MAX_LENGTH));
    }
    return switch (kind) {
      case VmOption.Kind.Bool() ->
          Flag.text(
              Flag.parse(value)
                  .orElseThrow(
                      () -> wrong(key, value, Message.of("option.use.flag", "use 1 or 0"))));
      case VmOption.Kind.Whole(long min, long max) -> whole(key, value, min, max);
      case VmOption.Kind.Real() -> {
        if (!value.matches("[0-9]{1,9}(\\.[0-9]{1,9})?")) {
          throw wrong(key, value, Message.of("option.use.decimal", "use a number such as 0.5"));
        }
        yield value;
      }
      case VmOption.Kind.Choice(var words) -> {
        if (!words.contains(value)) {
          throw wrong(key, value, Message.of("option.use.choice", "use one of {choices}", words));
        }
        yield value;
      }
      case VmOption.Kind.Text(String regex) -> {
        if (!value.strip().matches(regex)) {
          throw wrong(
              key,
              value,
              Message.of("option.use.format", "see the option's format in the documentation"));
        }
        content(key, value.strip());
        yield key.equals("cipassword") ? hashed(value.strip()) : value.strip();
      }
      case VmOption.Kind.Disk(Drive.Bus bus) -> {
        Drive drive = Drive.parse(bus, Integer.parseInt(key.substring(bus.word().length())), value);
        drive
            .properties()
            .get("format")
            .ifPresent(DiskFormat::parse); // only a restore marks a drive as unfinished
        yield drive.toString();
      }
      case VmOption.Kind.Card() -> Net.parse(key, value).toString();
      case VmOption.Kind.Keys() -> SshKeys.normal(value);
      case VmOption.Kind.Notes() -> value;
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
      case "watchdog" -> Watchdog.parse(value);
      case "boot" -> BootOrder.parse(Optional.of(value), Optional.empty());
      case "smbios1" -> Smbios.parse(value);
      case "machine" -> {
        MachineType.parse(value);
      }
      case "startup" -> Startup.parse(value);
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

  private static String whole(String key, String value, long min, long max) {
    if (!value.matches("[0-9]{1,18}")
        || Long.parseLong(value) < min
        || Long.parseLong(value) > max) {
      throw wrong(
          key,
          value,
          Message.of("option.use.integer", "use a whole number from {min} to {max}", min, max));
    }
    return Long.toString(Long.parseLong(value));
  }

  private static InvalidInput wrong(String key, String value, Message remedy) {
    return new InvalidInput(
        Message.of(
            "option.wrong-value",
            "option '{key}' cannot be '{value}': {remedy}",
            key,
            Quoted.of(value),
            remedy));
  }
}
