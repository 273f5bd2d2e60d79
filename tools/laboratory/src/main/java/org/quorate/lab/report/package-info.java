/** What the lab reports: progress, events and failures. */
@org.jspecify.annotations.NullMarked
package org.quorate.lab.report;
