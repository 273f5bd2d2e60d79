package org.quorate.api.history;

import java.nio.file.Path;
import java.util.List;
import org.quorate.access.account.RestoredAccounts;
import org.quorate.access.store.GuestGrants;
import org.quorate.api.ApiException;
import org.quorate.cluster.restore.ConfigRestore;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;

/** Restores into a directory, as a standalone node that answers about guests as 0.3.0 does. */
public final class LocalRestore {
  private LocalRestore() {}

  public static ConfigRestore in(Path etcPve) {
    Tree tree = new Tree(etcPve, Tree.LIMIT);
    return new ConfigRestore(
        tree,
        (file, edit) -> edit.call(),
        () ->
            new ClusterInfo(
                new NodeName("node1"), 0, false, true, true, false, "", 0, 1, List.of()),
        new RemoteGuestNodes(request -> {
          throw new ApiException(501, Message.verbatim("not implemented"));
        }),
        (path, saved, files, sameCluster, notes) ->
            RestoredAccounts.text(
                new GuestGrants(tree), path, saved, files::read, sameCluster, notes));
  }
}
