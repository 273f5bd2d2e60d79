/** {@code pvesm}: storages and their content. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pvesm;
