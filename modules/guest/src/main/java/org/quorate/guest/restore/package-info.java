/** The sequence and the safety rules of a restore, for VMs and containers. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.restore;
