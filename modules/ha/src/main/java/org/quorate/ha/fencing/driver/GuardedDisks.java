package org.quorate.ha.fencing.driver;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.quorate.fencing.storage.ScsiDisks;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.situation.Situation;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.PropertyString;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.StorageTrait;
import org.quorate.tree.Tree;

/**
 * Determines which guests have all their disks on storage that can fence a lost node: RBD images in
 * the nodes' own Ceph cluster, or reserved SCSI disks, as listed by {@code reservations} in the
 * line {@code ha} of quorate.cfg.
 */
public final class GuardedDisks {
  /** Devices, raw LXC settings, and features with which a container mounts storage by itself. */
  private static final Pattern OTHER_ACCESS =
      Pattern.compile(
          "(?m)^\\s*(dev[0-9]+\\s*:|lxc\\.(?!idmap|environment|init|signal)|features\\s*:.*(mount|fuse|mknod)=(?!0))");

  private final Tree tree;
  private final boolean besideProxmoxVe;
  private final boolean ceph;

  /** Maps each storage's volumes to disks; storages that are not listed cannot fence a node. */
  private final Map<String, Function<String, StorageAgent.Disk>> storages = new HashMap<>();

  public GuardedDisks(HaFiles files) throws IOException {
    this.tree = files.tree();
    this.besideProxmoxVe = files.isBesideProxmoxVe();
    List<Section> sections = SectionConfig.parse(tree.read("storage.cfg").orElse("")).sections();
    if (tree.exists("ceph.conf")) {
      for (Section section : sections) {
        if (StorageTrait.CEPH_IMAGES.appliesTo(section.type())
            && section.get("monhost").isEmpty()) {
          String pool = section.get("pool").orElse("rbd");
          String images =
              section.get("namespace").map(space -> pool + "/" + space).orElse(pool) + "/";
          storages.put(
              section.id(), volume -> new StorageAgent.Disk(StorageAgent.CEPH, images + volume));
        }
      }
    }
    this.ceph = !storages.isEmpty();
    for (String id : new ProfileFiles(files).settings().reservations()) {
      disks(sections, id)
          .map(all -> new StorageAgent.Disk(StorageAgent.SCSI, all))
          .ifPresent(all -> storages.put(id, volume -> all));
    }
  }

  /**
   * The storages whose disks are reserved, by their names in {@link ScsiDisks}.
   *
   * @throws InvalidInput naming a storage that cannot be reserved
   */
  public static Set<String> reserved(HaFiles files) throws IOException {
    List<Section> sections =
        SectionConfig.parse(files.tree().read("storage.cfg").orElse("")).sections();
    Set<String> reserved = new HashSet<>();
    for (String id : new ProfileFiles(files).settings().reservations()) {
      reserved.add(disks(sections, id).orElseThrow(() -> unreservable(sections, id)));
    }
    return reserved;
  }

  private static InvalidInput unreservable(List<Section> sections, String id) {
    Message why =
        sections.stream()
            .filter(section -> section.id().equals(id))
            .findFirst()
            .map(section ->
                StorageTrait.DIRECT_LUNS.appliesTo(section.type())
                    ? Message.of(
                        "ha.reservation-direct",
                        "whose LUNs QEMU opens directly, so the host cannot reserve them: use type iscsi with open-iscsi, or a fence device")
                    : Message.of(
                        "ha.reservation-not-san",
                        "which is not a shared SAN storage: use storages of type lvm with 'shared 1', or iscsi"))
            .orElse(Message.of("ha.reservation-undefined", "which is not defined in storage.cfg"));
    return new InvalidInput(
        Message.of(
            "ha.invalid-reservation",
            "option 'reservations' of 'ha' in quorate.cfg lists '{storage}', {why}",
            Quoted.of(id),
            why));
  }

  private static Optional<String> disks(List<Section> sections, String id) {
    return sections.stream()
        .filter(section -> section.id().equals(id))
        .findFirst()
        .flatMap(GuardedDisks::disks);
  }

  private static Optional<String> disks(Section storage) {
    if (StorageTrait.RESERVABLE_TARGET.appliesTo(storage.type())) {
      return storage.get("target").map(ScsiDisks::target);
    }
    boolean shared = storage.get("shared").flatMap(Flag::parse).orElse(false);
    return shared && StorageTrait.RESERVABLE_GROUP.appliesTo(storage.type())
        ? storage.get("vgname").map(ScsiDisks::group)
        : Optional.empty();
  }

  /** The IDs of the storages that can fence a node. */
  public Set<String> storages() {
    return Set.copyOf(storages.keySet());
  }

  /** Whether there is such a storage at all. */
  public boolean any() {
    return !storages.isEmpty();
  }

  /** The disks of a guest; empty if it may also write to other storage, or if that is unknown. */
  public Optional<Set<StorageAgent.Disk>> of(ServiceId sid, NodeName home) throws IOException {
    String text = tree.read(HaFiles.guestPath(sid, home)).orElse("");
    if (text.isBlank() || (GuestType.CONTAINER.matches(sid) && !hasOnlyVolumes(text))) {
      return Optional.empty();
    }
    GuestSummary config = GuestSummary.parse(text);
    Set<StorageAgent.Disk> disks = new HashSet<>();
    for (Situation.Disk disk : GuestText.parse(sid.type(), text, home, false).disks()) {
      PropertyString drive;
      try {
        drive = PropertyString.parse(config.get(disk.key(), ""), "file");
      } catch (InvalidInput unreadable) {
        return Optional.empty();
      }
      if (drive.get("media").orElse("").equals("cdrom")) {
        continue; // nothing is written there
      }
      Function<String, StorageAgent.Disk> storage = storages.get(disk.storage());
      String volume = drive.get("file").or(() -> drive.get("volume")).orElse("");
      if (storage == null || !volume.startsWith(disk.storage() + ":")) {
        return Optional.empty();
      }
      disks.add(storage.apply(volume.substring(disk.storage().length() + 1)));
    }
    if (disks.isEmpty() && ceph && GuestType.VM.matches(sid)) {
      disks.add(new StorageAgent.Disk(StorageAgent.CEPH, ""));
    }
    return disks.isEmpty() ? Optional.empty() : Optional.of(disks);
  }

  /**
   * Whether a container can write only through its mount points. Beside Proxmox VE that does not
   * suffice: nothing there releases its volumes before the storage readmits the node.
   */
  private boolean hasOnlyVolumes(String config) {
    return !besideProxmoxVe && !OTHER_ACCESS.matcher(config).find();
  }
}
