package org.quorate.cli.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes.Name;
import java.util.jar.JarFile;
import org.bouncycastle.openssl.PEMParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsignedJarsTest {
  @TempDir Path directory;

  @Test
  void aSignedFileLosesItsSignatureAndNothingElse() throws Exception {
    URL from = PEMParser.class.getProtectionDomain().getCodeSource().getLocation();
    Path jar = Files.copy(Path.of(from.toURI()), directory.resolve("signed.jar"));
    UnsignedJars.main(new String[] {jar.toString()});
    try (JarFile signed = new JarFile(Path.of(from.toURI()).toFile());
        JarFile unsigned = new JarFile(jar.toFile())) {
      assertThat(signed.size() - unsigned.size()).isEqualTo(2);
      String name = PEMParser.class.getName().replace('.', '/') + ".class";
      assertThat(unsigned.getInputStream(unsigned.getEntry(name)).readAllBytes())
          .isEqualTo(signed.getInputStream(signed.getEntry(name)).readAllBytes());
      assertThat(unsigned.getManifest().getEntries()).isEmpty();
      assertThat(unsigned.getManifest().getMainAttributes().get(Name.MANIFEST_VERSION))
          .isEqualTo("1.0");
    }
    byte[] once = Files.readAllBytes(jar);
    UnsignedJars.main(new String[] {jar.toString()});
    assertThat(Files.readAllBytes(jar)).isEqualTo(once);
  }
}
