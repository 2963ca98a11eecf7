import { createFinding, type Finding } from '../../../findings/finding.ts';
import { findOwnJaasFile, isKerberosModule, listLoginModules } from '../../access/jaas-config.ts';
import type { LoginModule } from '../../access/jaas-syntax.ts';
import { getSystemProperty, isKeyEnabled } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';

/**
 * Reports the files and classes without which the server cannot log in. They need not exist when the configuration is
 * rendered, so only `check` and the diagnosis of a failed start look for them. `java` is the executable's real path.
 */
export function* findMissingLoginFiles(input: ValidationInput, java: string): Generator<Finding> {
  const ownFile = findOwnJaasFile(input);
  const fileProblem = explainUnreadable(input, ownFile?.path);
  if (ownFile !== undefined && fileProblem !== undefined)
    yield createFinding('ZK-JVM-009', {
      subject: ownFile.subject,
      problem: `the JAAS file ${ownFile.path} ${fileProblem}, so ZooKeeper cannot start`,
      remedy: 'mount the file at that path, and make it readable by the ZooKeeper user',
    });
  const roles = isKeyEnabled(input, 'quorum.auth.enableSasl')
    ? (['Server', 'QuorumServer', 'QuorumLearner'] as const)
    : (['Server'] as const);
  const modules = roles.flatMap((role) => listLoginModules(input, role) ?? []);
  if (ownFile !== undefined) for (const module of modules) yield* checkModule(input, module, ownFile.path);
  const kerberosModules = modules.filter(isKerberosModule);
  if (kerberosModules.length > 0) yield* checkKrb5Conf(input, kerberosModules, java);
}

function explainUnreadable({ podFiles }: ValidationInput, path = ''): string | undefined {
  const file = path.startsWith('/') && !path.includes('${') ? podFiles?.readText(path) : undefined;
  return file?.ok === false ? file.problem : undefined;
}

function* checkModule(input: ValidationInput, module: LoginModule, subject: string): Generator<Finding> {
  const keytab = isKerberosModule(module) ? module.options.get('keyTab') : undefined;
  const keytabProblem = explainUnreadable(input, keytab);
  if (keytabProblem !== undefined)
    yield createFinding('ZK-LOGIN-011', {
      subject,
      problem: `the keytab ${keytab} ${keytabProblem}`,
      remedy: 'mount the keytab at that path, and make it readable by the ZooKeeper user',
    });
  if (/^org\.apache\.zookeeper\.(?!server\.auth\.DigestLoginModule$)/.test(module.className))
    yield createFinding('ZK-LOGIN-011', {
      subject,
      problem: `ZooKeeper has no login module ${module.className}`,
      remedy: 'use org.apache.zookeeper.server.auth.DigestLoginModule',
    });
}

/** Without a krb5.conf, Java has no default realm, but can find the KDC of a given one in DNS (krb5.Config). */
function* checkKrb5Conf(
  input: ValidationInput,
  modules: readonly LoginModule[],
  java: string,
): Generator<Finding> {
  if (input.settings.kerberosConf !== undefined || getSystemProperty(input, 'java.security.krb5.kdc')) return;
  const flag = getSystemProperty(input, 'java.security.krb5.conf');
  const path = flag?.value ?? '/etc/krb5.conf';
  const problem = explainUnreadable(input, path);
  const hasOwnCopy = ['conf', 'lib', 'jre/lib'].some(
    (directory) => input.podFiles?.readText(java.replace(/bin\/java$/, `${directory}/security/krb5.conf`)).ok,
  );
  if (problem === undefined || (flag === undefined && java.endsWith('bin/java') && hasOwnCopy)) return;
  const lacksRealm = modules.some(({ options }) => /^[^@$*]+$/.test(options.get('principal') ?? ''));
  const ownFile = findOwnJaasFile(input);
  yield createFinding(lacksRealm ? 'ZK-LOGIN-004' : 'ZK-LOGIN-011', {
    subject: flag?.subject ?? ownFile?.subject ?? 'ZK_KERBEROS_CONF',
    problem: `the file ${path} ${problem}, so Java ${lacksRealm ? 'does not know the Kerberos realm' : 'finds the KDC only if DNS has SRV records for it'}`,
    remedy: `mount your krb5.conf at that path${ownFile ? '' : ', or set ZK_KERBEROS_CONF (auth.kerberos.configMapName in the chart)'}`,
  });
}
