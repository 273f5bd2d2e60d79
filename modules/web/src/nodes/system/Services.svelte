<script lang="ts">
  import type { UnitStatus } from '../../api/answers';
  import { live, lookAgain } from '../../api/live.svelte';
  import { call, mayOn } from '../../api/session.svelte';
  import { confirm } from '../../frame/dialogs.svelte';
  import { attempt } from '../../frame/messages.svelte';
  import { ended } from '../../guests/operations';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import Icon from '../../ui/Icon.svelte';
  import TableSection from '../../ui/TableSection.svelte';
  import { t } from '../../ui/words';
  import type { NodeProperties } from '../node';

  const { node, path }: NodeProperties = $props();

  const API = 'quorate-api';
  const STATES: Record<string, string> = {
    active: t('active'),
    inactive: t('inactive'),
    failed: t('failed'),
    enabled: t('enabled'),
    disabled: t('disabled'),
  };

  const services = live<UnitStatus[]>(() => `${path}/services`, 15);

  function effect(service: string) {
    if (['corosync', 'quorate-clusterfs', 'quorate-ha'].includes(service)) {
      return t('The cluster depends on this service. If it stays down while HA guests run on the node, the node can be fenced.');
    }
    if (service === 'quorate-guests') {
      return t('Stopping this service shuts down the node’s guests.');
    }
    return service === API
      ? t('Consoles and shells on this node are disconnected. Guests keep running.')
      : t('Whatever uses this service is interrupted.');
  }

  async function act(service: string, verb: string) {
    const task = await call<string>('POST', `${path}/services/${service}/${verb}`);
    // The API cannot report on its own restart.
    await ended(service === API ? null : task);
    lookAgain(/services/);
  }

  function actions({ service, 'active-state': state }: UnitStatus): Choice[] {
    if (!mayOn(path, 'Sys.Modify')) {
      return [];
    }
    if (state !== 'active') {
      return [{ label: t('Start'), run: () => attempt(t('Could not start {name}', { name: service }), () => act(service, 'start')) }];
    }
    const ask = (verb: string, title: string, action: string) => () =>
      confirm({ title, action, text: effect(service), run: () => act(service, verb) });
    return [
      { label: t('Restart…'), run: ask('restart', t('Restart {name} on {node}', { name: service, node }), t('Restart')) },
      ...(service === API
        ? []
        : [
            {
              label: t('Stop service…'),
              danger: true,
              run: ask('stop', t('Stop {name} on {node}', { name: service, node }), t('Stop service')),
            },
          ]),
    ];
  }

  const word = (state: string) => STATES[state] ?? state;
  const columns: Column<UnitStatus>[] = [
    { id: 'service', label: t('Service'), text: each => each.service },
    { id: 'state', label: t('Status'), text: each => word(each['active-state']) },
    { id: 'unit', label: t('Start at boot'), text: each => word(each['unit-state']) },
    { id: 'desc', label: t('Description'), text: each => each.desc },
  ];
</script>

{#snippet state({ 'active-state': is }: UnitStatus)}<Icon
    shape={is === 'active' ? 'ok' : is === 'failed' ? 'warn' : 'stop'}
    tone={is === 'active' ? 'ok' : is === 'failed' ? 'bad' : 'off'}
  />
  {word(is)}{/snippet}

<TableSection
  name="services"
  title={t('Services')}
  of={services}
  rows={services.data}
  key={each => each.service}
  {columns}
  cells={{ state }}
  {actions}
  empty={t('This node does not run systemd, so its services cannot be shown or controlled here.')}
/>
