package org.quorate.model.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that changes without a new version shows whether it is read again. */
class GuestConfigCacheTest {
  @TempDir Path root;
  private final Map<Integer, String> listed = new TreeMap<>();
  private final List<Integer> derived = new ArrayList<>();
  private final StoredGuest.Fact<String> text =
      guest -> {
        derived.add(guest.id().value());
        return guest.node() + " " + guest.file().text();
      };
  private int counter;
  private int start = 1;
  private Tree tree;

  @BeforeEach
  void twoGuests() throws IOException {
    tree = new Tree(root, Tree.LIMIT, root);
    write("a", 100, "one");
    write("b", 101, "two");
    assertThat(texts(tree)).containsExactly("a one", "b two");
    derived.clear();
  }

  @AfterEach
  void close() {
    tree.close();
  }

  @Test
  void onlyTheChangedGuestIsReadAndParsedAlsoByAnotherReader() throws IOException {
    Files.writeString(file("a", 100), "not read");
    write("b", 101, "new");
    try (Tree other = tree.withOwnQueue()) {
      assertThat(texts(other)).containsExactly("a one", "b new");
      assertThat(other.guests()).isSameAs(tree.guests());
    }
    assertThat(derived).containsExactly(101);
  }

  @Test
  void aMovedGuestHasNewFactsAndARemovedOneIsForgotten() throws IOException {
    listed.remove(101);
    write("b", 100, "one");
    assertThat(texts(tree)).containsExactly("b one");
  }

  @Test
  void aRestartThatRepeatsAllVersionsRereadsTheFilesAndParsesThoseThatDiffer() throws IOException {
    start++;
    counter = 0;
    write("a", 100, "one");
    write("b", 101, "new");
    assertThat(texts(tree)).containsExactly("a one", "b new");
    assertThat(derived).containsExactly(101);
  }

  @Test
  void withoutAUsableListAllFilesAreCompared() throws IOException {
    write("b", 101, "two");
    Files.writeString(root.resolve(".vmlist"), "{\"ids\":");
    for (String name : List.of("new", "newer")) {
      Files.writeString(file("a", 100), name);
      assertThat(texts(tree)).containsExactly("a " + name, "b two");
    }
  }

  @Test
  void nothingIsAnsweredWithoutTheMount() throws IOException {
    Files.delete(root.resolve(".version"));
    Files.move(root.resolve("nodes"), root.resolve("gone"));
    assertThatThrownBy(tree::guests).isInstanceOf(Mount.Missing.class);
  }

  @Test
  void filesBeyondTheLimitAreReadOnDemand() throws IOException {
    String large = "#".repeat(1 << 20);
    for (int vmid = 200; vmid < 218; vmid++) {
      write("a", vmid, large);
    }
    List<StoredGuest> all = tree.guests().all();
    assertThat(all.stream().mapToInt(StoredGuest::keptBytes).sum())
        .isLessThanOrEqualTo(GuestConfigCache.KEPT_BYTES_MAX);
    assertThat(all.getLast().file().text().length()).isEqualTo(large.length());
  }

  @Test
  void aDependentFactFollowsItsInput() throws IOException {
    StoredGuest.DependentFact<Integer, Integer> twice =
        (_, input) -> {
          derived.add(input);
          return 2 * input;
        };
    for (int input : List.of(1, 1, 2)) {
      assertThat(tree.guests().all().getFirst().get(twice, input)).isEqualTo(2 * input);
    }
    assertThat(derived).containsExactly(1, 2);
  }

  private List<String> texts(Tree reader) throws IOException {
    List<String> texts = new ArrayList<>();
    for (StoredGuest guest : reader.guests().all()) {
      texts.add(guest.get(text));
    }
    return texts;
  }

  private Path file(String node, int vmid) throws IOException {
    return Files.createDirectories(root.resolve("nodes/" + node + "/lxc")).resolve(vmid + ".conf");
  }

  private void write(String node, int vmid, String content) throws IOException {
    Files.writeString(file(node, vmid), content);
    listed.put(
        vmid,
        "\"%d\":{\"node\":\"%s\",\"type\":\"lxc\",\"version\":%d}"
            .formatted(vmid, node, ++counter));
    Files.writeString(
        root.resolve(".vmlist"), "{\"ids\":{" + String.join(",", listed.values()) + "}}");
    Files.writeString(
        root.resolve(".version"), "{\"starttime\":%d,\"vmlist\":%d}".formatted(start, counter));
  }
}
