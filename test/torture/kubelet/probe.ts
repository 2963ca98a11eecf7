import { get } from 'node:http';

/** The result of a probe. As in the kubelet, any HTTP status from 200 to 399 is a success. */
export interface ProbeResult {
  readonly ok: boolean;
  /** The first line of the response body, or the error message if the request failed. */
  readonly message: string;
}

interface ProbeRequest {
  readonly host: string;
  readonly port: number;
  readonly path: string;
  /**
   * The IP address that the probe is sent from. It belongs to the simulated kubelet, whose packets are exempt
   * from network partitions.
   */
  readonly sourceAddress: string | undefined;
  readonly timeoutMs: number;
}

/** Sends one HTTP probe on a new connection, as the kubelet does. Never rejects. */
export function sendHttpProbe({
  host,
  port,
  path,
  sourceAddress,
  timeoutMs,
}: ProbeRequest): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const options = {
      host,
      port,
      path,
      agent: false,
      ...(sourceAddress === undefined ? {} : { localAddress: sourceAddress }),
    };
    const resolveAsFailure = (message: string) => resolve({ ok: false, message });
    const request = get(options, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        body += chunk;
      });
      response.on('end', () => {
        const { statusCode = 0 } = response;
        resolve({ ok: statusCode >= 200 && statusCode < 400, message: body.split('\n')[0] ?? '' });
      });
      response.on('error', (error) => resolveAsFailure(error.message));
    });
    request.on('error', (error) => resolveAsFailure(error.message));
    const timeoutTimer = setTimeout(() => {
      resolveAsFailure(`no response within ${timeoutMs} ms`);
      request.destroy();
    }, timeoutMs);
    request.on('close', () => clearTimeout(timeoutTimer));
  });
}
