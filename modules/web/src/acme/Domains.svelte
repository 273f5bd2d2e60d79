<script lang="ts">
  // The names in a node's ACME certificate, and the account that orders it.
  import type { AcmeAccountName, AcmePluginRow } from '../api/answers';
  import type { Values } from '../api/edit';
  import { live, lookAnew } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import type { NodeConfig } from '../nodes/node';
  import type { Column } from '../ui/columns';
  import { asValues, openForm, plain } from '../ui/forms';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { accountChange, accountIn, DOMAIN_OPTIONS, domainChange, domainRemoval, domainsIn, type Domain } from './domains';

  const { node }: { node: string } = $props();

  const modifies = mayOn('/', 'Sys.Modify');
  const stored = live<NodeConfig>(() => `/nodes/${node}/config`, 30);
  const accounts = live<AcmeAccountName[]>(() => '/cluster/acme/account', 30);
  const plugins = live<AcmePluginRow[]>(() => (modifies ? '/cluster/acme/plugins' : ''), 30);

  const current = $derived(asValues(stored.data));
  const names = $derived(accounts.data?.map(each => each.name));

  const put = ({ digest }: Values, changes: Values) =>
    call('PUT', `/nodes/${node}/config`, { ...changes, ...(digest && { digest }) }).finally(() => lookAnew(/\/config$|quorate\/acme/));

  const challenge = (plugin: string) => (plugin ? t('Plugin {name}', { name: plugin }) : t('HTTP on port 80'));
  const challenges = () =>
    ['', ...(plugins.data ?? []).map(each => each.plugin).filter(name => name !== 'standalone')].map(value => ({
      value,
      label: challenge(value),
    }));

  const edit = (config: Values, old?: Domain) =>
    openForm({
      title: old ? t('Edit the domain {name}', { name: old.domain }) : t('Add a domain'),
      action: old ? t('Save') : t('Add'),
      fields: [
        { name: 'domain', also: ['acme', ...DOMAIN_OPTIONS], label: t('Domain'), required: true, placeholder: `${node}.example.org` },
        {
          name: 'plugin',
          label: t('Challenge'),
          options: challenges(),
          hint: t('For HTTP, the certificate authority must reach port 80 of this node.'),
        },
        {
          name: 'alias',
          label: t('Alias domain'),
          hint: t('Where the CNAME record _acme-challenge of the domain points, if it has one.'),
          when: values => values.plugin !== '',
        },
      ],
      initial: asValues(old),
      save: values => put(config, domainChange(config, values, old)),
    });

  const remove = (config: Values, old: Domain) =>
    confirm({
      title: t('Remove the domain {name}', { name: old.domain }),
      text: t('The next certificate does not cover this name. Without any domain, the certificate is no longer renewed.'),
      action: t('Remove'),
      run: () => put(config, domainRemoval(config, old)),
    });

  const chooseAccount = (config: Values) =>
    openForm({
      title: t('Select the account'),
      action: t('Save'),
      fields: [{ name: 'account', also: ['acme'], label: t('Account'), options: plain(names ?? []) }],
      initial: names?.includes(accountIn(config)) ? { account: accountIn(config) } : {},
      save: ({ account }) => put(config, accountChange(config, account)),
    });

  const actions = (each: Domain) => [
    { label: t('Edit…'), run: () => edit(current, each) },
    { label: t('Remove…'), danger: true, run: () => remove(current, each) },
  ];
  const buttons = $derived([
    { label: t('Add a domain'), run: () => edit(current) },
    ...(names?.length ? [{ label: t('Select the account'), run: () => chooseAccount(current) }] : []),
  ]);
  const columns: Column<Domain>[] = [
    { id: 'domain', label: t('Domain'), text: each => each.domain },
    { id: 'plugin', label: t('Challenge'), text: each => challenge(each.plugin) },
    { id: 'alias', label: t('Alias domain'), breaks: true, text: each => each.alias },
  ];
  const ready = $derived(modifies && stored.data && (plugins.data ?? plugins.error));
</script>

<TableSection
  name="acme-domains"
  title={t('ACME domains')}
  of={stored}
  rows={domainsIn(current)}
  key={each => `${each.option} ${each.domain}`}
  {columns}
  actions={ready ? actions : undefined}
  primary={false}
  buttons={ready ? buttons : []}
  empty={t('No domains. Add the names under which this node is reached.')}
>
  {#if stored.data && names && !names.includes(accountIn(current))}
    <p class="failure">
      {#if domainsIn(current).length}<Icon shape="warn" tone="warn" />{/if}
      <span>{t('The ACME account {name} is not registered.', { name: accountIn(current) })}</span>
      {#if modifies}<a href="#/acme">{t('Accounts')}</a>{/if}
    </p>
  {/if}
</TableSection>
