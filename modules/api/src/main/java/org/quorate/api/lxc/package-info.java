/** The methods below {@code /nodes/{node}/lxc}: containers. */
@NullMarked
package org.quorate.api.lxc;

import org.jspecify.annotations.NullMarked;
