package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** A node with many guests fails. Every prefix of the master's batch is a safe state. */
class WholeNodeTest {
  private static final int GUESTS = 24;
  private static final int SEEDS = 3;
  private static final long FAULT_MS = 90_000;
  private static final long PAUSE_MS = 100_000;
  private static final NodeName VICTIM = new NodeName("node1");
  private static final String STRUCK = "the master fails in its batch";

  private final List<String> trace = new ArrayList<>();

  enum Failure {
    POWER_CUT,
    CRASH,
    PAUSE
  }

  /** Strikes the master as soon as it has moved so many configurations. */
  private record MasterFails(Failure failure, int moves) implements Fault {
    @Override
    public void strike(World world) {
      if (world.recoveries() < moves) {
        world.schedule.after(1, () -> strike(world));
        return;
      }
      for (SimNode master : world.nodes().stream().filter(SimNode::isMaster).toList()) {
        world.tell(() -> STRUCK);
        switch (failure) {
          case POWER_CUT -> master.powerOff();
          case CRASH -> master.crashDaemon();
          case PAUSE -> master.pauseDaemon(PAUSE_MS);
        }
      }
    }

    @Override
    public void heal(World world) {
      // The end of the run restores all nodes.
    }
  }

  private void run(long seed, List<Fault> faults) {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    for (int vmid = 100; vmid < 100 + GUESTS; vmid++) {
      services.put(ServiceId.parse("vm:" + vmid), ServiceConfig.of(RequestedState.STARTED, VICTIM));
    }
    List<Plan.Trouble> troubles =
        faults.stream().map(fault -> new Plan.Trouble(FAULT_MS, Run.HEALED_AT_MS, fault)).toList();
    trace.clear();
    Plan plan = new Plan(World.Shape.of(5, services, true), troubles);
    Run.Report report = Run.of(seed, plan, Run.Terms.usual().traced(trace::add));
    assertThat(report.violation()).as("seed %d", seed).isEmpty();
    assertThat(report.recoveries()).isGreaterThanOrEqualTo(GUESTS);
  }

  @ParameterizedTest(name = "{0} after {1} moves")
  @CsvSource({"POWER_CUT,1", "POWER_CUT,12", "POWER_CUT,24", "CRASH,12", "CRASH,24", "PAUSE,12"})
  void eachGuestRunsOnceThoughTheMasterFailsBetweenTwoChanges(Failure failure, int moves) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      run(seed, List.of(new PowerCut(VICTIM), new MasterFails(failure, moves)));
      assertThat(trace.stream().takeWhile(line -> !line.contains(STRUCK)))
          .as("the fault hit inside the batch")
          .filteredOn(line -> line.contains("config of"))
          .hasSizeBetween(moves, moves + 2);
      assertThat(trace).anyMatch(line -> line.contains(STRUCK));
    }
  }

  @Test
  void mostStartsAreFollowedByAShortRound() {
    run(1, List.of(new PowerCut(VICTIM)));
    assertThat(trace)
        .filteredOn(line -> line.contains("short round"))
        .hasSizeGreaterThan(GUESTS / 2);
  }
}
