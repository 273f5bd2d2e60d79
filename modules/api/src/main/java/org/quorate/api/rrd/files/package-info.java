/** The history of figures on this node's disk, and the methods that tell it. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.rrd.files;
