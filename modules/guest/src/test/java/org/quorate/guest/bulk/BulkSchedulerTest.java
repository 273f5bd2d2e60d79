package org.quorate.guest.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.BulkScheduler.Input.Ended;
import org.quorate.guest.bulk.BulkScheduler.Input.Look;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** Tests the order in which a node's guests are started or shut down in bulk. */
class BulkSchedulerTest {
  private BulkScheduler turns = new BulkScheduler(List.of(), 0);
  private OptionalLong lookAtMs = OptionalLong.empty();

  private static SortedMap<VmId, Startup> guests(String... texts) {
    SortedMap<VmId, Startup> guests = new TreeMap<>();
    for (int i = 0; i < texts.length; i++) {
      guests.put(new VmId(100 + i), Startup.parse(texts[i]));
    }
    return guests;
  }

  private List<Integer> step(BulkScheduler.Input input, long nowMs) {
    BulkScheduler.Step step = turns.step(input, nowMs);
    turns = step.next();
    lookAtMs = step.lookAtMs();
    return step.begin().stream().map(VmId::value).toList();
  }

  private List<Integer> ended(int vmid, long nowMs) {
    return step(new Ended(new VmId(vmid), true), nowMs);
  }

  @Test
  void afterAPowerLossTheOrderAndItsPausesHold() {
    turns = BulkScheduler.toStart(guests("", "order=2", "order=1,up=30", "order=2"), 4);
    assertThat(step(new Look(), 0)).containsExactly(102);
    assertThat(ended(102, 1_000)).isEmpty();
    assertThat(lookAtMs).hasValue(31_000);
    assertThat(step(new Look(), 30_999)).isEmpty();
    assertThat(step(new Look(), 31_000)).containsExactly(101, 103);
    assertThat(ended(103, 32_000)).isEmpty();
    assertThat(ended(101, 33_000)).containsExactly(100);
    assertThat(turns.isOver()).isFalse();
    assertThat(ended(100, 34_000)).isEmpty();
    assertThat(turns.isOver()).isTrue();
  }

  @Test
  void shuttingDownGoesTheOtherWayAndThoseOfOneOrderGoTogether() {
    turns = BulkScheduler.toShutDown(guests("", "order=2", "order=1,up=30", "order=2"), 4);
    assertThat(step(new Look(), 0)).containsExactly(100);
    assertThat(ended(100, 5)).containsExactly(103, 101);
    assertThat(ended(101, 6)).isEmpty();
    assertThat(ended(103, 7)).containsExactly(102);
  }

  @Test
  void noMoreGuestsThanWorkersAreUnderWay() {
    turns = BulkScheduler.toShutDown(guests("", "", ""), 2);
    assertThat(step(new Look(), 0)).containsExactly(102, 101);
    assertThat(ended(102, 1)).containsExactly(100);
  }

  /** The table of {@link BulkScheduler}. */
  @ParameterizedTest
  @CsvSource({
    // before, after it is: in progress, failed, done and within its delay, done and past its delay
    "order=1,       order=1, true,  true, true,  true",
    "'order=1,up=9', order=1, false, true, false, true",
    "order=1,       order=2, false, true, true,  true",
    "'order=1,up=9', order=2, false, true, false, true",
  })
  void whoIsBehindAGuestWaitsForIt(
      String before,
      String behind,
      boolean underWay,
      boolean failed,
      boolean inPause,
      boolean over) {
    BulkScheduler start = BulkScheduler.toStart(guests(before, behind), 2);
    BulkScheduler.Step first = start.step(new Look(), 0);
    VmId waits = new VmId(101);
    assertThat(first.begin().contains(waits)).isEqualTo(underWay);
    if (!underWay) {
      BulkScheduler begun = first.next();
      VmId goes = new VmId(100);
      assertThat(begun.step(new Ended(goes, false), 1).begin().contains(waits)).isEqualTo(failed);
      BulkScheduler.Step done = begun.step(new Ended(goes, true), 1);
      assertThat(done.begin().contains(waits)).isEqualTo(inPause);
      boolean later = inPause || done.next().step(new Look(), 9_001).begin().contains(waits);
      assertThat(later).isEqualTo(over);
    }
  }

  Generator<SortedMap<VmId, Startup>> anyGuests() {
    Generator<String> order = Generators.of("", "order=1", "order=2", "order=7");
    Generator<String> up = Generators.of("", "up=1", "up=60");
    return order
        .flatMap(a -> up.map(b -> a.isEmpty() || b.isEmpty() ? a + b : a + "," + b))
        .list(0, 8)
        .map(texts -> guests(texts.toArray(String[]::new)));
  }

  /** Every guest gets exactly one turn, whatever the order values and failures. */
  @Property(tries = 300)
  void everyGuestHasOneTurn(
      @ForAll("anyGuests") SortedMap<VmId, Startup> guests,
      @ForAll boolean start,
      @ForAll("workers") int workers,
      @ForAll java.util.Random random) {
    turns =
        start ? BulkScheduler.toStart(guests, workers) : BulkScheduler.toShutDown(guests, workers);
    List<Integer> begun = new ArrayList<>(step(new Look(), 0));
    List<Integer> underWay = new ArrayList<>(begun);
    long nowMs = 0;
    while (!turns.isOver()) {
      assertThat(underWay).hasSizeLessThanOrEqualTo(workers);
      List<Integer> next;
      if (underWay.isEmpty()) {
        assertThat(lookAtMs).as("somebody has to be waited for").isPresent();
        nowMs = lookAtMs.getAsLong();
        next = step(new Look(), nowMs);
      } else {
        int ends = underWay.remove(random.nextInt(underWay.size()));
        next = step(new Ended(new VmId(ends), random.nextBoolean()), ++nowMs);
      }
      begun.addAll(next);
      underWay.addAll(next);
    }
    assertThat(begun)
        .containsExactlyInAnyOrderElementsOf(guests.keySet().stream().map(VmId::value).toList());
  }

  Generator<Integer> workers() {
    return Generators.integers(1, 5);
  }

  @Test
  void theOptionIsReadInBothItsForms() {
    assertThat(Startup.parse("3,up=5").order()).hasValue(3);
    assertThat(Startup.parse("order=3,down=60").downSeconds()).hasValue(60);
    assertThat(Startup.parse("up=5").order()).isEmpty();
    assertThatThrownBy(() -> Startup.parse("order=first"))
        .isInstanceOf(InvalidInput.class)
        .hasMessage("startup: 'order=first' is not a non-negative integer");
    assertThatThrownBy(() -> Startup.parse("order=1,wait=5"))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("unknown property 'wait'");
  }
}
