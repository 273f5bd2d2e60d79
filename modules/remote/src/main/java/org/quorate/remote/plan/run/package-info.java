/** Executes recovery plans: tests, switchovers, failovers and failbacks. */
@org.jspecify.annotations.NullMarked
package org.quorate.remote.plan.run;
