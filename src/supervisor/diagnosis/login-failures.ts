import { findMissingLoginFiles } from '../../config/validation/auth/login-files.ts';
import type { ValidationInput } from '../../config/validation/input.ts';
import { formatProblem } from '../../findings/finding.ts';

/** Java's errors for a failed login, each with its meaning and its remedy. The first match applies. */
const LOGIN_FAILURES: readonly (readonly [pattern: RegExp, explanation: string, remedy: string])[] = [
  [
    /Checksum failed|Pre-authentication information was invalid|Integrity check on decrypted/,
    'the key in the keytab differs from the one that the KDC has',
    'mount the newest keytab of this principal, because each ktadd creates a new key',
  ],
  [
    /not found in Kerberos database/,
    "the KDC does not know this member's principal",
    'create the principal, or correct its name and realm',
  ],
  [
    /credentials have been revoked|entry in database has expired|Password has expired/,
    "this member's principal is locked or has expired",
    'enable it again in the KDC',
  ],
  [/Clock skew too great/, "this host's clock differs from the KDC's", 'synchronize the clocks'],
  [
    /No password provided|Unable to obtain password|no support for encryption type|No key to store/,
    "the keytab has no usable key for this member's principal",
    'compare the principal and the encryption types with the output of klist -ke',
  ],
  [
    /Cannot locate (KDC|default realm)|Unable to locate KDC/,
    'krb5.conf names no default realm, or no KDC for the realm',
    'set default_realm and the kdc of that realm in krb5.conf',
  ],
  // Over UDP, a closed port gives a LoginException without a message.
  [
    /LoginException(: null)?$|PortUnreachable|Connection refused|timed out|unreachable|No route to host|Name or service not known|name resolution|Cannot get a KDC reply/im,
    'the KDC cannot be reached',
    'check that the KDC in krb5.conf is running, and that this member can resolve and reach it',
  ],
];

/** Explains a start that failed on the server's own SASL login, for which ZooKeeper's last error is misleading. */
export function diagnoseLoginFailure(
  errorLog: string,
  input: ValidationInput,
  java: string,
): { readonly explanation: string; readonly remedy: string } | undefined {
  const start = errorLog.search(/No JAAS configuration section|LoginException/);
  if (start < 0) return undefined;
  const error = errorLog.slice(start);
  const [, explanation, remedy] = LOGIN_FAILURES.find(([pattern]) => pattern.test(error)) ?? [];
  const [missingFile] = findMissingLoginFiles(input, java);
  if (missingFile !== undefined)
    return {
      explanation: [explanation, `${missingFile.code} ${formatProblem(missingFile)}`]
        .filter(Boolean)
        .join('; '),
      remedy: missingFile.remedy,
    };
  if (remedy !== undefined)
    return { explanation: `the Kerberos login failed, because ${explanation}`, remedy };
  // Java's own message may quote a password, so it is not repeated.
  if (error.includes('SecurityException'))
    return {
      explanation: 'Java could not load the JAAS file',
      remedy: 'correct the file or its path, as the SecurityException in the log says',
    };
  return undefined;
}
