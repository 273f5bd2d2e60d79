// What every page may need to know: the connection, the quorum, and the nodes in maintenance.
import type { ClusterStatusRow } from '../api/answers';
import { onMount } from 'svelte';
import { follow, type News } from '../api/changes';
import { live, OVERDUE_MS, type Answer } from '../api/live.svelte';
import { ApiError, lastHeard } from '../api/request';
import { expired, mayOn } from '../api/session.svelte';
import { nodesIn, type Resource } from '../guests/guests';
import { ticking } from '../ui/clock';

export interface ClusterState {
  /** Whether the node that serves this console responds. */
  readonly connected: boolean;
  /** Undefined = not known. A standalone node is quorate. */
  readonly quorate: boolean | undefined;
  /** The nodes in HA's maintenance mode. */
  readonly maintenance: string[];
  /** The node that serves this console; empty = not known. */
  readonly node: string;
  /** The other nodes, as last reported. */
  readonly others: { name: string; ip?: string }[];
}

/** Set while the frame is shown. */
let watched = $state.raw<{ resources: Answer<Resource[]>; members: Answer<ClusterStatusRow[]> }>();

/** Tells the quorum to users who may not read /cluster/status. */
let news = $state.raw<News>();

/** From the last news; it is kept when the node stops responding. */
let servedBy = $state('');

/** A request that hangs counts as failed, unless the node answers others meanwhile. */
function responds({ error, stale, waitingSince }: Answer<unknown>): boolean {
  if (error instanceof ApiError && error.status === 0) {
    return false;
  }
  return !stale || !waitingSince || ticking() - Math.max(waitingSince, lastHeard()) < OVERDUE_MS;
}

const connected = $derived(!watched || expired() || responds(watched.resources));
const members = $derived(watched?.members.data);
const nodes = $derived(nodesIn(watched?.resources.data));
const quorate = $derived.by(() => {
  if (!connected) {
    return undefined;
  }
  if (members && !watched?.members.stale) {
    return members.every(row => row.type !== 'cluster' || row.quorate === 1);
  }
  return news?.quorate === undefined ? undefined : news.quorate === 1;
});
const maintenance = $derived(nodes.filter(row => 'hastate' in row && row.hastate === 'maintenance').map(row => row.node));
const node = $derived(members?.find(row => row.local)?.name ?? servedBy);
const others = $derived(
  members?.filter(row => row.type === 'node' && !row.local) ?? nodes.filter(row => row.node !== node).map(row => ({ name: row.node })),
);

const state: ClusterState = {
  get connected() {
    return connected;
  },
  get quorate() {
    return quorate;
  },
  get maintenance() {
    return maintenance;
  },
  get node() {
    return node;
  },
  get others() {
    return others;
  },
};

export const cluster = () => state;

/** Keeps {@link cluster} current while the calling component is shown. */
export function watchCluster(resources: Answer<Resource[]>) {
  const status = live<ClusterStatusRow[]>(() => (mayOn('/', 'Sys.Audit') ? '/cluster/status' : ''), 3);
  onMount(() =>
    follow(latest => {
      news = latest;
      servedBy = latest?.node ?? servedBy;
    }),
  );
  $effect(() => {
    watched = { resources, members: status };
    return () => (watched = undefined);
  });
}
