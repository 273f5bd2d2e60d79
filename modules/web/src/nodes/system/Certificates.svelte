<script lang="ts">
  import Domains from '../../acme/Domains.svelte';
  import NodeCertificate from '../../acme/NodeCertificate.svelte';
  import type { AcmeStatus, CertificateRow } from '../../api/answers';
  import { live, lookAgain } from '../../api/live.svelte';
  import { nodesTime } from '../../api/request';
  import { call, mayOn } from '../../api/session.svelte';
  import { confirm, open } from '../../frame/dialogs.svelte';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import { download } from '../../ui/download';
  import TableSection from '../../ui/TableSection.svelte';
  import { duration } from '../../ui/units';
  import { language, t } from '../../ui/words';
  import type { NodeProperties } from '../node';
  import UploadCertificate from './UploadCertificate.svelte';

  const { node, path }: NodeProperties = $props();

  const CUSTOM = 'pveproxy-ssl.pem';

  const acme = live<AcmeStatus>(() => `${path}/quorate/acme`, 10);
  const uses = $derived<Record<string, string>>({
    'pve-root-ca.pem': t('Cluster CA'),
    'pve-ssl.pem': t('Node certificate'),
    [CUSTOM]: acme.data?.state === 'managed' ? t('ACME certificate') : t('Custom certificate'),
  });

  const certificates = live<CertificateRow[]>(() => `${path}/certificates/info`, 60);
  const modifies = $derived(mayOn(path, 'Sys.Modify'));
  const replaces = $derived(certificates.data?.some(each => each.filename === CUSTOM) ?? false);

  const day = (seconds: number) => new Date(seconds * 1000).toLocaleDateString(language(), { dateStyle: 'medium' });
  const remaining = (each: CertificateRow) => each.notafter - nodesTime() / 1000;

  const columns: Column<CertificateRow>[] = [
    { id: 'use', label: t('Certificate'), text: each => uses[each.filename] ?? each.filename },
    { id: 'subject', label: t('Subject'), breaks: true, text: each => each.subject },
    { id: 'issuer', label: t('Issuer'), optional: true, text: each => each.issuer },
    { id: 'san', label: t('Alternative names'), text: each => each.san.join(', ') },
    { id: 'notbefore', label: t('Valid since'), optional: true, text: each => day(each.notbefore), order: each => each.notbefore },
    { id: 'notafter', label: t('Expires'), text: each => day(each.notafter), order: each => each.notafter },
    { id: 'fingerprint', label: t('Fingerprint'), breaks: true, optional: true, text: each => each.fingerprint },
  ];

  const remove = () =>
    confirm({
      title: t('Remove the custom certificate of {node}', { node }),
      text: t(
        'The certificate and its private key are deleted. The node then presents the certificate of the cluster CA, which your browser may ask you to accept.',
      ),
      action: t('Remove'),
      run: () => call('DELETE', `${path}/certificates/custom`).then(() => lookAgain(/certificates|acme/)),
    });

  const actions = (each: CertificateRow): Choice[] => [
    { label: t('Download'), run: () => download(each.filename, 'application/x-pem-file', each.pem) },
    ...(modifies && each.filename === CUSTOM ? [{ label: t('Remove…'), danger: true, run: remove }] : []),
  ];
  const buttons = $derived(
    modifies && certificates.data
      ? [{ label: t('Upload a custom certificate'), run: () => open(UploadCertificate, { node, replaces }) }]
      : [],
  );
</script>

{#snippet notafter(each: CertificateRow)}
  <span class="nowrap">{day(each.notafter)}</span>
  {#if remaining(each) > 0}<span class="dim nowrap">{t('in {time}', { time: duration(remaining(each)) })}</span>{:else}<span
      class="badge is-bad"
    >
      {t('expired')}
    </span>{/if}
{/snippet}

<TableSection
  name="certificates"
  title={t('Certificates')}
  of={certificates}
  rows={certificates.data}
  key={each => each.filename}
  {columns}
  cells={{ notafter }}
  {actions}
  {buttons}
  empty={t('No certificates.')}
/>
<NodeCertificate {node} status={acme} />
{#if mayOn('/', 'Sys.Audit')}<Domains {node} />{/if}
