<script lang="ts">
  // The state of a node's ACME certificate. Ordering, renewing and revoking it lead to the task's log.
  import type { AcmeStatus } from '../api/answers';
  import { flag } from '../api/edit';
  import type { Answer } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';

  const { node, status }: { node: string; status: Answer<AcmeStatus> } = $props();

  const STATES: Record<AcmeStatus['state'], string> = {
    unconfigured: t('Not configured. Add a domain to order a certificate.'),
    'not-ordered': t('No certificate has been ordered.'),
    custom: t('The node presents an uploaded certificate, which is not renewed.'),
    managed: t('The certificate is renewed automatically.'),
  };

  const offered = $derived(mayOn(`/nodes/${node}`, 'Sys.Modify') ? status.data?.state : undefined);

  const showLog = async (request: Promise<string>) => void (location.hash = `#/task/${await request}`);
  const presented = t('The node presents the new certificate at once. Use one of these names to reach it:');

  const order = (replaces: boolean) =>
    confirm({
      title: t('Order a certificate for {node}', { node }),
      text: replaces ? `${t('The present custom certificate is replaced.')} ${presented}` : presented,
      lines: status.data?.domains,
      action: t('Order the certificate'),
      run: () => showLog(call('POST', `/nodes/${node}/certificates/acme/certificate`, { force: flag(replaces) })),
    });

  const renew = () =>
    confirm({
      title: t('Renew the certificate of {node}', { node }),
      text: presented,
      lines: status.data?.domains,
      action: t('Renew'),
      run: () => showLog(call('PUT', `/nodes/${node}/certificates/acme/certificate`, { force: '1' })),
    });

  const revoke = () =>
    confirm({
      title: t('Revoke the certificate of {node}', { node }),
      text: t(
        'The certificate and its private key are deleted. The node then presents the certificate of the cluster CA, which your browser may ask you to accept.',
      ),
      action: t('Revoke'),
      run: () => showLog(call('DELETE', `/nodes/${node}/certificates/acme/certificate`)),
    });
</script>

<Section title={t('ACME certificate')}>
  {#snippet end()}
    {#if offered === 'managed'}
      <button class="button" onclick={renew}>{t('Renew…')}</button>
      <button class="button" onclick={revoke}>{t('Revoke…')}</button>
    {:else if offered && offered !== 'unconfigured'}
      <button class="button" onclick={() => order(offered === 'custom')}>{t('Order a certificate…')}</button>
    {/if}
  {/snippet}
  <Awaited of={status} rows={2} />
  {#if status.data}
    {const { state, account, error, 'next-renewal': next } = $derived(status.data)}
    <dl class="props">
      <div>
        <dt>{t('State')}</dt>
        <dd>{STATES[state]}</dd>
      </div>
      <div>
        <dt>{t('Account')}</dt>
        <dd>{account}</dd>
      </div>
      {#if next}<div>
          <dt>{t('Next renewal')}</dt>
          <dd>{moment(next)}</dd>
        </div>{/if}
      {#if error}<div>
          <dt>{t('Last error')}</dt>
          <dd class="bad">{say(status.data, 'error')}</dd>
        </div>{/if}
    </dl>
  {/if}
</Section>
