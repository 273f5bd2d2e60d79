// What the user may do with accounts and permissions, by the API's rules.
import type { UserRow } from '../api/answers';
import { current, isRoot, may, mayOn } from '../api/session.svelte';

export const ROOT = 'root@pam';

export const isSelf = (userid: string) => current()?.user === userid;

export const realmOf = (userid: string) => userid.slice(userid.lastIndexOf('@') + 1);

export const groupsOf = (user: UserRow) => (user.groups ?? '').split(',').filter(Boolean);

/** Other realms keep their passwords elsewhere. */
export const hasPassword = (userid: string) => realmOf(userid) === 'pve';

export const mayChangeOwnPassword = () => hasPassword(current()?.user ?? '');

export const mayAssign = (group: string) => mayOn(`/access/groups/${group}`, 'User.Modify');

export const mayAllocateIn = (realm: string) => mayOn(`/access/realm/${realm}`, 'Realm.AllocateUser');

export const mayAdminister = (user: UserRow) =>
  isRoot() || (user.userid !== ROOT && (mayOn('/access/groups', 'User.Modify') || groupsOf(user).some(mayAssign)));

/** For API tokens and second factors. */
export const mayEquip = (user: UserRow) => isSelf(user.userid) || mayAdminister(user);

export const maySync = (realm: string) => mayAllocateIn(realm) && mayOn('/access/groups', 'User.Modify');

/** Who may allocate an object may also pass on their own privileges on it. */
const DELEGATING: [RegExp, string][] = [
  [/^\/vms\/\d+$/, 'VM.Allocate'],
  [/^\/storage\/[^/]+$/, 'Datastore.Allocate'],
  [/^\/pool\/./, 'Pool.Allocate'],
];

/** Whether the user may see and change the permissions on a path. */
export const mayPermit = (path: string) =>
  mayOn(path, 'Permissions.Modify') || DELEGATING.some(([paths, privilege]) => paths.test(path) && mayOn(path, privilege));

const seesUsers = () => may('User.Modify') || mayOn('/access/groups', 'Sys.Audit');

/** The tabs of Access that are about more than the user's own account. */
export const SEES = {
  users: seesUsers,
  groups: () => seesUsers() || may('Group.Allocate'),
  permissions: () => may('Permissions.Modify'),
  roles: () => may('Permissions.Modify') || mayOn('/access', 'Sys.Modify') || mayOn('/access', 'Sys.Audit'),
  realms: () => may('Realm.AllocateUser') || mayOn('/access/realm', 'Realm.Allocate') || mayOn('/access/realm', 'Sys.Audit'),
  pools: () => may('Pool.Audit') || may('Pool.Allocate'),
};

export const seesAccess = () => Object.values(SEES).some(sees => sees());
