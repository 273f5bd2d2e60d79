package org.quorate.testing.property;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.Seeds;

/** Properties as Jupiter runs them. */
class PropertyTest {
  @Nested
  class ATrueProperty {
    @TempDir Path directory;
    private int setUps;
    private int calls;

    @BeforeEach
    void setUp() {
      setUps++;
    }

    @Property(tries = 50)
    void runsAllTriesWithinOneLifecycle(@ForAll boolean flag) {
      assertThat(directory).isDirectory();
      calls++;
    }

    @AfterEach
    void bothEdgeCasesAndAllTriesRan() {
      assertThat(setUps).isEqualTo(1);
      assertThat(calls).isEqualTo(2 + 50);
    }
  }

  @Nested
  class AFalseProperty {
    private final List<Throwable> failures = new ArrayList<>();

    @RegisterExtension
    final TestExecutionExceptionHandler recorder = (context, failure) -> failures.add(failure);

    @Property
    void fails(@ForAll int number, @ForAll String text) {
      assertThat(text).isNotEqualTo("\0");
    }

    @AfterEach
    void theFailureHasTheInputsAndTheReplayCommand() {
      assertThat(failures).hasSize(1);
      assertThat(failures.getFirst())
          .isInstanceOf(AssertionError.class)
          .hasCauseInstanceOf(AssertionError.class)
          .hasMessageContaining("  number = -1\n  text = \"\\u0000\"\n")
          .hasMessageContaining(
              "mvn -pl tools/testing -am test"
                  + " '-Dtest=org.quorate.testing.property.PropertyTest$AFalseProperty#fails'"
                  + " -Dsurefire.failIfNoSpecifiedTests=false -Dquorate.seed="
                  + Seeds.ofRun());
    }
  }
}
