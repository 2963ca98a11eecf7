import { parseLines } from 'dot-properties';
import { getSystemProperty } from '../validation/effective-values.ts';
import type { ValidationInput } from '../validation/input.ts';

export const JMX_PROPERTY = 'com.sun.management.jmxremote';

interface JmxConfig {
  /** Returns a property by the end of its name, such as `rmi.port`. */
  read(name: string): string | undefined;
  /** True if a flag names a configuration file that cannot be read from here. */
  readonly hasUnreadFile: boolean;
}

/** Reads the JMX properties. Flags take precedence over the file, whose values are not trimmed (jdk.internal.agent.Agent). */
export function readJmxConfig(input: ValidationInput): JmxConfig {
  const path = getSystemProperty(input, 'com.sun.management.config.file')?.value;
  const file = path?.startsWith('/') ? input.readText?.(path) : undefined;
  const lines = file?.ok ? parseLines(file.text.replaceAll(/\r\n?/g, '\n')) : [];
  const properties = new Map(lines.flatMap((line) => (typeof line === 'string' ? [] : [[line[0], line[1]]])));
  return {
    read: (name) =>
      getSystemProperty(input, `${JMX_PROPERTY}.${name}`)?.value ?? properties.get(`${JMX_PROPERTY}.${name}`),
    hasUnreadFile: path !== undefined && !file?.ok,
  };
}
