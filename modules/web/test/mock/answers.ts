// What the API would answer, by method and path.
import { Refusal, type Answers } from './api';
import { LOST_AGO, now } from './cluster';
import { CHALLENGE, isAnswer } from './securityKeys';

const PRIVILEGES = [
  ...['VM.Audit', 'VM.Config.HWType', 'VM.Config.Cloudinit', 'VM.GuestAgent.Audit', 'Datastore.Audit', 'Pool.Allocate', 'Pool.Audit', 'Realm.Allocate', 'Realm.AllocateUser', 'Mapping.Audit', 'Mapping.Modify', 'Mapping.Use', 'SDN.Audit', 'Sys.AccessNetwork', 'Sys.Incoming'],
  ...['Allocate', 'Clone', 'Console', 'Migrate', 'PowerMgmt', 'Replicate', 'Snapshot', 'Snapshot.Rollback', 'Backup'].map(name => `VM.${name}`),
  ...['CDROM', 'CPU', 'Disk', 'Memory', 'Network', 'Options'].map(name => `VM.Config.${name}`),
  ...['Sys.Audit', 'Sys.Console', 'Sys.Modify', 'Sys.PowerMgmt', 'Sys.Syslog', 'Datastore.Allocate', 'Datastore.AllocateSpace', 'Datastore.AllocateTemplate', 'SDN.Use', 'User.Modify', 'Group.Allocate', 'Permissions.Modify'],
];

/** Who has a second factor. */
const CAREFUL = 'careful@pve';

/** Who has a security key besides codes. */
const KEYED = 'keyed@pve';

/** Who may only look. */
const READER = 'reader@pve';

const privilegesOf = (user: string) => Object.fromEntries((user === READER ? ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'] : PRIVILEGES).map(name => [name, 1]));

/** Counters since the guest started. */
const traffic = (vmid: number) => {
  const seconds = Date.now() / 1000;
  return { netin: seconds * vmid * 2e4, netout: seconds * 1e6, diskread: seconds * 6e6 + 4.5e7 * Math.sin(seconds / 9), diskwrite: seconds * 2e6 };
};

export const general: Answers = {
  'POST /access/ticket': ({ factors }, __, { username, password, 'tfa-challenge': challenge }) => {
    if (username === KEYED && !password.startsWith('PVE:') && factors.length) {
      const keys = factors.filter(each => each.credential).map(each => ({ type: 'public-key', id: each.credential }));
      if (!challenge) {
        const asked = { recovery: [0, 1], webauthn: { publicKey: { challenge: CHALLENGE, allowCredentials: keys, userVerification: 'discouraged' } } };
        return { username, ticket: `PVE:!tfa!${encodeURIComponent(JSON.stringify(asked))}:0::mock`, NeedTFA: 1 };
      }
      if (!isAnswer('get', password.replace(/^webauthn:/, ''))) {
        throw new Refusal('authentication failure', 401);
      }
      challenge = '';
    }
    if (username === CAREFUL && !challenge && !password.startsWith('PVE:')) {
      return { username, ticket: 'PVE:!tfa!mock', NeedTFA: 1 };
    }
    if (challenge && password !== 'totp:123456') {
      throw new Refusal('authentication failure', 401);
    }
    if (password === 'wrong') {
      throw new Refusal('authentication failure', 401);
    }
    return { username, ticket: `PVE:${username}:${now().toString(16).toUpperCase()}::bW9jaw==`, CSRFPreventionToken: 'mock', clustername: 'lyon', cap: { vms: privilegesOf(username) } };
  },
  'GET /cluster/resources': ({ guests, nodes, storages }) => [
    ...guests.map(guest => ({ ...guest, ...(guest.status === 'running' ? traffic(guest.vmid) : {}) })),
    ...nodes,
    ...nodes.filter(node => node.status === 'online').flatMap(({ node }) =>
      storages.map(({ storage, type, shared, content, active, used, total }) => ({ id: `storage/${node}/${storage}`, type: 'storage', node, storage, status: active ? 'available' : 'unknown', disk: used, maxdisk: total, shared, content, plugintype: type, ...(active ? {} : { absent: 70, reason: 'it is not responding' }) })),
    ),
  ],
  'POST /cluster/config/qdevice': (_, __, { authority, certificate }) => (certificate ? { done: 'yes' } : authority ? { paste: 'corosync-qnetd-certutil -s', answer: 'certificate' } : { paste: 'corosync-qnetd-certutil -i', answer: 'authority' }),
  'GET /cluster/ha/quorate/capacity': () => ({ absorbs: 1, kept: 1, text: 'the cluster tolerates 1 node failure with all HA guests recovered; without node1 and node2 there is no quorum' }),
  'GET /cluster/ha/quorate/why/vm:(\\d+)': (cluster, [id]) => ({
    sid: `vm:${id}`,
    node: cluster.guest(id).node,
    state: 'started',
    because: [`it stays on ${cluster.guest(id).node}: that node is eligible, and a running guest is not migrated without a reason`],
    rules: ["rule 'db-apart': not on the node of vm:103"],
    nodes: cluster.nodes.map(({ node }) => ({ node, current: node === cluster.guest(id).node ? 1 : 0, text: node === cluster.guest('103').node ? "is not allowed by rule 'db-apart'" : 'is eligible (2 services there)' })),
    probe: [],
    'waits-for': [],
    next: [],
    past: [
      { time: now() - LOST_AGO, text: 'changed state from started to fence' },
      { time: now() - LOST_AGO + 2, text: `recovered from node1 to ${cluster.guest(id).node}` },
    ],
  }),
  'GET /nodes/\\w+/qemu/(\\d+)/config': (cluster, [id]) => cluster.config(id),
  'GET /cluster/nextid': ({ guests }) => String(Math.max(...guests.map(guest => guest.vmid)) + 1),
  'POST /cluster/quorate/join-token': () => ({ information: Buffer.from(JSON.stringify({ ipAddress: '10.0.0.1', fingerprint: 'AA:BB', quorateToken: 'secret' })).toString('base64'), seconds: 10800 }),
  'POST /cluster/ha/quorate/node-maintenance/(\\w+)': (cluster, [node], { action }) => void (cluster.resting = action === 'enable' ? node : ''),
  'GET /access/permissions': ({ user }) => ({ '/': privilegesOf(user) }),
  'GET /nodes/(\\w+)/tasks': ({ tasks }, [node], { vmid, typefilter, since = 0, until = Infinity }) =>
    tasks.filter(each => (vmid ? each.id === vmid : each.node === node) && (!typefilter || each.type === typefilter) && each.starttime >= Number(since) && each.starttime <= Number(until)),
};
