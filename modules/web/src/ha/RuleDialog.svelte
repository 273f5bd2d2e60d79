<script lang="ts">
  // Adds or edits an affinity rule.
  import { edits, filled } from '../api/edit';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import Check from '../ui/Check.svelte';
  import Checks from '../ui/Checks.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import GuestPicker from './GuestPicker.svelte';
  import { changed, split, type HaRule } from './ha';
  import { nodesText, parseNodes } from './rules';
  import NoResources from './NoResources.svelte';

  const { rule, guests, nodes, close }: { rule?: HaRule; guests: Guest[]; nodes: string[]; close: () => void } = $props();

  const typeOf = (kind: string) => (kind === 'nodes' ? 'node-affinity' : 'resource-affinity');
  const KINDS = [
    { value: 'nodes', label: t('Node affinity'), hint: t('The guests prefer the selected nodes.') },
    { value: 'negative', label: t('Anti-affinity'), hint: t('The guests run on separate nodes.') },
    { value: 'positive', label: t('Affinity'), hint: t('The guests run on the same node.') },
  ];

  const initial = () => ({
    name: rule?.rule ?? '',
    kind: rule?.type === 'resource-affinity' ? (rule.affinity ?? 'positive') : 'nodes',
    resources: split(rule?.resources),
    nodes: Object.keys(parseNodes(rule?.nodes)),
    priorities: { ...Object.fromEntries(nodes.map(node => [node, ''])), ...parseNodes(rule?.nodes) },
    strict: Boolean(rule?.strict),
    preference: rule?.type === 'resource-affinity' && rule.strict === 0,
    enabled: !rule?.disable,
    comment: rule?.comment ?? '',
  });
  const form = $state(initial());

  const values = (from: typeof form): Record<string, string> => ({
    resources: from.resources.join(','),
    ...(from.kind === 'nodes'
      ? { nodes: nodesText(from.nodes, from.priorities), strict: from.strict ? '1' : '' }
      : { affinity: from.kind, strict: from.preference ? '0' : '' }),
    disable: from.enabled ? '' : '1',
    comment: from.comment,
  });

  async function save() {
    const missing = filled({
      rule: form.name.trim() ? '' : t('Enter a name.'),
      resources: form.resources.length ? '' : t('Select at least one guest.'),
      nodes: form.kind !== 'nodes' || form.nodes.length ? '' : t('Select at least one node.'),
    });
    if (Object.keys(missing).length) {
      throw new ApiError(0, '', missing);
    }
    const type = typeOf(form.kind);
    const changes = edits(values(initial()), values(form));
    if (!rule) {
      await call('POST', '/cluster/ha/rules', filled({ rule: form.name.trim(), type, ...values(form) }));
    } else if (Object.keys(changes).length) {
      await call('PUT', `/cluster/ha/rules/${encodeURIComponent(rule.rule)}`, filled({ type, ...changes, digest: rule.digest ?? '' }));
    }
    changed();
  }
</script>

<Dialog
  title={rule ? t('Edit the rule {rule}', { rule: rule.rule }) : t('Add a rule')}
  action={rule ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !guests.length}<NoResources />{/if}
  {#if !rule}<Field name="rule" label={t('Name')} bind:value={form.name} placeholder="db-apart" />{/if}
  <Field
    name="type"
    also={['affinity']}
    label={t('Rule type')}
    bind:value={form.kind}
    options={KINDS.filter(kind => !rule || typeOf(kind.value) === rule.type)}
    hint={KINDS.find(kind => kind.value === form.kind)?.hint}
  />
  <GuestPicker name="resources" label={t('HA resources')} {guests} bind:chosen={form.resources} />
  {#if form.kind === 'nodes'}
    <Checks
      name="nodes"
      label={t('Nodes')}
      options={nodes.map(node => ({ value: node, label: node }))}
      bind:values={form.nodes}
      hint={t('The available nodes with the highest priority are preferred.')}
    />
    {#if form.nodes.length}
      <div class="pair even">
        {#each form.nodes as node (node)}<Field
            name="priority-{node}"
            label={t('Priority of {node}', { node })}
            type="number"
            placeholder="0"
            bind:value={form.priorities[node]}
          />{/each}
      </div>
    {/if}
    <Check
      name="strict"
      label={t('Strict')}
      bind:checked={form.strict}
      hint={t('The guests run only on these nodes, and are stopped if none is available.')}
    />
  {:else}
    <Check
      name="strict"
      label={t('Only a preference')}
      bind:checked={form.preference}
      hint={t('The rule never keeps a guest down or blocks a migration. HA satisfies it again when it can.')}
    />
  {/if}
  <Check name="disable" label={t('Enabled')} bind:checked={form.enabled} hint={t('HA migrates guests to satisfy an enabled rule.')} />
  <Field name="comment" label={t('Comment')} bind:value={form.comment} />
</Dialog>
