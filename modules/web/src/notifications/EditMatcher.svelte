<script lang="ts">
  import type { MatcherField, MatcherFieldValue } from '../api/answers';
  import { flag, type Values } from '../api/edit';
  import { live } from '../api/live.svelte';
  import Check from '../ui/Check.svelte';
  import Checks from '../ui/Checks.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { plain, repeated } from '../ui/forms';
  import { t } from '../ui/words';
  import { fieldLabel, MATCHERS, severities, store, type Matcher } from './notifications';
  import Rows from './Rows.svelte';
  import { fieldRule, fieldText, items, type FieldRule } from './rules';

  const { stored, targets, close }: { stored?: Matcher; targets: string[]; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const old = stored;
  const form = $state({
    name: old?.name ?? '',
    comment: old?.comment ?? '',
    enabled: !old?.disable,
    target: old?.target ?? [],
    mode: old?.mode ?? 'all',
    inverted: Boolean(old?.['invert-match']),
    severities: (old?.['match-severity'] ?? ['']).map(rule => items(rule)),
    fields: (old?.['match-field'] ?? []).map(fieldRule),
    times: (old?.['match-calendar'] ?? []).map(span => ({ span })),
  });

  const fields = live<MatcherField[]>(() => '/cluster/notifications/matcher-fields', 300);
  const known = live<MatcherFieldValue[]>(() => '/cluster/notifications/matcher-field-values', 300);
  const knownOf = (field: string) => (known.data ?? []).filter(each => each.field === field).map(each => each.value);
  const fieldOptions = (own: string) =>
    [...new Set([...(fields.data ?? []).map(each => each.name), own])].map(value => ({ value, label: fieldLabel(value) }));

  /** More known values than this are suggested, not listed. */
  const LISTED = 24;

  const values = (): Values => ({
    name: form.name.trim(),
    comment: form.comment.trim(),
    disable: flag(!form.enabled),
    target: repeated(form.target),
    mode: form.mode,
    'invert-match': flag(form.inverted),
    'match-severity': repeated(form.severities.map(rule => rule.join(',')).filter(Boolean)),
    'match-field': repeated(form.fields.map(fieldText)),
    'match-calendar': repeated(form.times.map(time => time.span.trim()).filter(Boolean)),
  });
  const before = values();

  const HOW = [
    { value: 'exact', label: t('is one of') },
    { value: 'regex', label: t('matches the expression') },
  ];
  const MODES = [
    { value: 'all', label: t('All rules must match') },
    { value: 'any', label: t('One rule must match') },
  ];
</script>

{#snippet field(rule: FieldRule)}
  {const offered = $derived(knownOf(rule.field))}
  <div class="pair even">
    <Field
      name="field"
      label={t('Field')}
      options={fieldOptions(rule.field)}
      bind:value={() => rule.field, chosen => Object.assign(rule, { field: chosen, value: '' })}
    />
    <Field name="how" label={t('Comparison')} options={HOW} bind:value={rule.how} />
  </div>
  {#if rule.how === 'exact' && offered.length && offered.length <= LISTED}
    <Checks
      name="match-field"
      label={t('Values')}
      options={plain(offered)}
      bind:values={
        () =>
          rule.value
            .split(',')
            .map(value => value.trim())
            .filter(Boolean),
        chosen => (rule.value = chosen.join(','))
      }
    />
  {:else}
    <Field
      name="match-field"
      label={rule.how === 'exact' ? t('Values') : t('Regular expression')}
      known={offered}
      bind:value={rule.value}
      hint={rule.how === 'exact' ? t('Separate several values with commas.') : undefined}
    />
  {/if}
{/snippet}
{#snippet time(rule: { span: string })}
  <Field
    name="match-calendar"
    label={t('Time span')}
    known={['mon-fri 9-17', 'sat,sun 0:00-23:59', '8-12']}
    placeholder="mon-fri 9-17"
    bind:value={rule.span}
    hint={t('In the node’s local time.')}
  />
{/snippet}

<Dialog
  title={old ? t('Edit the matcher {name}', { name: old.name }) : t('Add a matcher')}
  action={old ? t('Save') : t('Add')}
  run={() => store(MATCHERS, old, before, values())}
  {close}
>
  {#if !old}<Field name="name" label={t('Name')} bind:value={form.name} />{/if}
  <Checks name="target" label={t('Targets')} options={plain(targets)} bind:values={form.target} />
  {#each { length: form.severities.length }, index (index)}
    <Checks
      name="match-severity"
      label={t('Severity')}
      options={Object.entries(severities()).map(([value, label]) => ({ value, label }))}
      bind:values={form.severities[index]}
      hint={t('Without a selection, the severity does not matter.')}
    />
  {/each}
  <Rows
    title={t('Field rules')}
    add={t('Add a field rule')}
    bind:rows={form.fields}
    fresh={() => ({ how: 'exact', field: 'type', value: '' })}
    row={field}
  />
  <Rows title={t('Calendar rules')} add={t('Add a calendar rule')} bind:rows={form.times} fresh={() => ({ span: '' })} row={time} />
  <Field
    name="mode"
    label={t('Mode')}
    options={MODES}
    bind:value={form.mode}
    hint={t('A matcher without rules selects every notification.')}
  />
  <Check name="invert-match" label={t('Invert')} hint={t('Selects the notifications that do not match.')} bind:checked={form.inverted} />
  <Field name="comment" label={t('Comment')} bind:value={form.comment} />
  <Check name="disable" label={t('Enabled')} bind:checked={form.enabled} />
</Dialog>
