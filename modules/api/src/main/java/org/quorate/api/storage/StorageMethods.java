package org.quorate.api.storage;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.access.acl.RemovedObjects;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.StorageId;
import org.quorate.storage.NameClaim;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.config.StorageFile;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.StorageStatusRow;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeUses;
import org.quorate.storage.scan.Scan;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;

/** The storage methods: definitions, usage and content. */
public final class StorageMethods implements MethodSet {
  private static final Parameters FILTER =
      Parameters.builder()
          .optional(
              "content", Type.LIST, "Only list storages that support one of these content types")
          .optional("enabled", Type.BOOLEAN, "Only list enabled storages")
          .optional("storage", Type.STORAGE, "Only list this storage")
          .optional(
              "target", Type.NODE, "Only list storages that this node shares with the target node")
          .optional("format", Type.BOOLEAN, "Include the supported disk formats")
          .optional("verify", Type.BOOLEAN, "Include the result of the periodic I/O check")
          .optional(
              "verify-age",
              Type.integer(0, 3_600_000),
              "With verify: repeat a successful check that began more than this many milliseconds ago")
          .build();

  private static final String[] MAY_SEE = {"Datastore.Audit", "Datastore.AllocateSpace"};
  static final String ONE = "/nodes/{node}/storage/{storage}";
  static final Permission MAY_LOOK = Permission.anyOn("/storage/{storage}", MAY_SEE);

  private final Storages storages;
  private final StorageStatus status;
  private final StorageFile file;
  private final Tree tree;
  private final VolumeUses uses;
  private final PreallocatedDisks earlyDisks;
  private final NameClaim unrecorded;

  /** The methods of a node that does not create the directories of other nodes' new storages. */
  public StorageMethods(
      Storages storages, NodeName node, Tree tree, FileLock lock, VolumeUses uses) {
    this(storages, tree, lock, uses, new StorageStatus(storages, node), NameClaim.ANY);
  }

  /**
   * @param unrecorded refuses the volume names that a recovery on this node may free
   */
  public StorageMethods(
      Storages storages,
      Tree tree,
      FileLock lock,
      VolumeUses uses,
      StorageStatus status,
      NameClaim unrecorded) {
    this.storages = storages;
    this.file = storageFile(tree, lock);
    this.earlyDisks = new PreallocatedDisks(tree, lock);
    this.tree = tree;
    this.uses = uses;
    this.unrecorded = unrecorded;
    this.status = status;
  }

  /** The source of these methods' usage figures; sharing it avoids duplicate storage queries. */
  public StorageStatus storageStatus() {
    return status;
  }

  /** Opens storage.cfg so that a deleted storage loses its permissions. */
  public static StorageFile storageFile(Tree tree, FileLock lock) {
    RemovedObjects removed = new RemovedObjects(tree, lock);
    return new StorageFile(tree, lock, id -> removed.revoke("/storage/" + id));
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(
        new Method(
            Verb.GET,
            "/nodes/{node}/storage",
            "List a node's storages and their usage.",
            FILTER,
            Permission.rows("/storage/{storage}", MAY_SEE),
            Answering.withList(StorageStatusRow.class, this::list)));
    methods.add(
        new Method(
            Verb.GET,
            ONE,
            "Directory index.",
            Parameters.none(),
            MAY_LOOK,
            call ->
                Stream.of("content", "download-url", "identity", "prunebackups", "status", "upload")
                    .map(name -> Map.of("subdir", name))
                    .toList()));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/status",
            "Get a storage's status and usage.",
            Parameters.none(),
            MAY_LOOK,
            Answering.with(StorageStatusRow.class, this::status)));
    methods.add(
        new Method(
            Verb.GET,
            ONE + "/identity",
            "Get a storage's unique identity.",
            Parameters.none(),
            MAY_LOOK,
            call -> {
              StorageDefinition storage = storages.definition(new StorageId(call.path("storage")));
              return Map.of("id", storage.id().value(), "type", storage.type());
            }));
    methods.addAll(new DefinitionMethods(storages, file, status, tree).methods());
    methods.addAll(new DatastoreSetupMethods(storages, file, status).methods());
    methods.addAll(new ContentMethods(storages, tree, uses, earlyDisks, unrecorded).methods());
    methods.addAll(new TransferMethods(storages, file).methods());
    methods.addAll(new PruneMethods(storages).methods());
    methods.addAll(new ScanMethods(new Scan(ProgramRunner.REAL)).methods());
    return methods;
  }

  private StorageStatusRow status(Call call) throws IOException {
    StorageId id = new StorageId(call.path("storage"));
    StorageConfig config = storages.config();
    return status.row(config.require(id, ObjectKind.STORAGE_STATUS), StorageStatus.Parts.NONE);
  }

  private List<StorageStatusRow> list(Call call) throws IOException {
    List<String> kinds = call.list("content");
    return status.usable().stream()
        // Querying a storage's usage takes time, so those that are not shown are skipped.
        .filter(storage -> call.may("/storage/" + storage.id(), MAY_SEE))
        .filter(storage -> kinds.isEmpty() || kinds.stream().anyMatch(storage.content()::contains))
        .filter(storage -> !call.flag("enabled", false) || !storage.disabled())
        .filter(storage -> call.optional("storage").map(storage.id().value()::equals).orElse(true))
        .filter(storage ->
            call.optional("target")
                .map(to -> status.isSharedWith(storage, new NodeName(to)))
                .orElse(true))
        .map(storage -> row(storage, call))
        .toList();
  }

  private StorageStatusRow row(StorageDefinition storage, Call call) {
    return status.row(
        storage,
        new StorageStatus.Parts(
            true,
            call.flag("format", false),
            call.flag("verify", false),
            call.optional("verify-age")
                .map(_ -> Duration.ofMillis(call.integer("verify-age", 0)))));
  }
}
