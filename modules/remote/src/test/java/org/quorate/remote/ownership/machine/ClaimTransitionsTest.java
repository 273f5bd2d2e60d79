package org.quorate.remote.ownership.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.quorate.remote.ownership.machine.Confirmation.Status;
import org.quorate.testing.Checkout;
import org.quorate.tree.remote.GuestOwnership.Role;

/** The machine makes exactly the transitions of the table in its Javadoc. */
class ClaimTransitionsTest {
  private static final String SOURCE =
      "modules/remote/src/main/java/org/quorate/remote/ownership/machine/ClaimMachine.java";
  private static final String CHALLENGE = "c1";

  @Test
  void theTableIsComplete() throws IOException {
    var documented = new TreeSet<String>();
    for (String line : Files.readAllLines(Checkout.ROOT.resolve(SOURCE))) {
      if (line.matches(" \\* [A-Z]+ *\\|.*")) {
        documented.add(line.substring(3).replaceAll(" +", " "));
      }
    }
    var made = new TreeSet<String>();
    for (Role role : Role.values()) {
      inputs()
          .forEach((name, input) -> {
            ClaimState before = ClaimState.first(role, 5);
            if (name.endsWith("answers")) {
              before = before.with(Status.PENDING, CHALLENGE);
            }
            ClaimMachine.Step step = ClaimMachine.step(before, input, 1);
            ClaimState after = step.state();
            boolean moved = after.role() != role || after.generation() != 5;
            if (step.refusal().isEmpty() && (moved || !name.startsWith("Heard"))) {
              made.add("%s | %s | %s %d".formatted(role, name, after.role(), after.generation()));
            }
          });
    }
    assertThat(made).containsExactlyElementsOf(documented);
  }

  private static Map<String, ClaimInput> inputs() {
    Map<String, ClaimInput> inputs = new LinkedHashMap<>();
    for (long generation = 4; generation <= 6; generation++) {
      inputs.put("Expect " + generation, new ClaimInput.Expect(generation));
      inputs.put("Accept " + generation, new ClaimInput.Accept(generation));
      for (Role role : new Role[] {Role.OWNER, Role.RELEASED, Role.STANDBY}) {
        inputs.put("Heard " + role + " " + generation, heard(role, generation, "", ""));
      }
    }
    inputs.put("Heard OWNER 5 asks", heard(Role.OWNER, 5, "c2", ""));
    inputs.put("Heard STANDBY 6 answers", heard(Role.STANDBY, 6, "", CHALLENGE));
    inputs.put("Heard RELEASED 6 answers", heard(Role.RELEASED, 6, "", CHALLENGE));
    inputs.put("Release", new ClaimInput.Release());
    inputs.put("TakeOver", new ClaimInput.TakeOver());
    inputs.put("StandBy", new ClaimInput.StandBy());
    inputs.put("KeepHere", new ClaimInput.KeepHere());
    inputs.put("KeepThere", new ClaimInput.KeepThere());
    return inputs;
  }

  private static ClaimInput heard(Role role, long generation, String asks, String answers) {
    return new ClaimInput.Heard(
        new Statement(role, generation, asks, answers, OptionalLong.empty(), Conflicts.NONE, false),
        "c3");
  }
}
