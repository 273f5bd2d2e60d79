// Logins, and the privileges of each user.
import { holds, type Permissions } from '../../src/api/permissions';
import { Refusal, type Answers } from './api';
import { now, type Cluster } from './cluster';
import { CHALLENGE, isAnswer } from './securityKeys';

const PRIVILEGES = [
  ...['VM.Audit', 'VM.Config.HWType', 'VM.Config.Cloudinit', 'VM.GuestAgent.Audit', 'Datastore.Audit', 'Pool.Allocate', 'Pool.Audit', 'Realm.Allocate', 'Realm.AllocateUser', 'Mapping.Audit', 'Mapping.Modify', 'Mapping.Use', 'SDN.Audit', 'Sys.AccessNetwork', 'Sys.Incoming'],
  ...['Allocate', 'Clone', 'Console', 'Migrate', 'PowerMgmt', 'Replicate', 'Snapshot', 'Snapshot.Rollback', 'Backup'].map(name => `VM.${name}`),
  ...['CDROM', 'CPU', 'Disk', 'Memory', 'Network', 'Options'].map(name => `VM.Config.${name}`),
  ...['Sys.Audit', 'Sys.Console', 'Sys.Modify', 'Sys.PowerMgmt', 'Sys.Syslog', 'Datastore.Allocate', 'Datastore.AllocateSpace', 'Datastore.AllocateTemplate', 'SDN.Use', 'User.Modify', 'Group.Allocate', 'Permissions.Modify'],
];

/** Who has a second factor. */
const CAREFUL = 'careful@pve';

/** Who has a security key besides codes. */
const KEYED = 'keyed@pve';

/** The users who lack some of the privileges. */
const LIMITED: Record<string, string[] | undefined> = {
  'reader@pve': ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'],
  // PVEAuditor on /.
  'auditor@pve': ['Sys.Audit', 'VM.Audit', 'VM.GuestAgent.Audit', 'Datastore.Audit', 'Mapping.Audit', 'Pool.Audit', 'SDN.Audit'],
  // PVEVMUser on the pool "shop".
  'shop@pve': ['VM.Audit', 'VM.Backup', 'VM.Config.CDROM', 'VM.Config.Cloudinit', 'VM.Console', 'VM.GuestAgent.Audit', 'VM.PowerMgmt'],
};

const privilegesOf = (user: string) => Object.fromEntries((LIMITED[user] ?? PRIVILEGES).map(name => [name, 1]));

function permissionsOf({ user, guests }: Cluster): Permissions {
  const paths = user === 'shop@pve' ? ['/pool/shop', ...guests.filter(guest => guest.pool === 'shop').map(({ vmid }) => `/vms/${vmid}`)] : ['/'];
  return Object.fromEntries(paths.map(path => [path, privilegesOf(user)]));
}

export const holdsOn = (cluster: Cluster, path: string, privilege: string) => !LIMITED[cluster.user] || holds(permissionsOf(cluster), path, privilege);

export const session: Answers = {
  'POST /access/ticket': ({ factors }, __, { username, password, 'tfa-challenge': challenge }) => {
    if (username === KEYED && !password.startsWith('PVE:') && factors.length) {
      const keys = factors.filter(each => each.credential).map(each => ({ type: 'public-key', id: each.credential }));
      if (!challenge) {
        const asked = { recovery: [0, 1], webauthn: { publicKey: { challenge: CHALLENGE, allowCredentials: keys, userVerification: 'discouraged' } } };
        return { username, ticket: `PVE:!tfa!${encodeURIComponent(JSON.stringify(asked))}:0::mock`, NeedTFA: 1 };
      }
      if (!isAnswer('get', password.replace(/^webauthn:/, ''))) {
        throw new Refusal('authentication failure', 401);
      }
      challenge = '';
    }
    if (username === CAREFUL && !challenge && !password.startsWith('PVE:')) {
      return { username, ticket: 'PVE:!tfa!mock', NeedTFA: 1 };
    }
    if (challenge && password !== 'totp:123456') {
      throw new Refusal('authentication failure', 401);
    }
    if (password === 'wrong') {
      throw new Refusal('authentication failure', 401);
    }
    return { username, ticket: `PVE:${username}:${now().toString(16).toUpperCase()}::bW9jaw==`, CSRFPreventionToken: 'mock', clustername: 'lyon', cap: { vms: privilegesOf(username) } };
  },
  'GET /access/permissions': permissionsOf,
};
