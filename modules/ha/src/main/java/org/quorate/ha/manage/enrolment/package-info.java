/** HA by default: which guests it concerns, and the job that puts them under HA. */
@NullMarked
package org.quorate.ha.manage.enrolment;

import org.jspecify.annotations.NullMarked;
