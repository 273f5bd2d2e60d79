<script lang="ts">
  // A node's available updates, installed versions and repositories. The rolling update installs them.
  import type { AptPackage, AptRepositories } from '../../api/answers';
  import { flag } from '../../api/edit';
  import { live, lookAgain } from '../../api/live.svelte';
  import { call, isRoot, mayOn } from '../../api/session.svelte';
  import { confirm } from '../../frame/dialogs.svelte';
  import { ended } from '../../guests/operations';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import Icon from '../../ui/Icon.svelte';
  import TableSection from '../../ui/TableSection.svelte';
  import { t, yesNo } from '../../ui/words';
  import type { NodeProperties } from '../node';

  const { node, path }: NodeProperties = $props();

  type Repository = AptRepositories['files'][number]['repositories'][number] & { file: string; index: number };

  const modifies = $derived(mayOn(path, 'Sys.Modify'));
  const updates = live<AptPackage[]>(() => (modifies ? `${path}/apt/update` : ''), 300);
  const versions = live<AptPackage[]>(() => `${path}/apt/versions`, 300);
  const sources = live<AptRepositories>(() => `${path}/apt/repositories`, 300);
  const repositories = $derived(
    sources.data?.files.flatMap(file => file.repositories.map((source, index) => ({ ...source, file: file.path, index }))),
  );

  let refreshing = $state(false);
  let failure = $state('');

  async function refresh() {
    if (refreshing) {
      return;
    }
    [refreshing, failure] = [true, ''];
    try {
      await ended(await call<string>('POST', `${path}/apt/update`));
      lookAgain(/apt/);
    } catch (error) {
      failure = (error as Error).message;
    }
    refreshing = false;
  }

  function toggle({ Enabled, URIs, Suites, file, index }: Repository) {
    const name = [...URIs, ...Suites].join(' ');
    const digest = sources.data?.digest ?? '';
    confirm({
      title: Enabled
        ? t('Disable the repository {name} on {node}', { name, node })
        : t('Enable the repository {name} on {node}', { name, node }),
      text: Enabled ? t('The node gets no more updates from it.') : t('The next update installs packages from it.'),
      action: Enabled ? t('Disable') : t('Enable'),
      run: () =>
        call('POST', `${path}/apt/repositories`, { path: file, index: String(index), enabled: flag(!Enabled), digest }).then(() =>
          lookAgain(/apt/),
        ),
    });
  }

  const buttons: Choice[] = [
    { label: t('Refresh the package lists'), run: refresh },
    ...(isRoot() ? [{ label: t('Install with a rolling update'), run: () => (location.hash = '#/update') }] : []),
  ];
  const name: Column<AptPackage> = { id: 'package', label: t('Package'), text: each => each.Package };
  const installed: Column<AptPackage> = { id: 'old', label: t('Installed version'), text: each => each.OldVersion ?? '' };
  const title: Column<AptPackage> = { id: 'title', label: t('Description'), text: each => each.Title };
  const columns: Column<Repository>[] = [
    { id: 'uris', label: 'URI', text: each => each.URIs.join(' ') },
    { id: 'suites', label: t('Suites'), text: each => each.Suites.join(' ') },
    { id: 'components', label: t('Components'), text: each => each.Components.join(' ') },
    { id: 'enabled', label: t('Enabled'), text: each => yesNo(each.Enabled) },
    { id: 'file', label: t('File'), optional: true, text: each => each.file },
  ];
  const actions = (each: Repository) => (modifies ? [{ label: each.Enabled ? t('Disable…') : t('Enable…'), run: () => toggle(each) }] : []);
</script>

{#if modifies}
  <TableSection
    name="updates"
    title={t('Available updates')}
    of={updates}
    rows={updates.data}
    key={each => each.Package}
    columns={[name, installed, { id: 'new', label: t('New version'), text: each => each.Version }, title]}
    {buttons}
    empty={t('The node’s present package lists show no updates. Refresh them to look for new ones.')}
  >
    {#if refreshing}<p class="failure" role="status">
        <Icon shape="busy" tone="busy" /><span>{t('Refreshing the package lists…')}</span>
      </p>{/if}
    {#if failure}<p class="failure" role="alert"><Icon shape="warn" tone="bad" /><span>{failure}</span></p>{/if}
  </TableSection>
{/if}
<TableSection
  name="versions"
  title={t('Installed packages')}
  of={versions}
  rows={versions.data}
  key={each => each.Package}
  columns={[name, installed, title]}
  empty={t('None of the cluster’s packages is installed through APT.')}
/>
<TableSection
  name="repositories"
  title={t('Repositories')}
  of={sources}
  rows={repositories}
  key={each => `${each.file} ${each.index}`}
  {columns}
  {actions}
  empty={t('No APT repositories.')}
/>
