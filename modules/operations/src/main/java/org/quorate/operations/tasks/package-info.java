/** The tasks of a node: their threads, logs, index and limits. */
@org.jspecify.annotations.NullMarked
package org.quorate.operations.tasks;
