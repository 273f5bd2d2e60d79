/** Who may use volumes, networks and host resources: one rule each, for all methods. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.rights;
