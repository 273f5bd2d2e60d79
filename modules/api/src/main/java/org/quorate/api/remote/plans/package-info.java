/**
 * The methods of recovery plans, and the adapters through which plans use guests, HA and networks.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.plans;
