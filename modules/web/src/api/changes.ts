// Refreshes data as soon as the cluster reports a change, so that pages need not wait for their
// next poll.
import { lookAgain } from './live.svelte';
import { ApiError, request } from './request';

/** Changes often come in bursts, which are fetched together. */
const GATHER_MS = 150;

/** Retry delay: an offline node may come back. */
const AGAIN_MS = 3000;

/** Paths that show guests, nodes, storages, tasks or HA. */
const SHOWN = /^\/(?:cluster\/(?:resources|status|tasks|ha|backup|replication)|nodes\/[^/]+\/(?:qemu\/\d+\/(?:config|pending|snapshot)|tasks|quorate\/history))/;

const pause = (ms: number) => new Promise(done => setTimeout(done, ms));

const visible = () =>
  document.hidden ? new Promise<void>(done => document.addEventListener('visibilitychange', () => done(), { once: true })) : undefined;

/** Nodes without the method are only polled. */
const NOT_IMPLEMENTED = 501;

/** @returns a function that stops it */
export function follow() {
  let ended = false;
  run(() => ended);
  return () => {
    ended = true;
  };
}

async function run(ended: () => boolean) {
  let after = '';
  while (!ended()) {
    await visible();
    try {
      const answer = await request<{ after: number }>('GET', '/cluster/quorate/changes', after ? { after } : {}, '');
      if (after && String(answer.after) !== after && !ended()) {
        lookAgain(SHOWN);
        await pause(GATHER_MS);
      }
      after = String(answer.after);
    } catch (error) {
      if (error instanceof ApiError && error.status === NOT_IMPLEMENTED) {
        return;
      }
      await pause(AGAIN_MS);
    }
  }
}
