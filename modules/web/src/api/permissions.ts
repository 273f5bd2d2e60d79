// The user's privileges by path, so that forms offer what the API will accept. The API alone decides.

/** As `GET /access/permissions` answers: path to privilege to 1 if it propagates, else 0. */
export type Permissions = Record<string, Record<string, number>>;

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
export const listedBelow = (permissions: Permissions, path: string): string[] => Object.keys(permissions).flatMap(each => (each.startsWith(`${path}/`) ? [each.slice(path.length + 1)] : []));
