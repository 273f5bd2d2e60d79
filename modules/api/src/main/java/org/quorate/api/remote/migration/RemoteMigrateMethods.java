package org.quorate.api.remote.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.GuestTasks;
import org.quorate.migration.container.ContainerMigrationRequest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.offsite.migration.RemoteDepartures;
import org.quorate.offsite.migration.RemoteMigrationRequest;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.RemoteName;

/** The methods {@code remote_migrate} of VMs and containers. */
public record RemoteMigrateMethods(
    RemoteDepartures<?> vms, RemoteDepartures<?> containers, BandwidthLimit bandwidth)
    implements MethodSet {
  private static final String ENDPOINT = "target-endpoint";
  private static final String STORAGES = "target-storage";
  private static final String BRIDGES = "target-bridge";
  private static final String TARGET_ID = "target-vmid";

  @Override
  public List<Method> methods() {
    Permission may = RemoteMigrateRights.MAY;
    return List.of(
        new Method(
            Verb.POST,
            "/nodes/{node}/qemu/{vmid}/remote_migrate",
            "Migrate a VM to another Quorate cluster.",
            common("VM").optional("online", Type.BOOLEAN, "Migrate a running VM live").build(),
            may,
            call -> migrate(call, vms, "qmigrate", "online")),
        new Method(
            Verb.POST,
            "/nodes/{node}/lxc/{vmid}/remote_migrate",
            "Migrate a container to another Quorate cluster.",
            common("container")
                .optional(
                    "online",
                    Type.BOOLEAN,
                    "A running container cannot be migrated live: use restart")
                .optional(
                    "restart",
                    Type.BOOLEAN,
                    "Shut a running container down, and start it in the other cluster")
                .optional(
                    "timeout",
                    Type.integer(0, Integer.MAX_VALUE),
                    "Seconds that the shutdown may take before the container is stopped by force (default: 180)")
                .build(),
            may,
            call -> migrate(call, containers, "vzmigrate", "restart")));
  }

  private static Parameters.Builder common(String noun) {
    String mapping =
        ": a list of SOURCE:TARGET pairs, one name for all, or 1 to keep the names. Required unless the endpoint is a remote, whose mapping is the default";
    return BandwidthLimit.declare(Parameters.builder())
        .required(
            ENDPOINT,
            Type.text(4096),
            "The name of a remote, or apitoken=PVEAPIToken=USER@REALM!TOKEN=SECRET,host=ADDRESS[,fingerprint=SHA256][,port=PORT]")
        .optional(
            TARGET_ID,
            Type.VMID,
            "The ID in the other cluster (default: by the remote's id-map, or the same)")
        .optional(STORAGES, Type.text(4096), "The storages in the other cluster" + mapping)
        .optional(BRIDGES, Type.text(4096), "The bridges in the other cluster" + mapping)
        .optional(
            "allow-unfiltered",
            Type.BOOLEAN,
            "Migrate it although the other cluster would not enforce its firewall rules")
        .optional(
            "delete",
            Type.BOOLEAN,
            "Remove the %s from this cluster afterwards. By default it stays, stopped and locked"
                .formatted(noun));
  }

  private String migrate(Call call, RemoteDepartures<?> departures, String task, String running)
      throws IOException {
    VmId vmid = call.vmid();
    RemoteMigrationRequest request =
        new RemoteMigrationRequest(
            vmid,
            Secret.of(call.string(ENDPOINT)),
            call.optional(TARGET_ID).map(VmId::parse),
            mapping(call, STORAGES),
            mapping(call, BRIDGES),
            call.flag(running, false),
            call.optional("timeout")
                .map(Long::parseLong)
                .map(Duration::ofSeconds)
                .orElse(ContainerMigrationRequest.DEFAULT_TIMEOUT),
            call.flag("delete", false),
            call.flag("allow-unfiltered", false),
            bandwidth.of(call, "migration", departures.storages(vmid)));
    departures.check(request);
    return GuestTasks.start(call, task, log -> departures.migrate(request, log));
  }

  private static Optional<NameMapping> mapping(Call call, String name) {
    if (call.optional(name).isEmpty() && !RemoteName.isValid(call.string(ENDPOINT).strip())) {
      throw ApiException.parameter(
          name,
          Message.of(
              "remote-migration.mapping-required",
              "It is required unless the endpoint is a remote in 'quorate remote list'."));
    }
    try {
      return call.optional(name).map(NameMapping::parse);
    } catch (InvalidInput invalid) {
      throw ApiException.parameter(name, ErrorText.message(invalid));
    }
  }
}
