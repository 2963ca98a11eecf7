import { formatColumns } from '../../util/escape.ts';

/** `sasl` is a SASL login whose mechanism is unknown. */
export type Credential = 'certificate' | 'password' | 'kerberos' | 'sasl';

/** Who may use a port. ACLs then decide what an admitted client may do. */
export interface Admission {
  readonly admits: 'anyone' | 'authenticated' | 'nobody' | 'unknown';
  /** The ways to authenticate, each with all the credentials that it takes. Empty unless one of them is required. */
  readonly credentials: readonly (readonly Credential[])[];
  readonly description: string;
}

/** One port of a member. The field names are part of the JSON output of `check` and `status`. */
export interface PortAccess extends Admission {
  readonly name: PortName;
  /** 0 if the number is unknown. */
  readonly port: number;
  /** The bind address, `*` for all addresses, or `unknown`. */
  readonly address: string;
  /** `optional` means that the port accepts both TLS and plaintext. */
  readonly encryption: 'none' | 'optional' | 'tls' | 'unknown';
}

export type PortName =
  | 'client'
  | 'client-tls'
  | 'quorum'
  | 'election'
  | 'observer'
  | 'health'
  | 'metrics'
  | 'admin'
  | 'jmx'
  | 'debugger'
  | 'agent'
  | 'other';

export const ALL_ADDRESSES = '*';
export const UNKNOWN_PORT = 0;

export function toBindAddress(host: string): string {
  return ['0.0.0.0', '::', '[::]'].includes(host) ? ALL_ADDRESSES : host;
}

const formatPort = (port: number): string => (port === UNKNOWN_PORT ? 'unknown' : String(port));

const CREDENTIAL_NAMES: Readonly<Record<Credential, string>> = {
  certificate: 'a trusted certificate',
  password: 'a password',
  kerberos: 'a Kerberos ticket',
  sasl: 'a SASL login',
};

/** Builds an admission from the ways to get in. A way that takes no credentials admits anyone. */
export function admit(ways: Admission['credentials'], remark?: string): Admission {
  const suffix = remark === undefined ? '' : ` (${remark})`;
  if (ways.length === 0) return { admits: 'nobody', credentials: [], description: `nobody${suffix}` };
  if (ways.some((way) => way.length === 0))
    return { admits: 'anyone', credentials: [], description: `anyone${suffix}` };
  const credentials = ways.filter(
    (way) => !ways.some((other) => other.length < way.length && other.every((part) => way.includes(part))),
  );
  const names = credentials.map((way) => way.map((part) => CREDENTIAL_NAMES[part]).join(' and '));
  return { admits: 'authenticated', credentials, description: `only with ${names.join(' or ')}${suffix}` };
}

export const admitAnyone = (remark?: string): Admission => admit([[]], remark);

export function admitUnknown(reason: string): Admission {
  return { admits: 'unknown', credentials: [], description: `unknown (${reason})` };
}

/** The part of `PortAccess` that is displayed. A later version may report other names and kinds of encryption. */
type ShownPort = Pick<PortAccess, 'port'> &
  Readonly<Record<'name' | 'address' | 'encryption' | 'description', string>>;

const ENCRYPTION_NAMES = new Map([
  ['none', 'plaintext'],
  ['optional', 'TLS or plaintext'],
  ['tls', 'TLS'],
]);

/** Returns the cells of a port's row, by their column label. */
export function listAccessFields({ port, address, encryption, description }: ShownPort) {
  // The full name of a pod would make the table too wide.
  const host = address.replace(/\..*\.svc(\..*)?$/, '');
  return {
    Port: formatPort(port),
    'Listens on': address === ALL_ADDRESSES ? 'all addresses' : host,
    Transport: ENCRYPTION_NAMES.get(encryption) ?? encryption,
    Admits: description,
  };
}

/** Formats a header line, and one line for each port. */
export function formatAccessTable(ports: readonly ShownPort[]): string[] {
  const [first] = ports;
  if (first === undefined) return [];
  return formatColumns([
    ['ACCESS', ...Object.keys(listAccessFields(first)).map((label) => label.toUpperCase())],
    ...ports.map((port) => [port.name, ...Object.values(listAccessFields(port))]),
  ]);
}

export function formatAccessLogLine(ports: readonly ShownPort[]): string {
  const parts = ports.map((port) => {
    const fields = listAccessFields(port);
    return `${port.name} port ${fields.Port} (${fields['Listens on']}, ${fields.Transport}): ${fields.Admits}`;
  });
  return `access to ${parts.join('; ')}`;
}
