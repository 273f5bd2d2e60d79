/**
 * What applies to every type of guest: configuration files, locks, ownership, the boot queue and
 * {@link org.quorate.guest.GuestDriver}. Each capability of QEMU VMs has its own subpackage; {@code
 * vm} connects them and is the entry point.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.guest;
