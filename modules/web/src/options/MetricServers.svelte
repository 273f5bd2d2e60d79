<script lang="ts">
  // The servers to which every node sends its metrics.
  import type { MetricServerRow as Server } from '../api/answers';
  import { edits, filled, flag, type Values } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import type { Column } from '../ui/columns';
  import { asValues, openForm, plain, type FormField } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';

  const TYPES: Record<string, string> = { influxdb: 'InfluxDB', graphite: 'Graphite', opentelemetry: 'OpenTelemetry' };

  const servers = live<Server[]>(() => '/cluster/metrics/server', 15);
  const modifies = mayOn('/', 'Sys.Modify');
  const refreshed = (request: Promise<unknown>) => request.then(() => lookAgain(/metrics/));

  function fields(stored?: Server): FormField[] {
    const of = (type: string) => (values: Values) => (stored?.type ?? values.type) === type;
    const http = (values: Values) => of('influxdb')(values) && values.influxdbproto !== 'udp';
    return [
      { name: 'id', label: t('Name'), required: true, when: () => !stored },
      { name: 'type', label: t('Type'), options: Object.entries(TYPES).map(([value, label]) => ({ value, label })), when: () => !stored },
      { name: 'server', label: t('Server'), required: true },
      { name: 'port', label: t('Port'), type: 'number', required: true },
      { name: 'influxdbproto', label: t('Protocol'), options: plain(['udp', 'http', 'https']), when: of('influxdb') },
      { name: 'organization', label: t('Organization'), placeholder: 'proxmox', when: http },
      { name: 'bucket', label: 'Bucket', placeholder: 'proxmox', when: http },
      { name: 'token', label: t('Access token'), type: 'password', placeholder: stored && t('unchanged'), when: http },
      {
        name: 'verify-certificate',
        label: t('Verify the certificate'),
        type: 'check',
        when: values => http(values) && values.influxdbproto === 'https',
      },
      { name: 'proto', label: t('Protocol'), options: plain(['udp', 'tcp']), when: of('graphite') },
      { name: 'path', label: t('Path'), placeholder: 'proxmox', when: of('graphite') },
      { name: 'otel-protocol', label: t('Protocol'), options: plain(['https', 'http']), when: of('opentelemetry') },
      { name: 'otel-path', label: t('Path'), placeholder: '/v1/metrics', when: of('opentelemetry') },
      {
        name: 'otel-verify-ssl',
        label: t('Verify the certificate'),
        type: 'check',
        when: values => of('opentelemetry')(values) && values['otel-protocol'] === 'https',
      },
      { name: 'enabled', label: t('Enabled'), type: 'check' },
    ];
  }

  const parameters = ({ enabled, ...values }: Values): Values => ({ ...values, id: '', disable: flag(enabled !== '1') });

  const edit = (stored?: Server) =>
    openForm({
      title: stored ? t('Edit the metric server {name}', { name: stored.id }) : t('Add a metric server'),
      action: stored ? t('Save') : t('Add'),
      fields: fields(stored),
      initial: { 'verify-certificate': '1', 'otel-verify-ssl': '1', ...asValues(stored), enabled: flag(!stored?.disable) },
      save: (values, before) =>
        refreshed(
          stored
            ? call('PUT', `/cluster/metrics/server/${encodeURIComponent(stored.id)}`, edits(parameters(before), parameters(values)))
            : call('POST', `/cluster/metrics/server/${encodeURIComponent(values.id)}`, filled(parameters(values))),
        ),
    });

  const remove = ({ id }: Server) =>
    confirm({
      title: t('Remove the metric server {name}', { name: id }),
      text: t('The nodes stop sending metrics to it, and its stored token is deleted.'),
      action: t('Remove'),
      run: () => refreshed(call('DELETE', `/cluster/metrics/server/${encodeURIComponent(id)}`)),
    });

  const actions = (each: Server) =>
    modifies
      ? [
          { label: t('Edit…'), run: () => edit(each) },
          { label: t('Remove…'), danger: true, run: () => remove(each) },
        ]
      : [];
  const columns: Column<Server>[] = [
    { id: 'id', label: t('Name'), text: each => each.id },
    { id: 'type', label: t('Type'), text: each => TYPES[each.type] ?? each.type },
    { id: 'server', label: t('Server'), text: each => each.server ?? '' },
    { id: 'port', label: t('Port'), text: each => String(each.port ?? '') },
    { id: 'enabled', label: t('Enabled'), text: each => (each.disable ? t('no') : t('yes')) },
  ];
</script>

<TableSection
  name="metric-servers"
  title={t('Metric servers')}
  of={servers}
  rows={servers.data}
  key={each => each.id}
  {columns}
  {actions}
  buttons={modifies ? [{ label: t('Add a metric server'), run: () => edit() }] : []}
  empty={t('No metric servers. The nodes can send their metrics to InfluxDB, Graphite or OpenTelemetry.')}
/>
