package org.quorate.cluster.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.corosync.conf.LinkAddress;

/** Whether a member answers this host on one link. */
record LinkProbe(int link, String address, boolean answers) {
  /** Probes all members in parallel, each from this host's address on the link. */
  static List<LinkProbe> all(
      HostNetwork host, Map<Integer, LinkAddress> own, SortedMap<Integer, List<String>> members)
      throws InterruptedException {
    List<Callable<LinkProbe>> questions = new ArrayList<>();
    members.forEach((link, addresses) -> {
      LinkAddress from = own.get(link);
      if (from != null) {
        for (String address : addresses) {
          questions.add(() -> new LinkProbe(link, address, host.reaches(from, address)));
        }
      }
    });
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(questions).stream().map(Future::resultNow).toList();
    }
  }
}
