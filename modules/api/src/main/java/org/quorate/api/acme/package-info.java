/** The methods for ACME accounts, plugins and certificates. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.acme;
