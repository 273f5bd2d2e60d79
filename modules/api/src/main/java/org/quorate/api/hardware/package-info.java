/** The nodes' devices, and the names under which guests ask for them on any node. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.hardware;
