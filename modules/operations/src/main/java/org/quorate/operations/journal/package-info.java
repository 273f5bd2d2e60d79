/** The operation journal: durable records of long operations, and their recovery after a crash. */
@org.jspecify.annotations.NullMarked
package org.quorate.operations.journal;
