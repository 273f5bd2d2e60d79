/** Removes what a deleted node left in {@code /etc/pve}. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.removal;
