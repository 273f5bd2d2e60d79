// The cluster's guests, nodes and storages, as far as the user may see them.
import type { Answers } from './api';
import { holdsOn } from './session';

/** Counters since the guest started. */
const traffic = (vmid: number) => {
  const seconds = Date.now() / 1000;
  return { netin: seconds * vmid * 2e4, netout: seconds * 1e6, diskread: seconds * 6e6 + 4.5e7 * Math.sin(seconds / 9), diskwrite: seconds * 2e6 };
};

export const resources: Answers = {
  'GET /cluster/resources': cluster => [
    ...cluster.guests.filter(({ vmid }) => holdsOn(cluster, `/vms/${vmid}`, 'VM.Audit')).map(guest => ({ ...guest, ...(guest.status === 'running' ? traffic(guest.vmid) : {}) })),
    ...cluster.nodes.map(row => (holdsOn(cluster, `/nodes/${row.node}`, 'Sys.Audit') ? row : { id: row.id, type: row.type, node: row.node, status: row.status })),
    ...cluster.nodes.filter(node => holdsOn(cluster, '/storage', 'Datastore.Audit') && node.status === 'online').flatMap(({ node }) =>
      cluster.storages.map(({ storage, type, shared, content, active, used, total }) => ({ id: `storage/${node}/${storage}`, type: 'storage', node, storage, status: active ? 'available' : 'unknown', disk: used, maxdisk: total, shared, content, plugintype: type, ...(active ? {} : { absent: 70, reason: 'it is not responding' }) })),
    ),
  ],
  'GET /nodes/\\w+/qemu/(\\d+)/config': (cluster, [id]) => cluster.config(id),
  'GET /cluster/nextid': ({ guests }) => String(Math.max(...guests.map(guest => guest.vmid)) + 1),
};
