import { Document, parse } from 'yaml';

/** A chart value, with its path in values.yaml, its description and its schema. */
export interface ChartValue {
  /** The dotted path, such as `persistence.size`. */
  readonly path: string;
  /** The heading of the section that contains the value. */
  readonly section: string;
  readonly description: string;
  readonly defaultValue: unknown;
  /** The JSON schema of the value, without the description. */
  readonly schema: JsonSchema;
}

type JsonSchema = Readonly<Record<string, unknown>>;

/** A line of values.yaml that defines a key, with the comment lines above it. */
interface KeyLine {
  readonly section: string;
  readonly comment: readonly string[];
  readonly path: string;
}

/** Parses the values in values.yaml, in file order. Throws if a value has no description. */
export function parseChartValues(text: string): ChartValue[] {
  const defaults: unknown = parse(text);
  const keyLines = parseKeyLines(text);
  const declaredSchemas = parseSchemas(keyLines);
  const linesWithSchema = keyLines.map((line, index) => ({
    ...line,
    schema: declaredSchemas[index] as JsonSchema,
  }));
  const leaves = linesWithSchema.filter(({ path, schema }) => isLeaf(getValueAt(defaults, path), schema));
  // Skip keys that are nested inside a single value, such as the keys of `resources`. They are not chart
  // values of their own.
  const outermostLeaves = leaves.filter(
    ({ path }) => !leaves.some((other) => path.startsWith(`${other.path}.`)),
  );
  return outermostLeaves.map(({ path, section, comment, schema }) => {
    const defaultValue = getValueAt(defaults, path);
    const description = comment.filter((line) => !line.startsWith(SCHEMA_COMMENT_PREFIX)).join(' ');
    if (description === '') throw new Error(`${path} has no description above it in values.yaml`);
    return {
      path,
      section,
      description,
      defaultValue,
      schema: { ...inferType(defaultValue, schema), ...schema },
    };
  });
}

const SCHEMA_COMMENT_PREFIX = 'schema:';

/** Returns each key with the comments directly above it. Keys inside lists and flow mappings are ignored. */
function parseKeyLines(text: string): KeyLine[] {
  const keyLines: KeyLine[] = [];
  const parents: { indent: number; key: string }[] = [];
  let section = '';
  let comment: string[] = [];
  for (const line of text.split('\n')) {
    const [, heading] = /^## (.+)$/.exec(line) ?? [];
    const [, commentText] = /^\s*# (.+)$/.exec(line) ?? [];
    const [, indent = '', key] = /^( *)([A-Za-z]\w*):/.exec(line) ?? [];
    if (heading !== undefined) section = heading;
    else if (commentText !== undefined) comment.push(commentText);
    else {
      if (key !== undefined) {
        while ((parents.at(-1)?.indent ?? -1) >= indent.length) parents.pop();
        parents.push({ indent: indent.length, key });
        keyLines.push({ section, comment, path: parents.map((parent) => parent.key).join('.') });
      }
      comment = [];
    }
  }
  return keyLines;
}

/**
 * Parses the `# schema:` comment of each key. The comments are joined into one YAML document, so that they
 * can share anchors (`&probe`, `*probe`).
 */
function parseSchemas(keyLines: readonly KeyLine[]): JsonSchema[] {
  const schemaComments = keyLines.map(({ comment }) =>
    comment.find((line) => line.startsWith(SCHEMA_COMMENT_PREFIX)),
  );
  const yamlListItems = schemaComments.map(
    (text) => `- ${text?.slice(SCHEMA_COMMENT_PREFIX.length) ?? '{}'}`,
  );
  return parse(yamlListItems.join('\n')) as JsonSchema[];
}

function getValueAt(tree: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], tree);
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Checks whether a key in values.yaml is one chart value, and not a group of values. A mapping is one value
 * only if its schema declares the type `object`.
 */
function isLeaf(value: unknown, schema: JsonSchema): boolean {
  return !isMapping(value) || [schema['type']].flat().includes('object');
}

function inferType(defaultValue: unknown, schema: JsonSchema): JsonSchema {
  if (schema['enum'] !== undefined || schema['type'] !== undefined) return {};
  if (Array.isArray(defaultValue)) return { type: 'array' };
  return { type: typeof defaultValue === 'number' ? 'integer' : typeof defaultValue };
}

interface ObjectSchema {
  readonly type: 'object';
  readonly properties: Record<string, ObjectSchema | JsonSchema>;
}

const createObjectSchema = (): ObjectSchema => ({
  type: 'object',
  properties: {},
});

/**
 * A value that another ZooKeeper Helm chart has, and what to set in this chart instead
 * (chart/files/other-names.yaml).
 */
export interface OtherChartValue {
  readonly path: string;
  /**
   * If the value is a mapping, the only key in the mapping that this chart checks. The mapping's other keys
   * depend on the checked key.
   */
  readonly key?: string;
  /**
   * The default in the other chart. This chart accepts that default, because it has no effect. `any` means
   * that every value is accepted.
   */
  readonly was?: unknown;
  /** The dotted path of the equivalent value in this chart. */
  readonly is?: string;
  /** Advice on what to set instead. */
  readonly use?: string;
}

export const parseOtherChartValues = (text: string): readonly OtherChartValue[] =>
  parse(text) as OtherChartValue[];

const describeReplacement = ({ is, use = `\`${is}\`` }: OtherChartValue) => use;

/**
 * Generates files/keys.json, with which the templates reject unknown keys. The schema cannot do that, because it also
 * applies to a dependency, whose parent may add keys of its own.
 */
export function generateChartKeys(
  values: readonly ChartValue[],
  otherChartValues: readonly OtherChartValue[],
): string {
  const tree = new Document({});
  for (const { path } of [...values, ...otherChartValues]) {
    const keys = path.split('.');
    if (!keys.some((_, index) => tree.getIn(keys.slice(0, index)) === true)) tree.setIn(keys, true);
  }
  return `${JSON.stringify(tree.toJS(), null, 2)}\n`;
}

/** Generates values.schema.json. It includes the keys of other ZooKeeper charts, which the templates check. */
export function generateChartSchema(
  values: readonly ChartValue[],
  otherChartValues: readonly OtherChartValue[],
): string {
  const rootSchema = createObjectSchema();
  const schemaEntries = [
    ...values.map(({ path, description, schema }) => ({
      path,
      schema: { description, ...schema },
    })),
    ...otherChartValues.map((other) => ({
      path: other.path,
      schema: {
        description: `This value belongs to another chart. In this chart: ${describeReplacement(other)}`,
      },
    })),
  ];
  for (const { path, schema } of schemaEntries) {
    const keys = path.split('.');
    const lastKey = keys.pop() as string;
    let parent = rootSchema;
    for (const key of keys) {
      parent.properties[key] ??= createObjectSchema();
      parent = parent.properties[key] as ObjectSchema;
    }
    // Copy the schema, because the probes share one schema object.
    parent.properties[lastKey] = structuredClone(schema);
  }
  const schemaHeader = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Values of the chart zookeeper',
  };
  return `${JSON.stringify({ ...schemaHeader, ...allowNull(rootSchema), type: 'object' }, null, 2)}\n`;
}

/** Returns a schema that also accepts null, at every level. The templates treat null as unset. */
function allowNull(schema: object): JsonSchema {
  const convert = (keyword: string, value: unknown): unknown => {
    if (keyword === 'type') return [...new Set([value, 'null'].flat())];
    if (keyword === 'enum') return [...(value as unknown[]), null];
    if (!isMapping(value)) return value;
    return keyword === 'properties'
      ? Object.fromEntries(Object.entries(value).map(([key, child]) => [key, allowNull(child as object)]))
      : allowNull(value);
  };
  return Object.fromEntries(
    Object.entries(schema).map(([keyword, value]) => [keyword, convert(keyword, value)]),
  );
}

/** Generates files/defaults.json, because a template cannot read values.yaml. */
export function generateChartDefaults(valuesYaml: string): string {
  return `${JSON.stringify(parse(valuesYaml), (_, value: unknown) => value ?? undefined, 2)}\n`;
}

/** Generates files/dashboard.json. It has no indentation, because Helm stores it twice in every revision. */
export function generateChartDashboard(dashboardJson: string): string {
  return `${JSON.stringify(JSON.parse(dashboardJson))}\n`;
}

/** Formats the tables of the chart's README, one for each section. */
function formatValueTables(values: readonly ChartValue[]): string {
  const sections = [...new Set(values.map(({ section }) => section))];
  return sections
    .map((section) => {
      const rows = values
        .filter((value) => value.section === section)
        .map(
          ({ path, description, defaultValue }) =>
            `| \`${path}\` | ${escapeTableCell(description)} | ${formatDefault(defaultValue)} |`,
        );
      return `### ${section}\n\n| value | meaning | default |\n| --- | --- | --- |\n${rows.join('\n')}\n`;
    })
    .join('\n');
}

const escapeTableCell = (text: string) => text.replaceAll('|', '\\|');

function formatDefault(defaultValue: unknown): string {
  if (defaultValue === '' || defaultValue === null) return '';
  return `\`${escapeTableCell(typeof defaultValue === 'string' ? defaultValue : JSON.stringify(defaultValue))}\``;
}

/** Formats the table of values that Bitnami's chart names differently. Values with the same advice share a row. */
function formatOtherNamesTable(otherChartValues: readonly OtherChartValue[]): string {
  const valuesByAdvice = Map.groupBy(otherChartValues, describeReplacement);
  const rows = [...valuesByAdvice].map(([advice, otherValues]) => {
    const formattedPaths = otherValues.map(({ path, key }) => `\`${path}${key ? `.${key}` : ''}\``);
    return `| ${formattedPaths.join(', ')} | ${escapeTableCell(advice)} |`;
  });
  return `| Value in the other chart | Equivalent in this chart |\n| --- | --- |\n${rows.join('\n')}\n`;
}

/** Returns the README with regenerated tables. */
export function updateChartReadme(
  readme: string,
  values: readonly ChartValue[],
  otherChartValues: readonly OtherChartValue[],
): string {
  const tables = {
    values: formatValueTables(values),
    'other names': formatOtherNamesTable(otherChartValues),
  };
  return Object.entries(tables).reduce((text, [name, table]) => {
    const [beginMarker, endMarker] = [`<!-- ${name}: written by npm run docs -->`, `<!-- end of ${name} -->`];
    const [textBeforeTable = '', textFromTable = ''] = text.split(beginMarker);
    const [, textAfterTable = ''] = textFromTable.split(endMarker);
    return `${textBeforeTable}${beginMarker}\n\n${table}\n${endMarker}${textAfterTable}`;
  }, readme);
}
