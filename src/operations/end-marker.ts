/**
 * `kubectl exec` can exit with 0 after its connection has dropped (kubernetes/kubectl#1726), and can truncate the output
 * (kubernetes/kubernetes#124571). So a shell in the pod appends the exit code to the output of every command.
 */

const RECORD_SEPARATOR = 0x1e;
const SCRIPT = String.raw`"$@"; code=$?; printf '\036%s %03d\n' "$0" $code; exit $code`;

export interface MarkedCommand {
  /** The command line to run in the pod. It needs nothing but /bin/sh, so it works with every image. */
  readonly command: readonly string[];
  /** Takes the next piece of the pod's standard output. */
  write(chunk: Buffer): void;
  /** Returns the exit code of the command, or undefined if the output has ended without the marker. */
  end(): number | undefined;
  /** The shell begins its own error messages with the marker's id, which would make each of them look new. */
  hideId(message: string): string;
}

/** `onOutput` receives the output without the marker. */
export function markEnd(command: readonly string[], onOutput: (chunk: Buffer) => void): MarkedCommand {
  // The output can be an archive with any content, so the marker must differ from call to call.
  const id = `end-${crypto.randomUUID().slice(0, 8)}`;
  const markerBytes = `\x1e${id} 000\n`.length;
  let tail: Buffer = Buffer.alloc(0);
  return {
    command: ['/bin/sh', '-c', SCRIPT, id, ...command],
    write(chunk) {
      const data = tail.length === 0 ? chunk : Buffer.concat([tail, chunk]);
      const start = data.indexOf(RECORD_SEPARATOR, Math.max(0, data.length - markerBytes));
      tail = data.subarray(start < 0 ? data.length : start);
      if (tail.length < data.length) onOutput(data.subarray(0, data.length - tail.length));
    },
    hideId: (message) => message.replaceAll(`${id}:`, 'sh:'),
    end() {
      const [, tailId, code] = /^.(\S+) (\d{3})\n$/.exec(tail.toString('latin1')) ?? [];
      return tailId === id ? Number(code) : undefined;
    },
  };
}
