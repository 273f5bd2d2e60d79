export interface User {
  userid: string;
  enable?: number;
  expire?: number;
  firstname?: string;
  lastname?: string;
  email?: string;
  comment?: string;
  groups?: string;
  tokens?: { tokenid: string; comment?: string }[];
}

export interface Acl {
  path: string;
  type: 'user' | 'group' | 'token';
  ugid: string;
  roleid: string;
  propagate: number;
}

export interface Role {
  roleid: string;
  privs?: string;
  special?: number;
}

export interface Group {
  groupid: string;
  comment?: string;
  /** Comma-separated names. */
  users?: string;
}
