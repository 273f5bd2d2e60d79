/**
 * Checks a copy of a Proxmox VE cluster's files: what works under Quorate, and what does not. The
 * entry point is {@link org.quorate.preflight.Preflight}.
 */
@NullMarked
package org.quorate.preflight;

import org.jspecify.annotations.NullMarked;
