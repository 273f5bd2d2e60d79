<script lang="ts">
  // HA resources and rules.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Checks from '../overview/Checks.svelte';
  import type { HaRow } from '../overview/health';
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
  <h1>{managed.data?.length ? n(managed.data.length, 'HA looks after {n} guest', 'HA looks after {n} guests') : t('High availability')}</h1>
  {#if disarmed}<span class="badge is-warn">{disarmed['armed-again'] ? t('disarmed until {time}', { time: moment(disarmed['armed-again']) }) : t('disarmed')}</span>{/if}
  <div class="actions">
    {#if mayChange && disarmed}
      <button class="button is-main" onclick={() => change(t('Could not arm HA'), 'POST', 'status/arm-ha')}>{t('Arm it again')}</button>
    {:else if mayChange}
      <button class="button" onclick={() => open(Disarm, {})}>{t('Disarm it…')}</button>
    {/if}
  </div>
</div>
<div class="columns c-main">
  <div class="stack">
    <Section title={t('Guests')} end={addGuests}>
      <Awaited of={managed} rows={5} />
      {#if managed.data?.length === 0}<p class="empty">{t('None yet. A guest under HA runs again elsewhere when its node fails.')}</p>{/if}
      {#if managed.data?.length}
        <table class="table">
          <thead><tr><th>{t('Guest')}</th><th>{t('Wanted')}</th><th>{t('State')}</th><th>{t('Node')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
          <tbody>
            {#each managed.data as resource (resource.sid)}
              {@const row = states.get(resource.sid)}
              <tr>
                <td><Service row={{ sid: resource.sid, name: names.get(resource.sid) }} /></td>
                <td data-label={t('wanted:')}>{stateWord(resource.state)}</td>
                <td class:bad={row?.state === 'error'} data-label={t('is:')}>{#if row?.state === 'error'}<Icon shape="warn" />{/if} {row?.state ? stateWord(row.state) : t('not yet seen')}</td>
                <td data-label={t('on')}>{row?.node ?? ''}</td>
                <td class="right act">
                  {#if mayChange}
                    <Menu
                      label={t('Actions')}
                      about={names.get(resource.sid) ?? resource.sid}
                      quiet
                      choices={[
                        { label: t('Change…'), hint: t('how often it is tried again, and where'), run: () => open(ChangeResource, { resource, name: names.get(resource.sid) ?? resource.sid }) },
                        { label: t('Take out of HA'), hint: t('runs on; if its node fails, it stays off'), run: () => change(t('Could not take {name} out of HA', { name: names.get(resource.sid) ?? resource.sid }), 'DELETE', `resources/${resource.sid}`) },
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
      {#if rules.data?.length === 0}<p class="empty">{t('None: every guest may run on every node.')}</p>{/if}
      <ul class="lines">
        {#each rules.data ?? [] as rule (rule.rule)}
          <li class="rule" class:dim={rule.disable}>
            <span><b>{rule.rule}</b> {sentence(rule, names)}{#if rule.disable} ({t('switched off')}){/if}{#if rule.problem}<br /><span class="warn"><Icon shape="warn" /> {rule.problem}</span>{/if}</span>
            {#if mayChange}
              <Menu
                label={t('Actions')}
                about={rule.rule}
                quiet
                choices={[
                  rule.disable
                    ? { label: t('Switch on'), run: () => change(t('Could not change the rule {rule}', { rule: rule.rule }), 'PUT', `rules/${rule.rule}`, { type: rule.type, delete: 'disable' }) }
                    : { label: t('Switch off'), hint: t('it stays, without effect'), run: () => change(t('Could not change the rule {rule}', { rule: rule.rule }), 'PUT', `rules/${rule.rule}`, { type: rule.type, disable: '1' }) },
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
