/** {@code pvesr}: storage replication. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pvesr;
