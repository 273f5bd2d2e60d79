package org.quorate.ha.order;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The start order on one node: which of its services it publishes as ready, and which of its starts
 * wait.
 *
 * <p>A node's report is stored in a file that outlives the node. After a power failure it still
 * lists services as ready that have yet to be started, and a node without access to the files
 * cannot retract it. A report therefore counts only if the node has been heard from since it last
 * joined, or since this node began to listen, and only for {@value #WORD_MAX_MS} ms after it was
 * last heard. A healthy node is heard every few seconds.
 */
public final class StartOrder {
  /** Three heartbeats, the age at which all readers consider a status stale. */
  public static final long WORD_MAX_MS = 30_000;

  private StartOrder() {}

  /**
   * The state between rounds.
   *
   * @param voices the other members
   */
  public record Memory(
      ReadyWatch.Memory watch, StartOrderGate.Memory gate, Map<NodeName, Voice> voices) {
    public Memory {
      voices = Map.copyOf(voices);
    }

    public static Memory initial() {
      return new Memory(ReadyWatch.Memory.initial(), StartOrderGate.Memory.initial(), Map.of());
    }
  }

  /**
   * The state of another member.
   *
   * @param saidSeconds the timestamp of its report, by its own clock
   * @param sinceMs when that timestamp was first seen, on this node's clock
   * @param heard it has reported since it was first seen, and since its last long silence
   */
  public record Voice(long saidSeconds, long sinceMs, boolean heard) {
    boolean counts(long nowMs) {
      return heard && nowMs - sinceMs <= WORD_MAX_MS;
    }
  }

  /**
   * Another member's report about its services.
   *
   * @param saidSeconds the report's timestamp, by its own clock; only whether it changes matters
   */
  public record Word(long saidSeconds, Set<ServiceId> ready) {
    public Word {
      ready = Set.copyOf(ready);
    }
  }

  /**
   * The input of one round.
   *
   * @param nowMs monotonic clock of this node
   * @param quorate whether this node may start anything
   * @param status null = unreadable
   * @param services the configured services of the whole cluster
   * @param running services that run on this node
   * @param answers the probes that succeeded since the last round
   * @param words the other members' readable reports
   * @param left nodes that were not members at some time since the last round
   */
  public record Reading(
      long nowMs,
      boolean quorate,
      NodeName self,
      List<OrderRule> rules,
      @Nullable ManagerStatus status,
      Map<ServiceId, ServiceConfig> services,
      Set<ServiceId> running,
      Set<ReadyWatch.Look> answers,
      Map<NodeName, Word> words,
      Set<NodeName> left) {}

  /**
   * The result of a round.
   *
   * @param ready the services to publish as ready
   * @param toLook the probes to run now
   * @param waiting which starts wait, and by which rules
   */
  public record Decision(
      Memory memory,
      Set<ServiceId> ready,
      Set<ReadyWatch.Look> toLook,
      Map<ServiceId, List<StartWait>> waiting,
      List<HaEvent> events) {}

  /** Re-evaluates the start order; call in each round. */
  public static Decision decide(Memory memory, Reading now) {
    ReadyWatch.Decision here =
        ReadyWatch.decide(memory.watch(), now.rules(), now.running(), now.answers(), now.nowMs());
    Map<NodeName, Voice> voices = listen(memory.voices(), now);
    Set<ServiceId> everywhere = new HashSet<>(here.ready());
    voices.forEach((node, voice) -> {
      Word word = now.words().get(node);
      if (voice.counts(now.nowMs()) && word != null) {
        word.ready().stream().filter(sid -> mayBeOn(node, sid, now)).forEach(everywhere::add);
      }
    });
    StartOrderGate.Decision gate =
        StartOrderGate.decide(
            memory.gate(),
            new StartOrderGate.Situation(
                now.nowMs(), now.quorate(), now.rules(), now.services(), wanted(now), everywhere));
    return new Decision(
        new Memory(here.memory(), gate.memory(), voices),
        here.ready(),
        here.toLook(),
        gate.waiting(),
        gate.events());
  }

  /** The report of a member that stalled can arrive after its services have failed over. */
  private static boolean mayBeOn(NodeName node, ServiceId sid, Reading now) {
    ManagerStatus status = now.status();
    ServiceRecord service = status == null ? null : status.services().get(sid);
    return service == null || service.node().equals(node) || node.equals(service.target());
  }

  private static Map<NodeName, Voice> listen(Map<NodeName, Voice> before, Reading now) {
    Map<NodeName, Voice> voices = new HashMap<>();
    now.words()
        .forEach((node, word) -> {
          Voice known = now.left().contains(node) ? null : before.get(node);
          long nowMs = now.nowMs();
          if (known != null && known.saidSeconds() == word.saidSeconds()) {
            voices.put(node, known);
          } else {
            // If either node has stalled, the report that ends the silence may be as old as it.
            boolean heard = known != null && nowMs - known.sinceMs() <= WORD_MAX_MS;
            voices.put(node, new Voice(word.saidSeconds(), nowMs, heard));
          }
        });
    return voices;
  }

  /** The services that this node is to start. */
  private static Set<ServiceId> wanted(Reading now) {
    Set<ServiceId> wanted = new TreeSet<>();
    if (now.status() != null) {
      for (Map.Entry<ServiceId, ServiceRecord> service : now.status().servicesOn(now.self())) {
        if (service.getValue().state() == ServiceState.STARTED
            && !now.running().contains(service.getKey())) {
          wanted.add(service.getKey());
        }
      }
    }
    return wanted;
  }
}
