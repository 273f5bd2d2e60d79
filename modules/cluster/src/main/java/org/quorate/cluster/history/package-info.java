/** The change history of {@code /etc/pve}, and restoring a file from it. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.history;
