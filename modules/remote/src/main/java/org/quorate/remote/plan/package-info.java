/**
 * Recovery plans: their definition, the form in which both clusters store them, and their results.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.remote.plan;
