/** The rules of a node as values, with all names, macros and groups resolved. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.rules;
