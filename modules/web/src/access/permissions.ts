// Permissions: who has which role on which path.
import type { AclRow } from '../api/answers';
import { guestsIn, nodesIn, storagesIn, type Resource } from '../guests/guests';
import { t } from '../ui/words';

export const holderTypes = (): Record<AclRow['type'], string> => ({ user: t('User'), group: t('Group'), token: t('API token') });

export const appliesTo = (acl: AclRow, path: string) =>
  acl.path === path || (acl.propagate === 1 && (acl.path === '/' || path.startsWith(`${acl.path}/`)));

const assignment = ({ path, type, ugid, roleid }: AclRow) => ({ path, roles: roleid, [`${type}s`]: ugid });

export const grant = (acl: AclRow) => ({ ...assignment(acl), propagate: String(acl.propagate) });

export const revocation = (acl: AclRow) => ({ ...assignment(acl), delete: '1' });

/** The paths of the cluster's objects. */
export function knownPaths(resources: Resource[] | undefined, pools: string[], groups: string[], realms: string[]): string[] {
  const below = (parent: string, names: (string | number)[]) => [parent, ...new Set(names.map(name => `${parent}/${name}`))];
  return [
    '/',
    ...below('/pool', pools),
    ...below(
      '/storage',
      storagesIn(resources).map(row => row.storage),
    ),
    ...below(
      '/nodes',
      nodesIn(resources).map(row => row.node),
    ),
    '/access',
    ...below('/access/groups', groups),
    ...below('/access/realm', realms),
    '/sdn/zones/localnetwork',
    '/mapping',
    ...below(
      '/vms',
      guestsIn(resources).map(guest => guest.vmid),
    ),
  ];
}
