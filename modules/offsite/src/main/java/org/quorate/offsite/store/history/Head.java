package org.quorate.offsite.store.history;

import org.quorate.storage.VolumeId;

/**
 * The volume that a disk fails over to. It has the content of sequence {@code from}, except in the
 * blocks that segments above {@code from} and up to {@code to} contain.
 *
 * @param node that writes it
 * @param borrowed whether it is a disk of the guest's old configuration, which is never freed
 * @param bytes the size that has valid content; 0 until the volume was created or enlarged, and
 *     filled
 */
public record Head(String volume, String node, boolean borrowed, long bytes, long from, long to) {
  public VolumeId id() {
    return VolumeId.parse(volume);
  }

  public Head at(long size, long newFrom, long newTo) {
    return new Head(volume, node, borrowed, size, newFrom, newTo);
  }

  /** Whether it has exactly that content. */
  public boolean isAt(long sequence, long size) {
    return from == sequence && to == sequence && bytes == size;
  }
}
