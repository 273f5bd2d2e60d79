import { TaskLog } from './log';

const LOOK_EVERY_MS = 1000;

/** The last line of a task's log, followed while the calling component is shown. @param upid empty = no request */
export function lastLine(upid: () => string): { readonly text: string } {
  const followed = $derived(upid());
  let text = $state('');

  $effect(() => {
    const log = new TaskLog(followed);
    let left = false;
    let timer = followed ? window.setTimeout(read) : 0;

    async function read() {
      // After a failure the last line stays until the node responds again.
      const { lines = [], more = false } = document.hidden ? {} : await log.next().catch(() => ({ lines: [], more: false }));
      if (!left) {
        text = lines.findLast(line => line.t)?.t ?? text;
        timer = window.setTimeout(read, more ? 0 : LOOK_EVERY_MS);
      }
    }

    return () => {
      left = true;
      text = '';
      clearTimeout(timer);
    };
  });

  return {
    get text() {
      return text;
    },
  };
}
