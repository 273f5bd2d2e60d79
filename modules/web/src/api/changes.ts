// Refreshes data as soon as the cluster reports a change, so that pages need not wait for their
// next poll.
import type { Answers } from './answers';
import { lookAgain } from './live.svelte';
import { ApiError } from './request';
import { call } from './session.svelte';

/** Changes often come in bursts, which are fetched together. */
const GATHER_MS = 150;

/** Retry delay: an offline node may come back. */
const AGAIN_MS = 3000;

/** Paths that show guests, nodes, storages, tasks or HA. */
const SHOWN =
  /^\/(?:cluster\/(?:resources|status|tasks|ha|backup|replication|quorate\/backups)|nodes\/[^/]+\/(?:(?:qemu|lxc)\/\d+\/(?:config|pending|snapshot)|tasks|quorate\/history))/;

const pause = (ms: number) => new Promise(done => setTimeout(done, ms));

const visible = () =>
  document.hidden ? new Promise<void>(done => document.addEventListener('visibilitychange', () => done(), { once: true })) : undefined;

/** Nodes without the method are only polled. */
const NOT_IMPLEMENTED = 501;

/** The response of /cluster/quorate/changes. Nodes of 0.2.0 send only `after`. */
export type News = Answers['GET /cluster/quorate/changes'];

/** @param hear is given each response, and undefined after a failure @returns a function that stops it */
export function follow(hear: (news?: News) => void) {
  let ended = false;
  run(() => ended, hear);
  return () => {
    ended = true;
  };
}

async function run(ended: () => boolean, hear: (news?: News) => void) {
  let after = '';
  while (!ended()) {
    await visible();
    try {
      const answer = await call<News>('GET', '/cluster/quorate/changes', after ? { after } : {});
      hear(answer);
      if (after && String(answer.after) !== after && !ended()) {
        lookAgain(SHOWN);
        await pause(GATHER_MS);
      }
      after = String(answer.after);
    } catch (error) {
      if (error instanceof ApiError && error.status === NOT_IMPLEMENTED) {
        return;
      }
      hear(undefined);
      await pause(AGAIN_MS);
    }
  }
}
