<script lang="ts">
  // The settings of an LDAP or Active Directory realm.
  import Check from '../../ui/Check.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import Folded from './Folded.svelte';
  import type { RealmForm } from './settings';
  import SyncFields from './SyncFields.svelte';

  let { type, editing, form = $bindable() }: { type: string; editing: boolean; form: RealmForm } = $props();

  const modes = [
    { value: 'ldaps', label: 'LDAPS' },
    { value: 'ldap+starttls', label: 'STARTTLS' },
    { value: 'ldap', label: t('LDAP (unencrypted)') },
  ];
  // Only a stored realm can lack the option: removing it sets the default, which is to verify.
  // svelte-ignore state_referenced_locally
  const verifications = [
    { value: '1', label: t('Verify the certificate') },
    ...(form.texts.verify === '' ? [{ value: '', label: t('Verify it, or else trust the first key') }] : []),
    { value: '0', label: t('Accept any certificate') },
  ];
  const plain = $derived(form.texts.mode === 'ldap');
</script>

<div class="pair even">
  <Field name="server1" label={t('Server')} bind:value={form.texts.server1} placeholder="ldap1.example.org" />
  <Field name="server2" label={t('Fallback server')} bind:value={form.texts.server2} />
  <Field
    name="mode"
    label={t('Mode')}
    bind:value={form.texts.mode}
    options={modes}
    warning={plain ? t('Passwords cross the network in clear text.') : undefined}
  />
  <Field
    name="port"
    label={t('Port')}
    type="number"
    bind:value={form.texts.port}
    placeholder={form.texts.mode === 'ldaps' ? '636' : '389'}
  />
</div>
<div class="pair even">
  {#if type === 'ad'}<Field name="domain" label={t('Domain')} bind:value={form.texts.domain} placeholder="example.org" />{/if}
  <Field name="base_dn" label={t('Base DN')} bind:value={form.texts.base_dn} placeholder="dc=example,dc=org" />
  <Field
    name="user_attr"
    label={t('User name attribute')}
    bind:value={form.texts.user_attr}
    placeholder={type === 'ad' ? 'sAMAccountName' : 'uid'}
  />
</div>
<div class="pair even">
  <Field
    name="bind_dn"
    label={t('Bind user')}
    bind:value={form.texts.bind_dn}
    placeholder={t('anonymous')}
    hint={t('The DN of the account that searches the directory.')}
  />
  <Field
    name="password"
    label={t('Bind password')}
    type="password"
    bind:value={form.texts.password}
    placeholder={editing ? t('unchanged') : undefined}
  />
</div>
<div class="pair even">
  {#if !plain}<Field name="verify" label={t('Server certificate')} bind:value={form.texts.verify} options={verifications} />{/if}
  <Check name="case-sensitive" label={t('Case-sensitive user names')} bind:checked={form.flags['case-sensitive']} />
</div>
{#if !plain}
  <Folded title={t('TLS files on the nodes')} names={['capath', 'cert', 'certkey']}>
    <div class="pair even">
      <Field name="capath" label={t('CA certificates')} bind:value={form.texts.capath} placeholder="/etc/ssl/certs" />
      <Field name="cert" label={t('Client certificate')} bind:value={form.texts.cert} />
      <Field name="certkey" label={t('Client key')} bind:value={form.texts.certkey} />
    </div>
  </Folded>
{/if}
<Folded
  title={t('Sync options')}
  names={['filter', 'user_classes', 'group_filter', 'group_classes', 'group_dn', 'group_name_attr', 'sync_attributes']}
>
  <div class="pair even">
    <Field name="filter" label={t('User filter')} bind:value={form.texts.filter} mono />
    <Field
      name="user_classes"
      label={t('User classes')}
      bind:value={form.texts.user_classes}
      placeholder="inetorgperson, posixaccount, person, user"
    />
  </div>
  <div class="pair even">
    <Field name="group_filter" label={t('Group filter')} bind:value={form.texts.group_filter} mono />
    <Field
      name="group_classes"
      label={t('Group classes')}
      bind:value={form.texts.group_classes}
      placeholder="groupOfNames, group, univentionGroup, ipausergroup"
    />
  </div>
  <div class="pair even">
    <Field name="group_dn" label={t('Base DN of groups')} bind:value={form.texts.group_dn} placeholder={form.texts.base_dn} />
    <Field name="group_name_attr" label={t('Group name attribute')} bind:value={form.texts.group_name_attr} placeholder="cn" />
  </div>
  <div class="pair even">
    <Field name="sync_attributes" label={t('Email attribute')} bind:value={form.attributes.email} known={['mail']} />
    <Field name="firstname" label={t('First name attribute')} bind:value={form.attributes.firstname} known={['givenName']} />
    <Field name="lastname" label={t('Last name attribute')} bind:value={form.attributes.lastname} known={['sn']} />
    <Field name="description" label={t('Comment attribute')} bind:value={form.attributes.comment} known={['description']} />
  </div>
  <SyncFields bind:sync={form.sync} />
</Folded>
