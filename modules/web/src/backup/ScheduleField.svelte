<script lang="ts">
  // A schedule, with its next runs as the server reads it.
  import type { ScheduledTime } from '../api/answers';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import Field from '../ui/Field.svelte';
  import { moment } from '../ui/units';
  import { capital, t } from '../ui/words';

  interface Properties {
    value: string;
    known: string[];
    /** It applies while the field is empty. */
    usual?: string;
    name?: string;
    label?: string;
    /** The word that switches the job off, if there is one. */
    off?: string;
  }

  let { value = $bindable(), known, usual = '', name = 'schedule', label = t('Schedule'), off }: Properties = $props();

  const TYPING_MS = 300;

  let preview = $state.raw<{ hint?: string; warning?: string }>({});

  async function analyzed(schedule: string) {
    if (schedule === off) {
      return { hint: t('It runs only when you start it.') };
    }
    try {
      const runs = await call<ScheduledTime[]>('GET', '/cluster/jobs/schedule-analyze', { schedule, iterations: '3' });
      return runs.length
        ? { hint: t('Next runs: {times}', { times: runs.map(run => moment(run.timestamp)).join('; ') }) }
        : { warning: t('This schedule has no future run.') };
    } catch (error) {
      return { warning: capital((error instanceof ApiError && error.fields.schedule) || (error as Error).message) };
    }
  }

  $effect(() => {
    const schedule = value.trim() || usual;
    let current = true;
    const timer = setTimeout(async () => {
      const answer = schedule ? await analyzed(schedule) : {};
      preview = current ? answer : preview;
    }, TYPING_MS);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  });
</script>

<Field
  {name}
  {label}
  bind:value
  known={off ? [...known, off] : known}
  placeholder={usual}
  hint={preview.hint ?? t('For example: {schedules}', { schedules: known.slice(0, 3).join('; ') })}
  warning={preview.warning}
/>
