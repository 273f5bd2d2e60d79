package org.quorate.model.kernel;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;

/**
 * Tells a periodic reader of {@code /sys/class/net} whether an interface or an address may have
 * changed. Not thread-safe. Source: rtnetlink(7).
 */
public final class NetworkChanges implements AutoCloseable {
  private static final KernelCall SOCKET = new KernelCall("socket");
  private static final KernelCall BIND = new KernelCall("bind");
  private static final KernelCall RECV = new KernelCall("recv");
  private static final KernelCall CLOSE = new KernelCall("close");
  private static final short AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int MSG_DONTWAIT = 0x40;

  /** RTMGRP_LINK, RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR. */
  private static final int GROUPS = 0x1 | 0x10 | 0x100;

  /** Some attributes of an interface that is down change without a notification. */
  static final int QUIET_CALLS_MAX = 60;

  /** Negative before the first call, and if the kernel has refused it. */
  private int socket = -1;

  /** The calls since the last that found a notification, or since a sleep. */
  private int quietCalls;

  /** Incremented by each subscription. */
  private long version;

  /**
   * Whether the interfaces must be read again. A notification can precede its change in sysfs, so
   * it counts for two calls.
   */
  public boolean mayHaveChanged() {
    if (socket < 0 || RECV.invoke(socket, 0, 0, MSG_DONTWAIT) != -KernelException.EAGAIN) {
      subscribe(); // discards any number of notifications, and the error of an overflow
      quietCalls = 0;
      return true;
    }
    quietCalls = (quietCalls + 1) % QUIET_CALLS_MAX;
    return quietCalls == 1;
  }

  /** As {@link ChangeWatch#idleDelay}. After a sleep, the interfaces must be read again. */
  public Duration idleDelay(ChangeWatch watch, Duration polling) {
    if (quietCalls == 0) {
      return polling;
    }
    watch.followSocket(socket);
    Duration delay = watch.idleDelay(polling);
    if (delay.equals(ChangeWatch.IDLE)) {
      quietCalls = 0;
    }
    return delay;
  }

  /** Changes when {@link #mayHaveChanged} finds a notification, or may have missed one. */
  public long version() {
    return version;
  }

  private void subscribe() {
    version++;
    close();
    socket = SOCKET.invoke(AF_NETLINK, SOCK_RAW | PathHandle.O_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(JAVA_INT, 3); // struct sockaddr_nl
      address.set(JAVA_SHORT, 0, AF_NETLINK);
      address.set(JAVA_INT, 8, GROUPS);
      if (socket >= 0 && BIND.invoke(socket, address.address(), address.byteSize()) < 0) {
        close();
      }
    }
  }

  @Override
  public void close() {
    if (socket >= 0) {
      CLOSE.invoke(socket);
    }
    socket = -1;
  }
}
