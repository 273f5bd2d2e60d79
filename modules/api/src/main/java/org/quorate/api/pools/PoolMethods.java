package org.quorate.api.pools;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.access.pool.PoolEditor;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.status.ClusterResource;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.cluster.status.ReportedPool;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.model.GuestType;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/**
 * {@code /pools}. A pool in a pool has a slash in its name, so the pool is a parameter, too: {@code
 * /pools?poolid=a/b}.
 */
public final class PoolMethods implements MethodSet {
  private static final String POOLS = "/pools";
  private static final String POOL = POOLS + "/{poolid}";

  /** Up to three levels, as paths of permissions have them. */
  private static final Type NAME =
      Type.matching("[A-Za-z0-9][A-Za-z0-9._-]{0,39}(/[A-Za-z0-9][A-Za-z0-9._-]{0,39}){0,2}");

  private static final Type COMMENT = Type.text(4096);

  /**
   * @param members rows of {@code /cluster/resources}; absent in the list of all pools
   */
  record ResourcePool(
      String poolid,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String comment,
      @Nullable List<ClusterResource> members) {}

  private final AccessStore users;
  private final PoolEditor editor;
  private final Function<Call, List<ClusterResource>> resources;

  /**
   * @param resources the rows of guests and storages that a caller sees
   */
  public PoolMethods(
      AccessStore users, PoolEditor editor, Function<Call, List<ClusterResource>> resources) {
    this.users = users;
    this.editor = editor;
    this.resources = resources;
  }

  @Override
  public List<Method> methods() {
    Type members = Type.oneOf(GuestType.VM.apiName(), GuestType.CONTAINER.apiName(), "storage");
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            POOLS,
            "List the pools that the caller may see, or with 'poolid' one pool and its members.",
            Parameters.builder()
                .optional("poolid", NAME, "Only list this pool")
                .optional("type", members, "Only list members of this type")
                .requires("type", "poolid")
                .build(),
            PoolRights.LIST,
            Answering.withList(ResourcePool.class, this::list)),
        new Method(
            Verb.POST,
            POOLS,
            "Create a pool.",
            Parameters.builder()
                .required("poolid", NAME, "Pool ID; use a/b for a nested pool")
                .optional("comment", COMMENT, "Comment")
                .build(),
            PoolRights.ALLOCATE,
            this::create),
        new Method(
            Verb.PUT,
            POOLS,
            "Change a pool.",
            changes(true),
            new PoolRights(users).change(),
            this::change),
        new Method(
            Verb.DELETE,
            POOLS,
            "Delete an empty pool.",
            Parameters.builder().required("poolid", NAME, "Pool ID").build(),
            PoolRights.ALLOCATE,
            this::delete),
        new Method(
            Verb.GET,
            POOL,
            "Get a pool and its members.",
            Parameters.builder()
                .optional("type", members, "Only list members of this type")
                .build(),
            PoolRights.READ,
            Answering.with(ResourcePool.class, call -> whole(call, editor.get(name(call))))),
        new Method(
            Verb.PUT,
            POOL,
            "Change a pool.",
            changes(false),
            new PoolRights(users).change(),
            this::change),
        new Method(
            Verb.DELETE,
            POOL,
            "Delete an empty pool.",
            Parameters.none(),
            PoolRights.ALLOCATE,
            this::delete));
  }

  private static Parameters changes(boolean named) {
    Parameters.Builder changes = Parameters.builder();
    if (named) {
      changes.required("poolid", NAME, "Pool ID");
    }
    return changes
        .optional("comment", COMMENT, "Comment")
        .optional("vms", Type.LIST, "Guests to add or remove")
        .optional("storage", Type.LIST, "Storages to add or remove")
        .optional("allow-move", Type.BOOLEAN, "Allow moving guests from another pool")
        .optional("delete", Type.BOOLEAN, "Remove the guests and storages instead of adding them")
        .build();
  }

  private static String name(Call call) {
    return call.optional("poolid").orElseGet(() -> call.path("poolid"));
  }

  private List<ResourcePool> list(Call call) {
    if (call.optional("poolid").isPresent()) {
      return List.of(whole(call, editor.get(name(call))));
    }
    return users.file().all(UserEntry.Pool.class).stream()
        .map(pool -> new ResourcePool(pool.name(), pool.comment(), null))
        .toList();
  }

  private ResourcePool whole(Call call, UserEntry.Pool pool) {
    String type = call.optional("type").orElse("");
    List<ClusterResource> members = new ArrayList<>();
    for (ClusterResource one : resources.apply(call)) {
      boolean in =
          switch (one) {
            case ReportedGuest guest ->
                pool.guests().contains(guest.vmid().toString())
                    && (type.isEmpty() || type.equals(guest.type().apiName()));
            case ReportedStorage storage ->
                pool.storages().contains(storage.storage())
                    && (type.isEmpty() || type.equals("storage"));
            case ReportedNode _, ReportedPool _ -> false;
          };
      if (in) {
        members.add(one);
      }
    }
    return new ResourcePool(pool.name(), pool.comment(), members);
  }

  private @Nullable Object create(Call call) {
    editor.create(name(call), call.optional("comment").orElse(""));
    return null;
  }

  private @Nullable Object change(Call call) {
    editor.update(
        name(call),
        new PoolEditor.Change(
            call.optional("comment"),
            call.list("vms").stream().map(VmId::parse).toList(),
            call.list("storage").stream().map(StorageId::new).toList(),
            call.flag("delete", false),
            call.flag("allow-move", false)),
        call.user());
    return null;
  }

  private @Nullable Object delete(Call call) {
    editor.delete(name(call));
    return null;
  }
}
