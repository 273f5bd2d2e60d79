// Past incidents, and the forecast of the next one.
import type { Guest } from '../../src/guests/guests';
import type { AffectedGuest, Incident } from '../../src/incidents/incident';
import type { Cause, Forecast } from '../../src/whatif/forecast';
import { stateOf, type Answers } from './api';
import { LOST_AGO, now, type Cluster } from './cluster';
import { codedField, codedList } from './codedFields';

const DETECTION = 2.475;

function powerCut(lost: number): Incident {
  const entry = (kind: string, after: number, detail: string, by = 'node2') => ({ kind, time: lost + after, by, detail });
  const readBack = (after: number, seen: number) => ({ ...entry('read-back-off', after, ''), ...codedField('detail', 'incident.evidence.read-back', `bmc1: ${seen} of 2`, { device: 'bmc1', seen, needed: 2 }) });
  const restarted = (vmid: number, name: string, to: string, after: number): AffectedGuest => ({ vmid, name, type: 'qemu', ha: 1, from: 'node1', outcome: 'restarted', to, running: lost + after, downtime: DETECTION + after });
  const evidence = [
    entry('membership-lost', 0, "left Corosync's quorum membership"),
    entry('membership-lost', 0, "left Corosync's quorum membership", 'node3'),
    entry('fence-agent-off', 1.1, 'bmc1'),
    readBack(1.35, 1),
    readBack(1.56, 2),
  ];
  return {
    number: 1,
    lost,
    open: 0,
    settled: 1,
    'failover-seconds': DETECTION + 4.4,
    counts: { guests: 3, recovered: 3, down: 0 },
    nodes: [{ node: 'node1', lost, proof: 'fence-agent', fenced: lost + 1.56, returned: lost + 1140, evidence }],
    phases: Object.entries({ detection: DETECTION, fencing: 1.56, placement: 0.44, start: 2.4 }).map(([name, seconds]) => ({ name, seconds, estimated: Number(name === 'detection') })),
    guests: [restarted(101, 'web-02', 'node2', 3.6), restarted(102, 'db-primary', 'node3', 3.9), restarted(105, 'mail', 'node3', 4.4)],
    text: 'Incident 1: node node1 failed: HA restarted 3 guests within 6.9 s\n',
  };
}

/** Newest first. */
export const incidentsOf = stateOf(() => [powerCut(now() - LOST_AGO)]);

const sidOf = (guest: Guest) => `${guest.type === 'lxc' ? 'ct' : 'vm'}:${guest.vmid}`;
const memory = (guests: Guest[]) => guests.reduce((sum, guest) => sum + guest.maxmem, 0);

export function forecast({ nodes, guests }: Cluster, lost: string[]): Forecast {
  const left = nodes.filter(({ node, status }) => status === 'online' && !lost.includes(node));
  const quorate = left.length > nodes.length / 2;
  const running = guests.filter(guest => guest.status === 'running');
  const hit = running.filter(guest => lost.includes(guest.node));
  const starts = (guest: Guest) => (guest.vmid === 104 ? 43 : 3);
  const recovered = hit.filter(guest => quorate && guest.hastate === 'started').sort((a, b) => starts(a) - starts(b));
  const down = hit.filter(guest => !recovered.includes(guest));
  const target = (guest: Guest) => left[recovered.indexOf(guest) % left.length].node;
  const cause = (guest: Guest): Cause['cause'] => (!quorate ? 'no-quorum' : guest.hastate ? 'error' : 'not-managed');
  const why = (guest: Guest) => (!quorate ? 'no quorum is left: nothing is started' : guest.hastate ? 'it is in state error' : `it is not managed by HA: add it with 'ha-manager add ${sidOf(guest)}'`);
  return {
    lost,
    votes: left.length,
    quorum: Math.floor(nodes.length / 2) + 1,
    quorate: Number(quorate),
    settled: 1,
    seconds: Math.max(0, ...recovered.map(guest => starts(guest) + 5)),
    moves: [],
    restarts: recovered.map(guest => ({
      sid: sidOf(guest),
      name: guest.name,
      from: guest.node,
      to: target(guest),
      refusals: [],
      'ordered-seconds': starts(guest),
      'runs-seconds': starts(guest) + 5,
      waits: guest.vmid === 104 ? [{ rule: 'app-after-db', after: ['vm:102'], 'in-vain': 0 }] : [],
    })),
    stranded: down.map(guest => ({ sid: sidOf(guest), name: guest.name, from: guest.node, ha: guest.hastate ? 1 : 0, why: why(guest) })),
    targets: left.map(({ node, maxmem }) => {
      const added = memory(recovered.filter(guest => target(guest) === node));
      return { node, maxmem, added, assigned: added + memory(running.filter(guest => guest.node === node)) };
    }),
    fencing: lost.map(node => ({ node, device: 1, seconds: 3 })),
    causes: Object.fromEntries(down.map(guest => [sidOf(guest), { cause: cause(guest) }])),
  };
}

/** The guests leave a node that alone loses something. */
function withImpact(cluster: Cluster, components: string[]): Forecast {
  const plan = forecast(cluster, components.flatMap(id => (id.includes('@') ? id.split('@')[1] : id.includes(':') ? [] : id)));
  const guests = [
    ...plan.restarts.map(row => ({ ...row, outcome: 'migrated' as const, seconds: 35, why: '' })),
    ...plan.stranded.map(row => ({ ...row, outcome: 'unreachable' as const, to: row.from, seconds: 0 })),
  ];
  return { ...plan, lost: [], restarts: [], impact: { components, effects: [], fencing: [], guests, ...codedList('unknown', 'loss.unknown-switches', 'which other networks use the same switches') } };
}

export const failover: Answers = {
  'GET /cluster/ha/quorate/components': ({ nodes }) =>
    ['storage:nas', 'network:link0', 'network:vmbr0', 'pdu:pdu-a'].map(id => ({ id, type: id.split(':')[0], name: id.split(':')[1], nodes: id.startsWith('pdu') ? [] : nodes.map(({ node }) => node) })),
  'GET /cluster/quorate/incidents': cluster => incidentsOf(cluster).map(incident => ({ ...incident, time: Math.floor(incident.lost), title: incident.text.replace(/^[^:]*: |\n/g, '') })),
  'GET /cluster/ha/quorate/forecast': (cluster, _, { lose }) => (lose ? [(lose.includes(':') ? withImpact : forecast)(cluster, lose.split(','))] : cluster.nodes.filter(({ status }) => status === 'online').map(({ node }) => forecast(cluster, [node]))),
};
