/** The demonstration: a node loses power, and its guest fails over. */
@NullMarked
package org.quorate.lab.demo;

import org.jspecify.annotations.NullMarked;
