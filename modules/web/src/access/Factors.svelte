<script lang="ts">
  // The second factors of all users whom the caller may see.
  import type { FactorRow, UserFactors, UserRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { current } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t, yesNo } from '../ui/words';
  import { REFRESH_SECONDS } from './access';
  import EditFactor from './EditFactor.svelte';
  import { dateText } from './expiry';
  import { descriptionOf, isEditable, typeWord } from './factors';
  import RemoveFactor from './RemoveFactor.svelte';
  import { mayEquip } from './rights';
  import SecondFactors from './SecondFactors.svelte';

  interface Row {
    userid: string;
    factor: FactorRow;
  }

  const factors = live<UserFactors[]>(() => '/access/tfa', REFRESH_SECONDS);
  const users = live<UserRow[]>(() => '/access/users?full=1', REFRESH_SECONDS);
  const rows = $derived((factors.data ?? []).flatMap(({ userid, entries }) => entries.map(factor => ({ userid, factor }))));
  const owners = $derived((users.data ?? []).filter(mayEquip).map(user => user.userid));

  const columns: Column<Row>[] = [
    { id: 'userid', label: t('User'), text: row => row.userid },
    { id: 'type', label: t('Type'), text: row => typeWord(row.factor.type) },
    { id: 'description', label: t('Description'), text: row => descriptionOf(row.factor) },
    { id: 'enable', label: t('Enabled'), text: row => yesNo(row.factor.enable) },
    {
      id: 'created',
      label: t('Created'),
      text: ({ factor }) => (factor.created ? dateText(factor.created) : ''),
      order: row => row.factor.created ?? 0,
    },
  ];

  const actions = (row: Row) =>
    owners.includes(row.userid)
      ? [
          ...(isEditable(row.factor) ? [{ label: t('Edit…'), run: () => open(EditFactor, row) }] : []),
          { label: t('Remove…'), danger: true, run: () => open(RemoveFactor, row) },
        ]
      : [];
</script>

{#snippet userid(row: Row)}<span class="name">{row.userid}</span>{/snippet}

<TableSection
  name="second-factors"
  title={t('Two-factor authentication')}
  of={factors}
  {rows}
  key={row => `${row.userid} ${row.factor.id}`}
  {columns}
  cells={{ userid }}
  {actions}
  empty={t('No second factors. With one, a login needs a security key or a code as well as the password.')}
  buttons={[{ label: t('Add a second factor'), run: () => open(SecondFactors, { userid: current()?.user ?? '', users: owners }) }]}
/>
