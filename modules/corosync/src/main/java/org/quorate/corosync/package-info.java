@org.jspecify.annotations.NullMarked
package org.quorate.corosync;
