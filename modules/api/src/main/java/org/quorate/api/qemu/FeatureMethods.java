package org.quorate.api.qemu;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.vm.Guests;
import org.quorate.model.NodeName;

/**
 * {@code …/feature}: whether a guest supports a feature, which clients check before offering it.
 */
final class FeatureMethods implements MethodSet {
  private final Guests guests;

  FeatureMethods(Guests guests) {
    this.guests = guests;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/feature",
            "Check whether the VM's disks support snapshots, linked clones or full clones, and"
                + " on which nodes.",
            Parameters.builder()
                .required("feature", Type.oneOf("snapshot", "clone", "copy"), "Feature to check")
                .optional("snapname", Type.text(40), "Snapshot name")
                .build(),
            Permission.on("/vms/{vmid}", "VM.Audit"),
            this::feature));
  }

  private Object feature(Call call) throws IOException {
    VmConfig config = guests.config(call.vmid());
    boolean has =
        switch (call.string("feature")) {
          case "snapshot" -> guests.snapshots().areSupported(call.vmid());
          case "clone" -> Clones.canLink(config, call.optional("snapname"));
          default -> Clones.canCopy(config);
        };
    List<String> nodes = new ArrayList<>();
    if (has) {
      nodes.add(call.node().value());
      for (NodeName other : guests.migrationConditions().others()) {
        if (guests.migrationConditions().obstacles(call.vmid(), config, other).isEmpty()) {
          nodes.add(other.value());
        }
      }
    }
    return Map.of("hasFeature", has ? 1 : 0, "nodes", nodes);
  }
}
