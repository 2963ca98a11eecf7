/** Asks Java about the stores whose formats Node.js reads only in part, such as the marks of trust in a PKCS#12 file. */
import { execa } from 'execa';
import type { Finding } from '../../findings/finding.ts';
import { getBaseExecaOptions } from '../../platform/process/subprocess.ts';
import { escapeControlChars } from '../../util/escape.ts';
import type { ValidationInput } from '../validation/input.ts';
import { listJvmArguments } from '../validation/jvm/command-line.ts';
import type { TlsStoreRequest } from '../validation/tls/store-contents.ts';
import { createStoreFinding } from '../validation/tls/tls.ts';
import { findExtension, findJava } from './installation.ts';

const TIMEOUT_MS = 30_000;
const JVM_FLAGS = ['-Xmx32m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'];

/** Reports the user's stores that Java cannot load (StoreCheck.java). A JVM that gives no answer causes no finding. */
export async function checkStoresWithJava(
  input: ValidationInput,
  requests: readonly TlsStoreRequest[],
): Promise<Finding[]> {
  const { settings, distribution, podFiles } = input;
  const stores = requests.filter(
    ({ type, path }) => type !== undefined && type !== 'PEM' && !podFiles?.sourceFiles?.has(path),
  );
  const jar = stores.length > 0 && distribution?.assumed === false && findExtension(distribution).jar;
  if (!jar) return [];
  // The user's properties can add a security provider, or change how a format is read.
  const properties = listJvmArguments(input)
    .map(({ argument }) => argument)
    .filter((flag) => /^-D(java\.security|keystore|org\.bouncycastle)\./.test(flag));
  const { PATH = '', LD_LIBRARY_PATH } = process.env;
  const classPath = [...distribution.jars, jar].join(':');
  const { stderr } = await execa(
    findJava({ javaHome: settings.javaHome, path: PATH }),
    [...JVM_FLAGS, ...properties, '-cp', classPath, 'zkentrypoint.tls.StoreCheck'],
    {
      ...getBaseExecaOptions(),
      env: { PATH, LD_LIBRARY_PATH, LC_ALL: 'C.UTF-8' },
      extendEnv: false,
      input: stores
        .map(({ key, path, type, password = '' }) => `${key}\0${path}\0${type}\0${password}\0`)
        .join(''),
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    },
  );
  return stores.flatMap((store) => {
    const prefix = `unusable ${store.key} `;
    const reason = stderr
      .split('\n')
      .find((line) => line.startsWith(prefix))
      ?.slice(prefix.length);
    if (reason === undefined) return [];
    return createStoreFinding(
      'ZK-TLS-002',
      store,
      reason.includes('trustAnchors')
        ? {
            problem:
              'the store contains no certificate that is marked as trusted, so Java treats it as empty',
            remedy:
              'create the trust store with keytool -importcert instead of openssl pkcs12, or use a PEM file',
          }
        : {
            problem: `Java cannot load it: ${escapeControlChars(reason)}`,
            remedy: 'correct its type or password, or create it again with keytool',
          },
    );
  });
}
