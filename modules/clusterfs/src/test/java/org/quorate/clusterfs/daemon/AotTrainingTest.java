package org.quorate.clusterfs.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AotTrainingTest {
  @Test
  void threeNodesInOneProcessAcknowledgeEveryChange(@TempDir Path directory) throws Exception {
    assertThat(AotTraining.run(directory, 3)).isEqualTo(8 * 3 * (5 + 4));
  }
}
