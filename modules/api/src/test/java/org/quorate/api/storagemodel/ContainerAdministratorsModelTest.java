package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/** As {@link AdministratorsModelTest}, where most guests are containers. Needs root. */
@Tag(Suite.CONTAINERS)
@ExtendWith(Instrumented.class)
class ContainerAdministratorsModelTest {
  @Test
  void noSequenceBreaksAnInvariant() throws Exception {
    ModelRun run = new ModelRun(Settings.of(false, 4, 15).withContainers().withAdministrators());

    assertThat(run.failures()).isEmpty();
    assertThat(run.statistics().of("CREATE/container", "done")).isPositive();
  }
}
