// The cluster log, newest first.
import { live } from '../api/live.svelte';

export interface Entry {
  uid: number;
  time: number;
  /** Syslog priority: 3 is an error, 4 a warning. */
  pri: number;
  node: string;
  tag: string;
  user: string;
  msg: string;
}

export const clusterLog = () => live<Entry[]>(() => '/cluster/log?max=200', 5);

export const keyOf = (entry: Entry) => `${entry.node} ${entry.uid} ${entry.time}`;

export const toneOf = (entry: Entry) => (entry.pri <= 3 ? 'bad' : entry.pri === 4 ? 'warn' : '');
