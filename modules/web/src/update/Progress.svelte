<script lang="ts">
  // How far a run has come on each node.
  import type { Answer } from '../api/live.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { moment } from '../ui/units';
  import { codedEach, say, translated } from '../ui/messages';
  import { capital, t } from '../ui/words';
  import { steps, type NodeProgress, type Run } from './update';

  const { status, run, cause }: { status: Answer<Run>; run: Run; cause: string } = $props();

  const LABELS = steps();
  const ORDER = Object.keys(LABELS);

  /** The page has buttons for the commands that a failed run's note names. */
  const notes = $derived(codedEach(run, 'notes').filter(note => note.code !== 'update.note.resume'));
  const failed = $derived(run.state === 'failed');
  const label = ({ step }: NodeProgress) => (run.ended && !failed && step !== 'done' ? t('Not finished') : (LABELS[step] ?? step));

  function sign({ step }: NodeProgress) {
    if (step === 'done') {
      return { shape: 'ok', tone: 'ok' } as const;
    }
    if (failed && step !== 'pending') {
      return { shape: 'warn', tone: 'bad' } as const;
    }
    return step === 'pending' || run.ended || status.error
      ? ({ shape: 'dot', tone: 'off' } as const)
      : ({ shape: 'busy', tone: 'busy' } as const);
  }

  const columns: Column<NodeProgress>[] = [
    { id: 'node', label: t('Node'), text: each => each.node },
    { id: 'step', label: t('Step'), text: label, order: each => ORDER.indexOf(each.step) },
    { id: 'since', label: t('Since'), text: each => moment(each.since), order: each => each.since },
    { id: 'packages', label: t('Packages'), right: true, text: each => (each.step === 'download' ? '' : String(each.packages)) },
    { id: 'reboot', label: t('Reboot'), text: each => (each.step === 'download' ? '' : each.reboot ? t('yes') : t('no')) },
    { id: 'waiting', label: t('Waiting for'), text: each => say(each, 'waiting-for') },
  ];
</script>

{#snippet node(each: NodeProgress)}<a class="name" href="#/node/{each.node}">{each.node}</a>{/snippet}
{#snippet step(each: NodeProgress)}
  <span class="meter" style:--v="{Math.round((100 * ORDER.indexOf(each.step)) / (ORDER.length - 1))}%"></span><Icon {...sign(each)} />
  {label(each)}
{/snippet}

{#if cause || notes.length}
  <section class={['notice', { 'is-bad': failed }]}>
    <Icon shape="warn" word={t('needs attention')} />
    <h2>{cause ? capital(cause) : t('Warnings')}</h2>
    {#each notes as note, index (index)}<p class="text">{capital(translated(note))}</p>{/each}
    {#if failed}<p class="text">{t('Correct the cause and resume the run, or abort it to return the guests.')}</p>{/if}
  </section>
{/if}
<TableSection
  name="update-progress"
  title={run.ended ? t('Last run') : t('Progress')}
  of={status}
  rows={run.nodes}
  key={each => each.node}
  {columns}
  cells={{ node, step }}
  empty=""
>
  <p class="about dim">
    {t('Start time: {time}. Coordinated by {node}; another node takes over if it reboots.', {
      time: moment(run.start ?? 0),
      node: run.leader ?? '',
    })}
  </p>
</TableSection>

<style>
  .about {
    padding-block: var(--s-2);
  }
</style>
