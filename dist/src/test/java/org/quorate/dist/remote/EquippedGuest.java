package org.quorate.dist.remote;

import static org.quorate.dist.remote.ObservedGuest.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.guest.belongings.Belonging;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.testing.BusyboxTemplate;

/** A stopped guest of the cluster east, which gets everything that can belong to its type. */
final class EquippedGuest {

  /** Two of east's bridges map to one, so that no mapping can bring a device back. */
  static final Map<String, String> BRIDGES = Map.of("lan", "far", "dmz", "far", "test", "other");

  static final List<String> ALL_BRIDGES = List.of("lan", "dmz", "test", "far", "other");

  /** It attaches the shared disks. */
  private static final int NEIGHBOUR = 900;

  final GuestType type;
  final int vmid;
  final String tool;
  final TestedCluster site;
  final Storages storages;
  private final Random random;

  /** The parts that the last {@link #equip} has left out. */
  private Set<Belonging> absent = Set.of();

  /**
   * @param home has the guest's volumes
   * @param other is the target of a disk move
   * @param files has what guests share: images, snippets, templates and disks
   */
  record Storages(String home, String other, String files) {
    /** A directory takes no snapshots of a container's volumes. */
    boolean takeSnapshots(GuestType type) {
      return type == GuestType.VM || home.startsWith("btrfs");
    }
  }

  EquippedGuest(TestedCluster site, Storages storages, GuestType type, int vmid, Random random) {
    this.site = site;
    this.storages = storages;
    this.type = type;
    this.vmid = vmid;
    this.random = random;
    tool = type == GuestType.VM ? "qm" : "pct";
  }

  /** Creates what guests refer to in both clusters, except the bridges. */
  static void prepare(TestedCluster east, TestedCluster west, String files) throws IOException {
    for (TestedCluster site : List.of(east, west)) {
      Path root = site.reach(site.nodes().getFirst(), site.storage(files));
      Path snippets = Files.createDirectories(root.resolve("snippets"));
      Files.writeString(snippets.resolve("hook"), "#!/bin/sh\n");
      Files.setPosixFilePermissions(
          snippets.resolve("hook"), PosixFilePermissions.fromString("rwxr-xr-x"));
      Path images = Files.createDirectories(root.resolve("template/iso"));
      Files.write(images.resolve("0.iso"), new byte[1 << 16]);
      Files.write(images.resolve("1.iso"), new byte[1 << 16]);
      Files.copy(
          BusyboxTemplate.archive(),
          Files.createDirectories(root.resolve("template/cache")).resolve("busybox.tar.zst"));
      StringBuilder mapping = new StringBuilder("pvesh create /cluster/mapping/dir --id share");
      for (NodeName node : site.nodes()) {
        for (String directory : List.of("share", "second", "chunks")) {
          Files.createDirectories(site.reach(node, site.storage(directory)));
        }
        mapping.append(" --map node=%s,path=%s".formatted(node, site.storage("share")));
      }
      site.run(mapping.toString());
    }
    east.run("pvesm add dir second --content images,rootdir --path " + east.storage("second"));
    east.run("pvesm add datastore chunks --path " + east.storage("chunks"));
    east.run("quorate remote set west --storage-map local --bridge-map lan:far,dmz:far,test:other");
    west.run("quorate remote set east --bridge-map far:lan,other:test --bridge far,other");
    east.run("quorate remote set west --bridge lan,test");
    for (TestedCluster site : List.of(east, west)) {
      String account =
          Files.readString(site.etcPve().resolve("remotes.cfg"))
              .replaceFirst("(?s).*account (\\S+)!.*", "$1");
      site.run("pveum acl modify /mapping/dir/share --roles PVEMappingUser --users " + account);
    }
    east.run("pveum pool add shop");
    east.run("pveum user add operator@pve");
    east.run("qm create " + NEIGHBOUR);
    east.run("ha-manager add vm:" + NEIGHBOUR + " --state stopped");
  }

  /** Creates the guest's own cloud-init snippet: a cluster refuses that of an unrelated guest. */
  void writeSnippet(TestedCluster in) throws IOException {
    Path root = in.reach(in.nodes().getFirst(), in.storage(storages.files()));
    Files.writeString(root.resolve(snippet()), "#cloud-config\n");
  }

  private String snippet() {
    return "snippets/user-" + vmid + ".yaml";
  }

  ObservedGuest observed() {
    return new ObservedGuest(site, type, vmid);
  }

  String sid() {
    return type.service(new VmId(vmid)).toString();
  }

  String run(String command, String arguments) throws IOException {
    return site.run(line(command, arguments));
  }

  String said(String command, String arguments) throws IOException {
    return site.said(line(command, arguments));
  }

  /** The arguments may name the storages {@code HOME} and {@code FILES}. */
  private String line(String command, String arguments) {
    return (tool + " " + command + " " + vmid + " " + arguments)
        .replace("HOME:", storages.home() + ":")
        .replace("FILES:", storages.files() + ":")
        .strip();
  }

  void create() throws IOException {
    if (type == GuestType.VM) {
      run(
          "create",
          "--name web --memory 64 --kvm 0 --vga none --freeze 1 --bios ovmf --serial0 socket --scsi0 HOME:0.002,format=qcow2 --efidisk0 HOME:1,format=qcow2 --ide0 HOME:cloudinit,format=qcow2 --ciuser admin --cicustom user=FILES:"
              + snippet());
    } else {
      run(
          "create",
          "FILES:vztmpl/busybox.tar.zst --hostname web --unprivileged 1 --memory 64 --rootfs HOME:0.02 --mp0 HOME:0.008,mp=/data,backup=1");
    }
  }

  /** Changes each part, adds those that are missing, and removes those that are named. */
  void equip(Set<Belonging> without, String haState) throws IOException, InterruptedException {
    absent = without;
    setOptions();
    if (type == GuestType.VM) {
      setDrives();
    } else {
      setMountPoints();
    }
    setEntries(haState);
    write();
    if (has(Belonging.PENDING)) { // only a running guest would get them from a command
      String header = type == GuestType.VM ? "[PENDING]" : "[pve:pending]";
      String text = Files.readString(observed().file());
      int sections = text.indexOf("\n[") < 0 ? text.length() : text.indexOf("\n[");
      Files.writeString(
          observed().file(),
          text.substring(0, sections)
              + "\n"
              + header
              + "\nmemory: 96\n"
              + text.substring(sections));
    }
  }

  /** Changes the content of its volumes. */
  void write() throws IOException, InterruptedException {
    if (type == GuestType.VM) {
      writeDisks();
    } else {
      writeFiles();
    }
  }

  private boolean has(Belonging part) {
    return !absent.contains(part);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void setOptions() throws IOException {
    Files.writeString(
        observed().file(),
        Files.readString(observed().file())
            .replaceFirst("(?i)\n?\\[(pve:)?pending]\nmemory: 96\n", ""));
    String device = type == GuestType.VM ? "virtio=" : "name=eth0,hwaddr=";
    run(
        "set",
        "--memory 64 --onboot %d --startup order=%d --tags t%d --description note%d --cpuunits %d --net0 %sBC:24:11:00:01:%02X,bridge=%s,firewall=1"
            .formatted(
                random.nextInt(2),
                1 + random.nextInt(9),
                random.nextInt(9),
                random.nextInt(9),
                100 + random.nextInt(9),
                device,
                vmid % 256,
                any(List.of("lan", "dmz", "test"))));
    option(Belonging.HOOK_SCRIPT, "hookscript", "FILES:snippets/hook");
    if (type == GuestType.VM) {
      option(Belonging.MAPPED_DEVICES, "virtiofs0", "share");
      option(Belonging.HOST_RESOURCES, "args", "-no-hpet");
    } else {
      option(Belonging.HOST_RESOURCES, "dev0", "/dev/null");
    }
    String firewall = "/nodes/%s/%s/%d/firewall".formatted(site.nodeOf(vmid), type.apiName(), vmid);
    site.run(
        "pvesh set "
            + firewall
            + "/options --enable 1 --policy_in "
            + any(List.of("DROP", "REJECT")));
  }

  /** Sets an option that the guest lacks, or deletes it and the disk that it leaves. */
  private void option(Belonging part, String key, String value) throws IOException {
    boolean present = observed().options().containsKey(key);
    if (has(part) && !present) {
      run("set", "--" + key + " " + value);
    } else if (!has(part) && present) {
      run("set", "--delete " + key);
    }
  }

  private void setDrives() throws IOException {
    option(Belonging.NOT_BACKED_UP, "scsi1", "HOME:0.001,format=qcow2,backup=0");
    option(Belonging.NOT_REPLICATED, "scsi2", "HOME:0.001,format=qcow2,replicate=0");
    removeSnapshots();
    if (!observed().options().containsKey("scsi0")) {
      run("set", "--scsi0 HOME:0.002,format=qcow2");
    }
    // A directory cannot take snapshots of raw volumes.
    for (String raw : List.of("tpmstate0", "scsi3")) {
      if (observed().options().containsKey(raw)) {
        run("set", "--delete " + raw);
      }
    }
    site.run("qm set " + NEIGHBOUR + " --delete scsi" + vmid % 30);
    // A shared disk outlives its guest, and is not the next one's.
    Matcher skipped =
        Pattern.compile("skipped '([^']+)': it was not allocated")
            .matcher(site.run("qm disk rescan --vmid " + vmid));
    while (skipped.find()) {
      site.run("pvesm free " + skipped.group(1));
    }
    removeUnused();
    run(
        "set",
        "--ide2 FILES:iso/%d.iso,media=cdrom --boot order=%s"
            .formatted(random.nextInt(2), any(List.of("ide2;scsi2;scsi0", "scsi2", "scsi0;ide2"))));
    if (has(Belonging.SNAPSHOTS)) {
      run("snapshot", "s" + random.nextInt(1000));
    }
    option(Belonging.TPM_STATE, "tpmstate0", "HOME:1");
    option(Belonging.SHARED_DISKS, "scsi3", "FILES:0.001,format=raw,shared=1");
    if (has(Belonging.SHARED_DISKS)) {
      site.run(
          "qm set %d --scsi%d %s"
              .formatted(NEIGHBOUR, vmid % 30, observed().options().get("scsi3")));
    }
    if (has(Belonging.UNUSED_DISKS)) {
      run("set", "--scsi9 HOME:0.001,format=qcow2");
      run("set", "--delete scsi9");
    }
  }

  private void setMountPoints() throws IOException {
    option(Belonging.DISKS, "mp0", "HOME:0.008,mp=/data,backup=1");
    option(Belonging.NOT_BACKED_UP, "mp1", "HOME:0.008,mp=/cache,backup=0");
    option(Belonging.NOT_REPLICATED, "mp2", "HOME:0.008,mp=/scratch,backup=1,replicate=0");
    removeSnapshots();
    removeUnused();
    if (has(Belonging.SNAPSHOTS) && storages.takeSnapshots(type)) {
      run("snapshot", "s" + random.nextInt(1000));
    }
    run("set", "--mp9 HOME:0.008,mp=/old");
    run("set", "--delete mp9");
  }

  private void removeSnapshots() throws IOException {
    for (String line : Files.readAllLines(observed().file())) {
      if (line.startsWith("[")) {
        run("delsnapshot", line.substring(1, line.length() - 1));
      }
    }
  }

  private void removeUnused() throws IOException {
    for (String key : observed().options().keySet()) {
      if (key.startsWith("unused")) {
        run("set", "--delete " + key);
      }
    }
  }

  private void setEntries(String haState) throws IOException, InterruptedException {
    Set<Belonging> present = observed().parts().keySet();
    if (!has(Belonging.HA_RESOURCE) && present.contains(Belonging.HA_RESOURCE)) {
      site.run("ha-manager remove " + sid() + " --purge 1");
    } else if (has(Belonging.HA_RESOURCE)) {
      if (!present.contains(Belonging.HA_RESOURCE)) {
        site.run("ha-manager add " + sid() + " --state stopped");
      }
      if (!present.contains(Belonging.HA_RULES)) {
        site.run("ha-manager set " + sid() + " --state stopped");
        site.run("ha-manager probe add " + sid() + " tcp:192.0.2.1:80 --disable 1");
        site.run(
            "ha-manager order add after-%d --resources %s --after vm:%d"
                .formatted(vmid, sid(), NEIGHBOUR));
      }
      site.run("ha-manager set " + sid() + " --state " + haState);
    }
    if (!present.contains(Belonging.POOL)) {
      site.run("pveum pool modify shop --vms " + vmid);
    }
    site.run("pveum acl modify /vms/" + vmid + " --users operator@pve --roles PVEVMUser");
    if (!present.contains(Belonging.BACKUP_JOBS)) {
      site.run(
          "pvesh create /cluster/backup --schedule yearly --storage local --enabled 0 --vmid "
              + vmid);
    }
    site.run(
        "quorate protection set %d --rpo %dh --for site".formatted(vmid, 1 + random.nextInt(9)));
  }

  private void writeDisks() throws IOException, InterruptedException {
    for (Map.Entry<String, String> option : observed().options().entrySet()) {
      Optional<Path> image = observed().image(option.getValue());
      if (image.isPresent() && option.getKey().matches("(scsi|unused)[0-9]+")) {
        String write = "write -P " + (1 + random.nextInt(250)) + " 0 64k";
        String file = image.get().toString();
        program("qemu-io", "-f", file.replaceFirst(".*\\.", ""), "-c", write, file);
      }
    }
  }

  private void writeFiles() throws IOException {
    Path root =
        observed().reach(Path.of(run("mount", "").replaceFirst("(?s).*'(/[^']+)'.*", "$1")));
    try {
      for (String directory : List.of("", "data", "cache", "scratch")) {
        if (Files.isDirectory(root.resolve(directory))) {
          Files.writeString(
              root.resolve(directory).resolve("note"), "note " + random.nextInt(1000));
        }
      }
    } finally {
      run("unmount", "");
    }
  }
}
