/** {@code pve-firewall}. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.firewall;
