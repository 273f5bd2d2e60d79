<script lang="ts">
  // One option of a storage type, with the scan that suggests its values.
  import type { Answers } from '../api/answers';
  import { filled, flag, type Values } from '../api/edit';
  import { call } from '../api/session.svelte';
  import ScheduleField from '../backup/ScheduleField.svelte';
  import Check from '../ui/Check.svelte';
  import Field from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { capital, t } from '../ui/words';
  import type { Property, Scan } from './kinds';

  /** `node` runs the scan; `all` has the values of all options; `peers` are the other storages of the type. */
  let {
    property,
    editing,
    node,
    all,
    peers,
    value = $bindable(),
  }: { property: Property; editing: boolean; node: string; all: Values; peers: string[]; value: string } = $props();

  const { key, label, hint, type, schedules, peer, scan } = $derived(property);
  const choices = $derived(peer ? peers : property.choices);
  const secret = $derived(type === 'password' || type === 'key');
  const options = $derived(
    choices && [
      { value: '', label: peer ? t('none') : t('Default') },
      ...[...new Set([...choices, value])].filter(Boolean).map(each => ({ value: each, label: each })),
    ],
  );

  let found = $state.raw<string[]>();
  let trouble = $state('');
  let busy = $state(false);

  async function search({ method, field, from = {} }: Scan) {
    const [needed] = Object.values(from);
    found = undefined;
    trouble = needed && !all[needed] ? t('Fill in the fields above first.') : '';
    if (trouble || busy) {
      return;
    }
    busy = true;
    try {
      const parameters = filled(Object.fromEntries(Object.entries(from).map(([name, option]) => [name, all[option].trim()])));
      const rows: Record<string, string | number>[] = await call<Answers[`GET /nodes/{node}/scan/${Scan['method']}`]>(
        'GET',
        `/nodes/${node}/scan/${method}`,
        parameters,
      );
      found = [...new Set(rows.map(row => String(row[field])))];
      value ||= found.length === 1 ? found[0] : '';
    } catch (error) {
      trouble = capital((error as Error).message);
    }
    busy = false;
  }
</script>

{#if editing && property.fixed}
  {#if value}<dl class="props">
      <div>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    </dl>{/if}
{:else if schedules}
  <ScheduleField name={key} {label} known={schedules} usual={schedules[0]} off="never" bind:value />
{:else if type === 'flag'}
  <Check name={key} {label} {hint} bind:checked={() => value === '1', on => (value = flag(on))} />
{:else}
  <div class="option">
    <Field
      name={key}
      {label}
      {hint}
      {options}
      bind:value
      mono={type === 'key'}
      type={type === 'key' ? 'area' : type}
      placeholder={secret && editing ? t('unchanged') : property.placeholder}
    />
    {#if scan && node}
      <div class="found" role="status">
        <button type="button" class="link" aria-busy={busy} onclick={() => search(scan)}>
          {#if busy}<Icon shape="busy" />
          {/if}{t('Scan from {node}', { node })}
        </button>
        {#each found ?? [] as each (each)}<button type="button" class="button" aria-pressed={value === each} onclick={() => (value = each)}>
            {each}
          </button>{/each}
        {#if found?.length === 0}<span class="dim">{t('Nothing was found.')}</span>{/if}
        {#if trouble}<span><Icon shape="warn" tone="warn" /> {trouble}</span>{/if}
      </div>
    {/if}
  </div>
{/if}

<style>
  .option {
    display: grid;
    gap: var(--s-1);
  }
  .found {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-2);
    overflow-wrap: anywhere;
  }
  .found .button {
    max-inline-size: 100%;
    overflow: hidden;
  }
  .found [aria-pressed='true'] {
    border-color: var(--action);
  }
</style>
