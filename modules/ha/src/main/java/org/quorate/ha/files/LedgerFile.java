package org.quorate.ha.files;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.Ledger;
import org.quorate.fencing.ledger.Phase;
import org.quorate.fencing.ledger.Proof;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code ha/ledger/NODE.json}: the cluster's evidence about the loss of a node, for the
 * administrator and the current master. Several nodes may contribute; each merges its observations
 * into the file.
 *
 * @param open entries since the node was lost, by wall clock; empty while it is a member
 * @param proven the proof, if there is one
 * @param history entries of earlier losses, oldest first
 */
public record LedgerFile(
    NodeName node, List<Entry> open, @Nullable Proven proven, List<List<Entry>> history) {

  /**
   * @param kind a label of {@link Evidence.Kind}
   * @param wallMs milliseconds since 1970 by the observer's clock
   * @param sinceLossMs milliseconds from the observer's first entry, by its monotonic clock
   */
  public record Entry(String kind, long wallMs, long sinceLossMs, String by, String detail) {}

  /**
   * @param proof a label of {@link Proof}
   * @param scope the guests that it applies to
   * @param locks digests of the HA locks that the node held at that time; while they are unchanged,
   *     it has been inactive since
   */
  public record Proven(
      String proof, ProofScope scope, long wallMs, long sinceLossMs, String by, Set<String> locks) {
    public Proven {
      locks = Collections.unmodifiableSet(new TreeSet<>(locks));
    }

    /** Whether the other proof is about the same absence, and covers no more. */
    private boolean includes(Proven other) {
      return locks.containsAll(other.locks) && !other.scope.isWiderThan(scope);
    }
  }

  public LedgerFile {
    open = List.copyOf(open);
    history = history.stream().map(List::copyOf).toList();
  }

  /** The directory of all ledger files, with a trailing slash. */
  public static final String DIRECTORY = "ha/ledger/";

  public static String path(NodeName node) {
    return DIRECTORY + node + ".json";
  }

  /** Whether that file is a ledger, and not one that is still being written. */
  public static boolean isPath(String path) {
    return path.startsWith(DIRECTORY) && path.endsWith(".json");
  }

  public static LedgerFile empty(NodeName node) {
    return new LedgerFile(node, List.of(), null, List.of());
  }

  /**
   * Returns this file merged with a node's open ledger.
   *
   * @param locks digests of the locks that the lost node holds
   */
  public LedgerFile with(Ledger ledger, NodeName self, Set<String> locks) {
    Proven proof = ledger.provenOff().map(p -> proven(p, ledger, self, locks)).orElse(null);
    boolean known = proof == null || proven != null && proven.includes(proof);
    Proven first = known ? proven : proof;
    List<Entry> mine =
        entries(ledger.evidence()).stream().filter(entry -> !knownLoss(entry)).toList();
    return new LedgerFile(node, union(open, mine), first, history);
  }

  /** This file with one more entry that no ledger holds. */
  public LedgerFile with(Evidence.Kind kind, long wallMs, String by, String detail) {
    Entry entry = new Entry(kind.label(), wallMs, sinceFirstEntry(wallMs), by, detail);
    return new LedgerFile(node, union(open, List.of(entry)), proven, history);
  }

  /**
   * This file with a proof that no ledger holds, unless it has one for these locks. Without locks
   * an older proof may be of an earlier loss, so it is replaced.
   */
  public LedgerFile proven(Proof proof, long wallMs, String by, Set<String> locks) {
    Proven fresh =
        new Proven(proof.label(), scope(proof.label()), wallMs, sinceFirstEntry(wallMs), by, locks);
    boolean known = proven != null && !locks.isEmpty() && proven.includes(fresh);
    return known ? this : new LedgerFile(node, open, fresh, history);
  }

  private long sinceFirstEntry(long wallMs) {
    return open.isEmpty() ? 0 : Math.max(0, wallMs - open.getFirst().wallMs());
  }

  private static Proven proven(
      Phase.ProvenOff proof, Ledger ledger, NodeName by, Set<String> locks) {
    return new Proven(
        proof.proof().label(),
        proof.scope(),
        proof.at().wallMs(),
        sinceLoss(ledger.evidence(), proof.at()),
        by.value(),
        locks);
  }

  /** A restarted daemon detects an old loss again. */
  private boolean knownLoss(Entry entry) {
    return entry.kind().equals(Evidence.Kind.MEMBERSHIP_LOST.label())
        && open.stream()
            .anyMatch(other -> other.kind().equals(entry.kind()) && other.by().equals(entry.by()));
  }

  /**
   * Returns this file after the node's return: the open entries become history. It is unchanged if
   * nothing is open, since several nodes observe the return.
   *
   * @param last the observer's evidence about that loss; may be empty
   */
  public LedgerFile closed(List<Evidence> last) {
    if (open.isEmpty()) {
      return this;
    }
    List<List<Entry>> longer = new ArrayList<>(history);
    longer.add(union(open, entries(last)));
    return new LedgerFile(
        node,
        List.of(),
        null,
        longer.subList(Math.max(0, longer.size() - Ledger.HISTORY_MAX), longer.size()));
  }

  private static List<Entry> entries(List<Evidence> evidence) {
    return evidence.stream()
        .map(e ->
            new Entry(
                e.kind().label(),
                e.at().wallMs(),
                sinceLoss(evidence, e.at()),
                e.by().value(),
                e.detail()))
        .toList();
  }

  private static long sinceLoss(List<Evidence> evidence, Timestamp at) {
    return evidence.isEmpty() ? 0 : at.since(evidence.getFirst().at());
  }

  private static List<Entry> union(List<Entry> there, List<Entry> here) {
    List<Entry> all =
        Stream.concat(there.stream(), here.stream())
            .distinct()
            .sorted(Comparator.comparingLong(Entry::wallMs))
            .toList();
    return all.subList(Math.max(0, all.size() - Ledger.EVIDENCE_MAX), all.size());
  }

  /**
   * @throws org.quorate.model.InvalidInput when the text is not such a file
   */
  public static LedgerFile parse(NodeName node, String text) {
    ObjectNode json = Json.parse(text, path(node));
    List<List<Entry>> history = new ArrayList<>();
    json.path("history").forEach(loss -> history.add(entries(loss)));
    JsonNode proven = json.path("proven");
    return new LedgerFile(
        node,
        entries(json.path("evidence")),
        proven.isObject()
            ? new Proven(
                Json.text(proven, "proof"),
                scope(proven),
                Json.number(proven, "at_ms", 0),
                Json.number(proven, "since_loss_ms", 0),
                Json.text(proven, "by"),
                texts(proven.path("locks")))
            : null,
        history);
  }

  /** 0.3.0 lists no guests for a storage; it has checked all that HA had on the node. */
  private static ProofScope scope(JsonNode proven) {
    return proven.path("guests").isArray()
        ? new ProofScope.FencedDisks(
            texts(proven.path("guests")).stream().map(ServiceId::parse).collect(Collectors.toSet()))
        : scope(Json.text(proven, "proof"));
  }

  private static ProofScope scope(String label) {
    return label.equals(Proof.FENCE_AGENT.label()) || label.equals(Proof.OPERATOR.label())
        ? ProofScope.HOST
        : ProofScope.LEASE;
  }

  private static Set<String> texts(JsonNode json) {
    Set<String> texts = new TreeSet<>();
    json.forEach(text -> texts.add(text.asString("")));
    return texts;
  }

  private static List<Entry> entries(JsonNode json) {
    List<Entry> entries = new ArrayList<>();
    json.forEach(entry ->
        entries.add(
            new Entry(
                Json.text(entry, "kind"),
                Json.number(entry, "at_ms", 0),
                Json.number(entry, "since_loss_ms", 0),
                Json.text(entry, "by"),
                entry.path("detail").asString(""))));
    return entries;
  }

  public String text() {
    ObjectNode json = Json.object();
    json.put("node", node.value());
    put(json.putArray("evidence"), open);
    if (proven != null) {
      ObjectNode proof = json.putObject("proven");
      proof
          .put("proof", proven.proof())
          .put("at_ms", proven.wallMs())
          .put("since_loss_ms", proven.sinceLossMs())
          .put("by", proven.by());
      proven.locks().forEach(proof.putArray("locks")::add);
      if (proven.scope() instanceof ProofScope.FencedDisks(Set<ServiceId> guests)) {
        guests.stream().sorted().map(ServiceId::toString).forEach(proof.putArray("guests")::add);
      }
    }
    ArrayNode losses = json.putArray("history");
    history.forEach(loss -> put(losses.addArray(), loss));
    return json.toString();
  }

  private static void put(ArrayNode array, List<Entry> entries) {
    entries.forEach(entry ->
        array
            .addObject()
            .put("kind", entry.kind())
            .put("at_ms", entry.wallMs())
            .put("since_loss_ms", entry.sinceLossMs())
            .put("by", entry.by())
            .put("detail", entry.detail()));
  }
}
