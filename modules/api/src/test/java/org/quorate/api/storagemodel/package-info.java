/**
 * A model-based test of storage, replication and backup: random commands run on three nodes, and
 * after each one the volumes are compared with a model. See docs/internals/simulation.md.
 */
package org.quorate.api.storagemodel;
