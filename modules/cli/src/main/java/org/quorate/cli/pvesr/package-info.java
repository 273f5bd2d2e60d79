/** {@code pvesr}: copies of guests' disks on other nodes. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pvesr;
