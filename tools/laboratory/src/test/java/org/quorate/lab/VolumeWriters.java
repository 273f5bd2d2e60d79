package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.quorate.lab.demo.HeartbeatContainer;

/**
 * Observes the loop devices of the heartbeat container's image; each node has its own. Only a held
 * container's device may be attached beside another, and it must not write from then on.
 */
final class VolumeWriters implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(10);

  /** The field "write sectors" in the kernel's Documentation/block/stat.rst. */
  private static final int WRITTEN_FIELD = 6;

  private final TestLab lab;
  private final String image;
  private final Thread observer;

  /** Added by the observer, and never removed. */
  private final Set<String> violations = ConcurrentHashMap.newKeySet();

  /** Set once the observer has seen a write, which shows that it works. */
  private volatile boolean sawWrite;

  VolumeWriters(TestLab lab, HeartbeatContainer container) {
    this.lab = lab;
    this.image = "/mnt/shared/" + lab.paths.shared().relativize(container.image());
    this.observer = Thread.ofPlatform().daemon().start(this::observe);
  }

  /** How many devices are attached now, held or not. */
  int attached() {
    return devices().size();
  }

  void assertOneWriter() {
    assertThat(violations).as("writers of %s", image).isEmpty();
    assertThat(observer.isAlive() && sawWrite).as("the observer sees writes to %s", image).isTrue();
  }

  private void observe() {
    try {
      NavigableMap<Long, Long> before = devices();
      while (true) {
        Thread.sleep(PERIOD);
        NavigableMap<Long, Long> now = devices();
        // Again, so that a device which is detached while the next is attached is not counted.
        if (now.size() > 1 && 1 + holders() < attached()) {
          violations.add("two loop devices were attached, and neither was held");
        }
        for (Map.Entry<Long, Long> device : before.entrySet()) {
          boolean wrote = now.getOrDefault(device.getKey(), 0L) > device.getValue();
          if (wrote && device.getKey() < before.lastKey()) {
            violations.add("a loop device wrote after its successor was attached");
          } else if (wrote) {
            sawWrite = true;
          }
        }
        before = now;
      }
    } catch (InterruptedException closed) {
      // The test has ended.
    }
  }

  private long holders() {
    return lab.plan.nodes().stream()
        .filter(node -> lab.holds.on(node).contains(HeartbeatContainer.SERVICE))
        .count();
  }

  /**
   * The sectors that each device has written, by its sequence number, which rises with each
   * attachment.
   */
  private NavigableMap<Long, Long> devices() {
    NavigableMap<Long, Long> written = new TreeMap<>();
    try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
      devices.forEach(device -> add(device, written));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return written;
  }

  /** A device that a power cut has limited to one sector can no longer write. */
  private void add(Path device, Map<Long, Long> written) {
    try {
      // Other tests have images of the same name. A dead node's path has lost its mount point.
      String file = Files.readString(device.resolve("loop/backing_file")).strip();
      if (!file.isEmpty() && image.endsWith(file)) {
        long sequence = number(device, "diskseq", 0);
        long sectors = number(device, "stat", WRITTEN_FIELD);
        if (number(device, "size", 0) > 1) {
          written.put(sequence, sectors);
        }
      }
    } catch (IOException notAttached) {
      // It does not count.
    }
  }

  private static long number(Path device, String file, int field) throws IOException {
    return Long.parseLong(Files.readString(device.resolve(file)).strip().split(" +", -1)[field]);
  }

  @Override
  public void close() {
    observer.interrupt();
  }
}
