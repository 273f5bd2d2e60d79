package org.quorate.storage.block;

import java.util.Arrays;
import java.util.List;
import org.quorate.storage.DiskSize;

/**
 * One row of lvs(8).
 *
 * @param thinPool empty for a thick-provisioned volume
 * @param origin the volume that it is a snapshot of, or empty
 * @param uuid without hyphens; unlike the name, it is never reused
 * @param groupUuid without hyphens
 */
record LogicalVolume(
    String name,
    DiskSize size,
    String thinPool,
    String origin,
    String uuid,
    String groupUuid,
    boolean autoactivation,
    List<String> tags) {
  /** Tags come last, because they may contain the separator. */
  static final String FIELDS =
      "lv_name,lv_size,pool_lv,origin,lv_uuid,vg_uuid,autoactivation,lv_tags";

  /** The tag with which Proxmox VE marks a guest's volumes; the guest's id follows. */
  static final String OWNER = "pve-vm-";

  static LogicalVolume of(List<String> row) {
    return new LogicalVolume(
        row.get(0),
        new DiskSize(Long.parseLong(row.get(1))),
        field(row, 2),
        field(row, 3),
        field(row, 4).replace("-", ""),
        field(row, 5).replace("-", ""),
        field(row, 6).equals("enabled"),
        Arrays.asList(field(row, 7).split(",", -1)));
  }

  private static String field(List<String> row, int index) {
    return index < row.size() ? row.get(index) : "";
  }

  List<String> ownerTags() {
    return tags.stream().filter(tag -> tag.matches(OWNER + "[0-9]+")).toList();
  }

  /** The volume's device-mapper UUID. */
  String mapperUuid() {
    return "LVM-" + groupUuid + uuid;
  }
}
