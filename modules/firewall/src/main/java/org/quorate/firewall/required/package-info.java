/** The traffic that a cluster needs, which passes whatever the rules say. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.required;
