package org.quorate.lab;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/**
 * The disks of a newly formed cluster. The first lab with a given product creates them; each lab of
 * the same size, in this process or another, boots copies, which takes a third of the time.
 */
final class FormedCluster {
  private final LabPaths paths;
  private final LabPlan plan;
  private final Progress progress;

  FormedCluster(LabPaths paths, LabPlan plan, Progress progress) {
    this.paths = paths;
    this.plan = plan;
    this.progress = progress;
  }

  /** Brings up a lab as if it had just been made. */
  void up() throws IOException {
    Path directory = paths.state().resolveSibling("formed-" + plan.size());
    LabPaths kept = new LabPaths(paths.home(), directory.resolve(origin()));
    Removal old = new Removal(paths);
    Path lock = paths.state().resolveSibling("formed-" + plan.size() + ".lock");
    Files.createDirectories(lock.getParent());
    try (FileChannel channel = FileChannel.open(lock, CREATE, WRITE);
        FileLock alone = channel.lock()) {
      if (Files.exists(kept.planFile())) {
        end(old);
        old.wipe();
        copy(kept, paths);
      } else {
        var unused = Command.of("rm", "-rf", directory.toString()).check();
        new BringUp(paths, progress).up(Optional.of(plan.size()), true);
        end(old);
        copy(paths, kept);
      }
    }
    new BringUp(paths, progress).up(Optional.of(plan.size()), false);
    new FenceDevices(plan, paths).awaitVerified();
  }

  /** Stops the lab like a power cut. */
  private static void end(Removal lab) throws IOException {
    var unused = lab.down();
  }

  /**
   * Another product's disks would hide what this one does at its first start, and older ones lack
   * the users of packages that were installed since.
   */
  private String origin() throws IOException {
    Path built = paths.product().resolve("classpath");
    return "by-%d-with-%d"
        .formatted(
            Files.getLastModifiedTime(built).toMillis(),
            Files.getLastModifiedTime(Path.of("/etc/passwd")).toMillis());
  }

  private void copy(LabPaths from, LabPaths to) throws IOException {
    for (LabNode node : plan.nodes()) {
      Files.createDirectories(to.node(node));
      copy(from.disk(node), to.disk(node));
      Path formed = from.node(node).resolve("formed");
      if (Files.exists(formed)) {
        copy(formed, to.node(node).resolve("formed"));
      }
    }
    copy(from.shared(), to.shared());
    copy(from.passwordFile(), to.passwordFile());
    copy(from.bmcPasswordFile(), to.bmcPasswordFile());
    copy(from.planFile(), to.planFile());
  }

  private static void copy(Path from, Path to) {
    var unused = Command.of("cp", "-a", from.toString(), to.toString()).check();
  }
}
