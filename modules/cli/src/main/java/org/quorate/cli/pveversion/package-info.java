/** {@code pveversion}: what is installed on this host. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pveversion;
