// The user's privileges by path, so that forms offer what the API will accept. The API alone decides.
import type { Answers } from './answers';

/** Path to privilege to 1 if it propagates, else 0. */
export type Permissions = Answers['GET /access/permissions'];

/** Restricts no form: for root@pam, and as long as the real permissions are unknown. */
export const UNRESTRICTED: Permissions = { '/': { 'VM.Allocate': 1, 'Datastore.AllocateSpace': 1, 'SDN.Use': 1 } };

/** The most specific listed path counts. The API omits paths with NoAccess, so the answer can be too generous there. */
export function holds(permissions: Permissions, path: string, privilege: string): boolean {
  if (path in permissions) {
    return privilege in permissions[path];
  }
  const parts = path.split('/');
  const parents = parts.map((_, index) => parts.slice(0, -index - 1).join('/') || '/');
  const nearest = parents.find(parent => parent in permissions);
  return nearest !== undefined && permissions[nearest][privilege] === 1;
}

/** The listed paths below a path, without that prefix. */
export const listedBelow = (permissions: Permissions, path: string): string[] =>
  Object.keys(permissions).flatMap(each => (each.startsWith(`${path}/`) ? [each.slice(path.length + 1)] : []));

/** The paths on which a privilege has an effect, by the first part of its name. The others have one anywhere. */
const EFFECTIVE: Record<string, RegExp | undefined> = {
  VM: /^\/(?:$|vms|pool)/,
  Datastore: /^\/(?:$|storage|pool)/,
  Pool: /^\/(?:$|pool)/,
  User: /^\/(?:$|access)/,
  Group: /^\/(?:$|access)/,
  Realm: /^\/(?:$|access)/,
};

/** A role on a guest may include Datastore.Audit, which grants nothing there. */
export function holdsAnywhere(permissions: Permissions, privilege: string): boolean {
  const effective = EFFECTIVE[privilege.split('.')[0]];
  return Object.entries(permissions).some(([path, held]) => privilege in held && (effective?.test(path) ?? true));
}
