/** {@code pveam}: container templates. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pveam;
