package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The raw and qcow2 files of a directory storage. */
class DirectoryPool implements Pool {
  /** File times are coarse: a file that changed this recently may change again unnoticed. */
  private static final Duration TIME_GRANULARITY = Duration.ofMillis(20);

  private record Cached(Map<String, Object> version, Content content) {}

  private final Path directory;
  private final Optional<FaultyFileSystem> fileSystem;
  private final Map<Path, Cached> cache = new HashMap<>();

  DirectoryPool(Path directory, Optional<FaultyFileSystem> fileSystem) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.fileSystem = fileSystem;
  }

  @Override
  public String definition() {
    return "dir: %s\n\tpath " + directory + "\n";
  }

  Path directory() {
    return directory;
  }

  @Override
  public String location(String name) {
    return file(name).toString();
  }

  /** The volume that an entry of a guest's directory belongs to. */
  String name(Path entry) {
    return entry.getParent().getFileName() + "/" + entry.getFileName();
  }

  Path file(String name) {
    return directory.resolve("images").resolve(name);
  }

  @Override
  public Map<String, Content> read() throws IOException {
    Map<String, Content> volumes = new TreeMap<>();
    for (Path guest : Host.list(directory.resolve("images"))) {
      for (Path file : Files.isDirectory(guest) ? Host.list(guest) : List.<Path>of()) {
        try {
          String name = name(file);
          volumes.put(name, Pool.isDisk(name) ? content(file(name)) : Content.UNREADABLE);
        } catch (NoSuchFileException removedMeanwhile) {
          cache.remove(file);
        }
      }
    }
    return volumes;
  }

  private Content content(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      return Content.of(ContainerData.ofDirectory(file));
    }
    Map<String, Object> version = Files.readAttributes(file, "unix:ino,size,ctime");
    Cached cached = cache.get(file);
    if (cached != null && cached.version().equals(version)) {
      return cached.content();
    }
    Instant changed = ((FileTime) version.get("ctime")).toInstant();
    boolean settled = changed.plus(TIME_GRANULARITY).isBefore(Instant.now());
    List<Path> chain = new ArrayList<>();
    Content content;
    try {
      content = Content.of(disk(file, chain));
    } catch (IOException | RuntimeException damaged) {
      return Content.UNREADABLE;
    }
    if (settled && chain.size() == 1) {
      cache.put(file, new Cached(version, content));
    }
    return content;
  }

  private byte[] disk(Path file, List<Path> chain) throws IOException {
    chain.add(file);
    byte[] bytes = fileSystem.isPresent() ? Host.readDirect(file) : Files.readAllBytes(file);
    if (!file.toString().endsWith(".qcow2")) {
      return ContainerData.isImage(bytes) ? ContainerData.ofImage(bytes) : bytes;
    }
    Qcow2Image image = new Qcow2Image(bytes);
    Optional<Path> backing = image.backingFile().map(file::resolveSibling);
    return image.over(backing.isPresent() ? disk(backing.get(), chain) : new byte[0]);
  }

  @Override
  public void write(String name, Content.Write write) throws IOException {
    if (name.endsWith(".qcow2")) {
      Host.run("qemu-io", "-f", "qcow2", "-c", write, file(name));
    } else if (Files.isDirectory(file(name))) {
      ContainerData.writeDirectory(file(name), write);
    } else if (ContainerData.isImage(Files.readAllBytes(file(name)))) {
      ContainerData.writeImage(file(name), write);
    } else {
      Host.write(file(name), write);
    }
  }

  @Override
  public void remove(String name) throws IOException {
    Host.deleteTree(file(name));
  }

  @Override
  public boolean fill(int freeKib) throws IOException {
    if (fileSystem.isPresent()) {
      fileSystem.get().fill(freeKib);
    }
    return fileSystem.isPresent();
  }

  @Override
  public boolean failWrites(int afterKib) throws IOException {
    if (fileSystem.isPresent()) {
      fileSystem.get().failWrites(afterKib);
    }
    return fileSystem.isPresent();
  }

  @Override
  public void heal() throws IOException {
    fileSystem.orElseThrow().heal();
  }

  @Override
  public void close() throws IOException {}
}
