import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { buildProcessTags } from '../local-ensemble/processes.ts';
import { waitOrThrow } from '../wait-or-throw.ts';
import { APPLICATION_TIMEOUT_MS, SMALL_JVM_FLAGS } from './application.ts';

/** Sends a command to KafkaClient.java, and returns the words of its response. Throws if the command fails. */
export type KafkaClient = (command: string, ...args: readonly (string | number)[]) => Promise<string[]>;

interface KafkaClientOptions {
  readonly bootstrapServers: string;
  readonly java: string;
  readonly classPath: string;
  /** The site's directory, whose cleanup also stops the client. */
  readonly directory: string;
}

/** Compiles and starts KafkaClient.java. Each client has its own producer. */
export async function startKafkaClient(options: KafkaClientOptions): Promise<KafkaClient> {
  const { bootstrapServers, java, classPath, directory } = options;
  const classes = join(directory, 'kafka-client');
  if (!existsSync(classes))
    await execa(java, [
      ...[...SMALL_JVM_FLAGS, '-m', 'jdk.compiler/com.sun.tools.javac.Main'],
      ...['-Xlint:all,-path,-classfile', '-Werror', '-proc:none', '-cp', classPath, '-d', classes],
      join(import.meta.dirname, 'KafkaClient.java'),
    ]);
  const args = ['-Xmx128m', ...SMALL_JVM_FLAGS, '-cp', `${classPath}:${classes}`, 'KafkaClient'];
  const jvm = execa(java, [...args, bootstrapServers], {
    env: buildProcessTags(directory),
    buffer: { stdout: false },
    reject: false,
  });
  const pending = new Map<string, (response: string[]) => void>();
  createInterface(jvm.stdout).on('line', (line) => {
    const [id = '', ...response] = line.trimEnd().split(' ');
    pending.get(id)?.(response);
    pending.delete(id);
  });
  const exited = jvm.then(({ stderr }) => ['failed', `the client has exited: ${stderr}`]);
  let requestCount = 0;
  return async (command, ...commandArgs) => {
    const id = String(requestCount++);
    const response = new Promise<string[]>((resolve) => pending.set(id, resolve));
    jvm.stdin.write(`${[id, command, ...commandArgs].join(' ')}\n`);
    const describeWait = () => `Kafka to respond to ${command}`;
    const [outcome, ...words] = await waitOrThrow(
      Promise.race([response, exited]),
      APPLICATION_TIMEOUT_MS,
      describeWait,
    );
    if (outcome !== 'ok') throw new Error(`${command} ${commandArgs.join(' ')}: ${words.join(' ')}`);
    return words;
  };
}
