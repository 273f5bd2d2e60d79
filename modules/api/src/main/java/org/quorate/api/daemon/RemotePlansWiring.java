package org.quorate.api.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.access.store.AccessStore;
import org.quorate.api.MethodSet;
import org.quorate.api.bulk.RootRequests;
import org.quorate.api.remote.link.TunnelOffers;
import org.quorate.api.remote.plans.ClusterGuests;
import org.quorate.api.remote.plans.PeerPlanRights;
import org.quorate.api.remote.plans.PlanMethods;
import org.quorate.api.remote.plans.PlanPeerMethods;
import org.quorate.api.remote.plans.PlanStartOrder;
import org.quorate.api.remote.plans.RecoveryNodeMethods;
import org.quorate.api.remote.plans.TestLinkDialer;
import org.quorate.api.remote.plans.TestNetworksOfNodes;
import org.quorate.cluster.status.ClusterMembers;
import org.quorate.guest.network.IsolatedBridges;
import org.quorate.guest.network.IsolatedLinks;
import org.quorate.remote.PairedJobs;
import org.quorate.remote.pairing.Pairings;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanDefinition;
import org.quorate.remote.plan.PlanEditor;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.remote.plan.PlanStatuses;
import org.quorate.remote.plan.run.PlanRuns;
import org.quorate.remote.plan.run.TestSchedule;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.RemoteSyncs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the recovery plans. */
final class RemotePlansWiring {
  private static final Logger LOG = LoggerFactory.getLogger(RemotePlansWiring.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final NodeContext node;
  private final PlanContext plans;
  private final ClusterGuests guests;
  private final PlanExchange exchange;
  private final PlanRuns runs;
  private final IsolatedLinks links;
  private final TunnelOffers tunnels;

  /** Set once by {@link #schedule}. */
  private volatile Runnable wakeExchange = () -> {};

  RemotePlansWiring(
      RemoteWiring.Context context,
      Pairings remotes,
      GuestOwnership ownership,
      RemoteSyncs syncs,
      RemoteReplicas replicas,
      TunnelOffers tunnels) {
    node = context.node();
    this.tunnels = tunnels;
    links =
        new IsolatedLinks(
            node.name(),
            new TestLinkDialer(new RootRequests(context.dispatch()), node.https()::tunnel));
    AccessStore users = context.access().users();
    guests =
        new ClusterGuests(new RootRequests(context.dispatch()), context.ha().resources(), users);
    plans =
        new PlanContext(
            node.clock(),
            node.members()::quorate,
            node.sectionFile(PlanDefinition.FILE),
            remotes,
            ownership,
            syncs,
            replicas,
            guests,
            new PlanStartOrder(context.ha().files()),
            new PeerPlanRights(remotes, users));
    exchange = new PlanExchange(plans);
    runs =
        new PlanRuns(
            plans, node.name(), node.journal(), new TestNetworksOfNodes(guests), Thread::sleep);
    remotes.usedBy(new PlanEditor(plans)::using);
  }

  List<MethodSet> methods() {
    return List.of(
        new PlanMethods(plans, runs, () -> wakeExchange.run()),
        new PlanPeerMethods(plans.remotes(), exchange, runs),
        new RecoveryNodeMethods(guests, links, tunnels));
  }

  List<PlanStatus> statuses() throws IOException {
    return new PlanStatuses(plans).all();
  }

  void schedule(PairedJobs jobs) {
    ClusterMembers members = node.members();
    wakeExchange =
        jobs.after(
                "recovery-plans",
                INTERVAL,
                INTERVAL,
                () -> {
                  if (members.isFirst()) {
                    exchange.round();
                  }
                })
            ::wake;
    jobs.after(
        "recovery-test-links",
        Duration.ZERO,
        INTERVAL,
        () -> {
          for (var test : plans.tests().all()) {
            links.resume(new IsolatedBridges(test.id()), test.nodes());
          }
        });
    TestSchedule tests = new TestSchedule(plans, runs, node.tasks());
    jobs.after(
        "recovery-tests",
        INTERVAL,
        INTERVAL,
        () -> {
          if (!members.quorate().isEmpty()) {
            runs.dropOrphans();
          }
          if (members.isFirst()) {
            try {
              runs.removeExpiredTests(LOG::info);
            } finally {
              tests.startDue();
            }
          }
        });
  }
}
