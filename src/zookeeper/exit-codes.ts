/**
 * The newest ZooKeeper version whose exit codes (`org.apache.zookeeper.server.ExitCode`) were checked against the
 * table below.
 */
export const EXIT_CODES_REVIEWED_UP_TO = '3.10.0';

/** The exit codes of ZooKeeper 3.5 and newer, with their names in its source. */
export const ZOOKEEPER_EXIT_CODE_NAMES: Readonly<Record<number, string>> = {
  0: 'EXECUTION_FINISHED',
  1: 'UNEXPECTED_ERROR',
  2: 'INVALID_INVOCATION',
  3: 'UNABLE_TO_ACCESS_DATADIR',
  4: 'ERROR_STARTING_ADMIN_SERVER',
  10: 'TXNLOG_ERROR_TAKING_SNAPSHOT',
  12: 'UNMATCHED_TXN_COMMIT',
  13: 'QUORUM_PACKET_ERROR',
  14: 'UNABLE_TO_BIND_QUORUM_PORT',
};
