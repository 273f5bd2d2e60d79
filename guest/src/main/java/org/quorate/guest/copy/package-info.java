/** Copies of disks: when their writes are durable, and how they stay thin. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.copy;
