package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.plan.Site.FIRST;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.quorate.lab.network.ClusterLink;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.testing.Suite;

/** A VM and a container under HA move between two clusters, and lose no acknowledged record. */
@Tag(Suite.REMOTE)
class RemoteLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("remote-state", 3, Duration.ofMinutes(5)).withContainers().withSecondCluster(2);

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode FAR1 = LAB.node("far1");

  private static RemoteGuests guests;

  @BeforeAll
  static void startGuests() throws IOException {
    guests = new RemoteGuests(LAB, new GuestNetwork());
    PortableGuests portable = new PortableGuests(LAB.paths, NODE1);
    LAB.progress.step("a VM", portable::createVm);
    LAB.progress.step("a container", portable::createContainer);
    guests.type(
        NODE1, "ha-manager add vm:100 --state started && ha-manager add ct:200 --state started");
    guests.awaitRecords(FIRST);
  }

  @AfterAll
  static void closeNetwork() throws IOException {
    if (guests != null) {
      guests.network().close();
    }
  }

  @TestFactory
  Stream<DynamicTest> story() {
    return Stream.of(step("link", RemoteLabTest::onlyTheApiPortPasses));
  }

  private static DynamicTest step(String name, Executable action) {
    return LAB.step("remote", name, () -> true, action);
  }

  private static void onlyTheApiPortPasses() {
    String far = FAR1.address(Network.MANAGEMENT);
    String connect = "curl -ksS -o /dev/null -m %d -w '%%{time_connect}' https://" + far + ":8006/";
    double seconds = Double.parseDouble(guests.type(NODE1, connect.formatted(60)));
    assertThat(seconds * 1000).isGreaterThanOrEqualTo(ClusterLink.ROUND_TRIP_MS);
    String closedPort = "curl -sS -m 2 http://" + far + ":22/";
    assertThat(guests.attempt(LAB.node("far2"), closedPort).err()).contains("(7)"); // refused
    assertThat(guests.attempt(NODE1, closedPort).err()).contains("(28)"); // no answer

    ClusterLink.cut();
    assertThat(guests.attempt(NODE1, connect.formatted(2)).err()).contains("(28)");
    ClusterLink.heal();
    assertThat(guests.attempt(NODE1, connect.formatted(60)).ok()).isTrue();
  }
}
