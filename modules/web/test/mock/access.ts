// Users, groups, tokens, second factors, permissions, roles, realms and pools.
import type { AclRow, GroupRow, ResourcePool, RoleRow } from '../../src/api/answers';
import type { Settings } from '../../src/access/realms/realms';
import { Refusal, stateOf, type Answers } from './api';
import { now, type Cluster } from './cluster';
import { CHALLENGE, isAnswer } from './securityKeys';

export const accessOf = stateOf(() => ({
  groups: [{ groupid: 'admins', comment: 'day and night' }, { groupid: 'developers' }] as GroupRow[],
  acls: [
    { path: '/', type: 'user', ugid: 'ops@pve', roleid: 'PVEAdmin', propagate: 1 },
    { path: '/vms/100', type: 'group', ugid: 'developers', roleid: 'PVEVMUser', propagate: 1 },
  ] as AclRow[],
  roles: [
    { roleid: 'Administrator', privs: 'Datastore.Audit,Pool.Allocate,SDN.Use,Sys.Audit,User.Modify,VM.Allocate,VM.Audit,VM.Config.CPU,VM.Console,VM.PowerMgmt', special: 1 },
    { roleid: 'NoAccess', privs: '', special: 1 },
    { roleid: 'PVEAdmin', privs: 'VM.Allocate,VM.Audit', special: 1 },
    { roleid: 'PVEAuditor', privs: 'Datastore.Audit,Sys.Audit,VM.Audit', special: 1 },
    { roleid: 'PVEVMUser', privs: 'VM.Audit,VM.Console,VM.PowerMgmt', special: 1 },
    { roleid: 'Power', privs: 'VM.Audit,VM.PowerMgmt', special: 0 },
  ] as RoleRow[],
  realms: [
    { realm: 'pam', type: 'pam', comment: 'Linux PAM standard authentication' },
    { realm: 'pve', type: 'pve', comment: 'Proxmox VE authentication server' },
    { realm: 'corp', type: 'ldap', server1: 'ldap.example.org', base_dn: 'dc=example,dc=org', bind_dn: 'cn=reader', secure: '1', sync_attributes: 'email=mail,keys=otp', 'sync-defaults-options': 'scope=users,purge=1' },
  ] as Settings[],
  jobs: [{ id: 'corp-nightly', realm: 'corp', schedule: '02:00', enabled: 1 }] as Settings[],
  pools: [] as ResourcePool[],
  /** As "POOL STORAGE". */
  pooled: new Set<string>(),
  /** The user who has the cluster's `factors`. */
  factorsOf: 'ops@pve',
  locked: false,
}));

const invalid = (errors: Record<string, string>) => new Refusal('Parameter verification failed.', 400, errors);

function one<T>(rows: T[], key: keyof T, value: string): T {
  const found = rows.find(row => row[key] === value);
  if (!found) {
    throw new Refusal(`'${value}' does not exist`);
  }
  return found;
}

const drop = <T>(rows: T[], key: keyof T, value: string) => void rows.splice(rows.indexOf(one(rows, key, value)), 1);

/** Stores a request's parameters as the API lists them: numbers as numbers, and secrets not at all. */
function set<T extends object>(row: T, { delete: gone = '', ...values }: Record<string, string>): T {
  const kept = Object.entries(values).filter(([name]) => !['password', 'client-key', 'digest', 'check-connection', 'regenerate'].includes(name));
  gone.split(',').forEach(name => Reflect.deleteProperty(row, name));
  return Object.assign(row, Object.fromEntries(kept.map(([name, value]) => [name, /^(?:enabled?|expire|privsep|default)$/.test(name) ? Number(value) : value])));
}

const tokensOf = ({ users }: Cluster, userid: string) => (one(users, 'userid', userid).tokens ??= []);

const secret = (userid: string, tokenid: string) => ({ 'full-tokenid': `${userid}!${tokenid}`, value: '5d1c0a52-7c0e-4b6e-9a53-1f2f6e0c9d11' });

/** A test may put a guest into a pool without creating it. */
function pools(cluster: Cluster): ResourcePool[] {
  const known = accessOf(cluster).pools;
  new Set(cluster.guests.flatMap(guest => guest.pool ?? [])).forEach(poolid => known.some(pool => pool.poolid === poolid) || known.push({ poolid }));
  return known;
}

const members = (cluster: Cluster, poolid: string) => [
  ...cluster.guests.filter(guest => guest.pool === poolid),
  ...cluster.storages.filter(({ storage }) => accessOf(cluster).pooled.has(`${poolid} ${storage}`)).flatMap(({ storage }) => cluster.nodes.map(({ node }) => ({ id: `storage/${node}/${storage}`, type: 'storage', node, storage }))),
];

const USER = '/access/users/([^/]+)';

export const access: Answers = {
  'GET /access/users': ({ users }) => users,
  'POST /access/users': ({ users }, _, wanted) => {
    if (wanted.userid.endsWith('@pve') && (wanted.password ?? '').length < 8) {
      throw invalid({ password: 'must have 8 characters or more' });
    }
    users.push(set({ userid: wanted.userid, enable: 1 }, wanted));
  },
  [`PUT ${USER}`]: ({ users }, [userid], wanted) => void set(one(users, 'userid', userid), wanted),
  [`DELETE ${USER}`]: ({ users }, [userid]) => drop(users, 'userid', userid),
  [`PUT ${USER}/unlock-tfa`]: cluster => Number(!(accessOf(cluster).locked = false)),
  'PUT /access/password': (_, __, wanted) => {
    if (wanted['confirmation-password'] === 'wrong') {
      throw invalid({ 'confirmation-password': 'wrong password' });
    }
  },

  [`POST ${USER}/token/(.+)`]: (cluster, [userid, tokenid], wanted) => tokensOf(cluster, userid).push(set({ tokenid }, wanted)) && { ...secret(userid, tokenid), info: { privsep: Number(wanted.privsep ?? 1), expire: Number(wanted.expire ?? 0) } },
  [`PUT ${USER}/token/(.+)`]: (cluster, [userid, tokenid], wanted) => ({ ...set(one(tokensOf(cluster, userid), 'tokenid', tokenid), wanted), ...(wanted.regenerate ? secret(userid, tokenid) : {}) }),
  [`DELETE ${USER}/token/(.+)`]: (cluster, [userid, tokenid]) => drop(tokensOf(cluster, userid), 'tokenid', tokenid),

  'GET /access/tfa': cluster => (cluster.factors.length ? [{ userid: accessOf(cluster).factorsOf, entries: cluster.factors, ...(accessOf(cluster).locked ? { 'tfa-locked-until': now() + 3600 } : {}) }] : []),
  'GET /access/tfa/([^/]+)': (cluster, [userid]) => (userid === accessOf(cluster).factorsOf ? cluster.factors : []),
  'POST /access/tfa/([^/]+)': (cluster, [userid], { type, value, description = '' }) => {
    if (type === 'webauthn' && !value) {
      const user = { id: 'dXNlcg', name: userid, displayName: userid };
      return { challenge: JSON.stringify({ publicKey: { rp: { name: 'Quorate' }, user, challenge: CHALLENGE, pubKeyCredParams: [{ type: 'public-key', alg: -7 }] } }) };
    }
    if (type === 'webauthn' && !isAnswer('create', value)) {
      throw invalid({ value: 'this key cannot be taken' });
    }
    const id = type === 'recovery' ? type : `f${cluster.factors.length}`;
    accessOf(cluster).factorsOf = userid;
    if (!cluster.factors.some(factor => factor.id === id)) {
      cluster.factors.push({ id, type, description, enable: 1, credential: type === 'webauthn' ? JSON.parse(value).id : undefined });
    }
    return type === 'recovery' ? { id, recovery: Array.from({ length: 10 }, (_, n) => `1f0${n}-77aa-0c3e-9b21`) } : { id };
  },
  'PUT /access/tfa/[^/]+/(\\w+)': ({ factors }, [id], wanted) => {
    if (id === 'recovery') {
      throw new Refusal('only TOTP and WebAuthn entries can be updated: add a new entry instead');
    }
    set(one(factors, 'id', id), wanted);
  },
  'DELETE /access/tfa/[^/]+/(\\w+)': ({ factors }, [id]) => drop(factors, 'id', id),

  'GET /access/groups': cluster => accessOf(cluster).groups.map(group => ({ ...group, users: cluster.users.filter(user => user.groups?.split(',').includes(group.groupid)).map(user => user.userid).join(',') })),
  'POST /access/groups': (cluster, _, { groupid, comment }) => void accessOf(cluster).groups.push({ groupid, comment }),
  'PUT /access/groups/(.+)': (cluster, [id], wanted) => void set(one(accessOf(cluster).groups, 'groupid', id), wanted),
  'DELETE /access/groups/(.+)': (cluster, [id]) => drop(accessOf(cluster).groups, 'groupid', id),

  'GET /access/acl': cluster => accessOf(cluster).acls,
  'PUT /access/acl': (cluster, _, { path, roles, users, groups, tokens, propagate = '1', delete: revoke }) => {
    const ugid = users ?? groups ?? tokens;
    const others = accessOf(cluster).acls.filter(acl => acl.path !== path || acl.ugid !== ugid || acl.roleid !== roles);
    accessOf(cluster).acls = revoke ? others : [...others, { path, type: users ? 'user' : groups ? 'group' : 'token', ugid, roleid: roles, propagate: Number(propagate) }];
  },

  'GET /access/roles': cluster => accessOf(cluster).roles,
  'POST /access/roles': (cluster, _, { roleid, privs }) => void accessOf(cluster).roles.push({ roleid, privs, special: 0 }),
  'PUT /access/roles/(.+)': (cluster, [id], wanted) => void set(one(accessOf(cluster).roles, 'roleid', id), wanted),
  'DELETE /access/roles/(.+)': (cluster, [id]) => drop(accessOf(cluster).roles, 'roleid', id),

  'GET /access/domains': cluster => accessOf(cluster).realms.map(({ realm, type, comment, default: preselected }) => ({ realm, type, comment, default: preselected })),
  'GET /access/domains/([^/]+)': (cluster, [id]) => ({ ...one(accessOf(cluster).realms, 'realm', id), realm: undefined, digest: 'x' }),
  'POST /access/domains': (cluster, _, wanted) => void accessOf(cluster).realms.push(set({}, wanted)),
  'PUT /access/domains/([^/]+)': (cluster, [id], wanted) => void set(one(accessOf(cluster).realms, 'realm', id), wanted),
  'DELETE /access/domains/([^/]+)': (cluster, [id]) => drop(accessOf(cluster).realms, 'realm', id),
  'POST /access/domains/([^/]+)/sync': (cluster, [id]) => cluster.start('auth-realm-sync', id),

  'GET /cluster/jobs/realm-sync': cluster => accessOf(cluster).jobs.map(job => ({ ...job, 'next-run': now() + 3600 })),
  'POST /cluster/jobs/realm-sync/(.+)': (cluster, [id], wanted) => void accessOf(cluster).jobs.push(set({ id }, wanted)),
  'PUT /cluster/jobs/realm-sync/(.+)': (cluster, [id], wanted) => void set(one(accessOf(cluster).jobs, 'id', id), wanted),
  'DELETE /cluster/jobs/realm-sync/(.+)': (cluster, [id]) => drop(accessOf(cluster).jobs, 'id', id),

  'GET /pools': (cluster, _, { poolid }) => (poolid ? [{ ...one(pools(cluster), 'poolid', poolid), members: members(cluster, poolid) }] : pools(cluster)),
  'POST /pools': (cluster, _, { poolid, comment }) => void pools(cluster).push({ poolid, comment }),
  'PUT /pools': (cluster, _, { poolid, comment, vms, storage, delete: out, 'allow-move': moves }) => {
    const pool = one(pools(cluster), 'poolid', poolid);
    pool.comment = comment ?? pool.comment;
    for (const guest of vms?.split(',').map(id => cluster.guest(id)) ?? []) {
      if (guest.pool && guest.pool !== poolid && !moves) {
        throw new Refusal(`VM ${guest.vmid} is already in pool '${guest.pool}': set allow-move=1 to move it`);
      }
      guest.pool = out ? undefined : poolid;
    }
    storage?.split(',').forEach(id => accessOf(cluster).pooled[out ? 'delete' : 'add'](`${poolid} ${id}`));
  },
  'DELETE /pools': (cluster, _, { poolid }) => {
    if (members(cluster, poolid).length) {
      throw new Refusal(`delete pool failed: pool '${poolid}' is not empty: remove its guests, storages and nested pools first`);
    }
    drop(pools(cluster), 'poolid', poolid);
  },
};
