package org.quorate.vm.config;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.config.PendingChanges;
import org.quorate.model.GuestType;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.config.LineNotice;
import org.quorate.storage.VolumeId;

/**
 * A guest's configuration file, {@code nodes/N/qemu-server/ID.conf}: description lines, sorted
 * {@code key: value} lines, {@code [PENDING]} changes, snapshots. What was not changed is written
 * back byte for byte, unknown options, unknown sections and unreadable lines included; unreadable
 * lines are named in {@link #problems()}. Immutable.
 */
public final class VmConfig implements EditableConfig<VmConfig> {
  private final ConfigFile file;

  private VmConfig(ConfigFile file) {
    this.file = file;
  }

  /** Reads any bytes; what cannot be read is in {@link #problems()}. */
  public static VmConfig parse(byte[] bytes) {
    return parse(FileText.of(bytes));
  }

  /** Reads any file; what cannot be read is in {@link #problems()}. */
  public static VmConfig parse(FileText file) {
    return new VmConfig(ConfigFile.parse(GuestType.VM, file));
  }

  public static VmConfig empty() {
    return parse(new byte[0]);
  }

  /**
   * Where the guest's memory is saved by default: {@code vmstatestorage}, else its first disk's.
   */
  public Optional<StorageId> stateStorage() {
    return get("vmstatestorage")
        .map(StorageId::new)
        .or(() ->
            Drive.in(values()).stream()
                .filter(drive -> !drive.cdrom())
                .flatMap(drive -> drive.volume().stream())
                .map(VolumeId::storage)
                .findFirst());
  }

  /** Whether the guest and its disks must not be removed. */
  public boolean isProtected() {
    return Flag.guards(get("protection"));
  }

  /** Whether a boolean option is set and true, in any spelling that {@link Flag} reads. */
  public boolean isOn(String key) {
    return Flag.isOn(get(key).orElse(""));
  }

  @Override
  public ConfigFile file() {
    return file;
  }

  @Override
  public VmConfig edited(UnaryOperator<ConfigFile> change) {
    return new VmConfig(change.apply(file));
  }

  @Override
  public byte[] bytes() {
    return file.bytes();
  }

  /** The text for the file; equal to what was read when nothing changed. */
  @Override
  public String text() {
    return file.text();
  }

  @Override
  public String digest() {
    return file.digest();
  }

  /** Lines that were skipped, or read with a guess, when this was read. */
  public List<LineNotice> problems() {
    return file.problems();
  }

  @Override
  public Optional<String> get(String key) {
    return file.get(key);
  }

  /** The current options, without pending changes. */
  @Override
  public SortedMap<String, String> values() {
    return file.values();
  }

  @Override
  public VmConfig with(String key, String value) {
    return new VmConfig(file.with(key, value));
  }

  @Override
  public VmConfig without(String key) {
    return new VmConfig(file.without(key));
  }

  /** This configuration with exactly these current options; its notes are kept. */
  public VmConfig withValues(SortedMap<String, String> values) {
    return new VmConfig(file.withValues(values));
  }

  /** The notes; empty or ending with a newline. */
  public String description() {
    return file.description();
  }

  public VmConfig withDescription(String text) {
    return new VmConfig(file.withDescription(text));
  }

  /** The snapshots' names in the order of the file. */
  @Override
  public List<String> snapshots() {
    return file.snapshots();
  }

  @Override
  public Optional<SortedMap<String, String>> snapshot(String name) {
    return file.snapshot(name);
  }

  /** A snapshot's description; empty or ending with a newline. */
  public String snapshotDescription(String name) {
    return file.snapshotDescription(name);
  }

  /** This configuration with a snapshot's copy of options, in place of one of the same name. */
  public VmConfig withSnapshot(String name, SortedMap<String, String> values, String description) {
    return new VmConfig(file.withSnapshot(name, values, description));
  }

  public VmConfig withoutSnapshot(String name) {
    return new VmConfig(file.withoutSnapshot(name));
  }

  public PendingChanges pending() {
    return file.pending();
  }

  /** This configuration with exactly these pending changes. */
  public VmConfig withPending(PendingChanges pending) {
    return new VmConfig(file.withPending(pending));
  }

  @Override
  public String toString() {
    return text();
  }

  @Override
  public GuestType type() {
    return GuestType.VM;
  }
}
