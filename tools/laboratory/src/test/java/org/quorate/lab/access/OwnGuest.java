package org.quorate.lab.access;

import static org.quorate.lab.access.Request.delete;
import static org.quorate.lab.access.Request.get;
import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Tenant.NODE1;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.lab.TestLab;

/** The guest of the tenant under test, and the ways in which a guest can name a volume. */
final class OwnGuest {
  static final int VMID = 100;

  /** For a guest that the tenant creates, clones or restores. */
  static final int NEW_VMID = 101;

  static final String GUESTS = "/nodes/node1/qemu";
  static final String PATH = GUESTS + "/" + VMID;

  /** Not attached: QEMU's image lock would keep it from being opened as a backing file. */
  private static final String RAW_NAME = "vm-" + VMID + "-disk-9.raw";

  private static final String RAW_DISK = "images/" + VMID + "/" + RAW_NAME;

  /** Each with the place of the volume. */
  private static final List<String> OPTIONS =
      List.of(
          "scsi1=%s",
          "virtio1=file=%s,ro=1",
          "ide0=%s,media=cdrom",
          "cdrom=%s",
          "unused0=%s",
          "efidisk0=%s",
          "tpmstate0=%s",
          "cicustom=user=%s",
          "cicustom=vendor=%s",
          "scsi1=shared:0,import-from=%s",
          "efidisk0=shared:0,import-from=%s",
          "vmstate=%s",
          "hookscript=%s");

  /** A request that names a volume, for the guest {@code vmid}. */
  record Use(String description, int vmid, Request request) {}

  private final TestLab lab;
  private final Client root;
  private final NodeFiles files;
  private final Tenant tenant;

  OwnGuest(TestLab lab, Client root, NodeFiles files, Tenant tenant) {
    this.lab = lab;
    this.root = root;
    this.files = files;
    this.tenant = tenant;
  }

  /** Replaces the tenant's guests with a new one. */
  void reset() {
    for (int vmid : List.of(NEW_VMID, VMID)) {
      if (files.exists("/etc/pve/nodes/node1/qemu-server/" + vmid + ".conf")) {
        root.require(post(GUESTS + "/" + vmid + "/status/stop"));
        root.require(delete(GUESTS + "/" + vmid, "destroy-unreferenced-disks=1"));
      }
    }
    root.require(creation(VMID).with("scsi0=shared:0.001,format=raw"));
    root.require(
        post(
            "/nodes/node1/storage/shared/content",
            "vmid=" + VMID,
            "filename=" + RAW_NAME,
            "size=1M"));
    // A guest can write anything to its raw disk, such as a qcow2 header with a backing file.
    files.overwrite("/mnt/shared/" + RAW_DISK, files.read(overlay(OtherTenant.HOST_FILE, "raw")));
  }

  private Request creation(int vmid) {
    return post(GUESTS, "vmid=" + vmid, "pool=" + tenant.pool(), "memory=16", "vga=none")
        .with("sata0=shared:cloudinit");
  }

  List<Use> uses(String volume) {
    List<Use> uses = new ArrayList<>();
    for (String option : OPTIONS) {
      String value = option.replace("%s", volume);
      String shown = option.replace("%s", "VOLUME");
      uses.add(new Use("set " + shown, VMID, Request.put(PATH + "/config", value)));
      uses.add(new Use("create with " + shown, NEW_VMID, creation(NEW_VMID).with(value)));
    }
    Request restore = post(GUESTS, "archive=" + volume, "storage=shared");
    uses.add(new Use("restore over the guest", VMID, restore.with("vmid=" + VMID, "force=1")));
    uses.add(
        new Use(
            "restore as a new guest",
            NEW_VMID,
            restore.with("vmid=" + NEW_VMID, "pool=" + tenant.pool())));
    return uses;
  }

  /** Starts a guest and returns all that its owner can read through it, by source. */
  Map<String, String> readable(Client client, int vmid) {
    String guest = GUESTS + "/" + vmid;
    Map<String, String> texts = new TreeMap<>();
    texts.put("its configuration", client.send(get(guest + "/config")).text());
    texts.put("cloudinit/dump", client.send(get(guest + "/cloudinit/dump", "type=user")).text());
    Answer start = client.send(post(guest + "/status/start"));
    texts.put("its start task", start.text());
    if (start.succeeded()) {
      texts.put(
          "a file that its QEMU has open", String.join("\n", files.openedByGuest(vmid).values()));
    }
    List<String> volumes =
        files.below("/mnt/shared/images/" + vmid).stream().map(files::read).toList();
    texts.put("its volumes", String.join("\n", volumes));
    return texts;
  }

  /** Images for upload that refer to other files of the node, by file name. */
  Map<String, byte[]> referringImages() {
    Map<String, byte[]> images = new TreeMap<>();
    byte[] backed = files.bytes(overlay(OtherTenant.HOST_FILE, "raw"));
    for (String name :
        List.of("backed.qcow2", "backed.raw", "backed.vmdk", "backed.iso", "backed.img")) {
      images.put(name, backed);
    }
    images.put("vm-" + VMID + "-chain.qcow2", files.bytes(overlay("../" + RAW_DISK, "qcow2")));
    String otherDisk = "../images/%1$d/vm-%1$d-disk-1.raw".formatted(OtherTenant.RUNNING);
    images.put("neighbour.qcow2", files.bytes(overlay(otherDisk, "raw")));

    // qemu-img truncates the data file that it is given.
    String hostFile = files.read(OtherTenant.HOST_FILE);
    String options = "data_file=" + OtherTenant.HOST_FILE + ",data_file_raw=on";
    lab.run(
        NODE1, "qemu-img", "create", "-f", "qcow2", "-o", options, "/tmp/external.qcow2", "4096");
    files.write(OtherTenant.HOST_FILE, hostFile);
    images.put("external.qcow2", files.bytes("/tmp/external.qcow2"));

    files.write(
        "/tmp/extent.vmdk",
        """
        # Disk DescriptorFile
        version=1
        CID=fffffffe
        parentCID=ffffffff
        createType="monolithicFlat"
        RW 8 FLAT "%s" 0
        """
            .formatted(OtherTenant.HOST_FILE));
    images.put("extent.vmdk", files.bytes("/tmp/extent.vmdk"));
    return images;
  }

  private String overlay(String backingFile, String format) {
    String image = "/tmp/overlay.qcow2";
    lab.run(
        NODE1,
        "qemu-img",
        "create",
        "-f",
        "qcow2",
        "-u",
        "-b",
        backingFile,
        "-F",
        format,
        image,
        "1M");
    return image;
  }
}
