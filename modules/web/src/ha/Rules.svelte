<script lang="ts">
  // The node affinity and resource affinity rules.
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import type { Guest } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { t } from '../ui/words';
  import { changed, mayChange, namesOf, type Guests, type HaRule } from './ha';
  import Problem from './Problem.svelte';
  import RuleDialog from './RuleDialog.svelte';
  import { kindWord, nodesWords } from './rules';

  const { guests, managed, nodes }: { guests: Guests; managed: Guest[]; nodes: string[] } = $props();

  const rules = live<HaRule[]>(() => '/cluster/ha/rules', 10);

  const stateText = (rule: HaRule) => (rule.disable ? t('disabled') : rule.problem ? t('no effect') : t('enabled'));
  const columns: Column<HaRule>[] = [
    { id: 'rule', label: t('Rule'), text: rule => rule.rule },
    { id: 'type', label: t('Type'), text: kindWord },
    { id: 'resources', label: t('HA resources'), text: rule => namesOf(rule.resources, guests) },
    { id: 'nodes', label: t('Nodes'), text: rule => nodesWords(rule.nodes) },
    { id: 'state', label: t('State'), text: stateText },
    { id: 'comment', label: t('Comment'), text: rule => rule.comment ?? '', optional: true },
  ];

  const edit = (rule?: HaRule) => open(RuleDialog, { rule, guests: managed, nodes });
  const remove = ({ rule, resources }: HaRule) =>
    confirm({
      title: t('Remove the rule {rule}', { rule }),
      text: t('The rule no longer constrains the placement of {guests}.', { guests: namesOf(resources, guests) }),
      action: t('Remove'),
      run: () => call('DELETE', `/cluster/ha/rules/${encodeURIComponent(rule)}`).then(changed),
    });
  const actions = (rule: HaRule) =>
    mayChange()
      ? [
          { label: t('Edit…'), run: () => edit(rule) },
          { label: t('Remove…'), danger: true, run: () => remove(rule) },
        ]
      : [];
</script>

{#snippet end()}{#if mayChange()}<button class="button is-main" onclick={() => edit()}>{t('Add a rule')}</button>{/if}{/snippet}
{#snippet current(rule: HaRule)}{stateText(rule)}{#if !rule.disable}<Problem text={say(rule, 'problem')} />{/if}{/snippet}

<Section title={t('Affinity rules')} {end}>
  <Awaited of={rules} />
  {#if rules.data?.length === 0}<p class="empty">{t('No rules: any guest can run on any node.')}</p>{/if}
  {#if rules.data?.length}<Table
      name="ha-rules"
      label={t('Affinity rules')}
      rows={rules.data}
      key={rule => rule.rule}
      {columns}
      cells={{ state: current }}
      {actions}
    />{/if}
</Section>
