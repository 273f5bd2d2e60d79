package org.quorate.ceph;

/** Hears what long work does. */
@FunctionalInterface
public interface Progress {
  void line(String text);
}
