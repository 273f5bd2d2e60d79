package org.quorate.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateAuthorityRenewerTest {
  @ParameterizedTest
  @CsvSource({"account remote-far@pve!incoming, true", "addresses 198.51.100.7, false"})
  void anExposedCaIsKeptOnlyForARemoteThatCallsThisCluster(
      String option, boolean kept, @TempDir Path etcPve) throws IOException {
    Files.writeString(etcPve.resolve("remotes.cfg"), "remote: far\n\t" + option + "\n");

    assertThat(CertificateAuthorityRenewer.isVerifiedByRemote(etcPve)).isEqualTo(kept);
  }
}
