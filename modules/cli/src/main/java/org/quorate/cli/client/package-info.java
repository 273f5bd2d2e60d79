/**
 * The thin client behind {@code pvecm}, {@code qm} and the other commands. It parses nothing and
 * connects the terminal to the daemon.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.client;
