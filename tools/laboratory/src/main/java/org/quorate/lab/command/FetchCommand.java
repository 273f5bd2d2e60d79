package org.quorate.lab.command;

import java.nio.file.Files;
import org.quorate.lab.heartbeat.GuestImages;
import picocli.CommandLine.Command;

@Command(
    name = "fetch",
    description =
        "Download the kernel that the lab's guests boot, so that 'up' needs no network access.",
    footerHeading = "%nExample:%n",
    footer = "  ./lab fetch")
final class FetchCommand extends LabCommand {
  @Override
  public Integer call() throws Exception {
    Files.createDirectories(paths.cache());
    Files.createDirectories(paths.shared());
    progress().step("heartbeat guest: kernel and initramfs", new GuestImages(paths)::install);
    return 0;
  }
}
