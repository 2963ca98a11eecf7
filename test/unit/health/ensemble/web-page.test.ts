import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { EnsembleStatus } from '../../../../src/health/ensemble/ensemble-status.ts';
import { type MemberDetails, selectDetails } from '../../../../src/health/ensemble/member-details.ts';
import { buildStatusView } from '../../../../src/health/ensemble/status-view.ts';
import { escapeHtml, html, renderStatusPage } from '../../../../src/health/ensemble/web-page.ts';
import { parseStatus } from '../../../../src/quorum/status-schema.ts';
import { arbitraryUnicodeText } from '../../../support/hostile-strings.ts';
import { collectFakeStatus, connectionRefused, forBothCommands, leader, parseDetails } from './members.ts';

const renderPage = (status: EnsembleStatus, refreshSeconds: number | undefined = 5, reportedBy = 'zk-0') =>
  renderStatusPage({
    view: buildStatusView(status, 0),
    reportedBy,
    nowMs: 0,
    refreshSeconds,
    entrypointVersion: '1.2.3',
  });

const HOSTILE = `</style><script>alert('x')</script><img src="https://evil.example/x" onerror=alert(1)>`;

const createFindings = (count: number, text: string): MemberDetails =>
  parseDetails({
    findings: Array.from({ length: count }, (_, index) => {
      return { code: `${index}${text}`, severity: 'note', subject: text, problem: text, remedy: text };
    }),
  }) as MemberDetails;

describe('the status web page', () => {
  it('the page HTML-escapes all text that it receives from ensemble members', async () => {
    const status = await collectFakeStatus([leader, forBothCommands(connectionRefused)]);
    const hostile = status.members.map((member) => ({
      ...member,
      name: HOSTILE,
      version: HOSTILE,
      mode: HOSTILE,
      problems: [HOSTILE],
      details: createFindings(1, HOSTILE),
    }));
    const output = renderPage(
      { quorum: { ...status.quorum, sentence: HOSTILE }, members: hostile },
      5,
      HOSTILE,
    );
    const tags = new Set([...output.matchAll(/<\/?([a-z0-9!]+)/gi)].map(([, tag]) => tag?.toLowerCase()));
    expect([...tags].filter((tag) => ['script', 'img', 'iframe', 'object'].includes(tag ?? ''))).toEqual([]);
    expect(output.match(/<\/style>/g)).toHaveLength(1);
    expect(output).toContain('&#60;script&#62;alert(&#39;x&#39;)&#60;/script&#62;');
    // Check that the malicious text reached the page at all: undoing the escaping must reveal its script tag.
    expect(/<script/.test(output.replaceAll('&#60;', '<'))).toBe(true);
  });

  it('the page has no script or external resource, and refreshes itself unless auto-refresh is off', async () => {
    const status = await collectFakeStatus([leader]);
    const output = renderPage(status);
    expect(output).not.toMatch(/<script|\son\w+=|https?:|\/\//);
    expect(output).toContain('<meta http-equiv="refresh" content="5">');
    const options = { reportedBy: 'zk-0', nowMs: 0, refreshSeconds: undefined, entrypointVersion: '1' };
    expect(renderStatusPage({ view: buildStatusView(status, 0), ...options })).not.toContain('http-equiv');
  });

  it('the page stays below 400 kB even if every member reports hundreds of long diagnostic messages', async () => {
    const status = await collectFakeStatus(
      Array.from({ length: 9 }, () => forBothCommands(connectionRefused)),
    );
    const details = createFindings(500, 'x'.repeat(1_900));
    const output = renderPage({
      ...status,
      members: status.members.map((member) => ({ ...member, details })),
    });
    expect(output.length).toBeLessThan(400_000);
  });
});

describe('parsing the /status response of another member', () => {
  it.each([
    ['text that is not JSON', '<html>'],
    ['JSON that is not an object', '[]'],
    [
      'fields of the wrong type',
      '{"probes":{"live":{"ok":"yes"}},"findings":[1,{"code":2}],"resources":{"volumes":[{"name":"x"}]}}',
    ],
  ])('a malformed /status response is ignored without an error (case: %s)', (_case, body) => {
    const status = parseStatus(body);
    const details = status && selectDetails(status);
    expect([details?.alive, details?.findings ?? [], details?.resources?.volumes ?? []]).toEqual([
      undefined,
      [],
      [],
    ]);
  });
});

describe('HTML escaping', () => {
  it('the html template tag escapes interpolated values, but not nested templates', () => {
    const name = `<script>alert("x")</script>&'`;
    expect(html`<p title="${name}">${name}</p>`.text).toBe(
      '<p title="&#60;script&#62;alert(&#34;x&#34;)&#60;/script&#62;&#38;&#39;">&#60;script&#62;alert(&#34;x&#34;)&#60;/script&#62;&#38;&#39;</p>',
    );
    expect(html`${html`<b>${1}</b>`}${[html`<i></i>`]}${undefined}`.text).toBe('<b>1</b><i></i>');
  });

  it('escapeHtml replaces every character that could close a tag or an attribute, and every invisible character', async () => {
    await fc.assert(
      fc.property(arbitraryUnicodeText(), (text) => !/[<>"'\0\u202e\n]/.test(escapeHtml(text))),
    );
    const unsafe = /[<>"'\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{Default_Ignorable_Code_Point}]/u;
    const notEscaped: string[] = [];
    for (let codePoint = 0; codePoint <= 0x10ffff; codePoint += 1) {
      const character = String.fromCodePoint(codePoint);
      if (unsafe.test(character) && !/^(&#\d+;|\\[\w{}]+)$/.test(escapeHtml(character)))
        notEscaped.push(codePoint.toString(16));
    }
    expect(notEscaped).toEqual([]);
    expect(escapeHtml('a\u202eb\x1b[2J')).toBe('a\\u{202e}b\\x1b[2J');
    expect(escapeHtml('x'.repeat(1_000_000)).length).toBeLessThanOrEqual(20_000);
  });
});
