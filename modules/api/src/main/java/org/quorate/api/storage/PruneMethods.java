package org.quorate.api.storage;

import java.io.IOException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rights.StorageRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.model.StorageId;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.node.Storages;

/** {@code …/prunebackups}: which backups stay, and removing the others. */
final class PruneMethods implements MethodSet {
  private static final String PRUNE = StorageMethods.ONE + "/prunebackups";

  private final Storages storages;

  PruneMethods(Storages storages) {
    this.storages = storages;
  }

  @Override
  public List<Method> methods() {
    Parameters which =
        Parameters.builder()
            .optional(
                "prune-backups",
                Type.text(200),
                "What stays, keep-last=3; the storage's when not given")
            .optional("type", Type.oneOf("qemu", "lxc"), "Only of VMs or of containers")
            .optional("vmid", Type.VMID, "Only this guest's")
            .build();
    return List.of(
        new Method(
            Verb.GET,
            PRUNE,
            "Which backups would stay.",
            which,
            StorageMethods.MAY_LOOK.and(StorageRights.VISIBLE_VOLUMES),
            this::marks),
        new Method(
            Verb.DELETE,
            PRUNE,
            "Remove the backups that need not stay.",
            which,
            StorageRights.PRUNE,
            this::prune));
  }

  private Retention retention(Call call) throws IOException {
    String text =
        call.optional("prune-backups")
            .or(() -> option(call))
            .orElseThrow(
                () ->
                    ApiException.parameter(
                        "prune-backups", "The storage has none: say what stays, keep-last=3."));
    return Retention.parse(text);
  }

  private Optional<String> option(Call call) {
    try {
      return storages.definition(new StorageId(call.path("storage"))).option("prune-backups");
    } catch (IOException unreadable) {
      throw ApiException.failed(String.valueOf(unreadable.getMessage()));
    }
  }

  private Map<StoredFile, String> marked(Call call) throws IOException {
    Retention retention = retention(call);
    Optional<String> type = call.optional("type");
    Optional<String> vmid = call.optional("vmid");
    DirectoryFiles files = storages.files(new StorageId(call.path("storage")));
    files.requireContent(Content.BACKUP);
    List<StoredFile> backups = new ArrayList<>();
    for (StoredFile file : files.list(Content.BACKUP)) {
      if (isAsked(file, type, vmid)
          && VolumeRights.may(call, file.id(), new VolumeRights.Use.Backup(file::changedSeconds))) {
        backups.add(file);
      }
    }
    return retention.marks(backups, LocalDateTime.now());
  }

  private static boolean isAsked(StoredFile file, Optional<String> type, Optional<String> vmid) {
    Optional<BackupName> name = BackupName.parse(file.id().name());
    return type.map(one -> name.filter(n -> n.type().equals(one)).isPresent()).orElse(true)
        && vmid.map(one -> name.filter(n -> n.vmid().toString().equals(one)).isPresent())
            .orElse(true);
  }

  private Object marks(Call call) throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    marked(call)
        .forEach(
            (file, mark) -> {
              Map<String, Object> row = new LinkedHashMap<>();
              row.put("volid", file.id().toString());
              row.put("ctime", file.changedSeconds());
              row.put("mark", mark);
              Optional<BackupName> name = BackupName.parse(file.id().name());
              row.put("type", name.map(BackupName::type).orElse("unknown"));
              name.ifPresent(backup -> row.put("vmid", (long) backup.vmid().value()));
              rows.add(row);
            });
    return rows;
  }

  private Object prune(Call call) throws IOException {
    StorageId storage = new StorageId(call.path("storage"));

    Map<StoredFile, String> marks = marked(call);
    return call.tasks()
        .start(
            "prunebackups",
            storage.value(),
            call.user(),
            log -> {
              for (Map.Entry<StoredFile, String> mark : marks.entrySet()) {
                log.line(mark.getValue() + " " + mark.getKey().id());
                if (mark.getValue().equals("remove")) {
                  storages.files(storage).delete(mark.getKey().id());
                }
              }
            })
        .toString();
  }
}
