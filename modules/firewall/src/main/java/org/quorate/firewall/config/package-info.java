/** The {@code .fw} files: their syntax, their edits, and their resolution to rules. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.config;
