// The cluster log, newest first.
import type { ClusterLogRow } from '../api/answers';
import { live } from '../api/live.svelte';

export type Entry = ClusterLogRow;

export const clusterLog = () => live<Entry[]>(() => '/cluster/log?max=200', 5);

export const keyOf = (entry: Entry) => `${entry.node} ${entry.uid} ${entry.time}`;

/** By syslog priority. */
export const toneOf = (entry: Entry) => (entry.pri <= 3 ? 'bad' : entry.pri === 4 ? 'warn' : '');
