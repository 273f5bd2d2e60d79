package org.quorate.api.storage;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rights.StorageRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.datastore.BackupId;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.node.BackupPruning;
import org.quorate.storage.node.Storages;

/** {@code …/prunebackups}: previews and applies backup retention. */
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
                "Retention options, such as keep-last=3 (default: the storage's retention)")
            .optional(
                "type",
                Type.oneOf(GuestType.VM.apiName(), GuestType.CONTAINER.apiName(), BackupId.HOST),
                "Only consider backups of this guest type; host is the cluster configuration")
            .optional("vmid", Type.VMID, "Only consider backups of this guest")
            .build();
    return List.of(
        new Method(
                Verb.GET,
                PRUNE,
                "Preview which backups a prune would keep or remove.",
                which,
                StorageMethods.MAY_LOOK.and(new StorageRights(storages).visibleVolumes()),
                Answering.withList(PruneMark.class, this::marks))
            .waitingFor(Method.Wait.STORAGE),
        new Method(
            Verb.DELETE,
            PRUNE,
            "Prune backups according to the retention options.",
            which,
            StorageRights.PRUNE,
            this::prune));
  }

  private Retention retention(Call call) throws IOException {
    String text =
        call.optional("prune-backups")
            .or(() -> option(call))
            .orElseThrow(() ->
                ApiException.parameter(
                    "prune-backups",
                    Message.of(
                        "backup.no-retention",
                        "The storage has no retention options: specify them, such as keep-last=3.")));
    return Retention.parse(text);
  }

  private Optional<String> option(Call call) {
    try {
      return storages.definition(new StorageId(call.path("storage"))).option("prune-backups");
    } catch (IOException unreadable) {
      throw ApiException.failed(ErrorText.message(unreadable));
    }
  }

  private Map<StoredFile, String> marked(Call call) throws IOException {
    Retention retention = retention(call);
    return pruning(call)
        .mark(
            retention,
            call.optional("type"),
            call.optional("vmid"),
            file -> VolumeRights.may(call, file.id(), new VolumeRights.Use.Backup(storages)));
  }

  private BackupPruning pruning(Call call) {
    return new BackupPruning(storages, new StorageId(call.path("storage")));
  }

  private List<PruneMark> marks(Call call) throws IOException {
    return marked(call).entrySet().stream()
        .map(mark -> PruneMark.of(mark.getKey(), mark.getValue()))
        .toList();
  }

  private Object prune(Call call) throws IOException {
    StorageId storage = new StorageId(call.path("storage"));

    Map<StoredFile, String> marks = marked(call);
    BackupPruning pruning = pruning(call);
    return call.tasks()
        .start("prunebackups", storage.value(), call.user(), log -> pruning.prune(marks, log))
        .toString();
  }
}
