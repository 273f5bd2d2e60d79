<script lang="ts">
  // HA resources and rules.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Checks from '../overview/Checks.svelte';
  import type { HaRow } from '../overview/rows';
  import Service from '../overview/Service.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { n, t } from '../ui/words';
  import AddGuests from './AddGuests.svelte';
  import AddRule from './AddRule.svelte';
  import Care from './Care.svelte';
  import ChangeResource from './ChangeResource.svelte';
  import Disarm from './Disarm.svelte';
  import FenceDevices from './FenceDevices.svelte';
  import { sentence, stateWord, type HaResource, type HaRule } from './rules';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const managed = live<HaResource[]>(() => '/cluster/ha/resources', 5);
  const status = live<HaRow[]>(() => '/cluster/ha/status/current', 5);
  const rules = live<HaRule[]>(() => '/cluster/ha/rules', 10);

  const guests = $derived(guestsIn(resources.data));
  const names = $derived(new Map(guests.map(guest => [`vm:${guest.vmid}`, guest.name])));
  const states = $derived(new Map((status.data ?? []).filter(row => row.type === 'service').map(row => [row.sid, row])));
  const disarmed = $derived((status.data ?? []).find(row => /disarm/.test(row['armed-state'] ?? '')));
  const outside = $derived(guests.filter(guest => !guest.hastate && !guest.template && guest.type === 'qemu'));
  const mayChange = may('Sys.Console');

  const change = (refused: string, verb: 'POST' | 'PUT' | 'DELETE', path: string, parameters: Record<string, string> = {}) =>
    attempt(refused, async () => {
      await call(verb, `/cluster/ha/${path}`, parameters);
      lookAgain(/ha|resources/);
    });
</script>

{#snippet addGuests()}{#if mayChange && outside.length}<button class="link" onclick={() => open(AddGuests, { guests: outside })}>{t('Add guests')}</button>{/if}{/snippet}
{#snippet addRule()}{#if mayChange}<button class="link" onclick={() => open(AddRule, { guests: guests.filter(guest => guest.hastate), nodes: nodesIn(resources.data).map(node => node.node) })}>{t('Add a rule')}</button>{/if}{/snippet}

<div class="head">
  <h1>{managed.data?.length ? n(managed.data.length, 'HA manages {n} guest', 'HA manages {n} guests') : t('High availability')}</h1>
  {#if disarmed}<span class="badge is-warn">{disarmed['armed-again'] ? t('disarmed until {time}', { time: moment(disarmed['armed-again']) }) : t('disarmed')}</span>{/if}
  <div class="actions">
    {#if mayChange && disarmed}
      <button class="button is-main" onclick={() => change(t('Could not arm HA'), 'POST', 'status/arm-ha')}>{t('Arm HA')}</button>
    {:else if mayChange}
      <button class="button" onclick={() => open(Disarm, {})}>{t('Disarm HA…')}</button>
    {/if}
  </div>
</div>
<div class="columns c-main">
  <div class="stack">
    <Section title={t('Guests')} end={addGuests}>
      <Awaited of={managed} rows={5} />
      {#if managed.data?.length === 0}<p class="empty">{t('No HA resources yet. A guest managed by HA fails over to another node if its node fails.')}</p>{/if}
      {#if managed.data?.length}
        <table class="table">
          <thead><tr><th>{t('Guest')}</th><th>{t('Requested state')}</th><th>{t('State')}</th><th>{t('Node')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
          <tbody>
            {#each managed.data as resource (resource.sid)}
              {@const row = states.get(resource.sid)}
              <tr>
                <td><Service row={{ sid: resource.sid, name: names.get(resource.sid) }} /></td>
                <td data-label={t('requested:')}>{stateWord(resource.state)}</td>
                <td class:bad={row?.state === 'error'} data-label={t('state:')}>{#if row?.state === 'error'}<Icon shape="warn" />{/if} {row?.state ? stateWord(row.state) : t('no status yet')}</td>
                <td data-label={t('on')}>{row?.node ?? ''}</td>
                <td class="right act">
                  {#if mayChange}
                    <Menu
                      label={t('Actions')}
                      about={names.get(resource.sid) ?? resource.sid}
                      quiet
                      choices={[
                        { label: t('Edit…'), hint: t('requested state, restart and relocation limits'), run: () => open(ChangeResource, { resource, name: names.get(resource.sid) ?? resource.sid }) },
                        { label: t('Remove from HA'), hint: t('keeps running, but no longer fails over'), run: () => change(t('Could not remove {name} from HA', { name: names.get(resource.sid) ?? resource.sid }), 'DELETE', `resources/${resource.sid}`) },
                      ]}
                    />
                  {/if}
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      {/if}
    </Section>
    <Section title={t('Rules')} end={addRule}>
      <Awaited of={rules} />
      {#if rules.data?.length === 0}<p class="empty">{t('No rules: any guest can run on any node.')}</p>{/if}
      <ul class="lines">
        {#each rules.data ?? [] as rule (rule.rule)}
          <li class="rule" class:dim={rule.disable}>
            <span><b>{rule.rule}</b> {sentence(rule, names)}{#if rule.disable} ({t('disabled')}){/if}{#if rule.problem}<br /><span class="warn"><Icon shape="warn" /> {rule.problem}</span>{/if}</span>
            {#if mayChange}
              <Menu
                label={t('Actions')}
                about={rule.rule}
                quiet
                choices={[
                  rule.disable
                    ? { label: t('Enable'), run: () => change(t('Could not change the rule {rule}', { rule: rule.rule }), 'PUT', `rules/${rule.rule}`, { type: rule.type, delete: 'disable' }) }
                    : { label: t('Disable'), hint: t('keeps the configuration'), run: () => change(t('Could not change the rule {rule}', { rule: rule.rule }), 'PUT', `rules/${rule.rule}`, { type: rule.type, disable: '1' }) },
                  { label: t('Remove'), danger: true, run: () => change(t('Could not remove the rule {rule}', { rule: rule.rule }), 'DELETE', `rules/${rule.rule}`) },
                ]}
              />
            {/if}
          </li>
        {/each}
      </ul>
    </Section>
    <Care guests={guests.filter(guest => guest.hastate)} {names} status={status.data ?? []} {mayChange} remove={(refused, path) => change(refused, 'DELETE', path)} />
    <FenceDevices nodes={nodesIn(resources.data).map(node => node.node)} mayTest={mayChange} remove={(refused, path) => change(refused, 'DELETE', path)} />
  </div>
  <Checks {status} />
</div>
