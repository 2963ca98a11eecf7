import { expect, it } from 'vitest';
import {
  addJoinFailures,
  describeJoinFailures,
  NO_JOIN_FAILURES,
} from '../../../../src/supervisor/diagnosis/join-failures.ts';

const PEERS = [1, 2].map((id) => ({ id, host: `zk-${id - 1}` }));
const FRAME =
  '\tat org.apache.zookeeper.server.quorum.QuorumCnxManager.initiateConnection(QuorumCnxManager.java:384)\n';
const rejectedLogin = (id: number) =>
  `Exception while connecting, id: ${id}, addr: /10.0.0.1:3888, closing learner connection\njavax.security.sasl.SaslException: Authentication failed against server addr: /10.0.0.1:3888\n${FRAME}`;
const cannotOpen = (error: string) =>
  `Cannot open channel to 2 at election address /10.0.0.2:3888\n${error}\n${FRAME}`;
const failedSync = (error: string) =>
  `Exception when following the leader\n${error}\n\tat org.apache.zookeeper.server.quorum.Learner.syncWithLeader(Learner.java:560)\n`;
const [reset, eof] = [
  failedSync('java.net.SocketException: Connection reset'),
  failedSync('java.io.EOFException'),
];

it.each([
  ['a rejected password', rejectedLogin(1) + rejectedLogin(2), [/password .* is rejected by zk-0, zk-1$/]],
  [
    'a rejected certificate',
    cannotOpen('javax.net.ssl.SSLHandshakeException: Received fatal alert: certificate_unknown'),
    [/certificate is rejected by zk-1$/],
  ],
  [
    'an untrusted peer',
    cannotOpen('javax.net.ssl.SSLHandshakeException: PKIX path validation failed'),
    [/rejects the certificate of zk-1$/],
  ],
  ['a peer that is down', cannotOpen('java.net.ConnectException: Connection refused'), []],
  [
    'a peer that stops',
    cannotOpen('javax.net.ssl.SSLHandshakeException: Remote host terminated the handshake'),
    [],
  ],
  ['two failed syncs', reset + eof, []],
  [
    'syncs that fail in several ways',
    reset + eof + reset + eof,
    [/failed 4 times, last with java.io.EOFException$/],
  ],
])('the findings for %s', (_name, logText, problems) => {
  const findings = describeJoinFailures(addJoinFailures(NO_JOIN_FAILURES, logText, 0), PEERS);
  expect(findings.map(({ problem }) => problem)).toEqual(
    problems.map((pattern) => expect.stringMatching(pattern)),
  );
});

it.each([
  ['java.net.SocketTimeoutException: Read timed out', true],
  ['java.io.IOException: Unreasonable length = 2264048', false],
  ['java.io.IOException: Unreasonable length = -5', true],
])('a sync that keeps failing with %s is reported, and initLimit is suggested: %s', (error, isSuggested) => {
  const failures = addJoinFailures(NO_JOIN_FAILURES, failedSync(error).repeat(3), 0);
  expect(
    describeJoinFailures(failures, PEERS).map(({ code, remedy }) => [
      code,
      remedy?.includes('ZK_INIT_LIMIT'),
    ]),
  ).toEqual([['ZK-PEER-017', isSuggested]]);
});

it('a rejection that is not repeated is forgotten', () => {
  const failures = addJoinFailures(NO_JOIN_FAILURES, rejectedLogin(1), 0);
  expect(describeJoinFailures(addJoinFailures(failures, '', 60_000), PEERS)).toHaveLength(1);
  expect(describeJoinFailures(addJoinFailures(failures, '', 600_000), PEERS)).toEqual([]);
});
