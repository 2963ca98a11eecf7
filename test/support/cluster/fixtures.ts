import { onTestFinished } from 'vitest';
import type { Ensemble } from '../cluster-ensemble/ensemble.ts';
import { Namespace, type NamespaceOptions } from '../cluster-ensemble/namespace.ts';
import { Writer, type WriterOptions } from '../cluster-ensemble/writer.ts';

/**
 * Creates a namespace that is deleted after the current test. If the test failed, the namespace's pods,
 * events and logs are printed first.
 */
export async function useNamespace(prefix: string, options?: NamespaceOptions): Promise<Namespace> {
  const namespace = await Namespace.create(prefix, options);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(`${await namespace.describe()}\n`);
    await namespace.delete();
  });
  return namespace;
}

/**
 * Starts clients that write continuously until the current test ends. End the test with `await
 * writer.verifyNoWriteLost()`.
 */
export async function useWriter(ensemble: Ensemble, options?: WriterOptions): Promise<Writer> {
  const writer = await Writer.start(ensemble, options);
  onTestFinished(() => writer.close());
  return writer;
}
