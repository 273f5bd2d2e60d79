<script lang="ts" module>
  /** The node whose local storage was shown last; the links of the tabs do not name it. */
  let lastNode = '';
</script>

<script lang="ts">
  // One storage: its state, and a tab for each kind of content.
  import { mayPermit } from '../access/rights';
  import { isOn } from '../api/edit';
  import type { Answer } from '../api/live.svelte';
  import { vary } from '../frame/place.svelte';
  import type { Resource } from '../guests/guests';
  import Findings from '../overview/Findings.svelte';
  import Icon from '../ui/Icon.svelte';
  import Lazy from '../ui/Lazy.svelte';
  import Menu from '../ui/Menu.svelte';
  import Meter from '../ui/Meter.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { sizeOf } from '../ui/units';
  import { capital, t } from '../ui/words';
  import { storageActions } from './actions';
  import Content from './Content.svelte';
  import { contentOf, worstOf, type Entry } from './definitions';
  import { contentName, kindOf } from './kinds';
  import { share } from './storages';
  import Summary from './Summary.svelte';

  const { resources, entry, tab, query }: { resources: Answer<Resource[]>; entry: Entry; tab: string; query: URLSearchParams } = $props();

  const CONTENT_TABS = [
    { id: 'backups', label: contentName('backup'), content: ['backup'] },
    { id: 'iso', label: contentName('iso'), content: ['iso'] },
    { id: 'templates', label: contentName('vztmpl'), content: ['vztmpl'] },
    { id: 'import', label: contentName('import'), content: ['import'] },
    { id: 'disks', label: t('Disks'), content: ['images', 'rootdir'] },
    { id: 'snippets', label: contentName('snippets'), content: ['snippets'] },
  ];
  const permissions = () => import('../access/PermissionsOn.svelte');

  const { name, definition, states } = $derived(entry);
  const own = $derived(CONTENT_TABS.filter(each => each.content.some(content => contentOf(definition).includes(content))));
  const tabs = $derived([
    { id: '', label: t('Summary') },
    ...own,
    ...(mayPermit(`/storage/${name}`) ? [{ id: 'permissions', label: t('Permissions') }] : []),
  ]);
  const wanted = $derived(tab || own.find(each => each.content.includes(query.get('content') ?? ''))?.id);
  const current = $derived(tabs.find(each => each.id === wanted)?.id ?? '');
  const content = $derived(own.find(each => each.id === current)?.content);

  const shared = $derived(isOn(definition.shared));
  const on = $derived.by(() => {
    const asked = states.find(state => state.node === (query.get('node') ?? lastNode));
    return asked && (asked.active || !shared) ? asked : (states.find(state => state.active) ?? states[0]);
  });
  $effect(() => void (lastNode = query.get('node') ?? lastNode));

  const sign = $derived(worstOf(entry));
  const [edit, ...more] = $derived(storageActions(resources.data ?? [], definition));
</script>

<div class="head">
  <Icon shape={sign.shape} tone={sign.tone} word={sign.word} />
  <h1>{name}</h1>
  <span class="dim">{kindOf(definition.type).label}</span>
  {#if !shared && states.length > 1}
    <label class="node">
      {t('Node')}
      <select class="input" value={on.node} onchange={event => vary({ node: event.currentTarget.value })}>
        {#each states as { node } (node)}<option>{node}</option>{/each}
      </select>
    </label>
  {/if}
  {#if on?.row?.maxdisk}<span class="num"><Meter share={share(on.row)} text={sizeOf(on.row.disk, on.row.maxdisk)} /></span>{/if}
  {#if edit}
    <div class="actions">
      <button class="button" onclick={edit.run}>{edit.label}</button><Menu label={t('More')} about={name} choices={more} />
    </div>
  {/if}
</div>
<Tabs base="storage/{encodeURIComponent(name)}" {tabs} {current} label={t('Storage {storage}', { storage: name })} />
{#if current === 'permissions'}
  <Lazy load={permissions} properties={{ path: `/storage/${name}` }} />
{:else if !content}
  <Findings storage={name} />
  <Summary {entry} {on} />
{:else if on?.active}
  {#key current}<Content {resources} {definition} {content} place={{ storage: name, node: on.node, shared }} />{/key}
{:else}
  <p class="failure" role="status">
    <Icon shape="warn" tone="warn" />
    <span>{t('The content cannot be listed.')} {capital(worstOf({ ...entry, states: on ? [on] : [] }).text)}</span>
  </p>
{/if}

<style>
  .node {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    margin-inline: var(--s-2);
  }
  .node .input {
    inline-size: auto;
  }
</style>
