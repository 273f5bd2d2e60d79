/** Starts, shuts down, suspends and migrates many guests of a node, on request and after a boot. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.bulk.action;
