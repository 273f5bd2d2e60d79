/** Resource pools and their members. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.pool;
