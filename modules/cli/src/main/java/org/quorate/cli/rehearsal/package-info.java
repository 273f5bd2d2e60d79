/**
 * What the build runs: a daemon for nobody, from which come manual pages and archives of classes,
 * and the libraries made ready for these.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.rehearsal;
