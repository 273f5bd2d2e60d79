/** The content of the HA files as values: manager_status, lrm_status and the resources. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.status;
