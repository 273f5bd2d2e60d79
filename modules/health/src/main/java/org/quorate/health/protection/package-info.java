/** What each guest would lose in a failure, and its recovery targets. */
@org.jspecify.annotations.NullMarked
package org.quorate.health.protection;
