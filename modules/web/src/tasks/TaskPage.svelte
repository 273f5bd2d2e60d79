<script lang="ts">
  // One task and its log, while it is written.
  import type { TaskState } from '../api/answers';
  import { onDestroy, tick } from 'svelte';
  import type { Answer } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { TaskLog, type Line } from './log';
  import { askToStop, mayStop } from './stop';
  import { nameOf, outcome, parse, pathOf, title } from './tasks';

  const { resources, id: upid }: { resources: Answer<Resource[]>; id: string } = $props();

  const LOOK_EVERY_MS = 1000;

  /** More lines would slow the page down; the whole log is on its node. */
  const LINES_SHOWN = 5000;

  /** The view follows new lines while it is scrolled this close to the end. */
  const NEAR_PX = 200;

  /** A malformed task ID, or no permission: asking again would not help. */
  const FINAL = [400, 403];

  let lines = $state.raw<Line[]>([]);
  let latest = $state.raw<TaskState>();
  let trouble = $state('');
  let log = $state<HTMLElement>();
  let timer = 0;
  // Each page is of one task.
  // svelte-ignore state_referenced_locally
  const written = new TaskLog(upid);
  let left = false;

  const task = $derived(parse(upid));
  const guest = $derived(nameOf(guestsIn(resources.data), task.id));
  const end = $derived(outcome(latest?.status === 'stopped' ? { endtime: 1, status: latest.exitstatus } : {}));

  async function read() {
    let again: boolean;
    try {
      // The status is read first, so that the log of a finished task is complete.
      const now = await call<TaskState>('GET', `${pathOf(upid)}/status`);
      const { lines: fresh, more } = await written.next();
      if (fresh.length > 0) {
        const follows = log !== undefined && log.scrollHeight - log.scrollTop - log.clientHeight < NEAR_PX;
        lines = [...lines, ...fresh].slice(-LINES_SHOWN);
        await tick();
        if (log && follows) {
          log.scrollTop = log.scrollHeight;
        }
      }
      latest = now;
      trouble = '';
      again = now.status === 'running' || more;
    } catch (error) {
      trouble = (error as Error).message;
      again = !(error instanceof ApiError && FINAL.includes(error.status));
    }
    if (again && !left) {
      timer = window.setTimeout(read, LOOK_EVERY_MS);
    }
  }

  const tone = (text: string) => (text.startsWith('TASK ERROR') ? 'bad' : text.startsWith('WARN') ? 'warn' : '');

  read();
  onDestroy(() => {
    left = true;
    clearTimeout(timer);
  });
</script>

<div class="head">
  {#if latest && !trouble}<Icon shape={end.shape} tone={end.tone} word={end.word} />{/if}
  <h1>{title(task, guest)}</h1>
  <span class="dim">
    {latest && !trouble ? end.word : ''}
    {t('on {node}, started {time} by {user}', { node: task.node, time: moment(task.starttime), user: task.user })}
  </span>
  <div class="actions">
    {#if latest?.status === 'running' && mayStop(task)}<button class="button" onclick={() => askToStop(task, guest)}>
        {t('Stop task…')}
      </button>{/if}
  </div>
</div>
{#if trouble}<p class="failure" role="alert"><Icon shape="warn" tone="warn" /> {trouble}</p>{/if}
<!-- The log ends with the error in English. -->
{#if latest?.exitstatus && say(latest, 'exitstatus') !== latest.exitstatus}<p class="failure">
    <Icon shape="warn" tone="bad" />
    {say(latest, 'exitstatus')}
  </p>{/if}
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="log" role="log" bind:this={log} tabindex="0" aria-label={t('Log')}>
  {#each lines as line (line.n)}<span class={tone(line.t)}>{line.t}</span>{/each}
</div>
