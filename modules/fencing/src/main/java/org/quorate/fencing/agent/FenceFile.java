package org.quorate.fencing.agent;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/**
 * Edits the text of fence.cfg. Only the lines of the changed device are rewritten; comments and all
 * other lines are preserved.
 */
public record FenceFile(String text) {

  /** The readable devices, including those disabled by a bad line elsewhere. */
  public List<FenceEntry> entries() {
    return read().entries();
  }

  FenceReader read() {
    FenceReader reader = new FenceReader();
    int number = 0;
    for (String line : text.split("\n", -1)) {
      reader.line(++number, line.strip());
    }
    return reader;
  }

  /**
   * Returns a copy with the device replaced in place, or appended.
   *
   * @throws InvalidInput if the device would be disabled
   */
  public FenceFile with(FenceEntry entry) {
    AgentOptions.refuse(entry.options());
    List<String> lines = new ArrayList<>(text.lines().toList());
    int place = 0;
    while (place < lines.size() && !FenceReader.isOf(lines.get(place), entry.name())) {
      place++;
    }
    lines.removeIf(line -> FenceReader.isOf(line, entry.name()));
    lines.addAll(place, entry.lines());
    return checked(lines, place, entry.lines().size());
  }

  /**
   * With these settings changed in the {@code options} line of a node, or of the cluster.
   *
   * @throws InvalidInput when a setting is wrong
   */
  public FenceFile withOptions(Optional<NodeName> node, Map<String, String> changes) {
    var unused = FenceOptions.DEFAULTS.with(changes);
    Map<String, String> words = new LinkedHashMap<>();
    node.ifPresent(name -> words.put("node", name.value()));
    words.putAll(new TreeMap<>(read().settings(node)));
    words.putAll(changes);
    List<String> lines = new ArrayList<>(text.lines().toList());
    lines.removeIf(line -> FenceReader.isOptions(line) && FenceReader.nodeIn(line).equals(node));
    lines.add(FenceReader.OPTIONS + " " + FenceEntry.words(words));
    return checked(lines, lines.size() - 1, 1);
  }

  /**
   * With this setting for the cluster, unless it has one or an invalid line may be meant as one.
   */
  public FenceFile withDefault(String setting, String value) {
    return read().settings(Optional.empty()).containsKey(setting)
            || !FenceConfig.parse(text).problems().isEmpty()
        ? this
        : withOptions(Optional.empty(), Map.of(setting, value));
  }

  /** Refuses a problem in the new lines, including a conflict with other lines. */
  private static FenceFile checked(List<String> lines, int first, int count) {
    String text = String.join("\n", lines) + "\n";
    for (FenceConfig.Problem problem : FenceConfig.parse(text).problems()) {
      if (problem.line() > first && problem.line() <= first + count) {
        throw new InvalidInput(problem.cause());
      }
    }
    return new FenceFile(text);
  }

  public FenceFile without(String device) {
    List<String> lines = new ArrayList<>(text.lines().toList());
    lines.removeIf(line -> FenceReader.isOf(line, device));
    return new FenceFile(lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
  }
}
