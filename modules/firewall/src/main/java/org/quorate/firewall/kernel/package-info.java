/** Loads a ruleset into the kernel, and notices when another program changes it. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.kernel;
