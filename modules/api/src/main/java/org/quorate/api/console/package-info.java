/** Guests' screens and serial ports for whoever holds a ticket for one of them. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.console;
