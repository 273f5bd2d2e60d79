/** The commands {@code vzdump} and {@code qmrestore}. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.backup;
