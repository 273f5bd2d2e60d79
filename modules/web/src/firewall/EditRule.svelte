<script lang="ts">
  // Adds or edits a rule, or the line that inserts a security group.
  import type { Answers, FirewallGroup, FirewallMacro, FirewallReference } from '../api/answers';
  import { edits, filled, flag } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call, mayOn } from '../api/session.svelte';
  import { pathOf } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { plain } from '../ui/forms';
  import { t } from '../ui/words';
  import { guarded } from './changes';
  import { isIcmp, LOG_LEVELS, places, valuesOf, VERDICTS, type Rule } from './rules';
  import type { Scope } from './scope';

  interface Properties {
    scope: Scope;
    /** The list's path in the API, and its rules when the dialog opened. */
    path: string;
    rules: Rule[];
    stored?: Rule;
    insertsGroup: boolean;
    close: () => void;
  }

  const properties: Properties = $props();
  // svelte-ignore state_referenced_locally
  const { scope, path, rules, stored, insertsGroup, close } = properties;

  const before = valuesOf(stored ?? { enable: 1, type: insertsGroup ? 'group' : 'in', action: insertsGroup ? '' : 'ACCEPT' });
  const values = $state({ ...before });
  let pos = $state('0');

  const groups = live<FirewallGroup[]>(() => (insertsGroup ? '/cluster/firewall/groups' : ''), 30);
  const macros = live<FirewallMacro[]>(() => (insertsGroup ? '' : '/cluster/firewall/macros'), 300);
  const references = live<FirewallReference[]>(
    () => (scope.guest ? `${scope.path}/refs` : mayOn('/', 'Sys.Audit') ? '/cluster/firewall/refs' : ''),
    30,
  );
  const config = live<Answers['GET /nodes/{node}/qemu/{vmid}/config']>(() => (scope.guest ? `${pathOf(scope.guest)}/config` : ''), 30);

  const addresses = $derived([...new Set(references.data?.map(each => `${each.type === 'ipset' ? '+' : ''}${each.scope}/${each.name}`))]);
  const devices = $derived(
    Object.keys(config.data ?? {})
      .filter(key => /^net\d+$/.test(key))
      .sort(),
  );
  const directions = ['in', 'out', ...(scope.guest ? [] : ['forward'])].map(value => ({ value, label: value.toUpperCase() }));

  /** A stored name stays selected even if it is not offered. */
  const offered = (name: string, none: string, names: string[] = []) => [
    { value: '', label: none },
    ...plain([...new Set([...names, before[name]])].filter(Boolean)),
  ];

  async function run() {
    if (!values.action) {
      throw new ApiError(0, '', { action: t('This field is required.') });
    }
    const entered = Object.fromEntries(
      Object.entries({ ...values, ...(!isIcmp(values.proto) && { 'icmp-type': '' }) }).map(([name, value]) => [name, value.trim()]),
    );
    await guarded(force =>
      stored
        ? call('PUT', `${path}/${stored.pos}`, {
            ...edits({ ...before, unparsed: stored.unparsed ?? '' }, { ...entered, unparsed: '' }),
            digest: stored.digest,
            ...force,
          })
        : call('POST', path, filled({ ...entered, pos, digest: rules[0]?.digest ?? '', ...force })),
    );
  }

  const title = stored ? t('Edit rule {n}', { n: stored.pos }) : insertsGroup ? t('Insert a security group') : t('Add a rule');
</script>

{#snippet iface()}<Field name="iface" label={t('Interface')} known={devices} placeholder={t('any')} bind:value={values.iface} />{/snippet}

<Dialog {title} action={stored ? t('Save') : t('Add')} {run} {close}>
  {#if stored?.unparsed}<p>{t('Saving removes these invalid words:')} <code>{stored.unparsed}</code></p>{/if}
  {#if insertsGroup}
    <Field
      name="action"
      label={t('Security group')}
      options={offered(
        'action',
        t('none'),
        groups.data?.map(each => each.group),
      )}
      hint={t('Its rules apply at this position. The cluster’s firewall defines the groups.')}
      bind:value={values.action}
    />
    {#if groups.error}<Awaited of={groups} />{/if}
    {@render iface()}
  {:else}
    <div class="pair even">
      <Field name="type" label={t('Direction')} options={directions} bind:value={values.type} />
      <Field name="action" label={t('Action')} options={plain(VERDICTS)} bind:value={values.action} />
      {@render iface()}
    </div>
    {#if values.type === 'forward'}<p class="dim">{t('FORWARD rules apply only on nodes with the option “Filter routed traffic”.')}</p>{/if}
    {#if scope.guest && values.action === 'REJECT'}<p class="dim">{t('For guests, REJECT drops the packet without an answer.')}</p>{/if}
    <div class="pair even">
      <Field
        name="source"
        label={t('Source')}
        known={addresses}
        placeholder={t('any')}
        hint={t('Addresses, networks, an alias or a +set.')}
        bind:value={values.source}
      />
      <Field name="dest" label={t('Destination')} known={addresses} placeholder={t('any')} bind:value={values.dest} />
    </div>
    <div class="pair even">
      <Field
        name="macro"
        label={t('Macro')}
        options={offered(
          'macro',
          t('none'),
          macros.data?.map(each => each.macro),
        )}
        hint={macros.error?.message ?? t('The protocols and ports of a service.')}
        bind:value={values.macro}
      />
      <Field
        name="proto"
        label={t('Protocol')}
        known={['tcp', 'udp', 'icmp', 'ipv6-icmp', 'sctp', 'gre', 'esp']}
        placeholder={values.macro || t('any')}
        bind:value={values.proto}
      />
    </div>
    <div class="pair even">
      <Field name="sport" label={t('Source port')} placeholder={t('any')} bind:value={values.sport} />
      <Field
        name="dport"
        label={t('Destination port')}
        placeholder={values.macro || t('any')}
        hint={t('For example 80,443 or 6000:6010.')}
        bind:value={values.dport}
      />
    </div>
    {#if isIcmp(values.proto)}
      <Field
        name="icmp-type"
        label={t('ICMP type')}
        known={['echo-request', 'echo-reply', 'destination-unreachable', 'time-exceeded']}
        placeholder={t('any')}
        bind:value={values['icmp-type']}
      />
    {/if}
  {/if}
  <div class="pair even">
    <Field name="comment" label={t('Comment')} bind:value={values.comment} />
    {#if !insertsGroup}<Field
        name="log"
        label={t('Log level')}
        options={offered('log', LOG_LEVELS[0], LOG_LEVELS.slice(1))}
        bind:value={values.log}
      />{/if}
  </div>
  {#if !stored && rules.length}<Field name="pos" label={t('Position')} options={places(rules)} bind:value={pos} />{/if}
  <Check name="enable" label={t('Enabled')} bind:checked={() => values.enable === '1', on => (values.enable = flag(on))} />
</Dialog>
