/**
 * Measures what this node provides for guests: the adapters of {@link org.quorate.ha.impairment}.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.sensor;
