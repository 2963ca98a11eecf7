import { describe, it } from 'vitest';
import { formatMetricsResponse } from '../../../src/health/metrics/metrics.ts';
import { respondToRequest } from '../../../src/health/routes.ts';
import { parseSupervisorResponse } from '../../../src/quorum/io/supervisor-client.ts';
import { parseMntr } from '../../../src/zookeeper/four-letter/mntr.ts';
import { evaluateRuok, parseSrvr } from '../../../src/zookeeper/four-letter/responses.ts';
import { HIDDEN_CHARACTER } from '../../support/hostile-strings.ts';
import { listRecordedResponses, readRecordedResponse } from '../../unit/health/recorded-responses.ts';
import { createCommandResult, createRouteInput } from '../../unit/health/route-input.ts';
import { assertInvariant, fuzz, RUNS } from './harness.ts';
import { textLike } from './inputs.ts';

const NOT_WHITELISTED = 'srvr is not executed because it is not in the whitelist.\n';
const tokens = [
  'Mode: ',
  'leader',
  '\n',
  '\t',
  'zk_',
  'zk_server_state',
  'imok',
  '0x',
  '1/2/3',
  ' ',
  '9',
  '.',
  ':',
  '\r\n',
  'Node count: ',
  NOT_WHITELISTED,
];

/** Checks that a message about an untrusted response is one short line without invisible characters. */
const isSafeLine = (text: string) => /^.{1,499}$/u.test(text) && !HIDDEN_CHARACTER.test(text);

describe('random responses to four-letter commands', () => {
  it('a response passes the ruok check only if it is exactly "imok"', async () => {
    const inputs = textLike(['imok', ...listRecordedResponses('ruok').map(readRecordedResponse)], tokens);
    const read = (text: string) => {
      const verdict = evaluateRuok(createCommandResult(text));
      assertInvariant(verdict.ok ? text === 'imok' : text !== 'imok' && isSafeLine(verdict.message), verdict);
    };
    await fuzz({ inputs, read });
  });

  it('a server is considered to be serving only if its srvr response contains a Mode line', async () => {
    const inputs = textLike(
      [...listRecordedResponses('srvr').map(readRecordedResponse), NOT_WHITELISTED],
      tokens,
    );
    const read = (text: string) => {
      const srvr = parseSrvr(text);
      if (srvr.serving)
        assertInvariant(/^[a-z-]+$/.test(srvr.mode) && text.includes(`Mode: ${srvr.mode}`), srvr);
      else assertInvariant(isSafeLine(srvr.message), srvr.message);
    };
    await fuzz({ inputs, read });
  });

  it('parsing any mntr response yields only single-line entries whose keys start with zk_', async () => {
    const inputs = textLike(listRecordedResponses('mntr').map(readRecordedResponse), tokens);
    const read = (text: string) => {
      for (const [key, value] of parseMntr(text))
        assertInvariant(key.startsWith('zk_') && !`${key}${value}`.includes('\n'), key, value);
    };
    await fuzz({ inputs, read });
  });

  it('no response from ZooKeeper can make the /metrics or /status output malformed', async () => {
    const inputs = textLike(
      [...listRecordedResponses('mntr'), ...listRecordedResponses('srvr')].map(readRecordedResponse),
      tokens,
    );
    const read = (text: string) => {
      const metricNames = ['prometheus', 'provider', 'exporter'] as const;
      const snapshot = createRouteInput({ metricNames }, { ruok: text, srvr: text, mntr: text });
      const malformedLine = /^(?!#|[a-zA-Z_]\w*(\{[^\n]*\})? \S+$|$)[^\n]*/m.exec(
        formatMetricsResponse(snapshot).replaceAll(/[\r\u2028\u2029]/g, ' '),
      );
      assertInvariant(malformedLine === null, malformedLine?.[0]);
      JSON.parse(respondToRequest({ method: 'GET', url: '/status' }, snapshot).body);
    };
    await fuzz({ inputs, read, runs: Math.ceil(RUNS / 4) });
  });
});

describe('random HTTP responses received from the health port', () => {
  const head = 'HTTP/1.1 200 OK\r\nServer: zk-entrypoint\r\nContent-Length: 3\r\n\r\n';
  const httpTokens = [
    'HTTP/1.1 ',
    '200',
    ' OK',
    '\r\n',
    'Server: zk-entrypoint',
    'Content-Length: ',
    '3',
    '\r\n\r\n',
    'ok\n',
    '9',
  ];

  it('an HTTP response is trusted only if it is complete and its Server header is zk-entrypoint', async () => {
    const read = (text: string) => {
      const response = parseSupervisorResponse(text);
      if (response.kind !== 'answer') return;
      assertInvariant(/server: zk-entrypoint/i.test(text), response);
      assertInvariant(text.endsWith(`\r\n\r\n${response.body}`), response);
      assertInvariant(response.status < 1_000, response);
    };
    await fuzz({ inputs: textLike([`${head}ok\n`], httpTokens), read });
  });
});
