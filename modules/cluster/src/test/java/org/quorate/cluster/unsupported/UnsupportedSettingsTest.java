package org.quorate.cluster.unsupported;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

class UnsupportedSettingsTest {
  @Property
  void noOtherTextHidesARule(@ForAll String before, @ForAll String after) {
    assertThat(UnsupportedSettings.hasEntries(before + "\n[RULES]\nIN DROP\n" + after, "rules"))
        .isTrue();
  }

  @Test
  void aHeaderIsAnEntryOnlyIfItHasAName() {
    String file = "[RULES]\n# none\n\n[IPSET admins]\n";
    assertThat(UnsupportedSettings.hasEntries(file, "rules")).isFalse();
    assertThat(UnsupportedSettings.hasEntries(file, "ipset")).isTrue();
  }
}
