/** Long operations: the journal that recovers them after a crash, tasks and the scheduler. */
@org.jspecify.annotations.NullMarked
package org.quorate.operations;
