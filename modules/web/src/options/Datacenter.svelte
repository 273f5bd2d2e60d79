<script lang="ts">
  // The options of datacenter.cfg. Those without effect are only shown while they are stored.
  import { isOn } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { openForm, type FormField } from '../ui/forms';
  import Markdown from '../ui/Markdown.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { changes, groups, textOf, valueOf, WITHOUT_EFFECT, type Group, type Options } from './options';

  const options = live<Options>(() => '/cluster/options', 15);
  const modifies = mayOn('/', 'Sys.Modify');

  const put = (known: Options, parameters: Record<string, string>) =>
    call('PUT', '/cluster/options', { ...parameters, digest: textOf(known, 'digest') }).then(() => lookAgain(/options/));

  const edit = ({ title, fields }: Group, known: Options) =>
    openForm({
      title,
      action: t('Save'),
      fields,
      initial: Object.fromEntries(fields.map(({ name }) => [name, valueOf(known, name)])),
      save: (values, before) => put(known, changes(known, before, values)),
    });

  const clear = (name: string, known: Options) =>
    confirm({
      title: t('Remove the option {name}', { name }),
      text: t('This value is deleted from the datacenter configuration. Other software that reads the file may use it.'),
      lines: [textOf(known, name)],
      action: t('Remove'),
      run: () => put(known, { delete: name }),
    });

  function text(field: FormField, value: string) {
    if (field.type === 'check') {
      return isOn(value) ? t('yes') : t('no');
    }
    return field.options?.find(option => option.value === value)?.label ?? (value || t('default'));
  }
</script>

<Awaited of={options} rows={8} />
{#if options.data}
  {const known = $derived(options.data)}
  {const unused = $derived(WITHOUT_EFFECT.filter(name => name in known))}
  <div class="columns c-2">
    {#each groups() as group (group.title)}
      <Section title={group.title}>
        {#snippet end()}{#if modifies}<button
              class="link"
              aria-label={t('Edit: {what}', { what: group.title })}
              onclick={() => edit(group, known)}
            >
              {t('Edit')}
            </button>{/if}{/snippet}
        {#if group.fields[0].type === 'area'}
          <div class="about">
            {#if known.description}<Markdown text={String(known.description)} />{:else}<p class="dim">
                {t('No notes for this cluster.')}
              </p>{/if}
          </div>
        {:else}
          <dl class="props">
            {#each group.fields as field (field.name)}
              {const value = $derived(valueOf(known, field.name))}
              <div>
                <dt>{field.label}</dt>
                <dd class={{ dim: !value }}>{text(field, value)}</dd>
              </div>
            {/each}
          </dl>
        {/if}
      </Section>
    {/each}
    {#if unused.length}
      <Section title={t('Options without effect')}>
        <p class="about dim">{t('These options are stored, but Quorate does not use them.')}</p>
        <dl class="props">
          {#each unused as name (name)}
            <div>
              <dt>{name}</dt>
              <dd>
                {textOf(known, name)}
                {#if modifies}<button class="link" aria-label={t('Remove {name}', { name })} onclick={() => clear(name, known)}>
                    {t('Remove…')}
                  </button>{/if}
              </dd>
            </div>
          {/each}
        </dl>
      </Section>
    {/if}
  </div>
{/if}

<style>
  .props {
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
  }
  .about {
    padding-block: var(--s-2);
  }
  dd .link {
    float: inline-end;
  }
</style>
