<script lang="ts">
  // The rolling update: the current or last run, and the plan for the next.
  import { live, type Answer } from '../api/live.svelte';
  import { call, isRoot } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import type { Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import { coded, say, translated, type Coded } from '../ui/messages';
  import { capital, t } from '../ui/words';
  import Plan from './Plan.svelte';
  import Progress from './Progress.svelte';
  import { refreshed, type Run } from './update';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const status = live<Run>(() => '/cluster/quorate/update', 3);
  const run = $derived(status.data);

  /** A failure's cause can be long, so it stands below the heading. */
  const [headline, cause = ''] = $derived.by(() => {
    const summary = coded(run ?? {}, 'summary');
    return summary?.code === 'update.summary.with-reason'
      ? [summary.args.summary, summary.args.reason].map(part => translated(part as Coded))
      : [say(run ?? {}, 'summary')];
  });

  const pause = () => attempt(t('Could not pause the run'), () => refreshed(call('POST', '/cluster/quorate/update/pause')));

  const resume = () =>
    confirm({
      title: run?.kind === 'reboot' ? t('Resume the rolling reboot') : t('Resume the rolling update'),
      text: t(
        'The run repeats a failed step, and continues with the remaining nodes: their guests are migrated, and they may be rebooted.',
      ),
      action: t('Resume'),
      run: () => refreshed(call('POST', '/cluster/quorate/update/resume')),
    });

  const abort = () =>
    confirm({
      title: run?.kind === 'reboot' ? t('Abort the rolling reboot') : t('Abort the rolling update'),
      text: t('A running installation or reboot finishes, and the node gets its guests back. The remaining nodes are left as they are.'),
      action: t('Abort'),
      run: () => refreshed(call('POST', '/cluster/quorate/update/abort')),
    });
</script>

<div class="head">
  <h1>{run && run.state !== 'none' && !status.error ? capital(headline) : t('Rolling update')}</h1>
  {#if isRoot() && run}
    <div class="actions">
      {#if run.state === 'running'}<button
          class="button"
          title={t('Finishes the current node, and does not begin the next.')}
          onclick={pause}
        >
          {t('Pause')}
        </button>{/if}
      {#if run.state === 'paused' || run.state === 'failed'}<button class="button is-main" onclick={resume}>{t('Resume…')}</button>{/if}
      {#if ['running', 'paused', 'failed'].includes(run.state)}<button class="button is-danger" onclick={abort}>{t('Abort…')}</button>{/if}
    </div>
  {/if}
</div>
<Awaited of={status} rows={5} />
{#if run}
  {#if run.state === 'none'}
    <p>{t('A rolling update upgrades one node at a time. Guests migrate away and return afterwards, and HA stays armed.')}</p>
  {:else}
    <Progress {status} {run} {cause} />
  {/if}
  {#if !isRoot()}
    <p class="dim">{t('Only root@pam can plan and control a rolling update.')}</p>
  {:else if run.ended}
    <Plan {resources} />
  {/if}
{/if}
