// Ceph on the cluster's nodes.
import { Refusal, stateOf, type Answers } from './api';
import { GIB } from './cluster';

export const cephOf = stateOf(() => ({ setUp: true }));

const daemon = (node: string, state: string) => ({ name: node, host: node, state, ceph_version_short: '18.2.7' });

const osd = (id: number, host: string) => ({ leaf: 1, id, name: `osd.${id}`, host, status: 'up', in: id === 5 ? 0 : 1, device_class: 'ssd', total_space: 3600 * GIB, bytes_used: (id % 2 ? 1900 : 3100) * GIB, pgs: 64 });

export const ceph: Answers = {
  'GET /nodes/\\w+/ceph/cfg/raw': cluster => (cephOf(cluster).setUp ? '[global]\n\tmon_host = 10.0.3.1 10.0.3.2 10.0.3.3\n' : ''),
  'GET /cluster/ceph/health': cluster => {
    if (!cephOf(cluster).setUp) {
      throw new Refusal('Ceph is not initialized on this cluster', 400);
    }
    const remedy = "Delete unused data, or add a disk with 'pveceph osd create', before the OSD is full and writes are blocked.";
    return [{ check: 'OSD_NEARFULL', severity: 'warning', summary: '1 nearfull osd(s)', remedy, 'remedy-coded': { code: 'ceph.remedy.osd-nearfull', args: {}, text: remedy } }];
  },
  'GET /nodes/\\w+/ceph/osd': ({ nodes }) => ({
    flags: '',
    root: { leaf: 0, children: [{ leaf: 0, children: nodes.map(({ node }, index) => ({ leaf: 0, children: [osd(index * 2, node), osd(index * 2 + 1, node)] })) }] },
  }),
  'GET /nodes/\\w+/ceph/pool': () => [{ pool_name: 'vm-pool', type: 'replicated', size: 3, min_size: 2, pg_num: 128, pg_autoscale_mode: 'on', crush_rule_name: 'replicated_rule', bytes_used: 5200 * GIB, percent_used: 0.61 }],
  'GET /nodes/\\w+/ceph/pool/([\\w-]+)/status': (_, [name]) => ({ name, size: 3, min_size: 2, pg_num: 128, pg_autoscale_mode: 'on', crush_rule: 'replicated_rule' }),
  'GET /nodes/\\w+/ceph/rules': () => [{ name: 'replicated_rule' }],
  'GET /nodes/\\w+/ceph/mon': ({ nodes }) => nodes.map(({ node }) => ({ ...daemon(node, 'running'), quorum: 1 })),
  'GET /nodes/\\w+/ceph/mgr': () => [daemon('node1', 'active')],
  'GET /nodes/\\w+/ceph/mds': () => [daemon('node1', 'up:active')],
  'GET /nodes/\\w+/ceph/fs': () => [{ name: 'cephfs', data_pool: 'cephfs_data', metadata_pool: 'cephfs_metadata' }],
  'GET /cluster/ceph/flags': () => [
    { name: 'noout', description: 'OSDs that are down are not marked out, so their data is not re-replicated.', 'description-coded': { code: 'ceph-flag.noout', args: {}, text: 'OSDs that are down are not marked out, so their data is not re-replicated.' }, value: 0 },
    { name: 'noscrub', description: 'Scrubbing is disabled.', 'description-coded': { code: 'ceph-flag.noscrub', args: {}, text: 'Scrubbing is disabled.' }, value: 1 },
  ],
  'PUT /cluster/ceph/flags/[\\w-]+': () => undefined,
  '(?:POST|PUT|DELETE) /nodes/\\w+/ceph/.+': cluster => cluster.start('cephsetpool', ''),
};
