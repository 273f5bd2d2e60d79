/** {@code ./bench firewall}: the time to load rules, and their cost per packet. */
@org.jspecify.annotations.NullMarked
package org.quorate.bench.firewall;
