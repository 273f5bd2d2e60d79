/** Tests the decisions of a node that shuts down. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.shutdown;
