/** Storage fencing: evidence about a lost node that needs no power switch. */
@org.jspecify.annotations.NullMarked
package org.quorate.fencing.storage;
