/** Wires the module. */
@NullMarked
package org.quorate.health.service;

import org.jspecify.annotations.NullMarked;
