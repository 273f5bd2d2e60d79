package org.quorate.guest.lxc.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.quorate.model.Quoted;
import org.quorate.model.process.Program;

/** The hidden copy of an image or a directory, beside the original. */
record ViewCopy(Path original) {
  private Path path() {
    return original.resolveSibling("." + original.getFileName() + ".sync");
  }

  Path make(Duration limit) throws IOException, InterruptedException {
    run(
        List.of(
            "cp",
            "--archive",
            "--reflink=auto",
            "--no-target-directory",
            "--",
            original.toString(),
            path().toString()),
        limit);
    return path();
  }

  /** The space that it takes without reflinks. */
  long bytes(Duration limit) throws IOException, InterruptedException {
    // du(1) also fails for a file that the container removes meanwhile, but prints the sum.
    Program.Result result =
        Program.of(List.of("du", "-s", "-B1", "--", original.toString()))
            .endWithDaemon()
            .run(limit);
    try {
      return Long.parseLong(result.output().split("\\s", 2)[0]);
    } catch (NumberFormatException none) {
      throw new IOException("du failed: " + Quoted.of(result.errors()), none);
    }
  }

  void remove() throws IOException, InterruptedException {
    run(List.of("rm", "-rf", "--one-file-system", "--", path().toString()), Program.NO_LIMIT);
  }

  private static void run(List<String> argv, Duration limit)
      throws IOException, InterruptedException {
    Program.Result result = Program.of(argv).endWithDaemon().run(limit);
    if (result.exitCode() != 0) {
      throw new IOException(argv.getFirst() + " failed: " + Quoted.of(result.errors()));
    }
  }
}
