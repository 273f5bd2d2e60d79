package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.ProcessId;

/** The files of a lab node by their paths on that node. Each character stands for a byte. */
final class NodeFiles {
  private final Path root;

  NodeFiles(LabPaths paths, LabNode node) {
    root = Path.of("/proc/" + ProcessId.read(paths.pid1(node)).orElseThrow().pid() + "/root");
  }

  boolean exists(String file) {
    return Files.exists(resolve(file));
  }

  String read(String file) {
    try {
      return Files.readString(resolve(file), ISO_8859_1);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  byte[] bytes(String file) {
    return read(file).getBytes(ISO_8859_1);
  }

  void write(String file, String content) {
    try {
      Files.createDirectories(resolve(file).getParent());
      Files.writeString(resolve(file), content, ISO_8859_1);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  void append(String file, String content) {
    write(file, (exists(file) ? read(file) : "") + content);
  }

  /** Replaces the first bytes of a file and keeps its size. */
  void overwrite(String file, String content) {
    try {
      Files.writeString(resolve(file), content, ISO_8859_1, StandardOpenOption.WRITE);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The regular files below a directory; none if it does not exist. */
  List<String> below(String directory, FileVisitOption... options) {
    if (!exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(resolve(directory), options)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> "/" + root.relativize(file))
          .sorted()
          .toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The content of each regular file that a running guest's QEMU has open, by the file's name. */
  Map<String, String> openedByGuest(int vmid) {
    String process = "/proc/" + read("/run/qemu-server/" + vmid + ".pid").strip();
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> descriptors = Files.list(resolve(process + "/fd"))) {
      for (Path descriptor : descriptors.filter(Files::isRegularFile).toList()) {
        contents.put(
            Files.readSymbolicLink(descriptor).toString(),
            Files.readString(descriptor, ISO_8859_1));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return contents;
  }

  private Path resolve(String file) {
    return root.resolve(file.substring(1));
  }
}
