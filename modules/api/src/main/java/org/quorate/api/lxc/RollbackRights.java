package org.quorate.api.lxc;

import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.rights.TagRights;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.files.ContainerStore;

/** The permission rule of a container's rollback. */
record RollbackRights(ContainerStore configs) {
  Permission rollback() {
    return Permission.anyOn(ContainerMethods.PATH, "VM.Snapshot", "VM.Snapshot.Rollback")
        .and(
            Permission.on(ContainerMethods.PATH, "VM.PowerMgmt").ifGiven("start"),
            Permission.guarded(
                OptionRights.TEXT
                    + ", for the network interfaces and host resources that the rollback changes",
                call -> requireRollback(call, configs.require(call.vmid()))));
  }

  private void requireRollback(Call call, ContainerConfig config) {
    config
        .atSnapshot(call.path("snapname"))
        .ifPresent(saved -> {
          OptionRights.of(call, configs).requireReturn(config, saved);
          new TagRights(configs.root()).requireChange(call, config.values(), saved.values());
        });
  }
}
