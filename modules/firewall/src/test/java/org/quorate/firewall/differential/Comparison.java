package org.quorate.firewall.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.rules.Action;

/**
 * The verdicts of the simulator against those of a kernel.
 *
 * @param steps how often each step decided a packet on which both agree
 * @param verdicts those of the kernel
 */
record Comparison(
    List<String> disagreements, Map<String, Integer> steps, Map<Action, Integer> verdicts) {
  /**
   * Loads a sequence of generated rule sets, most as changes to the previous one, and probes each.
   * The kernel's directory gets the files of set N as N.fw, and what was loaded as N.nft.
   *
   * @param fault changes the files for the kernel alone
   */
  static Comparison of(TestKernel kernel, long seed, int ruleSets, UnaryOperator<NodeFiles> fault)
      throws IOException, InterruptedException {
    Dice dice = new Dice(seed);
    FileGenerator generator = new FileGenerator(dice);
    List<String> commands = Network.setUp(kernel.directory(), kernel.isVlanAware());
    List<List<Probe>> probes = new ArrayList<>();
    Optional<Ruleset> loaded = Optional.empty();
    NodeFiles files = generator.first();
    for (int set = 0; set < ruleSets; set++) {
      Files.writeString(kernel.directory().resolve(set + ".fw"), files.toString());
      Ruleset ruleset = kernel.compile(fault.apply(files).resolve());
      kernel.store(Integer.toString(set), ruleset, loaded.filter(_ -> dice.percent(85)));
      loaded = Optional.of(ruleset);
      commands.add("load " + set);
      probes.add(ProbeGenerator.generate(dice, files.resolve(), kernel.isVlanAware()));
      probes.getLast().forEach(probe -> commands.add(probe.command()));
      files = generator.after(files);
    }
    Files.write(kernel.directory().resolve("commands"), commands);
    Comparison comparison = of(probes, kernel.run("replay.py"));
    Files.write(kernel.directory().resolve("disagreements"), comparison.disagreements);
    return comparison;
  }

  private static Comparison of(List<List<Probe>> probes, List<String> results) {
    assertThat(results.size()).as("verdicts").isEqualTo(probes.stream().mapToInt(List::size).sum());
    Comparison comparison = new Comparison(new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
    int number = 0;
    for (int set = 0; set < probes.size(); set++) {
      for (Probe probe : probes.get(set)) {
        Action action = Action.valueOf(results.get(number++));
        comparison.verdicts.merge(action, 1, Integer::sum);
        if (probe.agreesWith(action)) {
          probe.steps().forEach(step -> comparison.steps.merge(step, 1, Integer::sum));
        } else {
          comparison.disagreements.add(
              "set %d, packet %d: kernel %s, simulator %s".formatted(set, number, action, probe));
        }
      }
    }
    return comparison;
  }
}
