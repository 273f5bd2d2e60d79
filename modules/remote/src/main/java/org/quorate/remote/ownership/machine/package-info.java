/** The rules by which the ownership of one guest passes between two clusters. */
@org.jspecify.annotations.NullMarked
package org.quorate.remote.ownership.machine;
