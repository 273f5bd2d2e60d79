<script lang="ts">
  // The accounts at certificate authorities. Only root@pam sees more than their names.
  import type { AcmeAccountName, AcmeAccountRow } from '../api/answers';
  import { live, liveEach } from '../api/live.svelte';
  import { call, isRoot } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { finishing } from '../guests/operations';
  import type { Column } from '../ui/columns';
  import { openForm } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import RegisterAccount from './RegisterAccount.svelte';

  type Account = AcmeAccountName & Partial<AcmeAccountRow> & { error?: Error };

  const accounts = live<AcmeAccountName[]>(() => '/cluster/acme/account', 30);
  const names = $derived(accounts.data?.map(each => each.name) ?? []);
  const details = liveEach<AcmeAccountRow>(() => (isRoot() ? names.map(name => `/cluster/acme/account/${name}`) : []), 30);
  const rows = $derived<Account[]>(
    names.map((name, index) => ({ name, ...details.answers[index]?.data, error: details.answers[index]?.error })),
  );

  const finished = finishing(/acme/);
  const contactOf = ({ account }: Account) => account?.contact.map(each => each.replace(/^mailto:/, '')).join(', ') ?? '';

  const edit = (account: Account) =>
    openForm({
      title: t('Edit the ACME account {name}', { name: account.name }),
      action: t('Save'),
      fields: [{ name: 'contact', label: t('Email'), required: true }],
      initial: { contact: contactOf(account) },
      save: ({ contact }) => finished(call('PUT', `/cluster/acme/account/${account.name}`, { contact })),
    });

  const deactivate = ({ name }: Account) =>
    openForm({
      title: t('Deactivate the ACME account {name}', { name }),
      text: t('The account is closed permanently and its key is deleted. Nodes that use it can no longer renew their certificates.'),
      action: t('Deactivate'),
      danger: true,
      fields: [{ name: 'force', label: t('Remove it even if the certificate authority cannot be reached'), type: 'check' }],
      save: ({ force }) => finished(call('DELETE', `/cluster/acme/account/${name}`, { force })),
    });

  const actions = (account: Account) => [
    { label: t('Edit…'), run: () => edit(account) },
    { label: t('Deactivate…'), danger: true, run: () => deactivate(account) },
  ];
  const columns: Column<Account>[] = [
    { id: 'name', label: t('Name'), text: each => each.name },
    { id: 'contact', label: t('Email'), text: contactOf },
    { id: 'directory', label: t('Directory URL'), breaks: true, text: each => each.directory ?? '' },
    { id: 'tos', label: t('Terms of service'), breaks: true, optional: true, text: each => each.tos ?? '' },
    {
      id: 'status',
      label: t('State'),
      text: each => each.error?.message ?? (each.account?.status === 'valid' ? t('valid') : (each.account?.status ?? '')),
    },
  ];
</script>

<TableSection
  name="acme-accounts"
  title={t('Accounts')}
  of={accounts}
  {rows}
  key={each => each.name}
  columns={isRoot() ? columns : columns.slice(0, 1)}
  actions={isRoot() ? actions : undefined}
  buttons={isRoot() && accounts.data
    ? [{ label: t('Register an account'), run: () => open(RegisterAccount, { proposed: names.includes('default') ? '' : 'default' }) }]
    : []}
  empty={t('No ACME accounts. Only root@pam can register one.')}
/>
