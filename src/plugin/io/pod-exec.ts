/** Reads the output of a command in a pod from the API server's WebSocket (the protocol v4.channel.k8s.io). */
import * as v from 'valibot';
import { parseJson } from '../../util/json.ts';

export const EXEC_PROTOCOL = 'v4.channel.k8s.io';

const Opcode = { continuation: 0, binary: 2, close: 8 } as const;
/** The first byte of a message names its channel. */
const Channel = { stdout: 1, stderr: 2, status: 3 } as const;

const StatusSchema = v.object({ message: v.optional(v.string(), '') });

/** Splits what a server sends into frames, which it never masks (RFC 6455, section 5.2). */
async function* readFrames(stream: AsyncIterable<Buffer>) {
  let buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    buffer = Buffer.concat([buffer, chunk]);
    while (buffer.length >= 2) {
      const shortLength = buffer.readUInt8(1);
      const start = { 126: 4, 127: 10 }[shortLength] ?? 2;
      if (buffer.length < start) break;
      const length =
        start === 2 ? shortLength : start === 4 ? buffer.readUInt16BE(2) : Number(buffer.readBigUInt64BE(2));
      if (buffer.length < start + length) break;
      yield { opcode: buffer.readUInt8(0) & 0x0f, payload: buffer.subarray(start, start + length) };
      buffer = buffer.subarray(start + length);
    }
  }
}

/** Reads until the server reports the command's end, or the stream ends. `failure` is the server's message, if any. */
export async function readExecOutput(stream: AsyncIterable<Buffer>) {
  const chunks = new Map<number | undefined, Buffer[]>(Object.values(Channel).map((id) => [id, []]));
  const read = (id: number) => Buffer.concat(chunks.get(id) ?? []);
  const parseStatus = () => v.safeParse(StatusSchema, parseJson(read(Channel.status).toString()));
  let channel: number | undefined;
  for await (const { opcode, payload } of readFrames(stream)) {
    if (opcode === Opcode.close) break;
    if (opcode === Opcode.binary) channel = payload[0];
    else if (opcode !== Opcode.continuation) continue;
    chunks.get(channel)?.push(payload.subarray(opcode === Opcode.binary ? 1 : 0));
    if (parseStatus().success) break;
  }
  const status = parseStatus();
  return {
    stdout: read(Channel.stdout),
    stderr: read(Channel.stderr).toString().trimEnd(),
    failure: status.success ? status.output.message : '',
  };
}
