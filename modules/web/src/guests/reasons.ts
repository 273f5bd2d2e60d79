/** HA's explanation of a guest's placement. */
export interface Reasons {
  because: string[];
  rules: string[];
  nodes: { node: string; current: number; text: string }[];
  probe: string[];
  'waits-for': string[];
  next: string[];
  past: { time: number; text: string }[];
  /** Why the guest cannot fail over. */
  'no-failover'?: string;
}
