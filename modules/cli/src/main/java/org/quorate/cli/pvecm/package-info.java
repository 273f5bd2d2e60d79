/** {@code pvecm}: cluster management. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pvecm;
