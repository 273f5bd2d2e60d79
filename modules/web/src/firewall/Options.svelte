<script lang="ts">
  import { edits, type Values } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Answers } from '../api/answers';
  import Awaited from '../ui/Awaited.svelte';
  import { asValues, openForm } from '../ui/forms';
  import Section from '../ui/Section.svelte';
  import { t, yesNo } from '../ui/words';
  import { guarded } from './changes';
  import { formValue, GROUPS, type Group, type Option } from './options';
  import type { Scope } from './scope';

  const { scope }: { scope: Scope } = $props();

  const answer = live<Answers['GET /cluster/firewall/options']>(() => `${scope.path}/options`, 5);
  const stored = $derived(asValues(answer.data));

  const edit = ({ path, title }: Scope, { fields }: Group, known: Values) =>
    openForm({
      title,
      action: t('Save'),
      fields,
      initial: Object.fromEntries(fields.map(field => [field.name, formValue(known, field)])),
      save: (values, before) =>
        guarded(force => call('PUT', `${path}/options`, { ...edits(before, values), digest: known.digest, ...force })),
    });

  function text(field: Option) {
    const written = stored[field.name] ?? field.byDefault;
    const value = field.type === 'check' && /^\d+$/.test(written) ? yesNo(Number(written)) : written;
    return field.name in stored ? value : t('{value} (default)', { value });
  }
</script>

<Awaited of={answer} rows={6} />
{#if answer.data}
  <div class="columns c-2">
    {#each GROUPS[scope.kind]() as group (group.title)}
      <Section title={group.title}>
        {#snippet end()}
          {#if scope.modifies}<button
              class="link"
              aria-label={t('Edit: {what}', { what: group.title })}
              onclick={() => edit(scope, group, stored)}
            >
              {t('Edit')}
            </button>{/if}
        {/snippet}
        <dl class="props">
          {#each group.fields as field (field.name)}
            <div>
              <dt>{field.label}</dt>
              <dd class={{ dim: !(field.name in stored) }}>{text(field)}</dd>
            </div>
          {/each}
        </dl>
      </Section>
    {/each}
  </div>
{/if}

<style>
  .props {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
</style>
