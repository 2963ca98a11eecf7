/**
 * Renders the Jinja template from which Confluent's image generates its configuration. This covers what the original
 * does, and the usual edits: further lines, variables and conditions. A template engine would run the user's code.
 */
import type { Variables } from '../../util/input.ts';

export const CONFLUENT_TEMPLATE_PATH = '/etc/confluent/docker/zookeeper.properties.template';

// These patterns match tags after `normalizeTag`.
const VARIABLE = String.raw`env\['(\w+)'\]`;
const TABLE_PATTERN = /\{%set(\w+)=\{((?:'\w+':'[^']+',?)*)\}%\}/g;
const TABLE_LOOP_PATTERN =
  /\{%for(\w+),(\w+)in(\w+)\.(?:iter)?items\(\)%\}\s*\{%ifenv\.get\(\1\)!=None%\}\s*\{\{\2\}\}=\{\{env\[\1\]\}\}\s*\{%endif%\}\s*\{%endfor%\}/g;
const LIST_LOOP_PATTERN = new RegExp(
  String.raw`\{%set(\w+)=${VARIABLE}\.split\(';'\)%\}\s*\{%for(\w+)in\1%\}\s*(\w+)\.\{\{loop\.index\}\}=\{\{\3\}\}\s*\{%endfor%\}`,
  'g',
);
/** Matches a condition that contains no other statement. */
const CONDITION_PATTERN = new RegExp(
  String.raw`\{%if${VARIABLE}(?:!=None|=='([^']*)')?%\}((?:(?!\{%).)*)(?:\{%else%\}((?:(?!\{%).)*))?\{%endif%\}`,
  's',
);
const VALUE_PATTERN = new RegExp(String.raw`\{\{${VARIABLE}(?:\|default\('([^']*)'\))?\}\}`, 'g');

/** Removes the spaces from a tag, and gives each way to read a variable the form `env['NAME']`. */
function normalizeTag(tag: string): string {
  return tag
    .replaceAll(/"([^"']*)"|'([^']*)'|\s+|(?<=^\{[{%])-|-(?=[%}]\}$)/g, (_, double, single) =>
      (double ?? single) === undefined ? '' : `'${double ?? single}'`,
    )
    .replaceAll(/env\.get\(('\w+')\)|env\.([A-Z]\w*)/g, (_, quoted, bare) => `env[${quoted ?? `'${bare}'`}]`)
    .replaceAll(/env\.get\(('\w+'),('[^']*')\)/g, 'env[$1]|default($2)');
}

/** Returns the rendered text, or undefined if the template does anything else. */
export function renderConfluentTemplate(template: string, variables: Variables): string | undefined {
  const tables = new Map<string, string>();
  let text = template
    .replaceAll(/\{#.*?#\}/gs, '')
    .replaceAll(/\{%.*?%\}|\{\{.*?\}\}/gs, normalizeTag)
    .replaceAll(TABLE_PATTERN, (_, name: string, entries: string) => {
      tables.set(name, entries.replaceAll(/('\w+'):'([^']+)',?/g, '{%ifenv[$1]%}$2={{env[$1]}}\n{%endif%}'));
      return '';
    })
    .replaceAll(TABLE_LOOP_PATTERN, (loop, _key, _value, name: string) => tables.get(name) ?? loop)
    .replaceAll(LIST_LOOP_PATTERN, (_, _list, name: string, _item, prefix: string) =>
      (variables[name]?.split(';') ?? []).map((item, index) => `${prefix}.${index + 1}=${item}\n`).join(''),
    );
  while (CONDITION_PATTERN.test(text))
    text = text.replace(CONDITION_PATTERN, (_, name: string, expected, body: string, otherwise = '') =>
      (expected === undefined ? variables[name] : variables[name] === expected) ? body : otherwise,
    );
  if (/\{[{%]/.test(text.replaceAll(VALUE_PATTERN, ''))) return undefined;
  return text.replaceAll(VALUE_PATTERN, (_, name: string, fallback = '') => variables[name] ?? fallback);
}
