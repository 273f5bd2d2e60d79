<script lang="ts">
  // Every health check with its result, age and findings, and the lines of configuration without effect.
  import type { FileNoticeRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { duration } from '../ui/units';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import { health } from './health.svelte';
  import Hidden from './Hidden.svelte';
  import { sentence, signOf, type Check } from './report';
  import { titleOf } from './titles';
  import Unavailable from './Unavailable.svelte';
  import Verdict from './Verdict.svelte';

  const WORST_FIRST = ['critical', 'warning', 'unknown', 'untested', 'ok'];

  const checked = health();
  const notices = live<FileNoticeRow[]>(() => '/cluster/quorate/notices', 30);
  const noticeRows = $derived(notices.data?.map((notice, index) => ({ ...notice, index })) ?? []);

  const titles = (check: Check) =>
    checked
      .findings({ check: check.name })
      .filter(finding => !check.summary.includes(finding.title))
      .map(finding => sentence(say(finding, 'title')));

  const checkColumns: Column<Check>[] = [
    { id: 'check', label: t('Check'), text: check => titleOf(check.name) },
    { id: 'status', label: t('Status'), text: check => signOf(check).word, order: check => WORST_FIRST.indexOf(check.status) },
    { id: 'result', label: t('Result'), text: check => [sentence(say(check, 'summary')), ...titles(check)].join('; ') },
    { id: 'age', label: t('Age'), text: check => duration(check.age), order: check => check.age, right: true },
  ];
  const noticeColumns: Column<FileNoticeRow & { index: number }>[] = [
    { id: 'file', label: t('File'), text: notice => notice.file },
    { id: 'line', label: t('Line'), text: notice => String(notice.line ?? ''), order: notice => notice.line ?? 0 },
    { id: 'reason', label: t('Reason'), text: notice => say(notice, 'reason') },
  ];
</script>

{#snippet name(check: Check)}<span class="nowrap">{titleOf(check.name)}</span>{/snippet}

{#snippet status(check: Check)}
  {const { shape, tone, word } = $derived(signOf(check))}
  <span class="nowrap"><Icon {shape} {tone} /> {word}</span>
{/snippet}

{#snippet result(check: Check)}
  <div class="result">
    {sentence(say(check, 'summary'))}
    {#each titles(check) as title, index (index)}<p class="dim">{title}</p>{/each}
  </div>
{/snippet}

<Verdict />
<div class="stack">
  <Hidden count={checked.report?.hidden} />
  <Section title={t('Checks')}>
    <Unavailable of={checked} rows={8} />
    {#if checked.report}<Table
        name="checks"
        label={t('Checks')}
        rows={checked.report.checks}
        key={check => check.name}
        columns={checkColumns}
        cells={{ check: name, status, result }}
      />{/if}
  </Section>
  <Section title={t('Configuration notices')}>
    <Awaited of={notices} />
    {#if noticeRows.length}
      <Table
        name="notices"
        label={t('Configuration notices')}
        rows={noticeRows}
        key={notice => String(notice.index)}
        columns={noticeColumns}
      />
    {:else if notices.data}
      <p class="empty">{t('No line that you may read is skipped or has an assumed value.')}</p>
    {/if}
  </Section>
</div>

<style>
  .result {
    padding-block: 2px;
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
