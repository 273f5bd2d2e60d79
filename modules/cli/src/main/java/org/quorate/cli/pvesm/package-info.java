/** {@code pvesm}: storages and what lies on them. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pvesm;
