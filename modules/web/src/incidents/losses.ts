// Node failures, from the fencing ledgers.
import { t } from '../ui/words';

export interface Entry {
  kind: string;
  /** Since 1970, by the clock of the node that saw it. */
  at_ms: number;
  since_loss_ms: number;
  by: string;
  detail: string;
}

/** A row of /cluster/ha/ledger. */
export interface Ledger {
  node: string;
  member: number;
  /** Of the current failure; empty = none. */
  evidence: Entry[];
  proven?: { proof: string; since_loss_ms: number; by: string };
  history: Entry[][];
}

export interface Loss {
  node: string;
  /** When it left the membership, in ms since 1970. */
  at: number;
  entries: Entry[];
  /** The proof of fencing, and its time after the failure; undefined = none. */
  proof?: { kind: string; ms: number };
  /** When it rejoined, in ms since 1970; undefined = it has not, or that was not recorded. */
  returned?: number;
  /** Whether it is still offline. */
  away: boolean;
}

/** A restarted daemon counts from its restart, so the wall clock is more accurate then. */
const DOUBT_MS = 5000;

/** The time of an observation after the failure. */
export function after(entry: Entry, at: number): number {
  const wall = Math.max(0, entry.at_ms - at);
  return wall - entry.since_loss_ms > DOUBT_MS ? wall : entry.since_loss_ms;
}

/**
 * Sufficient evidence, unless a device failed afterwards: the required number of status checks, or
 * another kind of proof.
 */
const proves = ({ kind, detail }: Entry) => (kind === 'read-back-off' ? /\b(\d+) of \1$/.test(detail) : kind === 'lease-expired' || kind === 'operator-confirmed');

/** The ledger keeps the proof only until the node rejoins. */
function proofIn(entries: Entry[], at: number): Loss['proof'] {
  const last = entries.findLast(entry => proves(entry) || entry.kind === 'fence-failed');
  return last && proves(last) ? { kind: last.kind, ms: after(last, at) } : undefined;
}

const KINDS: Record<string, string> = { 'fence-agent': 'read-back-off', lease: 'lease-expired', operator: 'operator-confirmed' };

/** All recorded failures, newest first. */
export function losses(ledgers: Ledger[]): Loss[] {
  const one = (node: string, entries: Entry[], over: boolean, proven?: Ledger['proven']): Loss => {
    const at = entries.find(entry => entry.kind === 'membership-lost')?.at_ms ?? entries[0].at_ms;
    const proof = proven ? { kind: KINDS[proven.proof] ?? proven.proof, ms: proven.since_loss_ms } : proofIn(entries, at);
    const returned = entries.find(entry => entry.kind === 'returned')?.at_ms;
    return { node, at, entries, proof, returned, away: !over && !returned };
  };
  return ledgers
    .flatMap(({ node, evidence, proven, history }) => [...history.map(entries => ({ entries, over: true, proof: undefined })), { entries: evidence, over: false, proof: proven }].filter(({ entries }) => entries.length).map(({ entries, over, proof }) => one(node, entries, over, proof)))
    .sort((a, b) => b.at - a.at);
}

/** The URL of the failure, or of that node's last one before a time in seconds. */
export const incident = (node: string, seconds: number) => `#/incident/${node}?at=${Math.ceil(seconds)}`;

/** Half a sentence: "proven off by …" */
export function proofWord(kind: string): string {
  switch (kind) {
    case 'read-back-off':
      return t('fence device');
    case 'lease-expired':
      return t('lease expiry');
    case 'operator-confirmed':
      return t('manual confirmation');
    default:
      return kind;
  }
}
