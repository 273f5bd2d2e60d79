package org.quorate.api.rights;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.rights.VolumeRights.Use;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.Reference;

/** The permission rules of methods that name volumes; {@link VolumeRights} decides. */
public record StorageRights(Storages storages) {
  private static final String STORAGE = "/storage/{storage}";

  public static final Permission PRUNE =
      Permission.on(STORAGE, VolumeRights.ALLOCATE)
          .or(
              Permission.on(STORAGE, VolumeRights.SPACE)
                  .and(Permission.on("/vms/{vmid}", "VM.Backup")));

  /** For methods that make the node connect to an address that the caller chooses. */
  public static final Permission FETCH =
      Permission.on("/nodes/{node}", "Sys.AccessNetwork")
          .or(Permission.on("/", "Sys.Audit", "Sys.Modify"));

  /** A sync reads all backups of one storage, and writes and prunes those of another. */
  public static final Permission SYNC_TARGET =
      Permission.guarded(
              "Datastore.Allocate on this storage and on the target",
              call -> {
                call.require(
                    "/storage/" + call.variableOrParameter("storage"), VolumeRights.ALLOCATE);
                call.require("/storage/" + call.string("sync-to"), VolumeRights.ALLOCATE);
              })
          .ifGiven("sync-to");

  public static final Permission KEY_REMOVAL =
      Permission.guarded(
          "only root@pam can delete `encryption-key`",
          call -> {
            if (!call.isRoot() && call.list("delete").contains(KeyRing.OPTION)) {
              throw ApiException.denied(
                  Message.of(
                      "permission.datastore-key",
                      "only root@pam can change a storage's encryption key"));
            }
          });

  /** For lists whose rows have a {@code volid}. */
  public Permission visibleVolumes() {
    return Permission.filtered(
        "the [volumes](permissions.md#volumes) that the caller may see", this::isVisible);
  }

  private boolean isVisible(Call call, Map<?, ?> row) throws IOException {
    VolumeId volume = VolumeId.parse(String.valueOf(row.get("volid")));
    return VolumeRights.may(call, volume, new Use.View(storages));
  }

  public Permission view(Function<Call, VolumeId> volume) {
    return rule("the right to see the [volume](permissions.md#volumes)", volume, Use.View::new);
  }

  public Permission removal(Function<Call, VolumeId> volume) {
    return rule(
        "Datastore.Allocate on the storage; for a backup, Datastore.AllocateSpace on the"
            + " storage together with VM.Backup on the backup's guest is sufficient",
        volume,
        Use.Removal::new);
  }

  public Permission importSource(Function<Call, VolumeId> volume) {
    return rule(
        "the right to import from the [volume](permissions.md#volumes)",
        volume,
        _ -> new Use.Import(storages::attribution));
  }

  /** An upload replaces the file of its name, and so changes the guests that use that file. */
  public Permission upload() {
    return Permission.on(STORAGE, "Datastore.AllocateTemplate")
        .and(
            Permission.guarded(
                "replacing an image that guests use requires VM.Config.CDROM on those guests, or"
                    + " Datastore.Allocate",
                this::requireReplacement));
  }

  private void requireReplacement(Call call) throws IOException {
    Optional<Content> content = call.optional("content").flatMap(Content::of);
    String path = "/storage/" + call.path("storage");
    if (content.isEmpty() || call.may(path, VolumeRights.ALLOCATE)) {
      return;
    }
    VolumeId volume =
        storages
            .files(new StorageId(call.path("storage")))
            .volume(content.get(), call.string("filename"));
    for (Reference use : storages.usage().of(volume)) {
      if (!call.may("/vms/" + use.guest(), "VM.Config.CDROM")) {
        throw ApiException.denied(
            Message.of(
                "permission.volume-in-use",
                "{path}, {privilege}: another guest uses '{volume}'. Choose another file name",
                path,
                VolumeRights.ALLOCATE,
                volume));
      }
    }
  }

  /** For methods that read or change one backup. */
  public Permission backup(Function<Call, VolumeId> volume) {
    return rule(
        "Datastore.Allocate on the storage, or both Datastore.AllocateSpace on the storage"
            + " and VM.Backup on the backup's guest",
        volume,
        Use.Backup::new);
  }

  private Permission rule(
      String text, Function<Call, VolumeId> named, Function<Storages, Use> use) {
    return Permission.guarded(
        text,
        call -> {
          VolumeId volume = named.apply(call);
          VolumeRights.require(call, volume, use.apply(storages));
        });
  }
}
