/** The cluster resource manager: master election, and the master's decisions in each round. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.crm;
