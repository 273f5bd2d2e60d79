package org.quorate.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;

/** The cut links, which are stored in a file of the state directory and enforced by nftables. */
public final class Cuts {
  private final Path file;

  /** The cuts kept in {@code file}. */
  public Cuts(Path file) {
    this.file = file;
  }

  /** What is cut now. */
  public List<Cut> all() {
    try {
      return Files.exists(file)
          ? Files.readAllLines(file).stream().map(Cut::parse).flatMap(Optional::stream).toList()
          : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Cuts these links too, replacing any earlier cut of the same link. */
  public void add(List<Cut> cuts) {
    Set<String> lines = keep(old -> cuts.stream().noneMatch(cut -> sameCable(old, cut)));
    cuts.forEach(cut -> lines.add(cut.line()));
    apply(lines);
  }

  /** Cuts each of these nodes from each of these networks, in both directions and in one step. */
  public void add(List<LabNode> nodes, List<Network> networks) {
    add(
        nodes.stream()
            .flatMap(node -> networks.stream().map(network -> new Cut(node, network, false)))
            .toList());
  }

  /** Restores every link of {@code node}, or of all nodes when empty. */
  public void heal(Optional<LabNode> node) {
    apply(keep(cut -> node.isPresent() && !cut.node().equals(node.get())));
  }

  private static boolean sameCable(Cut one, Cut other) {
    return one.node().equals(other.node()) && one.network() == other.network();
  }

  private Set<String> keep(Predicate<Cut> kept) {
    return all().stream()
        .filter(kept)
        .map(Cut::line)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void apply(Set<String> lines) {
    try {
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    apply();
  }

  /** Applies the cuts in the file. */
  public void apply() {
    var unused =
        Command.of("nft", "-f", "-")
            .by(Namespaces.enter(LabPlan.SWITCH_NAMESPACE), " in the switch")
            .reading(CutRules.script(all()))
            .check();
  }
}
