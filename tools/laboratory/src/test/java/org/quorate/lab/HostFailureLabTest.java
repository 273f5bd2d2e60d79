package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Pdu;
import org.quorate.testing.Suite;

/** The three ways in which a failed host is proven off: by its BMC, its PDUs, or its lease. */
@Tag(Suite.HA)
class HostFailureLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("host-failure-state", 3, Duration.ofSeconds(90)).freshAfterFailure();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final LabFencing FENCING = new LabFencing(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  private LabNode host;
  private String boot;

  @BeforeEach
  void aGuestRuns() throws IOException {
    host = GUEST.ensureRunning();
    boot = GUEST.boot();
  }

  @Test
  void aCrashedHostIsSwitchedOffByItsBmcFromANodeThatExecutesNothingInRun() {
    FAULTS.crash(host);
    LabNode survivor = awaitFailover();
    assertThat(LAB.run(survivor, "findmnt", "-no", "OPTIONS", "/run")).contains("noexec");
    assertThat(FENCING.proof(survivor, host)).isEqualTo("fence-agent");
    assertThat(FENCING.evidence(survivor, host, "read-back-off"))
        .contains("bmc" + host.index() + ": 2 of 2");
    assertThat(FENCING.power(host).crashed()).as("it still has power").isFalse();
    assertThat(FENCING.power(host).bmc()).as("its BMC runs").isTrue();
    FAULTS.rejoin(host);
  }

  @Test
  @Tag(Suite.SMOKE)
  void aPowerCutIsProvenByBothPdus() {
    FAULTS.unplug(host);
    LabNode survivor = awaitFailover();
    assertThat(FENCING.proof(survivor, host)).isEqualTo("fence-agent");
    assertThat(FENCING.evidence(survivor, host, "read-back-off"))
        .contains("pdu-a/" + host.index() + ": 2 of 2", "pdu-b/" + host.index() + ": 2 of 2")
        .noneMatch(detail -> detail.startsWith("bmc"));
    assertThat(FENCING.power(host).outletsOn()).isEmpty();
    assertThat(FENCING.power(survivor).outletsOn()).containsExactly(Pdu.values());
    FAULTS.rejoin(host);
  }

  @Test
  @DiscardsLab("it has no PDUs any more")
  void aPowerCutWithOnlyABmcWaitsForTheLease() {
    new FenceDevices(LAB.plan, LAB.paths).removePdus();
    FAULTS.unplug(host);
    LabNode survivor = awaitFailover();
    assertThat(FENCING.proof(survivor, host)).isEqualTo("lease");
    assertThat(FENCING.evidence(survivor, host, "read-back-off")).isEmpty();
  }

  private LabNode awaitFailover() {
    LabNode survivor = GUEST.awaitRestart(boot);
    assertThat(survivor).isNotEqualTo(host);
    GUEST.assertNoForeignWrites();
    return survivor;
  }
}
