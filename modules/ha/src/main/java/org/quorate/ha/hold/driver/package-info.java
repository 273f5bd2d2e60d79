/** Holds this node's HA guests at the end of its lease, and resumes or discards them. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.hold.driver;
