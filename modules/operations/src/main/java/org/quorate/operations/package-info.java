/** Long operations: the journal that recovers them after a crash, tasks and the scheduler. */
package org.quorate.operations;
