<script lang="ts">
  // Who may log in, and what they may do. Everyone has the tabs for their own tokens and second factors.
  import type { Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import Tabs from '../ui/Tabs.svelte';
  import { t } from '../ui/words';
  import Factors from './Factors.svelte';
  import Groups from './Groups.svelte';
  import PermissionsOn from './PermissionsOn.svelte';
  import PoolMembers from './pools/PoolMembers.svelte';
  import Pools from './pools/Pools.svelte';
  import Realms from './realms/Realms.svelte';
  import { SEES } from './rights';
  import Roles from './Roles.svelte';
  import Tokens from './Tokens.svelte';
  import Users from './Users.svelte';

  /** "#/access/pools/shop" has the id pools and the tab shop. */
  const { resources, id, tab }: { resources: Answer<Resource[]>; id: string; tab: string } = $props();

  const tabs = $derived(
    [
      { id: 'users', label: t('Users'), shown: SEES.users() },
      { id: 'groups', label: t('Groups'), shown: SEES.groups() },
      { id: 'tokens', label: t('API tokens'), shown: true },
      { id: 'two-factor', label: t('Two-factor'), shown: true },
      { id: 'permissions', label: t('Permissions'), shown: SEES.permissions() },
      { id: 'roles', label: t('Roles'), shown: SEES.roles() },
      { id: 'realms', label: t('Realms'), shown: SEES.realms() },
      { id: 'pools', label: t('Pools'), shown: SEES.pools() },
    ].filter(each => each.shown),
  );
  const current = $derived((tabs.find(each => each.id === id) ?? tabs[0]).id);
</script>

<div class="head"><h1>{t('Access')}</h1></div>
<Tabs base="access" {tabs} {current} label={t('Access')} />
{#if current === 'users'}<Users />
{:else if current === 'groups'}<Groups />
{:else if current === 'tokens'}<Tokens />
{:else if current === 'two-factor'}<Factors />
{:else if current === 'permissions'}<PermissionsOn />
{:else if current === 'roles'}<Roles />
{:else if current === 'realms'}<Realms />
{:else if tab}<PoolMembers poolid={tab} {resources} />
{:else}<Pools {resources} />{/if}
