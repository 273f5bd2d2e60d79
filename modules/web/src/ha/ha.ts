// HA's configuration as the API returns it, and what its pages share.
import type { HaDefaultListing, HaProbeConfig, HaResourceRow, HaRuleRow, HaSiteRow, StartOrderRow } from '../api/answers';
import { lookAgain } from '../api/live.svelte';
import { mayOn } from '../api/session.svelte';
import { label, sidOf, type Guest } from '../guests/guests';
import { list } from '../ui/words';

export type HaResource = HaResourceRow & {
  max_restart?: number;
  max_relocate?: number;
  failback?: number;
  'auto-rebalance'?: number;
  'max-replica-age'?: number;
  'impaired-storage'?: string;
  priority?: number;
  expendable?: number;
  group?: string;
  comment?: string;
};

export type HaRule = HaRuleRow & {
  type: 'node-affinity' | 'resource-affinity';
  resources: string;
  /** "node1:2,node2": a higher number is preferred. */
  nodes?: string;
  strict?: number;
  affinity?: 'positive' | 'negative';
  disable?: number;
  comment?: string;
};

export type OrderRule = StartOrderRow;

export type Probe = HaProbeConfig & {
  check?: string;
  interval?: number;
  timeout?: number;
  strikes?: number;
  grace?: number;
  restarts?: number;
  disable?: number;
  comment?: string;
};

/** A row has either a site or a problem. */
export type Site = HaSiteRow;

/** HA by default: its settings, and the guests that it concerns. */
export type HaDefault = HaDefaultListing;

export const mayChange = () => mayOn('/', 'Sys.Console');

/** Refreshes the pages after a change. */
export const changed = () => lookAgain(/\/ha\/|resources|health/);

export const split = (names = '') => names.split(/[,;\s]+/).filter(Boolean);

/** A form's text for an optional value. */
export const textOf = (value?: string | number) => String(value ?? '');

/** By resource ID. */
export type Guests = Map<string, Guest>;

export const bySid = (guests: Guest[]): Guests => new Map(guests.map(guest => [sidOf(guest), guest]));

/** "web-01 (100)"; the resource ID if the guest is not known. */
export function nameOf(sid: string, guests: Guests): string {
  const guest = guests.get(sid);
  return guest ? label(guest) : sid;
}

export const namesOf = (sids: string, guests: Guests) => list(split(sids).map(sid => nameOf(sid, guests)));
