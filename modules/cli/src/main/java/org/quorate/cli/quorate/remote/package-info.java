/** {@code quorate remote}: the commands for other clusters. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.quorate.remote;
