package org.quorate.api.qemu;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * Files of the cluster as they read without one guest; equal to what was there if none named it.
 */
final class WithoutGuest {
  private static final int POOL_GUESTS = 3;
  private static final int ACL_PATH = 2;

  private WithoutGuest() {}

  /**
   * {@code user.cfg} without the guest's own permissions and its place in pools: who comes to bear
   * its number next must not inherit them.
   */
  static String users(String text, VmId vmid) {
    List<String> lines = new ArrayList<>();
    for (String line : text.split("\n", -1)) {
      String[] fields = line.split(":", -1);
      if (fields[0].equals("acl")
          && fields.length > ACL_PATH
          && fields[ACL_PATH].equals("/vms/" + vmid)) {
        continue;
      }
      if (fields[0].equals("pool") && fields.length > POOL_GUESTS) {
        fields[POOL_GUESTS] = list(fields[POOL_GUESTS], vmid);
        lines.add(String.join(":", fields));
      } else {
        lines.add(line);
      }
    }
    return String.join("\n", lines);
  }

  /** {@code replication.cfg} without the guest's jobs, which are named {@code 100-0}. */
  static String replication(String text, VmId vmid) {
    SectionConfig config = SectionConfig.parse(text);
    for (Section job : config.sections()) {
      config = job.id().matches(vmid + "-[0-9]+") ? config.without(job.id()) : config;
    }
    return config.text();
  }

  /** {@code jobs.cfg} without the guest; a backup job that was for nothing else goes. */
  static String jobs(String text, VmId vmid) {
    SectionConfig config = SectionConfig.parse(text);
    for (Section job : config.sections()) {
      Section changed = job;
      for (String key : List.of("vmid", "exclude")) {
        Optional<String> guests = job.get(key);
        if (guests.isEmpty() || list(guests.get(), vmid).equals(guests.get())) {
          continue;
        }
        String others = list(guests.get(), vmid);
        if (others.isEmpty() && key.equals("vmid")) {
          config = config.without(job.id());
          break;
        }
        changed = others.isEmpty() ? changed.without(key) : changed.with(key, others);
      }
      boolean kept = !changed.equals(job) && config.section(job.id()).isPresent();
      config = kept ? config.with(changed) : config;
    }
    return config.text();
  }

  /** A list of guests without this one; as it is when the guest is not in it. */
  private static String list(String guests, VmId vmid) {
    List<String> ids = Arrays.stream(guests.split("[,;\\s]+")).toList();
    return ids.contains(vmid.toString())
        ? ids.stream().filter(id -> !id.equals(vmid.toString())).collect(Collectors.joining(","))
        : guests;
  }
}
