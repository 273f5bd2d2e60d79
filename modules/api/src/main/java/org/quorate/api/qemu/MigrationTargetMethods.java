package org.quorate.api.qemu;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.live.LiveMigration;
import org.quorate.migration.nodes.ChangedChunks;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode.Resumption;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/**
 * The calls of a migration's source to its target. Only root may call these; another node's
 * certificate authorizes it to act as root.
 */
final class MigrationTargetMethods {
  private static final String INCOMING = QemuMethods.GUEST + "/incoming";
  private static final Type ID = Type.text(16);

  static final String ENCRYPTED = "encrypted";

  static final String EJECTED = "ejected";

  /** The source's promise to confirm its copies, which nodes of 0.3.0 do not know. */
  static final String CONFIRMS = "confirms";

  /** The source retries for {@link org.quorate.migration.OutgoingState#PATIENCE}. */
  static final int NOT_YET = 503;

  /** The source's offer of several connections, and the target's answer. */
  static final String MULTIFD = "multifd";

  /** Together as long as the source pauses after {@link #NOT_YET}. */
  private static final int PROTECTION_POLLS = 40;

  private static final Duration PROTECTION_POLL = Duration.ofMillis(25);

  private final LiveMigration migrations;
  private final Protection protection;

  /** Whether a guest may come up here as far as the HA manager is concerned. */
  interface Protection {
    boolean covers(VmId vmid) throws IOException;

    /** Waits briefly: this node's LRM gets HA's order at the same time as the source's. */
    default void await(VmId vmid) throws IOException, InterruptedException {
      for (int poll = 0; poll < PROTECTION_POLLS && !covers(vmid); poll++) {
        Thread.sleep(PROTECTION_POLL);
      }
    }
  }

  MigrationTargetMethods(LiveMigration migrations, Protection protection) {
    this.migrations = migrations;
    this.protection = protection;
  }

  List<Method> methods() {
    return List.of(
        method(
            Verb.POST,
            INCOMING,
            "Start QEMU for an incoming migration; used between nodes.",
            HardwareParameters.details(
                identified()
                    .required("source", Type.NODE, "Source node")
                    .required("machine", Type.text(40), "Machine type of the running VM")
                    .required("kvm", Type.BOOLEAN, "Whether the VM uses KVM")
                    .required("memory", Type.integer(1, 1L << 32), "Memory size in KiB")
                    .optional("network", Type.text(64), "Network (CIDR) to listen on")
                    .optional("compressed", Type.BOOLEAN, "Whether the memory stream is compressed")
                    .optional(
                        MULTIFD,
                        Type.BOOLEAN,
                        "Whether the migration may use several connections (multifd)")
                    .optional("paused", Type.BOOLEAN, "Whether the VM stays paused")
                    .optional("post-copy", Type.BOOLEAN, "Whether the migration may use post-copy")
                    .optional(
                        ENCRYPTED,
                        Type.BOOLEAN,
                        "Whether the memory stream is encrypted (default: 1)")),
            this::prepare),
        method(
            Verb.POST,
            INCOMING + "/disks",
            "Allocate the target volumes for a VM's local disks; used between nodes.",
            identified()
                .required("source", Type.NODE, "Source node")
                .required("disks", Type.text(2048), "Disk sizes in bytes: scsi0=4294967296,…")
                .optional(
                    "storages",
                    Type.text(8192),
                    "Target storages that differ from the source: scsi0=fast,…")
                .optional(
                    CONFIRMS,
                    Type.BOOLEAN,
                    "Whether the source confirms the copies before the handover"),
            this::allocateDisks),
        method(
            Verb.POST,
            INCOMING + "/confirm",
            "Record that the copies of a VM's local disks are complete; used between nodes.",
            identified().required("source", Type.NODE, "Source node"),
            call -> {
              migrations.confirmDisks(migration(call));
              return null;
            }),
        method(
            Verb.POST,
            INCOMING + "/open",
            "Export the target volumes to the source node over NBD; used between nodes.",
            identified()
                .required("source", Type.NODE, "Source node")
                .optional("network", Type.text(64), "Network (CIDR) to listen on"),
            call ->
                Map.of("port", migrations.openDisks(migration(call), call.optional("network")))),
        method(
            Verb.GET,
            INCOMING + "/zeroed",
            "List the target volumes that are zero-initialized; used between nodes.",
            identified().required("source", Type.NODE, "Source node"),
            call -> Map.of("disks", List.copyOf(migrations.zeroedDisks(migration(call))))),
        method(
            Verb.POST,
            INCOMING + "/connections",
            "Add a migrating VM's conntrack entries; used between nodes.",
            identified()
                .required("entries", Type.text(160_000), "Conntrack entries, separated by commas"),
            this::adoptConnections),
        method(
            Verb.POST,
            INCOMING + "/bitmaps",
            "Track the writes of an incoming VM for its next backup; used between nodes.",
            identified().required("disks", Type.text(2048), "Disks, separated by commas"),
            this::trackWrites),
        method(
            Verb.PUT,
            INCOMING + "/bitmaps",
            "Add the dirty bitmaps of a migrated VM's backups; used between nodes.",
            identified()
                .required("disk", Type.text(16), "Disk, such as scsi0")
                .required(
                    "bitmaps", Type.text(ChangedChunks.MAX_CHARS), "Changed chunks: NAME=BASE64,…"),
            this::adoptBitmaps),
        method(
            Verb.PUT,
            INCOMING,
            "Send a keepalive for a migration; used between nodes.",
            identified(),
            this::tell),
        method(
            Verb.POST,
            INCOMING + "/resume",
            "Resume a VM after its incoming migration; used between nodes.",
            identified(),
            this::resume),
        method(
            Verb.DELETE,
            INCOMING,
            "Abort an incoming migration and stop its QEMU process; used between nodes.",
            identified(),
            this::drop));
  }

  private static Parameters.Builder identified() {
    return Parameters.builder().required("id", ID, "Migration ID");
  }

  private static Method method(
      Verb verb, String path, String what, Parameters.Builder parameters, Handler handler) {
    return new Method(verb, path, what, parameters.build(), Permission.rootOnly(), handler);
  }

  private static MigrationId id(Call call) {
    return new MigrationId(call.string("id"));
  }

  private static Migration migration(Call call) {
    return new Migration(call.vmid(), id(call), new NodeName(call.string("source")));
  }

  private @Nullable Object allocateDisks(Call call) throws IOException, InterruptedException {
    Map<String, String> storages = byDisk("storages", call.optional("storages").orElse(""));
    TreeMap<String, DiskRequest> rooms = new TreeMap<>();
    byDisk("disks", call.string("disks"))
        .forEach((disk, bytes) -> {
          if (!bytes.matches("[0-9]{1,15}")) {
            throw ApiException.parameter(
                "disks",
                Message.of(
                    "migration.invalid-size", "'{bytes}' is not a valid size in bytes.", bytes));
          }
          Optional<StorageId> to = Optional.ofNullable(storages.get(disk)).map(StorageId::new);
          rooms.put(disk, new DiskRequest(Long.parseLong(bytes), to));
        });
    migrations.allocateDisks(migration(call), rooms, call.flag(CONFIRMS, false));
    return null;
  }

  private static Map<String, String> byDisk(String parameter, String text) {
    Map<String, String> values = new TreeMap<>();
    for (String disk : text.isEmpty() ? new String[0] : text.split(",")) {
      if (!disk.matches("[a-z]{2,10}[0-9]{1,2}=[A-Za-z0-9_.-]{1,100}")) {
        throw ApiException.parameter(
            parameter,
            Message.of("migration.invalid-disk-list", "Use the format scsi0=…,virtio1=…."));
      }
      int equals = disk.indexOf('=');
      values.put(disk.substring(0, equals), disk.substring(equals + 1));
    }
    return values;
  }

  /** Checks twice: HA's protection of the guest may end while its QEMU starts. */
  private Object prepare(Call call) throws IOException, InterruptedException {
    Migration migration = migration(call);
    protection.await(migration.vmid());
    requireProtection(migration.vmid());
    StreamAddress streamAddress =
        migrations.prepare(
            migration,
            HardwareParameters.read(call),
            new StreamOptions(
                    call.optional("network"),
                    call.flag("compressed", false),
                    call.flag(ENCRYPTED, true),
                    call.flag("post-copy", false))
                .offeringMultifd(call.flag(MULTIFD, false))
                .leavingPaused(call.flag("paused", false)));
    try {
      requireProtection(migration.vmid());
    } catch (ApiException lost) {
      var unused = migrations.drop(migration.vmid(), migration.id());
      throw lost;
    }
    return Map.of(
        "address",
        streamAddress.address(),
        "port",
        streamAddress.port(),
        ENCRYPTED,
        streamAddress.encrypted() ? 1 : 0,
        MULTIFD,
        streamAddress.multifd() ? 1 : 0);
  }

  static Map<String, Integer> mtus(String text) {
    Map<String, Integer> mtus = new TreeMap<>();
    for (String card : text.isEmpty() ? new String[0] : text.split(",")) {
      if (!card.matches("net[0-9]{1,2}=[0-9]{1,5}")) {
        throw ApiException.parameter(
            "mtus",
            Message.of("migration.invalid-mtu-list", "Use the format net0=9000,net1=1400."));
      }
      int equals = card.indexOf('=');
      mtus.put(card.substring(0, equals), Integer.parseInt(card.substring(equals + 1)));
    }
    return mtus;
  }

  private void requireProtection(VmId vmid) throws IOException {
    if (!protection.covers(vmid)) {
      throw new ApiException(
          NOT_YET,
          Message.of(
              "migration.target-unprotected",
              "quorate-ha on this node is not ready to manage vm:{vmid}: its LRM lock and a watchdog are required, see 'ha-manager status'",
              vmid));
    }
  }

  private @Nullable Object adoptConnections(Call call) throws IOException, InterruptedException {
    migrations.adoptConnections(call.vmid(), List.of(call.string("entries").split(",", -1)));
    return null;
  }

  private @Nullable Object trackWrites(Call call) throws IOException, InterruptedException {
    migrations.bitmaps().track(call.vmid(), id(call), List.of(call.string("disks").split(",", -1)));
    return null;
  }

  private @Nullable Object adoptBitmaps(Call call) throws IOException, InterruptedException {
    migrations
        .bitmaps()
        .adopt(
            call.vmid(),
            id(call),
            call.string("disk"),
            ChangedChunks.parse(call.string("bitmaps")));
    return null;
  }

  private @Nullable Object tell(Call call) throws IOException {
    migrations.tell(call.vmid(), id(call));
    return null;
  }

  /** HA's protection of the guest may have ended meanwhile; the source then takes it back. */
  private Object resume(Call call) throws IOException, InterruptedException {
    boolean mayRun = protection.covers(call.vmid());
    return Map.of("state", word(migrations.resume(call.vmid(), id(call), mayRun)));
  }

  static String word(Resumption resumption) {
    return resumption.name().toLowerCase(Locale.ROOT);
  }

  private Object drop(Call call) throws IOException, InterruptedException {
    return Map.of("gone", migrations.drop(call.vmid(), id(call)) ? 1 : 0);
  }
}
