<script lang="ts">
  // The plugins that answer a certificate authority's challenges.
  import type { AcmeChallengeType, AcmePluginRow as Plugin } from '../api/answers';
  import { edits, filled, flag, type Values } from '../api/edit';
  import { live, lookAnew } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { toBase64 } from '../notifications/rules';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { asValues, openForm, plain, type FormField } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t, yesNo } from '../ui/words';

  const { nodes }: { nodes: string[] } = $props();

  /** Stands for a value that only root@pam may read. */
  const MASK = '**********';

  const plugins = live<Plugin[]>(() => '/cluster/acme/plugins', 30);
  const apis = live<AcmeChallengeType[]>(() => '/cluster/acme/challenge-schema', 60);
  const refreshed = (request: Promise<unknown>) => request.finally(() => lookAnew(/acme\/plugins/));
  const isMasked = (stored?: Plugin) => stored?.data?.includes(MASK);

  function fields(stored?: Plugin): FormField[] {
    const dns = () => stored?.type !== 'standalone';
    const variables = (apis.data ?? []).flatMap(({ id, schema }) => {
      const names = Object.keys(schema.fields).join(', ');
      return names ? [t('{api} reads {names}.', { api: id, names })] : [];
    });
    return [
      { name: 'id', label: t('Name'), required: true, when: () => !stored },
      {
        name: 'api',
        label: t('DNS API'),
        options: plain(apis.data?.map(each => each.id) ?? []),
        hint: t('nsupdate (RFC 2136), or a hook program that is installed on the nodes.'),
        when: dns,
      },
      {
        name: 'data',
        label: t('API data'),
        type: 'area',
        mono: true,
        placeholder: isMasked(stored) ? t('unchanged') : '',
        hint: [t('One KEY=value per line.'), ...variables].join(' '),
        when: dns,
      },
      { name: 'validation-delay', label: t('Validation delay (s)'), type: 'number', placeholder: '30', when: dns },
      { name: 'nodes', label: t('Nodes'), type: 'checks', options: plain(nodes), hint: t('Without a selection, all nodes may use it.') },
      { name: 'enabled', label: t('Enabled'), type: 'check' },
    ];
  }

  const parameters = ({ enabled, data = '', ...values }: Values): Values => ({
    ...values,
    data: toBase64(data),
    disable: enabled === '1' ? '' : '1',
  });

  const edit = (stored?: Plugin) =>
    openForm({
      title: stored ? t('Edit the plugin {name}', { name: stored.plugin }) : t('Add a DNS plugin'),
      action: stored ? t('Save') : t('Add'),
      fields: fields(stored),
      initial: { ...asValues(stored), ...(isMasked(stored) && { data: '' }), enabled: flag(!stored?.disable) },
      save: (values, before) =>
        refreshed(
          stored
            ? call('PUT', `/cluster/acme/plugins/${stored.plugin}`, {
                ...edits(parameters(before), parameters(values)),
                digest: stored.digest,
              })
            : call('POST', '/cluster/acme/plugins', { ...filled(parameters(values)), type: 'dns' }),
        ),
    });

  const remove = ({ plugin }: Plugin) =>
    confirm({
      title: t('Remove the plugin {name}', { name: plugin }),
      text: t('Its credentials are deleted, and it can no longer validate domains.'),
      action: t('Remove'),
      run: () => refreshed(call('DELETE', `/cluster/acme/plugins/${plugin}`)),
    });

  const actions = (each: Plugin) => [
    { label: t('Edit…'), run: () => edit(each) },
    ...(each.plugin === 'standalone' ? [] : [{ label: t('Remove…'), danger: true, run: () => remove(each) }]),
  ];
  const columns: Column<Plugin>[] = [
    { id: 'plugin', label: t('Name'), text: each => each.plugin },
    { id: 'type', label: t('Challenge'), text: each => (each.type === 'dns' ? 'dns-01' : 'http-01') },
    { id: 'api', label: t('DNS API'), text: each => each.api ?? '' },
    { id: 'nodes', label: t('Nodes'), text: each => each.nodes?.replaceAll(',', ', ') ?? t('all nodes') },
    { id: 'enabled', label: t('Enabled'), text: each => yesNo(!each.disable) },
  ];
</script>

<TableSection
  name="acme-plugins"
  title={t('Challenge plugins')}
  of={plugins}
  rows={plugins.data}
  key={each => each.plugin}
  {columns}
  {actions}
  primary={false}
  buttons={apis.data ? [{ label: t('Add a DNS plugin'), run: () => edit() }] : []}
  empty={t('No plugins.')}
>
  <Awaited of={apis} rows={1} />
</TableSection>
