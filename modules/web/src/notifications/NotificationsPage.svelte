<script lang="ts">
  // Where notifications go, and which of them go there.
  import { live } from '../api/live.svelte';
  import { call, observeWrites } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import EditMatcher from './EditMatcher.svelte';
  import EditTarget from './EditTarget.svelte';
  import {
    endpoints,
    entryActions,
    fieldLabel,
    MATCHERS,
    mayModify,
    mayModifyTargets,
    sendAlertsTo,
    severities,
    TYPES,
    type Entry,
    type Matcher,
    type Target,
  } from './notifications';
  import { fieldRule, items } from './rules';

  const targets = live<Target[]>(() => '/cluster/notifications/targets', 15);
  const matchers = live<Matcher[]>(() => '/cluster/notifications/matchers', 15);
  const names = $derived((targets.data ?? []).map(target => target.name));

  /** The results of the tests, by target. */
  let tests = $state.raw(new Map<string, 'sending' | 'accepted' | Error>());

  // A result says nothing about a target that has changed since.
  $effect(() =>
    observeWrites(path => () => {
      const changed = /\/endpoints\/\w+\/(.+)/.exec(path)?.[1];
      tests = new Map([...tests].filter(([target]) => target !== changed));
    }),
  );

  async function test({ name }: Target) {
    tests = new Map(tests).set(name, 'sending');
    const result = await call('POST', `/cluster/notifications/targets/${encodeURIComponent(name)}/test`).then(
      () => 'accepted' as const,
      (error: Error) => error,
    );
    tests = new Map(tests).set(name, result);
  }

  function rules(matcher: Matcher): string {
    const all = [
      ...(matcher['match-severity'] ?? []).map(
        rule =>
          `${t('Severity')} = ${items(rule)
            .map(each => severities()[each] ?? each)
            .join(', ')}`,
      ),
      ...(matcher['match-field'] ?? [])
        .map(fieldRule)
        .map(({ how, field, value }) => `${fieldLabel(field)} ${how === 'exact' ? '=' : '~'} ${value}`),
      ...(matcher['match-calendar'] ?? []),
    ];
    const text = all.join(` ${matcher.mode === 'any' ? t('or') : t('and')} `) || t('All notifications');
    return matcher['invert-match'] ? t('Not: {rules}', { rules: text }) : text;
  }

  const name: Column<Entry> = { id: 'name', label: t('Name'), text: each => each.name };
  type Listed = Entry & Pick<Target, 'unusable'>;
  const enabled = (each: Listed) =>
    each.disable ? t('no') : each.unusable ? t('Reaches nobody: {reason}', { reason: say(each, 'unusable') }) : t('yes');
  const common: Column<Listed>[] = [
    { id: 'enabled', label: t('Enabled'), text: enabled },
    { id: 'comment', label: t('Comment'), text: each => say(each, 'comment') },
  ];
  const usedBy = (target: Target) =>
    (matchers.data ?? [])
      .filter(each => !each.disable && each.target?.includes(target.name))
      .map(each => each.name)
      .join(', ');
  const connect = (target: Target) => attempt(t('Could not change {name}', { name: target.name }), () => sendAlertsTo(target.name));
  const targetColumns: Column<Target>[] = [
    name,
    { id: 'type', label: t('Type'), text: each => TYPES[each.type] ?? each.type },
    { id: 'used', label: t('Used by'), text: usedBy },
    ...common,
    { id: 'test', label: t('Test'), text: () => '' },
  ];
  const matcherColumns: Column<Matcher>[] = [
    name,
    { id: 'rules', label: t('Rules'), text: rules },
    { id: 'targets', label: t('Targets'), text: each => each.target?.join(', ') ?? t('none') },
    ...common,
  ];

  const targetActions = (target: Target) =>
    entryActions(
      endpoints(target.type),
      target,
      t('The target and its stored secrets are deleted. This is refused while a matcher uses it.'),
      mayModifyTargets() ? stored => open(EditTarget, { stored: { ...stored, type: target.type } }) : undefined,
    );
  const matcherActions = (matcher: Matcher) =>
    entryActions(
      MATCHERS,
      matcher,
      t('Its targets no longer get the notifications that it selects.'),
      mayModify() ? stored => open(EditMatcher, { stored, targets: names }) : undefined,
    );
</script>

{#snippet routes(target: Target)}
  {#if matchers.data && !usedBy(target)}
    <Icon shape="warn" tone="warn" />
    {t('Gets no events: no enabled matcher uses it.')}
    {#if mayModify()}<button class="link" onclick={() => connect(target)}>{t('Send warnings and errors here')}</button>{/if}
  {:else}{usedBy(target)}{/if}
{/snippet}

{#snippet usable(target: Target)}
  {#if target.unusable && !target.disable}<Icon shape="warn" tone="warn" />{/if}
  {enabled(target)}
{/snippet}
{#snippet tester(target: Target)}
  {const result = $derived(tests.get(target.name))}
  <button
    class="button"
    aria-label={t('Test {name}', { name: target.name })}
    aria-busy={result === 'sending'}
    onclick={() => result !== 'sending' && test(target)}
  >
    {t('Test')}
  </button>
  <span class="result" role="status">
    {#if result instanceof Error}<Icon shape="warn" tone="bad" /> {result.message}
    {:else if result === 'accepted'}<Icon shape="ok" tone="ok" /> {t('The target accepted the test message.')}
    {:else if result}<Icon shape="busy" tone="busy" /> {t('Sending…')}{/if}
  </span>
{/snippet}

<div class="head"><h1>{t('Notifications')}</h1></div>
<p>{t('Matchers select the targets of each event, such as a node failure, a health finding or the result of a backup.')}</p>
<TableSection
  name="notification-targets"
  title={t('Targets')}
  of={targets}
  rows={targets.data}
  key={each => each.name}
  columns={targetColumns}
  cells={{ used: routes, enabled: usable, test: tester }}
  actions={targetActions}
  buttons={mayModifyTargets() ? [{ label: t('Add a target'), run: () => open(EditTarget, {}) }] : []}
  empty={t('No targets.')}
/>
<TableSection
  name="notification-matchers"
  title={t('Matchers')}
  of={matchers}
  rows={matchers.data}
  key={each => each.name}
  columns={matcherColumns}
  actions={matcherActions}
  buttons={mayModify() ? [{ label: t('Add a matcher'), run: () => open(EditMatcher, { targets: names }) }] : []}
  empty={t('No matchers.')}
/>

<style>
  .result {
    overflow-wrap: anywhere;
  }
</style>
