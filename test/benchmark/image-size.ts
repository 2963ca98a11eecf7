import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { type Row, valueAtMost } from './report.ts';

/**
 * A shell script that prints the unpacked and the compressed size of an image. It selects and configures the
 * container engine in the same way as the scripts that build the image.
 */
const PRINT_SIZES = `
me=bench; . "$0/lib/common.sh"; . "$0/lib/engine.sh"
engine=$("$0/container-engine" --print)
"$engine" image inspect --format '{{.Size}}' "$1"
"$engine" save "$1" | gzip -6 | wc -c`;

/** Measures the size of the image on a node, and its compressed size in a registry. */
export async function measureImageSize(): Promise<Row[]> {
  const image = process.env['ZK_ENTRYPOINT_IMAGE'] ?? 'zk-entrypoint:3.9';
  const args = ['-euo', 'pipefail', '-c', PRINT_SIZES, join(import.meta.dirname, '../../scripts'), image];
  const [unpacked, compressed] = execFileSync('bash', args, { encoding: 'utf8' }).split('\n').map(Number);
  const createRow = (what: string, bytes: number | undefined, limitMb: number): Row => {
    return { what, unit: 'MB', value: Number(bytes) / 1e6, target: valueAtMost(limitMb), runs: 1 };
  };
  return [
    createRow('size of the image', unpacked, 300),
    createRow('size of the image, compressed', compressed, 115),
  ];
}
