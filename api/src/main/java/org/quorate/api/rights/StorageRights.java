package org.quorate.api.rights;

import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.rights.VolumeRights.Use;
import org.quorate.api.rights.VolumeRights.Written;
import org.quorate.storage.StoredFile;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** The permission rules of methods that name volumes; {@link VolumeRights} decides. */
public record StorageRights(Storages storages) {
  private static final String STORAGE = "/storage/{storage}";

  /** For lists whose rows have a {@code volid}, and a {@code ctime} if they are backups. */
  public static final Permission VISIBLE_VOLUMES =
      Permission.filtered(
          "the [volumes](access.md#volumes) that the caller may see", StorageRights::isVisible);

  public static final Permission PRUNE =
      Permission.on(STORAGE, VolumeRights.ALLOCATE)
          .or(
              Permission.on(STORAGE, VolumeRights.SPACE)
                  .and(Permission.on("/vms/{vmid}", "VM.Backup")));

  /** For methods that make the node connect to an address that the caller chooses. */
  public static final Permission FETCH =
      Permission.on("/nodes/{node}", "Sys.AccessNetwork")
          .or(Permission.on("/", "Sys.Audit", "Sys.Modify"));

  private static boolean isVisible(Call call, Map<?, ?> row) throws IOException {
    return VolumeRights.may(
        call,
        VolumeId.parse(String.valueOf(row.get("volid"))),
        new Use.View(() -> row.get("ctime") instanceof Number time ? time.longValue() : 0));
  }

  public Permission view(Function<Call, VolumeId> volume) {
    return rule("the right to see the [volume](access.md#volumes)", volume, Use.View::new);
  }

  public Permission removal(Function<Call, VolumeId> volume) {
    return rule(
        "Datastore.Allocate on the storage, or for a backup Datastore.AllocateSpace there and"
            + " VM.Backup on its guest",
        volume,
        Use.Removal::new);
  }

  public Permission importSource(Function<Call, VolumeId> volume) {
    return rule(
        "the right to import from the [volume](access.md#volumes)",
        volume,
        written -> new Use.Import());
  }

  /** For methods that read or change one backup. */
  public Permission backup(Function<Call, VolumeId> volume) {
    return rule(
        "Datastore.Allocate on the storage, or Datastore.AllocateSpace there and VM.Backup on the"
            + " backup's guest",
        volume,
        Use.Backup::new);
  }

  private Permission rule(String text, Function<Call, VolumeId> named, Function<Written, Use> use) {
    return Permission.guarded(
        text,
        call -> {
          VolumeId volume = named.apply(call);
          VolumeRights.require(call, volume, use.apply(() -> written(volume)));
        });
  }

  /** A file that does not exist counts as old, so that the refusal tells nothing about it. */
  private long written(VolumeId volume) throws IOException {
    return storages.files(volume.storage()).find(volume).map(StoredFile::changedSeconds).orElse(0L);
  }
}
