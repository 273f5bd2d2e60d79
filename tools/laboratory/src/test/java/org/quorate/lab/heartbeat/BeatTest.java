package org.quorate.lab.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

class BeatTest {
  @Test
  void aDatagramOfTheGuest() {
    assertThat(Beat.parse("heartbeat 0badcafe 17 4\n"))
        .contains(new Beat("heartbeat", "0badcafe", 17, 4));
  }

  @Property
  void anyDatagramIsReadWithoutFailure(@ForAll String text) {
    assertThat(Beat.parse(text)).isEmpty();
  }

  @Test
  void theLongestSilenceIsKept() {
    Beat beat = new Beat("heartbeat", "0badcafe", 0, 0);
    Beat wrote = new Beat("heartbeat", "0badcafe", 2, 7);
    BootBeats beats =
        BootBeats.first(beat, 1000).next(beat, 1010).next(wrote, 1510).next(wrote, 1520);
    assertThat(beats).isEqualTo(new BootBeats("heartbeat", "0badcafe", 1000, 1520, 4, 500, 1510));
  }
}
