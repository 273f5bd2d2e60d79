/** The lab's switch: namespaces, bridges, links and link failures. */
@NullMarked
package org.quorate.lab.network;

import org.jspecify.annotations.NullMarked;
