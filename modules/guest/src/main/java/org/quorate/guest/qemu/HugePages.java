package org.quorate.guest.qemu;

/**
 * Memory of the host in pages of an unusual size, made ready before a guest starts.
 *
 * @param kibibytes of one page: 2048 or 1048576
 * @param count how many the guest takes
 * @param kept whether they stay ready when the guest has ended
 */
public record HugePages(int kibibytes, long count, boolean kept) {}
