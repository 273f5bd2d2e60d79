package org.quorate.api.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.GuestView;
import org.quorate.api.rights.StorageRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.backup.container.ContainerArchive;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupPeers;
import org.quorate.backup.job.BackupRequest;
import org.quorate.backup.job.BackupRunner;
import org.quorate.backup.vm.DatastoreBackup;
import org.quorate.backup.vm.VmBackup;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.StoredBackup;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** {@code /nodes/{node}/vzdump}: runs a backup now. */
public final class BackupMethods implements MethodSet {
  private static final String VZDUMP = "/nodes/{node}/vzdump";

  private final BackupRunner backups;
  private final Storages storages;
  private final NodeName node;
  private final Function<Caller, BackupPeers> peers;

  /** For a node that reaches no other. */
  public BackupMethods(BackupRunner backups, Storages storages, NodeName node) {
    this(backups, storages, node, _ -> BackupPeers.NONE);
  }

  public BackupMethods(
      BackupRunner backups, Storages storages, NodeName node, Function<Caller, BackupPeers> peers) {
    this.peers = peers;
    this.backups = backups;
    this.storages = storages;
    this.node = node;
  }

  @Override
  public List<Method> methods() {
    BackupRights rights = new BackupRights(backups);
    return List.of(
        new Method(
            Verb.POST,
            VZDUMP,
            "Back up guests on this node, running or stopped.",
            BackupParameters.declare(
                    Parameters.builder()
                        .optional(
                            "job-id", Type.text(100), "ID of the backup job that started this run")
                        .notHere(
                            Message.of(
                                "unsupported.backup-stdout",
                                "back up to a storage and copy the file from there"),
                            "stdout"))
                .build(),
            rights.run(),
            this::save),
        new Method(
            Verb.GET,
            VZDUMP + "/defaults",
            "Get the default vzdump options.",
            Parameters.builder().optional("storage", Type.STORAGE, "Storage ID").build(),
            rights.defaults(),
            Answering.with(VzdumpDefaults.class, this::defaults)),
        new Method(
                Verb.GET,
                VZDUMP + "/extractconfig",
                "Extract the guest configuration from a backup.",
                Parameters.builder()
                    .required("volume", Type.text(512), "STORAGE:backup/NAME")
                    .build(),
                new StorageRights(storages).backup(call -> VolumeId.parse(call.string("volume"))),
                Answering.with(String.class, this::config))
            .waitingFor(Method.Wait.STORAGE));
  }

  private Object save(Call call) throws IOException {
    if (BackupRequest.onlyStops(call.all())) {
      return call.tasks()
          .start("vzdump", "", call.user(), log -> backups.stopAll(call.all(), log))
          .toString();
    }
    if (call.optional("job-id").isEmpty()) {
      BackupRequest.requireOneSelection(call.all());
    }
    BackupRequest request = BackupRequest.of(call.all(), backups.defaults());

    List<VmId> chosen = new ArrayList<>();
    if (call.optional("node").map(node.value()::equals).orElse(true)) {
      for (VmId vmid : backups.here(request)) {

        if (call.may("/vms/" + vmid, "VM.Backup")) {
          chosen.add(vmid);
        }
      }
    }
    List<VmId> elsewhere = new ArrayList<>(request.guests());
    elsewhere.removeAll(chosen);
    // Clients send one list of guests to every node.
    if (!chosen.isEmpty() || elsewhere.isEmpty()) {
      backups.requireTarget(request);
    } else if (!backups.anyElsewhere(elsewhere)) {
      throw ApiException.failed(backups.whyOmitted(elsewhere.getFirst()));
    }
    List<Message> skipped = new ArrayList<>();
    List<Message> leftOnRequest = new ArrayList<>();
    for (VmId vmid : backups.asked(request)) {
      if (!chosen.contains(vmid) && call.may("/vms/" + vmid, "VM.Backup")) {
        (isLeftOnRequest(call, request, vmid) ? leftOnRequest : skipped)
            .add(backups.whyOmitted(vmid));
      } else if (!chosen.contains(vmid) && call.may("/vms/" + vmid, "VM.Audit")) {
        skipped.add(
            Message.of(
                "backup.guest-denied", "skipping guest {vmid}: you lack VM.Backup for it", vmid));
      }
    }
    return call.tasks()
        .start(
            "vzdump",
            request.guests().size() == 1 ? request.guests().getFirst().toString() : "",
            call.user(),
            log -> {
              leftOnRequest.forEach(why -> log.line("INFO: " + why));
              backups.run(
                  request,
                  chosen,
                  file -> VolumeRights.may(call, file.id(), new VolumeRights.Use.Backup(storages)),
                  peers.apply(call.onward()),
                  call.all(),
                  skipped,
                  log);
            })
        .toString();
  }

  /** A call that names a job is one of those that a client sends to each node. */
  private boolean isLeftOnRequest(Call call, BackupRequest request, VmId vmid) throws IOException {

    return request.exclude().contains(vmid)
        || !call.optional("node").map(node.value()::equals).orElse(true)
        || (call.optional("job-id").isPresent() && backups.anyElsewhere(List.of(vmid)));
  }

  record VzdumpDefaults(
      String mode,
      String compress,
      String notesTemplate,
      Optional<String> pruneBackups,
      Optional<String> storage,
      boolean remove,
      Optional<Long> bwlimit) {}

  private VzdumpDefaults defaults(Call call) throws IOException {
    BackupDefaults defaults = backups.defaults();
    BackupRequest request = BackupRequest.of(Map.of("all", "1"), defaults);
    Optional<String> asked = call.optional("storage");
    Optional<String> retention =
        asked.isEmpty()
            ? Optional.empty()
            : storages.definition(new StorageId(asked.get())).option("prune-backups");
    Map<String, String> configured = defaults.options();
    return new VzdumpDefaults(
        request.mode(),
        configured.getOrDefault("compress", "0"),
        configured.getOrDefault("notes-template", "{{guestname}}"),
        Optional.ofNullable(configured.get("prune-backups")).or(() -> retention),
        Optional.ofNullable(configured.get("storage")).map(asked::orElse),
        request.prune(),
        Optional.ofNullable(configured.get("bwlimit"))
            .filter(_ -> call.may("/nodes/" + node, "Sys.Audit"))
            .map(Long::valueOf));
  }

  private String config(Call call) throws IOException {
    VolumeId volume = VolumeId.parse(call.string("volume"));

    if (volume.content() != Content.BACKUP || volume.isHostBackup()) {
      throw ApiException.parameter(
          "volume", Message.of("backup.not-a-backup", "The volume is not a guest backup."));
    }
    Optional<StoredBackup> stored = storages.datastores().backup(volume);
    if (stored.isPresent()) {
      String name =
          stored.get().id().type().equals(BackupId.VM) ? DatastoreBackup.CONFIG : "pct.conf.blob";
      return GuestView.text(call, FileText.of(stored.get().blob(name)).text());
    }
    Path file = storages.path(volume);
    byte[] config =
        ContainerArchive.isOne(file)
            ? ContainerArchive.config(file).bytes()
            : VmBackup.of(file).configFile();
    return GuestView.text(call, FileText.of(config).text());
  }
}
