<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field, { type Flaw } from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { contentName, kinds } from './kinds';

  const { close }: { close: () => void } = $props();

  const KINDS = kinds();

  let type = $state(KINDS[0].type);
  let storage = $state('');
  const values = $state<Record<string, string>>({});
  let shared = $state(false);
  let content = $state(['images', 'iso', 'backup']);

  const kind = $derived(KINDS.find(each => each.type === type) ?? KINDS[0]);
  const wanted = $derived(content.filter(each => kind.content.includes(each)));
  const check = (value: string): Flaw | undefined => (/^[A-Za-z][A-Za-z0-9._-]*[A-Za-z0-9]$/.test(value) ? undefined : { text: t('Start with a letter; use only letters, digits, dots and hyphens.') });

  async function add() {
    const given = Object.fromEntries(kind.properties.map(({ key }) => [key, values[key] ?? '']).filter(([, value]) => value));
    await call('POST', '/storage', { type, storage, content: wanted.join(','), ...given, ...(type === 'dir' && shared ? { shared: '1' } : {}) });
    lookAgain(/storage|resources/);
  }
</script>

<Dialog title={t('Add a storage')} action={t('Add')} run={add} {close}>
  <div class="pair even">
    <Field name="storage" label={t('Name')} bind:value={storage} {check} />
    <Field name="type" label={t('Type')} bind:value={type} options={KINDS.map(each => ({ value: each.type, label: each.label }))} />
  </div>
  {#each kind.properties as property (property.key)}
    <Field name={property.key} label={property.label} placeholder={property.placeholder} type={property.secret ? 'password' : 'text'} bind:value={() => values[property.key] ?? '', value => (values[property.key] = value)} />
  {/each}
  <fieldset class="field">
    <legend>{t('Content')}</legend>
    {#each kind.content as each (each)}<label class="check"><input type="checkbox" bind:group={content} value={each} /> {contentName(each)}</label>{/each}
  </fieldset>
  {#if type === 'dir'}<label class="check"><input type="checkbox" bind:checked={shared} /> <span>{t('Shared')}<br /><span class="dim">{t('All nodes see the same files at this path. Required for failover.')}</span></span></label>{/if}
</Dialog>
