/** What the rehearsals of all daemons need, by which the JVM learns what to keep in its caches. */
@org.jspecify.annotations.NullMarked
package org.quorate.model.rehearsal;
