import { escapeControlChars } from '../../util/escape.ts';
import { listFieldLabels, type StatusEntry, type StatusSection, type StatusView } from './status-view.ts';

export interface StatusPageOptions {
  readonly view: StatusView;
  /** The name of the member that serves the page. */
  readonly reportedBy: string;
  readonly nowMs: number;
  /** The auto-refresh interval in seconds, or undefined to disable auto-refresh. */
  readonly refreshSeconds: number | undefined;
  readonly entrypointVersion: string;
}

const PAGE_TITLE_PREFIX_BY_TONE = {
  good: 'OK',
  warn: 'Warning',
  bad: 'No quorum',
  plain: '',
  faint: '',
} as const;

/**
 * Renders the HTML status page. For security, the page contains no script, loads no external resource and repeats no
 * text from the request.
 */
export function renderStatusPage({
  view,
  reportedBy,
  nowMs,
  refreshSeconds,
  entrypointVersion,
}: StatusPageOptions): string {
  const { verdict, uncompared, attention, members, notes, resources, membership } = view;
  // Put the problems (`attention`) at the top, so that they are visible on a phone without scrolling.
  const sections = [attention, members, notes, resources, membership].filter(
    ({ entries }) => entries.length > 0,
  );
  const timestamp = `${new Date(nowMs).toISOString().slice(0, 19)}Z`;
  const [refreshMetaTag, refreshNotice] =
    refreshSeconds === undefined
      ? [undefined, html`Auto-refresh is off. <a href="?">Turn it on</a>`]
      : [
          html`<meta http-equiv="refresh" content="${refreshSeconds}">`,
          html`Refreshes every ${refreshSeconds} s. <a href="?still">Stop refreshing</a>`,
        ];
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
${refreshMetaTag}
<link rel="icon" href="data:,">
<title>${PAGE_TITLE_PREFIX_BY_TONE[verdict.tone]}: ZooKeeper, reported by ${reportedBy}</title>
<style>${new Html(PAGE_STYLE)}</style>
</head>
<body>
<header>
<h1>ZooKeeper ensemble</h1>
<p class="verdict ${verdict.tone}">${verdict.text}</p>
${uncompared === undefined ? undefined : html`<p>${uncompared}</p>`}
<p class="faint">Reported by ${reportedBy} at <time datetime="${timestamp}">${timestamp.slice(0, 10)} ${timestamp.slice(11, 19)} UTC</time>. ${refreshNotice}</p>
</header>
<main>
${sections.map(renderSection)}</main>
<footer>
<p>zk-entrypoint ${entrypointVersion}. Endpoints: <a href="status?verbose">status</a>, <a href="metrics">metrics</a>, <a href="readyz?verbose">readyz</a>. In a terminal: <code>zk-entrypoint status --watch</code></p>
</footer>
</body>
</html>
`.text;
}

function renderSection({ title, entries }: StatusSection, index: number): Html {
  const labels = listFieldLabels(entries);
  return html`<section aria-labelledby="section-${index}">
<h2 id="section-${index}">${title}</h2>
<ul class="${labels.length > 0 ? 'cards' : 'messages'}">${entries.map((entry) => renderCard(entry, labels))}</ul>
</section>
`;
}

/**
 * Renders one entry as a card. Every card of a section has a row for each of the `labels`, so that the cards line up.
 */
function renderCard(entry: StatusEntry, labels: readonly string[]): Html {
  const { title, tone = 'plain', isLeader, messages = [], fields = {} } = entry;
  const leaderBadge = isLeader ? html` <span class="badge">Leader</span>` : undefined;
  const rows = labels.map((label) => html`<dt>${label}</dt><dd>${fields[label] ?? '–'}</dd>`);
  return html`<li class="${tone}">
<h3>${title}${leaderBadge}</h3>
${messages.map((message) => html`<p>${message}</p>`)}
${rows.length > 0 ? html`<dl>${rows}</dl>` : undefined}
</li>
`;
}

/**
 * The style sheet of the status page. The Content Security Policy header allows this inline style by its hash. All
 * text has a contrast ratio of at least 4.5 with its background (WCAG 1.4.3), and no state is indicated by color
 * alone.
 */
export const PAGE_STYLE = `
:root{color-scheme:light dark;--background:#fff;--card:#f5f6f8;--line:#b9bfca;--text:#1b1f27;--faint:#525a68;--link:#0b57b0;--good:#0d6832;--bad:#b3261e;--warn:#7a4d00;--alarm:#b3261e}
@media(prefers-color-scheme:dark){:root{--background:#14171c;--card:#1e232b;--line:#465062;--text:#e8ebf0;--faint:#a9b2c1;--link:#8ab8ff;--good:#6fd597;--bad:#ff9a92;--warn:#f0c060;--alarm:#a3221b}}
*{box-sizing:border-box}
body{margin:0;padding:1rem;background:var(--background);color:var(--text);font:1rem/1.5 system-ui,sans-serif;overflow-wrap:anywhere}
header,main,footer{max-width:72rem;margin:0 auto}
h1{font-size:1.4rem;margin:0}
h2{font-size:1.15rem;margin:1.8rem 0 .6rem}
h3{font-size:1rem;margin:0}
p{margin:.35rem 0}
a{color:var(--link)}
a:focus-visible{outline:3px solid var(--link);outline-offset:2px}
ul{list-style:none;margin:0;padding:0;display:grid;gap:.8rem}
.cards{grid-template-columns:repeat(auto-fill,minmax(min(100%,20rem),1fr))}
.badge{margin-left:.3rem;padding:.1rem .55rem;border-radius:1rem;background:var(--link);color:var(--background);font-size:.8rem}
li{background:var(--card);border:1px solid var(--line);border-radius:.5rem;padding:.8rem 1rem}
li.bad{box-shadow:inset .3rem 0 var(--bad)}
li.warn{box-shadow:inset .3rem 0 var(--warn)}
dl{display:grid;grid-template-columns:max-content 1fr;gap:.1rem .8rem;margin:.35rem 0 0;font-size:.875rem}
dt,.faint,footer{color:var(--faint)}
dd{margin:0}
.verdict.good{color:var(--good)}
.bad h3{color:var(--bad)}
.warn h3,.verdict.warn{color:var(--warn)}
.verdict{font-weight:600;font-size:1.1rem;border-left:.35rem solid currentcolor;border-radius:.2rem;background:var(--card);padding:.6rem .8rem;margin:.7rem 0}
.verdict.bad{background:var(--alarm);border-color:var(--alarm);color:#fff;font-size:1.3rem;line-height:1.35}
footer{margin-top:2rem;border-top:1px solid var(--line);padding-top:.6rem;font-size:.9rem}
`;

/** Trusted HTML, in which all external text has been escaped. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type TemplateValue = Html | string | number | readonly Html[] | undefined;

/** Escapes text for use between tags or in a quoted attribute. Invisible characters are shown as escape sequences. */
export function escapeHtml(text: string): string {
  return escapeControlChars(text).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** A template tag that escapes every value that is not already `Html`. An undefined value renders as nothing. */
export function html(literals: TemplateStringsArray, ...values: readonly TemplateValue[]): Html {
  return new Html(literals.map((literal, index) => literal + renderValue(values[index])).join(''));
}

function renderValue(value: TemplateValue): string {
  if (value === undefined) return '';
  if (value instanceof Html) return value.text;
  return typeof value === 'object' ? value.map(({ text }) => text).join('') : escapeHtml(String(value));
}
