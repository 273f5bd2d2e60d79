/** Ticket-authenticated access to guests' displays and serial ports. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.console;
