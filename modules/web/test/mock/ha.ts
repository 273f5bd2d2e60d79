// High availability and fencing.
import type { FenceDevice } from '../../src/fencing/devices';
import type { Connection, FenceOptions } from '../../src/fencing/power';
import type { Guest } from '../../src/guests/guests';
import type { HaDefault, HaResource, HaRule, OrderRule, Probe, Site } from '../../src/ha/ha';
import { Refusal, stateOf, type Answers } from './api';
import { LOST_AGO, now, type Cluster } from './cluster';
import { codedField, codedList, codedText } from './codedFields';

const message = (code: string, text: string, args: object) => ({ code, text, args });

function unverified(node: string) {
  const problem = message('fence.unverified', `fence device 'pdu/4' of ${node} is not used until it has reported 'on' while the node is online (timed out)`, { device: 'pdu/4', node, detail: 'timed out' });
  const remedy = message('fence.test.now', `run 'quorate fence test ${node}'`, { node });
  const warning = `${problem.text}: ${remedy.text}`;
  return { warning, 'warning-coded': message('fence.warning', warning, { problem, remedy }) };
}

const STAMP = 'Thu Dec  3 10:42:07 2026';
const DIGEST = 'ha-digest';

const sidOf = (guest: Guest) => `${guest.type === 'lxc' ? 'ct' : 'vm'}:${guest.vmid}`;

export const haState = stateOf(() => ({
  /** As the master's row tells it. */
  manager: 'active',
  settings: new Map<string, Partial<HaResource>>([['vm:102', { max_restart: 3, comment: 'the database' }]]),
  rules: [
    { rule: 'db-apart', type: 'resource-affinity', affinity: 'negative', resources: 'vm:102,vm:103' },
    { rule: 'site-a', type: 'node-affinity', strict: 1, nodes: 'node1:2,node2', resources: 'vm:999', ...codedField('problem', 'ha-rule.no-effect', "rule 'site-a' has no effect: a resource is in more than one node affinity rule; keep it in only one (vm:999)", { rule: 'site-a', why: { code: 'ha-rule.several-node-rules', args: {}, text: '' } }) },
  ] as HaRule[],
  order: [{ rule: 'app-after-db', resources: 'vm:104', after: 'vm:102', ready: 'agent', timeout: 300 }] as OrderRule[],
  probes: [{ sid: 'vm:102', check: 'tcp:10.0.0.7:5432' }] as Probe[],
  byDefault: {
    enable: 0,
    pools: [{ pool: 'shop', enable: 1, problem: '' }],
    guests: [{ sid: 'vm:100', node: 'node1', state: 'enrolled', reason: '' }],
  } as HaDefault,
  sites: [{ site: 'lyon', nodes: 'node1,node2' }, { site: 'paris', nodes: 'node3' }] as Site[],
  devices: [
    { device: 'bmc1', agent: 'fence_ipmilan', ip: '10.0.0.101', username: 'admin', options: 'lanplus=1 privlvl=operator', nodes: ['node1'], priority: 1 },
    { device: 'pdu', agent: 'fence_apc', ip: '10.0.0.9', options: '', nodes: ['node2/4'], priority: 1 },
  ] as FenceDevice[],
  options: { delay: 'auto', 'power-on': 0 } as FenceOptions,
  drills: new Map<string, Connection['drill']>(),
}));

const isQuorate = ({ nodes }: Cluster) => nodes.filter(node => node.status === 'online').length > nodes.length / 2;

function update(object: object, { delete: gone = '', ...wanted }: Record<string, string>) {
  const typed = Object.entries(wanted).map(([name, value]) => [name, /^\d+$/.test(value) ? Number(value) : value]);
  Object.assign(object, Object.fromEntries(typed));
  gone.split(',').forEach(name => Reflect.deleteProperty(object, name));
}

/** The four methods of a list whose rows are named by `key`. */
function editable(path: string, key: string, rows: (cluster: Cluster) => object[], defaults: object = {}): Answers {
  const index = (cluster: Cluster, id: string) => rows(cluster).findIndex(row => Reflect.get(row, key) === id);
  return {
    [`GET ${path}`]: cluster => rows(cluster).map(row => ({ ...row, ...(/rules|probes/.test(path) ? { digest: DIGEST } : {}) })),
    [`POST ${path}`]: (cluster, _, wanted) => {
      if (index(cluster, wanted[key]) >= 0) {
        throw new Refusal('Parameter verification failed.', 400, { [key]: `'${wanted[key]}' already exists` });
      }
      const row = { ...defaults };
      update(row, wanted);
      rows(cluster).push(row);
    },
    [`PUT ${path}/([^/]+)`]: (cluster, [id], wanted) => update(rows(cluster)[index(cluster, id)], wanted),
    [`DELETE ${path}/([^/]+)`]: (cluster, [id]) => void rows(cluster).splice(index(cluster, id), 1),
  };
}

function status(cluster: Cluster) {
  const { nodes, guests, resting, armedAgain } = cluster;
  const { manager, probes } = haState(cluster);
  const quorate = isQuorate(cluster);
  const lrm = (node: string, online: boolean) => (!online ? 'offline' : node === resting ? 'maintenance' : 'active');
  return [
    { type: 'quorum', id: 'quorum', node: 'node1', quorate: Number(quorate), status: quorate ? 'OK' : 'No quorum on this node!' },
    { type: 'master', id: 'master', node: 'node1', status: `node1 (${manager}, ${STAMP})`, timestamp: now(), 'daemon-state': manager },
    { type: 'fencing', id: 'fencing', node: 'node1', ...(armedAgain ? { 'armed-state': 'disarmed', 'armed-again': armedAgain, status: 'disarmed (resources: freeze)' } : { 'armed-state': 'armed', status: 'armed (watchdog and fence devices)' }) },
    ...nodes.map(({ node, status: state }) => ({ type: 'lrm', id: `lrm:${node}`, node, status: `${node} (${node === resting ? 'maintenance mode' : 'active'}, ${STAMP})`, timestamp: now(), 'daemon-state': lrm(node, state === 'online') })),
    ...nodes.map(({ node }) => ({ type: 'watchdog', id: `watchdog:${node}`, node, status: `${node} (armed by LRM, 29 s left, /dev/watchdog (iTCO_wdt); profile fast, all nodes run Quorate's HA manager)`,
      'status-coded': message('ha-status.watchdog', '', { node, state: message('watchdog.armed', 'armed by LRM, 29 s left, /dev/watchdog (iTCO_wdt)', { holders: 'LRM', seconds: '29', driver: '/dev/watchdog (iTCO_wdt)' }), profile: 'fast' }) })),
    ...guests.filter(guest => guest.hastate).map(guest => ({ type: 'service', id: `service:${sidOf(guest)}`, sid: sidOf(guest), node: guest.node, state: guest.hastate, status: '' })),
    ...probes.map(({ sid }) => ({ type: 'probe', id: `probe:${sid}`, sid, node: 'node3', state: 'healthy', healthy: 1, status: '' })),
  ];
}

function connections(cluster: Cluster): Connection[] {
  const { devices, options, drills } = haState(cluster);
  return cluster.nodes.flatMap(({ node }) => {
    const own = devices.flatMap(({ device, nodes }) =>
      nodes
        .filter(place => place.split('/')[0] === node)
        .map(place => ({
          switch: place.replace(node, device),
          priority: 1,
          checked: now() - 3600,
          ...(device === 'pdu' ? { state: 'unverified', usable: 0, ...unverified(node) } : { state: 'verified', usable: 1 }),
        })),
    );
    const settings = { node, delay: Number(options.delay) || 0, 'power-on': options['power-on'], options, 'cluster-options': options, drill: drills.get(node) };
    return (own.length ? own : [{ switch: '', state: 'none', usable: 0 }]).map(row => ({ ...row, ...settings }));
  });
}

const device = (cluster: Cluster, name: string) => haState(cluster).devices.find(each => each.device === name) as FenceDevice;

/** Secrets are stored elsewhere. */
const stored = (wanted: Record<string, string>) =>
  Object.fromEntries(Object.entries(wanted).flatMap(([name, value]) => (name === 'password' ? [] : [[name, name === 'nodes' ? value.split(',') : value.replace(/ ?community=\S+/, '')]])));

function configure(cluster: Cluster, sid: string, wanted: Record<string, string>) {
  const guest = cluster.guest(sid.replace(/^\w+:/, ''));
  const settings = haState(cluster).settings.get(sidOf(guest)) ?? {};
  update(settings, wanted);
  haState(cluster).settings.set(sidOf(guest), settings);
  guest.hastate = wanted.state ?? guest.hastate ?? 'started';
}

export const ha: Answers = {
  'GET /cluster/ha/status/current': status,
  'POST /cluster/ha/status/disarm-ha': (cluster, _, { minutes }) => void (cluster.armedAgain = now() + Number(minutes) * 60),
  'POST /cluster/ha/status/arm-ha': cluster => void (cluster.armedAgain = 0),
  'GET /cluster/ha/resources': cluster => cluster.guests.filter(guest => guest.hastate).map(sidOf).map(sid => ({ sid, type: sid.slice(0, 2), state: 'started', ...haState(cluster).settings.get(sid), digest: DIGEST })),
  'POST /cluster/ha/resources': (cluster, _, { sid, ...wanted }) => configure(cluster, sid, wanted),
  'PUT /cluster/ha/resources/([^/]+)': (cluster, [sid], wanted) => configure(cluster, sid, wanted),
  'DELETE /cluster/ha/resources/([^/]+)': (cluster, [sid]) => void delete cluster.guest(sid.replace(/^\w+:/, '')).hastate,
  'GET /cluster/ha/quorate/default': cluster => haState(cluster).byDefault,
  'POST /cluster/ha/quorate/default': (cluster, _, { action, pool }) => {
    const { byDefault } = haState(cluster);
    const enable = Number(action === 'enable');
    const others = byDefault.pools.filter(row => row.pool !== pool);
    Object.assign(byDefault, pool ? { pools: action === 'inherit' ? others : [...others, { pool, enable, problem: '' }] } : { enable });
  },
  'POST /cluster/ha/quorate/default/([^/]+)': (cluster, [sid], { action }) => void Object.assign(haState(cluster).byDefault.guests.find(row => row.sid === sid) ?? {}, { state: action === 'exclude' ? 'excluded' : 'enrolled' }),
  ...editable('/cluster/ha/rules', 'rule', cluster => haState(cluster).rules),
  ...editable('/cluster/ha/quorate/order', 'rule', cluster => haState(cluster).order, { ready: 'delay:0', timeout: 300 }),
  ...editable('/cluster/ha/quorate/probes', 'sid', cluster => haState(cluster).probes),
  ...editable('/cluster/ha/quorate/sites', 'site', cluster => haState(cluster).sites),
  ...editable('/cluster/ha/quorate/fence', 'device', cluster => haState(cluster).devices),
  'POST /cluster/ha/quorate/fence': (cluster, _, wanted) => void haState(cluster).devices.push({ options: '', ...stored(wanted) } as FenceDevice),
  'PUT /cluster/ha/quorate/fence/([^/]+)': (cluster, [name], wanted) => void Object.assign(device(cluster, name), stored(wanted)),
  'POST /cluster/ha/quorate/fence/([^/]+)/test': (cluster, [name]) =>
    device(cluster, name).nodes.map(place => ({
      node: place.split('/')[0],
      switch: place.replace(/^[^/]+/, name),
      seconds: 0.2,
      ...(name === 'pdu' ? { passed: 0, power: 'unknown', detail: 'exit code 1: Unable to connect/login to fencing device' } : { passed: 1, power: 'on', detail: '' }),
      ...(/^(?!.*cipher).*lanplus/.test(device(cluster, name).options) ? { cipher: 17 } : {}),
    })),
  'PUT /cluster/ha/quorate/fence-options': (cluster, _, wanted) => {
    const { options } = haState(cluster);
    return Object.assign(options, { delay: wanted.delay ?? options.delay, 'power-on': Number(wanted['power-on'] ?? options['power-on']) });
  },
  'GET /cluster/ha/quorate/fencing': connections,
  'POST /cluster/ha/quorate/fencing/([^/]+)/(on|off|cycle)': (_, [node, command]) => ({ node, power: command === 'off' ? 'off' : 'on', switches: ['bmc1'] }),
  'POST /cluster/ha/quorate/fencing/([^/]+)/confirm': (_, [node]) => ({ node, confirmed: 1 }),
  'POST /cluster/ha/quorate/fencing/([^/]+)/drill': (cluster, [node], { device: name }) => {
    haState(cluster).drills.set(node, { time: now(), passed: 1, detail: name ?? 'softdog' });
    return name ? { node, power: 'on', switches: [name], 'off-seconds': 1.4, 'left-seconds': 3.1 } : { node, watchdog: 'softdog', 'timeout-seconds': 10, 'left-seconds': 12.6 };
  },
  'GET /cluster/ha/quorate/capacity': () => ({ absorbs: 1, kept: 1, text: 'the cluster tolerates 1 node failure with all HA guests recovered; without node1 and node2 there is no quorum' }),
  'GET /cluster/ha/quorate/why/vm:(\\d+)': (cluster, [id]) => ({
    sid: `vm:${id}`,
    node: cluster.guest(id).node,
    state: 'started',
    ...codedList('because', 'why.stays', `it stays on ${cluster.guest(id).node}: that node is eligible, and a running guest is not migrated without a reason`, { node: cluster.guest(id).node }),
    ...codedList('rules', 'affinity.rule', "rule 'db-apart': separate from vm:103", { rule: 'db-apart', effect: { code: 'affinity.separate', args: { others: ['vm:103'] }, text: 'separate from vm:103' } }),
    nodes: cluster.nodes.map(({ node }) => ({ node, current: node === cluster.guest(id).node ? 1 : 0, ...(node === cluster.guest('103').node ? codedText('placement.forbidden', "is not allowed by rule 'db-apart'", { rules: "'db-apart'" }) : codedText('placement.eligible-by-count', 'is eligible (2 services there)', { count: 2 })) })),
    probe: [],
    'waits-for': [],
    next: [],
    past: [
      { time: now() - LOST_AGO, ...codedText('decision.state-changed', 'changed state from started to fence', { from: 'started', to: 'fence' }) },
      { time: now() - LOST_AGO + 2, ...codedText('why.recovered', `recovered from node1 to ${cluster.guest(id).node}`, { from: 'node1', to: cluster.guest(id).node }) },
    ],
  }),
};
