<script lang="ts">
  // Which resources start only after others are ready.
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
  import { checkWords } from './check';
  import { changed, mayChange, namesOf, type Guests, type OrderRule } from './ha';
  import OrderDialog from './OrderDialog.svelte';
  import Problem from './Problem.svelte';

  const { guests, managed }: { guests: Guests; managed: Guest[] } = $props();

  const rules = live<OrderRule[]>(() => '/cluster/ha/quorate/order', 15);

  const columns: Column<OrderRule>[] = [
    { id: 'rule', label: t('Rule'), text: rule => rule.rule },
    { id: 'after', label: t('Start first'), text: rule => namesOf(rule.after, guests) },
    { id: 'ready', label: t('Readiness check'), text: rule => checkWords(rule.ready) },
    { id: 'resources', label: t('Dependent guests'), text: rule => namesOf(rule.resources, guests) },
    {
      id: 'timeout',
      label: t('Timeout'),
      text: rule => (rule.timeout ? `${rule.timeout}\u00a0s` : t('no limit')),
      order: rule => rule.timeout,
      right: true,
    },
    { id: 'comment', label: t('Comment'), text: rule => rule.comment ?? '', optional: true },
  ];

  const edit = (rule?: OrderRule) => open(OrderDialog, { rule, guests: managed });
  const remove = ({ rule, resources, after }: OrderRule) =>
    confirm({
      title: t('Remove the start order rule {rule}', { rule }),
      text: t('The start of {guests} no longer waits for {others}.', {
        guests: namesOf(resources, guests),
        others: namesOf(after, guests),
      }),
      action: t('Remove'),
      run: () => call('DELETE', `/cluster/ha/quorate/order/${encodeURIComponent(rule)}`).then(changed),
    });
  const actions = (rule: OrderRule) =>
    mayChange()
      ? [
          { label: t('Edit…'), run: () => edit(rule) },
          { label: t('Remove…'), danger: true, run: () => remove(rule) },
        ]
      : [];
</script>

{#snippet end()}{#if mayChange()}<button class="button is-main" onclick={() => edit()}>{t('Add a start order rule')}</button>{/if}{/snippet}
{#snippet name(rule: OrderRule)}{rule.rule}<Problem text={say(rule, 'problem')} />{/snippet}

<Section title={t('Start order')} {end}>
  <Awaited of={rules} />
  {#if rules.data?.length === 0}<p class="empty">
      {t('No start order: all guests start at once. Add a rule to start a database before its clients, for example.')}
    </p>{/if}
  {#if rules.data?.length}<Table
      name="ha-order"
      label={t('Start order')}
      rows={rules.data}
      key={rule => rule.rule}
      {columns}
      cells={{ rule: name }}
      {actions}
    />{/if}
</Section>
