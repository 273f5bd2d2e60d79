/** The address of a node's last incident before a time in seconds since 1970. */
export const incident = (node: string, seconds: number) => `#/incident/${encodeURIComponent(node)}?at=${Math.ceil(seconds)}`;
