// The cluster's options, metric servers, links, notifications and rolling update.
import type { Run } from '../../src/update/update';
import { Refusal, stateOf, type Answers } from './api';
import { now } from './cluster';
import { codedList } from './codedFields';

const ENTRIES: Record<string, unknown>[] = [
  { type: 'sendmail', name: 'mail-to-root', origin: 'builtin', comment: 'Send mail to the email address of root@pam', 'comment-coded': { code: 'notification.built-in.target', text: 'Send mail to the email address of root@pam', args: {} }, 'mailto-user': ['root@pam'] },
  { type: 'webhook', name: 'chat', origin: 'user-created', method: 'post', url: 'https://chat.example.org/{{ secrets.key }}', header: [`name=Content-Type,value=${btoa('application/json')}`], secret: ['name=key'], body: btoa('{}') },
  { type: 'matcher', name: 'default-matcher', origin: 'builtin', mode: 'all', target: ['mail-to-root'] },
  { type: 'matcher', name: 'on-call', origin: 'user-created', target: ['chat'], 'match-severity': ['warning,error'], 'match-field': ['exact:type=fencing'], 'match-calendar': ['mon-fri 9-17'] },
];

export const updates = stateOf((): { run: Run } => ({ run: { state: 'none', ended: 1, summary: 'no rolling update has been started' } }));

function codedSummary(state: string, text: string) {
  const [head, ...cause] = text.split(': ');
  const summary = { code: `update.summary.${state}`, text: head, args: { kind: { code: 'update.kind.update', text: 'rolling update', args: {} } } };
  return cause.length ? { code: 'update.summary.with-reason', text, args: { summary, reason: { code: 'verbatim', text: cause.join(': '), args: {} } } } : summary;
}

/** A run that has finished node2, and is emptying node3. */
export const runIn = (state: Run['state'], summary: string): Run => ({
  state,
  summary,
  'summary-coded': codedSummary(state, summary),
  kind: 'update',
  ended: ['failed', 'aborted', 'done'].includes(state) ? 1 : 0,
  leader: 'node1',
  start: now() - 600,
  notes: [],
  nodes: [['node2', 'done'], ['node3', 'evacuate'], ['node1', 'pending']].map(([node, step]) => ({ node, step, since: now() - 60, packages: 2, reboot: 1, 'waiting-for': step === 'evacuate' ? 'VM 102 to migrate' : '' })),
});

const NO_ADDRESS = 'none of its users has an email address';
const IDLE = { unusable: NO_ADDRESS, 'unusable-coded': { code: 'notification.target.no-address', text: NO_ADDRESS, args: {} } };
const CANNOT = 'it uses device hostpci0';
const UNMOVABLE = { code: 'update.plan.unmovable', text: `VM 101 cannot migrate from node node2: ${CANNOT}`, args: { guest: 'VM 101', node: 'node2', reason: CANNOT } };

export const datacenter: Answers = {
  'GET /cluster/options': ({ options }) => ({ ...options, digest: 'o1' }),
  'PUT /cluster/options': ({ options }, _, wanted) => {
    Object.assign(options, wanted);
    ['delete', 'digest', ...(wanted.delete?.split(',') ?? [])].forEach(name => delete options[name]);
  },
  'GET /cluster/metrics/server': () => [{ id: 'influx', type: 'influxdb', server: '10.0.0.8', port: 8086, influxdbproto: 'http', bucket: 'cluster', disable: 0 }],
  '(?:POST|PUT|DELETE) /cluster/(?:metrics/server|mapping|notifications/(?:endpoints|matchers)).*': () => undefined,
  'GET /cluster/quorate/links': ({ nodes }) => [0, 1].flatMap(link => nodes.map(({ node }, index) => ({ link, node, address: `10.0.${link}.${index + 1}`, connected: 1 }))),
  '(?:POST|PUT|DELETE) /cluster/quorate/links.*': cluster => cluster.start('clusterlink', ''),
  'GET /cluster/mapping/pci/gpu': () => ({ id: 'gpu', map: ['node=node3,path=0000:41:00,id=10de:27b8'], digest: 'm2' }),
  'GET /cluster/mapping/dir(/media)?': (_, [one]) => {
    const media = { id: 'media', map: ['node=node1,path=/srv/media,description=old disk', 'node=gone,path=/srv/media'], digest: 'm1' };
    return one ? media : [media];
  },
  'GET /cluster/notifications/targets': () => ENTRIES.filter(({ type }) => type !== 'matcher').map(({ name, type, origin, comment, ...rest }) => ({ name, type, origin, comment, 'comment-coded': rest['comment-coded'], ...(origin === 'builtin' ? IDLE : {}) })),
  'GET /cluster/notifications/matchers': () => ENTRIES.filter(({ type }) => type === 'matcher'),
  'GET /cluster/notifications/(?:matchers|endpoints/\\w+)/([\\w-]+)': (_, [name]) => ({ ...ENTRIES.find(entry => entry.name === name), type: undefined, digest: 'd1' }),
  'GET /cluster/notifications/matcher-fields': () => ['type', 'hostname', 'job-id', 'check', 'vmid', 'storage'].map(name => ({ name })),
  'GET /cluster/notifications/matcher-field-values': () => ['fencing', 'health', 'vzdump'].map(value => ({ field: 'type', value })),
  'POST /cluster/notifications/targets/([\\w-]+)/test': (_, [name]) => {
    if (name === 'mail-to-root') {
      throw new Refusal('root@pam has no email address');
    }
  },
  'GET /cluster/quorate/update': cluster => updates(cluster).run,
  'GET /cluster/quorate/update/plan': ({ nodes }, _, { unmovable }) => ({
    ...(unmovable ? { obstacles: [] } : codedList('obstacles', 'update.plan.needs-stop', `${UNMOVABLE.text}. Add '--unmovable stop' to shut it down meanwhile`, { problem: UNMOVABLE })),
    nodes: nodes.map(({ node }, index) => ({
      node,
      reboot: 1,
      packages: [{ name: 'corosync', old: '3.1.9-2', new: '3.1.9-3' }, { name: 'libc6', old: '2.41-11', new: '2.41-12' }],
      guests: [{ vmid: 103 + index, type: 'qemu', action: 'migrate', reason: '' }, ...(node === 'node2' ? [{ vmid: 101, type: 'qemu', action: unmovable ?? 'refuse', reason: CANNOT }] : [])],
    })),
  }),
  'POST /cluster/quorate/update(?:/reboot|/resume)?': cluster => (updates(cluster).run = runIn('running', 'rolling update is running')),
  'POST /cluster/quorate/update/pause': cluster => (updates(cluster).run = runIn('paused', 'rolling update is paused after node node3')),
  'POST /cluster/quorate/update/abort': cluster => (updates(cluster).run = runIn('aborted', 'rolling update was aborted')),
};
