package org.quorate.lab.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.lab.process.Command;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

class KernelModulesTest {
  private static void module(Path tree, String name, String depends) throws IOException {
    Path directory = Files.createDirectories(tree.resolve("lib/modules/drivers"));
    String text = "ELF\0license=GPL\0depends=" + depends + "\0name=x\0";
    Files.writeString(directory.resolve(name + ".ko"), text, StandardCharsets.ISO_8859_1);
  }

  @Test
  void aModuleComesAfterThoseItDependsOn(@TempDir Path tree) throws IOException {
    module(tree, "virtio", "");
    module(tree, "virtio_ring", "virtio");
    module(tree, "t10-pi", "");
    module(tree, "virtio_blk", "virtio_ring,virtio,t10_pi");
    assertThat(KernelModules.inLoadOrder(tree, List.of("virtio_blk", "built_in")).keySet())
        .containsExactly("virtio", "virtio_ring", "t10_pi", "virtio_blk");
  }

  @Test
  void compressedModulesAreDecompressed(@TempDir Path tree) throws IOException {
    module(tree, "virtio", "");
    module(tree, "virtio_blk", "virtio");
    Path module = tree.resolve("lib/modules/drivers/virtio_blk.ko");
    byte[] plain = Files.readAllBytes(module);
    Command.of("xz", module.toString()).check();
    assertThat(KernelModules.inLoadOrder(tree, List.of("virtio_blk")))
        .containsOnlyKeys("virtio", "virtio_blk")
        .containsEntry("virtio_blk", plain);
  }

  @Property
  void anyFileIsReadWithoutFailure(@ForAll byte[] module) {
    assertThat(KernelModules.dependencies(module)).isNotNull();
  }
}
