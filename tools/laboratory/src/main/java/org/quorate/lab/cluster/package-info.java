/**
 * Access to nodes as an administrator has it, and cluster formation with the product's commands.
 */
@NullMarked
package org.quorate.lab.cluster;

import org.jspecify.annotations.NullMarked;
