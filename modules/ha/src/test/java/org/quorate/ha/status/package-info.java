/** Tests the content of the HA files. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.status;
