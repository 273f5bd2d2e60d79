package org.quorate.api.rights;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.disclosure.OptionView;
import org.quorate.backup.job.BackupJobList;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.key.ConfigurationTargets;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Tree;

/**
 * Only root@pam decides where the cluster's secrets are written. These rules guard the datastores
 * that get backups of its configuration, and the directories of those that have no key.
 */
public record ConfigurationBackupRights(Storages storages, Tree tree) {
  /** The parameters that affect neither what is mounted, nor how. */
  private static final Set<String> HARMLESS =
      Set.of(
          "bwlimit",
          "content",
          "content-dirs",
          "create-base-path",
          "create-subdirs",
          "delete",
          "digest",
          "disable",
          "format",
          "max-protected-backups",
          "mkdir",
          "nodes",
          "preallocation",
          "prune-backups",
          "shared",
          "snapshot-as-volume-chain",
          "storage");

  /** Forms send these for options that are not set. */
  private static final Map<String, String> DEFAULTS = Map.of("fuse", "0", "smbversion", "default");

  private static final String RULE =
      "root@pam if it affects the [backups of the cluster configuration](../guide/datastore.md#the-cluster-configuration)";

  public Permission addition() {
    return Permission.guarded(RULE, this::requireAddition);
  }

  public Permission change() {
    return Permission.guarded(
        RULE,
        call -> {
          Optional<StorageDefinition> storage = existing(call);
          if (storage.isPresent()
              && storage.get().isNetworkFileSystem()
              && changesMount(call, storage.get())) {
            refuseOverlap(storage.get().directory());
          }
        });
  }

  /** A datastore that is added again can have another path, and no key. */
  public Permission removal() {
    return Permission.guarded(
        RULE,
        call -> {
          Optional<StorageDefinition> storage = existing(call);
          if (storage.isPresent() && storage.get().has(StorageTrait.DEDUPLICATED)) {
            refuseTarget(storage.get().id());
          } else if (storage.isPresent() && storage.get().isNetworkFileSystem()) {
            refuseOverlap(storage.get().directory());
          }
        });
  }

  /** Empty for root@pam, to whom no rule applies. */
  private Optional<StorageDefinition> existing(Call call) throws IOException {
    return call.isRoot()
        ? Optional.empty()
        : storages.config().storage(new StorageId(call.path("storage")));
  }

  private void requireAddition(Call call) throws IOException {
    if (call.isRoot() || call.optional("storage").isEmpty()) {
      return;
    }
    StorageId id = new StorageId(call.string("storage"));
    String type = call.optional("type").orElse("");
    if (StorageTrait.DEDUPLICATED.appliesTo(type)) {
      refuseTarget(id);
    }
    Path usual = StorageDefinition.MOUNTS.resolve(id.value());
    Optional<Path> path = call.optional("path").map(String::strip).map(Path::of);
    if (StorageDefinition.isNetworkFileSystem(type)) {
      refuseOverlap(usual);
      // Through a symbolic link on any node, any other mount point may be the datastore.
      refuseIf(_ -> !path.orElse(usual).equals(usual));
    } else if (path.isPresent()) {
      refuseIf(path.get().normalize()::startsWith);
    }
  }

  private static boolean changesMount(Call call, StorageDefinition storage) {
    List<String> changed = new ArrayList<>(call.list("delete"));
    changed.removeIf(key -> storage.option(key).isEmpty() && !key.equals("password"));
    call.all()
        .forEach((key, value) -> {
          Optional<String> stored = storage.option(key);
          if (key.equals("password")
              || !OptionView.STORAGE
                  .toStore(key, value.strip(), stored)
                  .equals(stored.orElse(DEFAULTS.getOrDefault(key, "")))) {
            changed.add(key);
          }
        });
    return !HARMLESS.containsAll(changed);
  }

  private boolean isTarget(StorageId id) throws IOException {
    return new ConfigurationTargets(tree.root()).contains(id)
        || BackupJobList.of(tree).mayExposeConfiguration(id.value());
  }

  private void refuseTarget(StorageId id) throws IOException {
    if (isTarget(id)) {
      throw ApiException.denied(
          Message.of(
              "permission.configuration-target",
              "only root@pam can add or remove datastore '{storage}', which gets backups of the cluster configuration",
              id));
    }
  }

  private void refuseOverlap(Path mountPoint) throws IOException {
    Path mount = mountPoint.normalize();
    refuseIf(root -> root.startsWith(mount) || mount.startsWith(root));
  }

  /**
   * @param affected tests the directory of each unencrypted datastore that gets the secrets
   */
  private void refuseIf(Predicate<Path> affected) throws IOException {
    for (StorageDefinition storage : storages.config().storages()) {
      if (storage.has(StorageTrait.DEDUPLICATED)
          && !KeyRing.isEncrypted(storage)
          && affected.test(storage.directory().normalize())
          && isTarget(storage.id())) {
        throw ApiException.denied(
            Message.of(
                "permission.configuration-directory",
                "only root@pam can make this change: it could expose the directory of datastore '{storage}', which gets unencrypted backups of the cluster configuration",
                storage.id()));
      }
    }
  }
}
