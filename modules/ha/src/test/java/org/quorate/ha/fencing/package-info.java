/** Tests which node is responsible for fencing. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.fencing;
