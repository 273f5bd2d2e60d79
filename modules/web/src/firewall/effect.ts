// Whether a firewall filters at present, and why not.
import type { ClusterFirewallStatus, FirewallFinding, GuestFirewallStatus, NodeFirewallStatus } from '../api/answers';
import { say } from '../ui/messages';
import { capital, list, t } from '../ui/words';

export interface Effect {
  /** "off" is for a firewall that nobody has asked for. */
  tone: 'ok' | 'off' | 'warn';
  title: string;
  reasons: string[];
}

const when = (applies: unknown, text: string) => (applies ? [text] : []);

const clusterOff = () => t('The firewall is disabled in the options of the cluster.');
const waiting = () => t('The cluster was upgraded from a release without a firewall. Its rules apply once an administrator enforces them.');
const unknown = () => t('It is unknown whether the firewall filters');

export const placeOf = ({ file = '', line }: Pick<FirewallFinding, 'file' | 'line'>) =>
  line ? t('{file}, line {line}', { file, line }) : file;

function located(problem: FirewallFinding) {
  const text = say(problem, 'text');
  return problem.file ? t('{place}: {text}', { place: placeOf(problem), text }) : capital(text);
}

const troublesOf = ({ node, state, problems }: NodeFirewallStatus | GuestFirewallStatus) => [
  ...when(state === 'waiting', waiting()),
  ...when(state === 'stopped', t('The firewall is stopped on {node}.', { node })),
  ...when(state === 'failed', t('The current rules could not be loaded on {node}.', { node })),
  ...when(state === 'unknown', t('The state of the firewall on {node} is unknown.', { node })),
  ...problems.map(located),
];

export function clusterEffect({ enable, nodes, 'awaits-enforcement': waits }: ClusterFirewallStatus): Effect {
  const troubles = [...new Set([...when(waits, waiting()), ...nodes.flatMap(troublesOf)])];
  const running = nodes.filter(each => each.state === 'running');
  if ((!enable || waits) && !running.length) {
    return {
      tone: troubles.length ? 'warn' : 'off',
      title: t('No traffic is filtered'),
      reasons: [...when(!enable, clusterOff()), ...troubles],
    };
  }
  const open = running.filter(each => !each['host-filtered']).map(each => each.node);
  return {
    tone: troubles.length || running.length < nodes.length ? 'warn' : 'ok',
    title:
      running.length === nodes.length
        ? t('The firewall runs on all nodes')
        : t('The firewall runs on {n} of {all} nodes', { n: running.length, all: nodes.length }),
    reasons: [...troubles, ...when(open.length, t('On {nodes}, it filters only guests.', { nodes: list(open) }))],
  };
}

/** @param disabled whether the node's own switch is known to be off */
export function nodeEffect(status: NodeFirewallStatus, disabled: boolean): Effect {
  const troubles = troublesOf(status);
  const filtered = status['host-filtered'];
  return {
    tone: troubles.length ? 'warn' : filtered ? 'ok' : 'off',
    title:
      status.state === 'unknown'
        ? unknown()
        : filtered
          ? t('The traffic of this node is filtered')
          : t('The traffic of this node is not filtered'),
    reasons: [
      ...when(!status.enable, clusterOff()),
      ...when(disabled, t('The firewall is disabled in the options of this node.')),
      ...troubles,
    ],
  };
}

export function guestEffect(status: GuestFirewallStatus): Effect {
  const { enable, filtered, devices, state } = status;
  const named = (on: boolean) => list(devices.filter(each => Boolean(each.firewall) === on).map(each => each.name));
  const troubles = troublesOf(status);
  const reasons = [
    ...when(!status['cluster-enable'], clusterOff()),
    ...when(!enable, t('The firewall is disabled in the options of this guest.')),
    ...when(!devices.length, t('The guest has no network device.')),
    ...when(named(false), t('The Firewall option of the network device is off for {devices}.', { devices: named(false) })),
    ...troubles,
  ];
  const filters = filtered && named(true);
  return {
    tone: filters && !reasons.length ? 'ok' : enable || troubles.length ? 'warn' : 'off',
    title:
      state === 'unknown'
        ? unknown()
        : status.bypassed
          ? t('A network device bypasses the firewall')
          : filters
            ? t('The traffic of {devices} is filtered', { devices: filters })
            : t('The traffic of this guest is not filtered'),
    reasons,
  };
}
