/** Answers the commands that reach a running supervisor through the control socket. */
import { tryOrUndefined } from '../platform/errors.ts';
import { makeDirectory } from '../platform/fs/write.ts';
import { listenOnControlSocket, type RequestHandler } from '../platform/process/control-socket.ts';
import { isObject } from '../util/json.ts';
import type { SupervisorScope } from './scope.ts';

/** A request is a JSON object that has one of these keys. */
const REQUEST_NAMES = [
  'announceStop',
  'hold',
  'consent',
  'replace',
  'confirmRestore',
  'scale',
  'logLevel',
] as const;
type RequestName = (typeof REQUEST_NAMES)[number];

/** Passes each request to the part of the supervisor that currently handles it. */
export class ControlRequests {
  readonly #handlers = new Map<RequestName | undefined, RequestHandler>();

  /** Opens the socket. Call this only with the volume lock, because another supervisor may share `confDir`. */
  listen(confDir: string, scope: SupervisorScope): void {
    // The startup checks report a directory that cannot be created.
    if (tryOrUndefined(() => [makeDirectory(confDir)]) === undefined) return;
    listenOnControlSocket(
      confDir,
      async (request, reply, disconnected) => {
        const handler = this.#handlers.get(
          REQUEST_NAMES.find((name) => isObject(request) && name in request),
        );
        if (handler === undefined)
          reply({ say: 'the supervisor cannot handle this request now', isUnavailable: true });
        else await handler(request, reply, disconnected);
      },
      scope,
    );
  }

  /** Sets the handler of a request, in place of any earlier one. */
  handle(name: RequestName, handler: RequestHandler): void {
    this.#handlers.set(name, handler);
  }
}
