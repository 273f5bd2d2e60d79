package org.quorate.vm.cloudinit;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.DnsSettings;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.CustomCloudInit;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.hotplug.qmp.DeviceUpdater;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ActiveVolumes;

/** Manages the cloud-init drive, from which a guest reads its settings at its first boot. */
public final class CloudInit {
  /** The medium of a running VM is being replaced. The subject is the VM ID. */
  public static final OperationKind KIND = OperationKind.untilReboot("cloudinit-update", "ejected");

  private static final Pattern READ =
      Pattern.compile(
          "ci(user|password|type|custom|upgrade)|ipconfig[0-9]+|nameserver|searchdomain|sshkeys"
              + "|name|net[0-9]+");

  /** For all snippets of a guest together, which must fit on its drive of 4 MiB. */
  private static final ReadLimit SNIPPETS = ReadLimit.mebibytes(3);

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages nodeStorages;
  private final RunFiles runFiles;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final ActiveVolumes activeVolumes;
  private final Journal journal;

  public CloudInit(
      GuestSettings settings,
      VmConfigStore store,
      Storages nodeStorages,
      RunFiles runFiles,
      GuestLocker locker,
      QemuProcesses processes,
      ActiveVolumes activeVolumes,
      Journal journal) {
    this.settings = settings;
    this.store = store;
    this.nodeStorages = nodeStorages;
    this.runFiles = runFiles;
    this.locker = locker;
    this.processes = processes;
    this.activeVolumes = activeVolumes;
    this.journal = journal;
  }

  /**
   * One cloud-init option.
   *
   * @param value the value on the drive; empty if it has none
   * @param pending the configured value, if it differs
   * @param deleted whether it is on the drive but no longer in the configuration
   */
  public record Row(
      String key, Optional<String> value, Optional<String> pending, boolean deleted) {}

  /** The cloud-init options, with their values on the drive and in the configuration. */
  public List<Row> rows(VmId vmid) throws IOException {
    SortedMap<String, String> now = read(store.require(vmid));
    SortedMap<String, String> written = noted(vmid).orElse(now);
    SortedMap<String, String> all = new TreeMap<>(written);
    all.putAll(now);
    List<Row> rows = new ArrayList<>();
    for (String key : all.keySet()) {
      Optional<String> before = Optional.ofNullable(written.get(key));
      Optional<String> after = Optional.ofNullable(now.get(key));
      rows.add(
          new Row(key, before, before.equals(after) ? Optional.empty() : after, after.isEmpty()));
    }
    return rows;
  }

  /**
   * The text of a part as it would be written now.
   *
   * @param part {@code user}, {@code network} or {@code meta}
   */
  public String text(VmId vmid, String part) throws IOException {
    Seed seed = seed(vmid, store.require(vmid));
    Map<String, List<String>> files =
        Map.of(
            "user", List.of("user-data", "openstack/latest/user_data"),
            "network", List.of("network-config", "openstack/content/0000"),
            "meta", List.of("meta-data", "openstack/latest/meta_data.json"));
    return files.getOrDefault(part, List.of()).stream()
        .flatMap(file -> Optional.ofNullable(seed.files().get(file)).stream())
        .findFirst()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "cloudinit.unknown-part",
                    "'{part}' is not a cloud-init configuration type: use user, network or meta",
                    part)));
  }

  /**
   * Regenerates the drive. A running guest sees a media change.
   *
   * @throws Refused if the guest has no cloud-init drive
   */
  public void update(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireNoLock(vmid, config, false);
      if (drives(config).isEmpty()) {
        throw new Refused(
            Message.of(
                "cloudinit.no-drive",
                "VM {vmid} has no cloud-init drive: add one with --ide2 STORAGE:cloudinit",
                vmid));
      }
      if (processes.find(vmid).isEmpty()) {
        try {
          write(vmid, config);
        } finally {
          activeVolumes.release(vmid);
        }
        return;
      }
      var valid = seed(vmid, config); // a refusal changes nothing
      try (RunningOperation running = journal.begin(KIND.of(vmid.toString()))) {
        replaceMedium(vmid, config);
        running.finish();
      }
    }
  }

  /** Recovers {@link #KIND}: repeats the update, since the drive may be empty or half written. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = locker.lock(vmid)) {
      if (processes.find(vmid).isEmpty()) {
        return Outcome.DONE; // the next start writes the drive
      }
      VmConfig config = store.require(vmid);
      if (config.get("lock").isPresent()) {
        return Outcome.RETRY;
      }
      try {
        replaceMedium(vmid, config);
        progress.line("its cloud-init drive was regenerated");
      } catch (Refused | InvalidInput refused) {
        progress.warn("cannot regenerate its cloud-init drive: " + ErrorText.describe(refused));
      }
      return Outcome.DONE;
    }
  }

  /** The medium is inserted again even if it cannot be rewritten. */
  private void replaceMedium(VmId vmid, VmConfig config) throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      DeviceUpdater qemu = new DeviceUpdater(qmp);
      for (Drive drive : drives(config)) {
        qemu.medium(drive.key(), Optional.empty());
      }
      try {
        write(vmid, config);
        note(vmid, config);
      } finally {
        for (Drive drive : drives(config)) {
          qemu.medium(drive.key(), Optional.of(nodeStorages.image(drive.volume().orElseThrow())));
        }
      }
    }
  }

  private static List<Drive> drives(VmConfig config) {
    return Drive.seen(config.values()).stream().filter(Drive::isSeed).toList();
  }

  /** Allocates the drive if this node lacks it, as after a failover: it is not replicated. */
  public static void allocateMissing(Storages storages, VmId vmid, VmConfig config)
      throws IOException, InterruptedException {
    for (Drive drive : Drive.seen(config.values())) {
      Optional<VolumeId> seed = drive.volume().filter(volume -> drive.isSeed());
      if (seed.isPresent() && storages.find(seed.get()).isEmpty()) {
        var made =
            storages.seed(
                seed.get().storage(), vmid, DirectoryLayout.format(seed.get()), Drive.SEED_SIZE);
      }
    }
  }

  /** Writes the current options to the drive. */
  public void write(VmId vmid, VmConfig config) throws IOException, InterruptedException {
    for (Drive drive : Drive.seen(config.values())) {
      if (drive.isSeed()) {
        VolumeId volume = drive.volume().orElseThrow();
        Files.createDirectories(settings.run());
        if (!nodeStorages.definition(volume.storage()).isDirectory()) { // a file is rewritten
          nodeStorages.activate(volume);
        }
        SeedDrive.write(seed(vmid, config), settings.run(), nodeStorages.image(volume));
      }
    }
  }

  /** Records the written options for as long as the guest runs. */
  public void note(VmId vmid, VmConfig config) throws IOException {
    Path file = Path.of(runFiles.seed(vmid));
    Files.deleteIfExists(file);
    if (!drives(config).isEmpty()) {
      // The content includes a password hash.
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      List<String> lines = new ArrayList<>();
      read(config).forEach((key, value) -> lines.add(key + ": " + value));
      Files.write(file, lines);
    }
  }

  private Optional<SortedMap<String, String>> noted(VmId vmid) throws IOException {
    Path file = Path.of(runFiles.seed(vmid));
    return Files.exists(file)
        ? Optional.of(read(VmConfig.parse(ReadLimit.DEFAULT.readBytes(file))))
        : Optional.empty();
  }

  private static SortedMap<String, String> read(VmConfig config) {
    SortedMap<String, String> values = new TreeMap<>(config.values());
    values.keySet().removeIf(key -> !READ.matcher(key).matches());
    return values;
  }

  private Seed seed(VmId vmid, VmConfig config) throws IOException {
    return Seed.of(vmid, config.values(), custom(config), DnsSettings.ofHost());
  }

  /** The custom snippets: {@code user=local:snippets/user.yml,network=…}. */
  private Map<String, String> custom(VmConfig config) throws IOException {
    Map<String, String> texts = new HashMap<>();
    long bytes = 0;
    for (var part : CustomCloudInit.parse(config.get("cicustom").orElse("")).entrySet()) {
      VolumeId snippet = part.getValue();
      Path file = nodeStorages.path(snippet);
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw new Refused(
            Message.of(
                "cloudinit.snippet-unreadable",
                "cicustom: cannot read '{snippet}': store it at '{file}', or specify another snippet",
                snippet,
                file));
      }
      bytes += Files.size(file);
      if (bytes > SNIPPETS.maxBytes()) {
        throw new Refused(
            Message.of(
                "cloudinit.snippet-too-large",
                "cicustom: '{snippet}' is too large: the limit for a VM's snippets together is {limit}. Shorten it, or let cloud-init download the data",
                snippet,
                SNIPPETS));
      }
      try {
        texts.put(part.getKey(), SNIPPETS.readString(file));
      } catch (CharacterCodingException binary) {
        throw new Refused(
            Message.of(
                "cloudinit.snippet-not-utf8",
                "cicustom: '{snippet}' is not UTF-8 text: save it as UTF-8",
                snippet));
      }
    }
    return texts;
  }
}
