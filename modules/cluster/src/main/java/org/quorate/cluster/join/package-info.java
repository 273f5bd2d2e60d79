/** The values and decisions of a join; no file or network access. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.join;
