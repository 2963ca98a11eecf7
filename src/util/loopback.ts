/**
 * Returns the address to connect to for a server in this container that listens on `bindAddress`. That is
 * 127.0.0.1 if the server listens on all interfaces, and otherwise the bind address itself.
 */
export function getLocalConnectAddress(bindAddress: string | undefined): string {
  if (bindAddress === undefined || bindAddress === '0.0.0.0' || bindAddress === '::') return '127.0.0.1';
  return bindAddress;
}
