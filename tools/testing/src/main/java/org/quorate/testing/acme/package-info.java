/** Debian's ACME and DNS servers, on the loopback address. */
@org.jspecify.annotations.NullMarked
package org.quorate.testing.acme;
