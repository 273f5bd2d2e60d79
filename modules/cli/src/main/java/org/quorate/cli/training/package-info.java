/**
 * What the build runs: the AOT training of the API daemon, which also writes the manual pages, and
 * the preparation of the libraries for it.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.training;
