// Losses of nodes, from the ledgers in which the cluster wrote its evidence.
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
  /** Of the loss that is not over; empty = none. */
  evidence: Entry[];
  proven?: { proof: string; since_loss_ms: number; by: string };
  history: Entry[][];
}

export interface Loss {
  node: string;
  /** When it left the membership, in ms since 1970. */
  at: number;
  entries: Entry[];
  /** What proved it off, and how long after the loss; undefined = nothing did. */
  proof?: { kind: string; ms: number };
  /** When it was a member again, in ms since 1970; undefined = it is not, or nobody wrote it down. */
  returned?: number;
  /** Whether it still is lost. */
  away: boolean;
}

/** A daemon that was started again counts from there: its clock on the wall is nearer then. */
const DOUBT_MS = 5000;

/** How long after the loss something was seen. */
export function after(entry: Entry, at: number): number {
  const wall = Math.max(0, entry.at_ms - at);
  return wall - entry.since_loss_ms > DOUBT_MS ? wall : entry.since_loss_ms;
}

/** Evidence that is enough, when no device failed after it: a device was read back as often as asked for, or one of the rest. */
const proves = ({ kind, detail }: Entry) => (kind === 'read-back-off' ? /\b(\d+) of \1$/.test(detail) : kind === 'lease-expired' || kind === 'operator-confirmed');

/** The ledger keeps the proof itself only until the node is back. */
function proofIn(entries: Entry[], at: number): Loss['proof'] {
  const last = entries.findLast(entry => proves(entry) || entry.kind === 'fence-failed');
  return last && proves(last) ? { kind: last.kind, ms: after(last, at) } : undefined;
}

const KINDS: Record<string, string> = { 'fence-agent': 'read-back-off', lease: 'lease-expired', operator: 'operator-confirmed' };

/** All that the cluster remembers, the newest first. */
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

/** The address of the loss, or of the last one of that node before a time in seconds. */
export const incident = (node: string, seconds: number) => `#/incident/${node}?at=${Math.ceil(seconds)}`;

/** Half a sentence: "proven off by …" */
export function proofWord(kind: string): string {
  switch (kind) {
    case 'read-back-off':
      return t('its fence device');
    case 'lease-expired':
      return t('the end of its lease');
    case 'operator-confirmed':
      return t('the word of a person');
    default:
      return kind;
  }
}
