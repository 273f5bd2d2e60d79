package org.quorate.validation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.StorageConfig;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.validation.check.ClusterCalls;
import org.quorate.validation.check.TestVm;
import org.quorate.validation.check.VmChecks;
import org.quorate.validation.probe.ProbeRequest;

/** Removes what a run has left. Each step can be repeated, by any node. */
record Cleanup(Tree tree, ClusterCalls calls) {

  /**
   * @param nodes of the cluster
   * @return why something remains; the record then stays
   */
  Optional<Message> of(VmId vmid, RunRecord record, Collection<NodeName> nodes)
      throws IOException, InterruptedException {
    if (!record.ended()) {
      record.asEnded().write(tree, vmid);
    }
    TestVm vm = new TestVm(calls, vmid);
    List<Message> failures = new ArrayList<>();
    attempt(vm::destroy, failures);
    for (VmChecks.Place place :
        record.backup().filter(one -> nodes.contains(one.node())).stream().toList()) {
      if (StorageConfig.parse(tree.read(StorageConfig.PATH).orElse(""))
          .storage(place.storage())
          .isPresent()) {
        attempt(() -> vm.removeBackups(place.node(), place.storage()), failures);
      }
    }
    for (NodeName node : nodes) {
      List<StorageId> storages = record.storages().get(node.value());
      if (storages != null) {
        attempt(() -> calls.probe(node, vmid, new ProbeRequest.Release(storages)), failures);
      }
    }
    if (failures.isEmpty() && calls.locate(vmid).isEmpty()) {
      for (String path :
          List.of(FormerGuests.path(vmid), GuestIdentities.path(vmid), RunRecord.path(vmid))) {
        if (tree.exists(path)) {
          tree.remove(path);
        }
      }
    }
    return failures.stream().findFirst();
  }

  private static void attempt(Uninterruptible.Action step, List<Message> failures)
      throws InterruptedException {
    try {
      step.run();
    } catch (IOException failed) {
      failures.add(ErrorText.message(failed));
    }
  }
}
