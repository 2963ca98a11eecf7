/** The value of TCP_LISTEN in the kernel's include/net/tcp_states.h. */
const TCP_LISTEN_STATE = '0A';

/** Returns the listening ports in the contents of /proc/net/tcp and /proc/net/tcp6. */
export function parseListeningPorts(procNetTcpText: string): number[] {
  const rows = procNetTcpText.split('\n').map((row) => row.trim().split(/\s+/));
  const listeningRows = rows.filter(([, , , state]) => state === TCP_LISTEN_STATE);
  return listeningRows.map(([, localAddress = '']) => Number.parseInt(localAddress.split(':')[1] ?? '', 16));
}
