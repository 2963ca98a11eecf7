import { renderJaasText } from '../render/jaas.ts';
import { getJaasPath } from '../settings/sasl.ts';
import { getEffectiveValue, getSystemProperty } from '../validation/effective-values.ts';
import type { ValidationInput } from '../validation/input.ts';
import { type JvmInput, listJvmArguments } from '../validation/jvm/command-line.ts';
import { type JaasSections, type LoginModule, parseJaas } from './jaas-syntax.ts';
import type { Credential } from './port-access.ts';

export const JAAS_PROPERTY = 'java.security.auth.login.config';

/** Returns the JAAS file that a flag of the user names, and the variable with that flag. */
export function findOwnJaasFile(input: JvmInput): { path: string; subject: string } | undefined {
  const flag = getSystemProperty(input, JAAS_PROPERTY);
  if (flag === undefined || flag.value === getJaasPath(input.settings)) return undefined;
  // A leading `=` tells Java to read no other JAAS file. A URL with escapes stays a URL, which is not read.
  const path = flag.value.replace(/^=/, '').replace(/^file:(?:\/\/)?(?=\/[^%]*$)/, '');
  return { path, subject: flag.subject };
}

export type JaasInput = JvmInput & Pick<ValidationInput, 'entries' | 'ensemble' | 'distribution'>;

interface JaasConfig {
  readonly text: string;
  /** Undefined if the file cannot be read or parsed. */
  readonly sections?: JaasSections;
  readonly problem?: string;
}

/** Reads the user's JAAS file, or else the generated one, which is empty without SASL settings. */
export function readJaasConfig(input: JaasInput): JaasConfig {
  const ownFile = findOwnJaasFile(input);
  const file = ownFile && input.readText?.(ownFile.path);
  if (ownFile !== undefined && !file?.ok) return { text: '' };
  // Java keeps a byte order mark.
  const text = file?.ok ? String(file.bytes ?? file.text) : renderJaasText(input.settings, input.ensemble);
  const flags = listJvmArguments(input).map(({ argument }) => argument);
  const mayHaveAnyProperty =
    input.podFiles === undefined || flags.some((flag) => /^-(javaagent|Dpolicy\.expand)/.test(flag));
  // The properties that Java and ZooKeeper define all have a dot in their name.
  const isPropertySet = (name: string) =>
    mayHaveAnyProperty || name.includes('.') || getSystemProperty(input, name) !== undefined;
  return { text, ...parseJaas(text, isPropertySet) };
}

/** The default names of the sections that a server reads, with the keys that change them. */
const SECTION_KEYS = {
  Server: 'sasl.serverconfig',
  QuorumServer: 'quorum.auth.server.saslLoginContext',
  QuorumLearner: 'quorum.auth.learner.saslLoginContext',
} as const;

export type JaasRole = keyof typeof SECTION_KEYS;

export function getSectionName(input: JaasInput, role: JaasRole): string {
  return getEffectiveValue(input, SECTION_KEYS[role])?.value ?? role;
}

/** Returns the modules of a section, which are none if it is missing. Returns undefined if the file is unknown. */
export function listLoginModules(input: JaasInput, role: JaasRole): readonly LoginModule[] | undefined {
  const { sections } = readJaasConfig(input);
  return sections && (sections.get(getSectionName(input, role)) ?? []);
}

export const isKerberosModule = ({ className }: LoginModule): boolean => /\bKrb5LoginModule$/.test(className);

/** Returns what a section accepts (SecurityUtils.createSaslServer), or undefined if there is no such section. */
export function findSaslCredential(input: ValidationInput, role: JaasRole): Credential | undefined {
  const modules = listLoginModules(input, role);
  if (modules?.length === 0) return undefined;
  if (modules?.some(isKerberosModule)) return 'kerberos';
  return modules?.every(({ className }) => /\b(Digest|Plain)LoginModule$/.test(className))
    ? 'password'
    : 'sasl';
}
