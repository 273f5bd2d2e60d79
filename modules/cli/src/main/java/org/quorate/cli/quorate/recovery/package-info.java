/** {@code quorate recovery}: recovery plans between two clusters. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.quorate.recovery;
