<script lang="ts">
  // Adds a storage, or edits one.
  import { edits, flag, isOn, type Values } from '../api/edit';
  import { lookAgain } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import RetentionFields from '../backup/RetentionFields.svelte';
  import { retentionText } from '../backup/retention';
  import { nodesIn, onlineIn, storagesIn, type Resource } from '../guests/guests';
  import { partsOf, written } from '../guests/property';
  import Check from '../ui/Check.svelte';
  import Checks from '../ui/Checks.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field, { type Flaw } from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { changeStorage, disableStorage } from './actions';
  import { contentOf, optionsOf, wordsOf, type Definition } from './definitions';
  import { contentName, kindOf, kinds, type Property } from './kinds';
  import Folded from '../ui/Folded.svelte';
  import OptionField from './OptionField.svelte';
  import { DATASTORE } from './volumes';

  const given: { resources: Resource[]; definition?: Definition; close: () => void } = $props();
  // svelte-ignore state_referenced_locally
  const { resources, definition, close } = given;

  const first = definition ? kindOf(definition.type) : kinds()[0];
  const limits = partsOf(String(definition?.bwlimit ?? ''), '');

  let kind = $state.raw(first);
  let storage = $state('');
  let options = $state(optionsOf(first, definition));
  let content = $state(definition ? contentOf(definition) : first.usual);
  let nodes = $state(wordsOf(definition?.nodes));
  let enabled = $state(!isOn(definition?.disable));
  let retention = $state(String(definition?.['prune-backups'] ?? ''));
  let limit = $state(limits.get('default') ?? '');

  const scanner = $derived(onlineIn(resources).find(({ node }) => nodes.length === 0 || nodes.includes(node))?.node ?? '');
  const peers = $derived(
    storagesIn(resources)
      .filter(row => row.plugintype === kind.type && row.storage !== definition?.storage)
      .map(row => row.storage),
  );
  const holdsBackups = $derived(content.includes('backup'));

  function choose(type: string) {
    kind = kindOf(type);
    options = optionsOf(kind);
    content = kind.usual;
  }

  const idFlaw = (id: string): Flaw | undefined =>
    /^[A-Za-z][A-Za-z0-9._-]*[A-Za-z0-9]$/.test(id)
      ? undefined
      : { text: t('Start with a letter; use only letters, digits, dots and hyphens.') };

  const values = (): Values => ({
    ...Object.fromEntries(
      Object.entries(options).map(([key, value]) => [key, key === 'password' || key === 'keyring' ? value : value.trim()]),
    ),
    content: content.toSorted().join(',') || 'none',
    nodes: nodes.toSorted().join(','),
    disable: flag(!enabled),
    bwlimit: written(new Map(limits).set('default', limit.trim()), ''),
    ...(holdsBackups ? { 'prune-backups': retention } : {}),
  });

  // svelte-ignore state_referenced_locally
  const before = { ...values(), 'prune-backups': retention };
  const unset = () => ({ ...optionsOf(kind), disable: '0' });

  function check() {
    const missing = kind.properties.filter(({ key, required }) => required && !options[key].trim() && !definition);
    const flaws = Object.fromEntries(missing.map(({ key }) => [key, t('This field is required.')]));
    const id = definition ? undefined : idFlaw(storage);
    const all = { ...flaws, ...(id && { storage: id.text }), ...(!/^\d*$/.test(limit.trim()) && { bwlimit: t('Enter a whole number.') }) };
    if (Object.keys(all).length) {
      throw new ApiError(0, '', all);
    }
  }

  async function save() {
    check();
    if (!definition) {
      await call('POST', '/storage', { type: kind.type, storage, ...edits(unset(), values()) });
      lookAgain(/storage|resources/);
      return true;
    }
    const changes = edits(before, values());
    if (changes.disable === '1') {
      disableStorage(definition, changes);
      return false;
    }
    if (Object.keys(changes).length) {
      await changeStorage(definition, changes);
    }
    return true;
  }
</script>

{#snippet fields(properties: Property[])}
  {#each properties.filter(({ needs }) => !needs || options[needs]) as property (`${kind.type} ${property.key}`)}
    <OptionField {property} editing={Boolean(definition)} node={scanner} all={options} {peers} bind:value={options[property.key]} />
  {/each}
{/snippet}

<Dialog
  title={definition ? t('Edit the storage {storage}', { storage: definition.storage }) : t('Add a storage')}
  action={definition ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !definition}
    <div class="pair even">
      <Field name="storage" label={t('Name')} bind:value={storage} check={id => (id ? idFlaw(id) : undefined)} />
      <Field
        name="type"
        label={t('Type')}
        bind:value={() => kind.type, choose}
        options={kinds().map(each => ({ value: each.type, label: each.label }))}
      />
    </div>
  {/if}
  {@render fields(kind.properties.filter(property => !property.advanced))}
  {#if kind.type !== DATASTORE}
    <Checks
      name="content"
      label={t('Content')}
      options={kind.content.map(value => ({ value, label: contentName(value) }))}
      bind:values={content}
    />
  {/if}
  <Checks
    name="nodes"
    label={t('Nodes')}
    hint={t('If none is selected, all nodes use it, also future ones.')}
    options={nodesIn(resources).map(({ node }) => ({ value: node, label: node }))}
    bind:values={nodes}
  />
  <Check name="disable" label={t('Enabled')} bind:checked={enabled} />
  {#if holdsBackups}
    <Folded title={t('Backup retention: {rule}', { rule: retentionText(retention || 'keep-all=1') })}>
      <RetentionFields bind:value={retention} empty={t('Without a rule, all backups are kept.')} />
    </Folded>
  {/if}
  <Folded title={t('Advanced')}>
    {@render fields(kind.properties.filter(property => property.advanced))}
    <Field
      name="bwlimit"
      label={t('Bandwidth limit, KiB/s')}
      type="number"
      placeholder={t('unlimited')}
      hint={t('The default for migrations, clones, disk moves and restores.')}
      bind:value={limit}
    />
  </Folded>
</Dialog>
