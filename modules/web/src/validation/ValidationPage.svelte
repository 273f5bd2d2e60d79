<script lang="ts">
  // The last validation: a matrix of checks and nodes, and each result with its remedy.
  import type { ValidationResult, ValidationStatus } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { isRoot, mayOn } from '../api/session.svelte';
  import Verdict from '../backup/Verdict.svelte';
  import Status from '../remote/Status.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { moment } from '../ui/units';
  import { list, t } from '../ui/words';
  import { askToFailOver, askToValidate, declareBridge, labelOf, matrixOf, saveReport, signOf } from './validation';

  const status = live<ValidationStatus>(() => '/cluster/validation', 10);
  const nodes = $derived(status.data?.nodes ?? []);
  const results = $derived(status.data?.results ?? []);
  const mayChange = $derived(mayOn('/', 'Sys.Modify'));

  const columns: Column<ValidationResult>[] = [
    { id: 'outcome', label: t('Result'), text: row => signOf(row.outcome).word },
    { id: 'check', label: t('Check'), text: labelOf },
    { id: 'nodes', label: t('Nodes'), text: row => list(row.nodes) },
    { id: 'detail', label: t('Details'), text: row => [say(row, 'detail'), say(row, 'remedy')].filter(Boolean).join('. ') },
  ];
</script>

{#snippet outcome(row: ValidationResult)}<Status sign={signOf(row.outcome)} />{/snippet}

<Verdict check="validation" title={t('Validation')}>
  {#if status.data?.time}<button class="button" onclick={saveReport}>{t('Save the report')}</button>{/if}
  {#if mayChange}
    <button class="button" onclick={declareBridge}>{t('Declare a bridge…')}</button>
    <button class="button primary" disabled={!!status.data?.running} onclick={askToValidate}>{t('Validate…')}</button>
  {/if}
</Verdict>
{#if status.data?.running}<p role="status">{t('A validation is running on {node}.', { node: status.data.running })}</p>{/if}
{#if status.data?.time}
  <Section title={t('Validation of {time}', { time: moment(status.data.time) })}>
    {#if status.data.note}<p>{say(status.data, 'note')}</p>{/if}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="matrix" tabindex="0" role="region" aria-label={t('Results by node')}>
      <table>
        <thead>
          <tr>
            <th scope="col">{t('Check')}</th>
            {#each nodes as node (node)}<th scope="col">{node}</th>{/each}
          </tr>
        </thead>
        <tbody>
          {#each matrixOf(results) as { label, cells } (label)}
            <tr>
              <th scope="row">{label}</th>
              {#each nodes as node (node)}
                {const cell = $derived(cells[node])}
                <td data-node={cell && node}>
                  {#if cell}<Status sign={signOf(cell)} />{/if}
                </td>
              {/each}
            </tr>
          {/each}
          {#if isRoot() && nodes.length > 1}
            <tr>
              <td></td>
              {#each nodes as node, index (node)}
                <td data-node={node}>
                  <button
                    class="button"
                    aria-label={t('Test a failover from {node}', { node })}
                    onclick={() => askToFailOver(node, nodes[index ? 0 : 1])}
                  >
                    {t('Test a failover…')}
                  </button>
                </td>
              {/each}
            </tr>
          {/if}
        </tbody>
      </table>
    </div>
  </Section>
{/if}
<TableSection
  name="validation"
  title={t('Results')}
  of={status}
  rows={results}
  key={row => `${row.check} ${row.subject} ${row.outcome} ${row.nodes.join()} ${row.detail}`}
  {columns}
  cells={{ outcome }}
  empty={t('This cluster has not been validated. A validation tests on your hardware what a failover needs.')}
/>

<style>
  .matrix {
    overflow-x: auto;
  }
  th,
  td {
    padding: 0.35em 1.5em 0.35em 0;
    text-align: start;
    white-space: nowrap;
  }
  tbody th {
    font-weight: normal;
  }
  @media (max-width: 719px) {
    thead {
      display: none;
    }
    tr {
      display: flex;
      flex-wrap: wrap;
    }
    tbody th {
      width: 100%;
      font-weight: bold;
      white-space: normal;
    }
    td:not([data-node]) {
      display: none;
    }
    td::before {
      content: attr(data-node) '\a0';
    }
  }
</style>
