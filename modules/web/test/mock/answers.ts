// What the API would answer, by method and path.
import type { FenceDevice, HaRule } from '../../src/ha/rules';
import { Refusal, type Answers } from './api';
import { LOST_AGO, now } from './cluster';
import { CHALLENGE, isAnswer } from './securityKeys';

const STAMP = 'Fri Dec 18 10:42:07 2026';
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
  'POST /cluster/ha/status/disarm-ha': (cluster, _, { minutes }) => void (cluster.armedAgain = now() + Number(minutes) * 60),
  'POST /cluster/ha/status/arm-ha': cluster => void (cluster.armedAgain = 0),
  'GET /cluster/ha/status/current': ({ nodes, guests, resting, armedAgain }) => [
    { type: 'quorum', id: 'quorum', node: 'node1', quorate: 1, status: 'OK' },
    { type: 'master', id: 'master', node: 'node1', status: `node1 (active, ${STAMP})` },
    { type: 'fencing', id: 'fencing', node: 'node1', ...(armedAgain ? { 'armed-state': 'disarmed', 'armed-again': armedAgain, status: 'disarmed (resources: freeze)' } : { 'armed-state': 'armed', status: 'armed (watchdog and fence devices)' }) },
    ...nodes.map(({ node }) => ({ type: 'lrm', id: `lrm:${node}`, node, status: `${node} (${node === resting ? 'maintenance mode' : 'active'}, ${STAMP})` })),
    ...nodes.map(({ node }) => ({ type: 'watchdog', id: `watchdog:${node}`, node, status: `${node} (armed by LRM, 29 s left, /dev/watchdog (iTCO_wdt); profile fast, all nodes run Quorate's HA manager)` })),
    ...guests.filter(guest => guest.hastate).map(guest => ({ type: 'service', id: `service:vm:${guest.vmid}`, sid: `vm:${guest.vmid}`, node: guest.node, state: guest.hastate, status: '' })),
  ],
  'GET /cluster/ha/ledger': ({ losses }) => losses,
  'GET /cluster/config/totem': () => ({ token: '1000' }),
  'POST /cluster/config/qdevice': (_, __, { authority, certificate }) => (certificate ? { done: 'yes' } : authority ? { paste: 'corosync-qnetd-certutil -s', answer: 'certificate' } : { paste: 'corosync-qnetd-certutil -i', answer: 'authority' }),
  'GET /cluster/ha/quorate/capacity': () => ({ absorbs: 1, kept: 1, text: 'the cluster tolerates 1 node failure with all HA guests recovered; without node1 and node2 there is no quorum' }),
  'GET /cluster/ha/quorate/forecast': (cluster, _, { lose }) => (lose ? [cluster.forecast(lose.split(','))] : cluster.nodes.map(({ node }) => cluster.forecast([node]))),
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
  'GET /cluster/ha/resources': ({ guests }) => guests.filter(guest => guest.hastate).map(guest => ({ sid: `vm:${guest.vmid}`, type: 'vm', state: 'started' })),
  'GET /cluster/ha/quorate/order': () => [{ rule: 'app-after-db', resources: 'vm:104', after: 'vm:102', ready: 'agent', timeout: 300 }],
  'GET /cluster/ha/quorate/probes': ({ probes }) => probes,
  'POST /cluster/ha/quorate/probes': ({ probes }, _, { sid, check }) => void probes.push({ sid, check }),
  'DELETE /cluster/ha/quorate/probes/(.+)': ({ probes }, [sid]) => void probes.splice(probes.findIndex(each => each.sid === sid), 1),
  'GET /cluster/ha/quorate/fence': ({ devices }) => devices,
  'POST /cluster/ha/quorate/fence': ({ devices }, _, { nodes, password, ...device }) => {
    if (!password) {
      throw new Refusal('Parameter verification failed.', 400, { password: 'the device asks for one' });
    }
    devices.push({ ...device, nodes: nodes.split(', ') } as FenceDevice);
  },
  'POST /cluster/ha/quorate/fence/([\\w-]+)/test': ({ devices }, [name]) =>
    (devices.find(each => each.device === name)?.nodes ?? []).map(node => (name === 'pdu' ? { node, power: 'unknown', detail: 'exit code 1: Unable to connect/login to fencing device' } : { node, power: 'on', detail: '' })),
  'GET /access/permissions': ({ user }) => ({ '/': privilegesOf(user) }),
  'GET /cluster/ha/rules': ({ rules }) => rules,
  'POST /cluster/ha/rules': ({ rules }, _, wanted) => {
    if (!wanted.resources) {
      throw new Refusal('Parameter verification failed.', 400, { resources: 'name at least one guest' });
    }
    rules.push(wanted as unknown as HaRule);
  },
  'DELETE /cluster/ha/rules/([\\w-]+)': ({ rules }, [rule]) => void rules.splice(rules.findIndex(each => each.rule === rule), 1),
  'GET /cluster/ha/quorate/sites': () => [
    { site: 'lyon', nodes: 'node1,node2' },
    { site: 'paris', nodes: 'node3' },
  ],
  'POST /cluster/ha/resources': (cluster, _, { sid }) => void (cluster.guest(sid.slice(3)).hastate = 'started'),
  'DELETE /cluster/ha/resources/vm:(\\d+)': (cluster, [id]) => void delete cluster.guest(id).hastate,
  'GET /nodes/(\\w+)/tasks': ({ tasks }, [node], { vmid, typefilter, since = 0, until = Infinity }) =>
    tasks.filter(each => (vmid ? each.id === vmid : each.node === node) && (!typefilter || each.type === typefilter) && each.starttime >= Number(since) && each.starttime <= Number(until)),
};
