package org.quorate.guest.qemu;

/**
 * What the host's kernel offers QEMU, and what its administrator allows.
 *
 * @param kvmDevice whether {@code /dev/kvm} can be opened
 * @param vhostNet whether the kernel can move the packets of virtio cards itself
 * @param ioUring whether QEMU can read and write files through io_uring
 * @param emulationAllowed whether guests that want KVM are emulated where there is none
 */
public record HostFeatures(
    boolean kvmDevice, boolean vhostNet, boolean ioUring, boolean emulationAllowed) {
  /** The variable in the daemon's environment that allows emulation. */
  public static final String ALLOW_EMULATION = "QUORATE_ALLOW_EMULATION";

  /** Of an ordinary server. */
  public static final HostFeatures SERVER = new HostFeatures(true, true, true, false);
}
