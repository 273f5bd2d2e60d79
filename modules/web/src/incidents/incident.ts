// The server's record of an incident, and its words. Times are seconds since 1970.
import type {
  IncidentEvidence,
  IncidentGuest,
  IncidentHold,
  IncidentImpairment,
  IncidentMove,
  IncidentNode,
  IncidentPhase,
  IncidentReport,
} from '../api/answers';
import { duration } from '../ui/units';
import { say } from '../ui/messages';
import { capital, decimal, list, n, t } from '../ui/words';

export type Incident = IncidentReport;
export type Evidence = IncidentEvidence;
export type FailedNode = IncidentNode;
export type AffectedGuest = IncidentGuest;
export type Hold = IncidentHold;
export type Phase = IncidentPhase;
export type Move = IncidentMove;
export type Impaired = IncidentImpairment;

/** Up to this many seconds, tenths matter. */
const EXACT_MAX = 120;

export const span = (seconds: number) => (seconds < EXACT_MAX ? `${decimal(seconds)}\u00a0s` : duration(seconds));

/** In seconds. HA's decisions are dated by whole seconds, and by another node's clock. */
const DECISION_SLACK = 2;

/** @param id a number; or a node, for its last incident up to the time `at` */
export function findIncident(all: Incident[], id: string, at = Infinity): Incident | undefined {
  const own = all.filter(incident => incident.nodes.some(({ node }) => node === id));
  return all.find(incident => String(incident.number) === id) ?? own.find(incident => incident.lost <= at + DECISION_SLACK);
}

export function cause({ nodes, quorum, holds, impairment }: Incident): string {
  if (impairment) {
    return `${capital(say(impairment, 'cause'))}.`;
  }
  if (holds && !quorum && (holds.only || !nodes.length)) {
    return t('The HA lease expired on {nodes}.', { nodes: list(holds.nodes) });
  }
  return quorum
    ? t('The cluster had no quorum for {time}.', { time: span(quorum.regained - quorum.lost) })
    : n(nodes.length, '{nodes} failed.', '{nodes} failed together.', { nodes: list(nodes.map(({ node }) => node)) });
}

export function outcome({ counts, holds, settled, open, impairment, 'failover-seconds': seconds }: Incident): string {
  if (impairment) {
    return impairment.kind === 'quarantine'
      ? ''
      : n(counts.guests, 'HA evacuated {moved} of {n} guest.', 'HA evacuated {moved} of {n} guests.', { moved: impairment.moved });
  }
  const parts = [
    seconds !== undefined &&
      n(counts.recovered, 'HA restarted {n} guest within {time}.', 'HA restarted {n} guests within {time}.', {
        time: t('about {time}', { time: span(seconds) }),
      }),
    holds?.resumed &&
      n(holds.resumed, '{n} guest resumed after a hold of {time}.', '{n} guests resumed after a hold of up to {time}.', {
        time: span(holds.seconds),
      }),
    holds?.stopped && n(holds.stopped, '{n} held guest did not resume.', '{n} held guests did not resume.'),
    !settled && !holds && t('The failover is in progress.'),
    settled &&
      counts.down &&
      (open
        ? n(counts.down, '{n} guest is down.', '{n} guests are down.')
        : n(counts.down, '{n} guest was not recovered.', '{n} guests were not recovered.')),
    settled && counts.unknown && n(counts.unknown, 'The state of {n} guest is unknown.', 'The state of {n} guests is unknown.'),
  ].filter(Boolean);
  return parts.join(' ') || (counts.guests ? t('No guest failed over.') : t('No guest was affected.'));
}

export function proofWord(proof = ''): string {
  const words: Record<string, string> = {
    'fence-agent': t('fence device'),
    storage: t('storage fencing'),
    lease: t('lease expiry'),
    operator: t('manual confirmation'),
  };
  return words[proof] ?? proof;
}

export function guestOutcome(guest: AffectedGuest, holds: Hold[] = []): string {
  switch (guest.outcome) {
    case 'restarted':
      return guest.to === guest.from
        ? t('restarted on {node}', { node: guest.from })
        : t('from {from} to {to}', { from: guest.from, to: guest.to ?? '' });
    case 'kept-running':
      return holds.some(hold => hold.vmid === guest.vmid && !hold.reason) ? t('resumed') : t('kept running');
    case 'removed':
      return t('removed');
    case 'unknown':
      return t('unknown: its node does not report');
    case 'error':
      return t('HA could not start it');
    case 'down':
      return guest.ha ? t('not recovered') : t('down, not managed by HA');
  }
}

export function phaseWords({ name }: Phase, incident: Incident): { label: string; detail: string } {
  const proofs = [...new Set(incident.nodes.flatMap(({ proof }) => (proof ? [proofWord(proof)] : [])))];
  const words: Record<string, { label: string; detail: string }> = {
    detection: { label: t('Detection'), detail: t('estimated from the Corosync timeouts') },
    quorum: { label: t('No quorum'), detail: t('no guest can start') },
    fencing: { label: t('Fencing'), detail: t('by {proof}', { proof: list(proofs) }) },
    placement: { label: t('Placement'), detail: t('selection of target nodes') },
    start: { label: t('Guest start'), detail: n(incident.counts.recovered, '{n} guest', '{n} guests') },
  };
  return words[name] ?? { label: name, detail: '' };
}
