/** Serves `zk-entrypoint log-level`. It rewrites logback.xml, which Logback reloads by itself. */
import { existsSync, rmSync } from 'node:fs';
import * as v from 'valibot';
import {
  isWithin,
  LogLevelRequestSchema,
  MAX_OVERRIDES,
  ROOT_LOGGER,
  SECRET_LOGGERS,
} from '../config/render/log-overrides.ts';
import { explainFixedLevels, getReloadMarkerPath, renderLoggingConfig } from '../config/render/logging.ts';
import type { PlanInput } from '../config/render/plan-input.ts';
import { monotonicMs } from '../platform/clock.ts';
import { getErrorMessage } from '../platform/errors.ts';
import { replaceFileSync } from '../platform/fs/write.ts';
import { sleepUnlessAborted } from '../platform/poll.ts';
import type { ControlResponseLine, RequestHandler } from '../platform/process/control-socket.ts';
import type { StatusInfo } from '../quorum/status-info.ts';
import { ExitCode } from '../util/exit-codes.ts';
import { formatTimeSpan } from '../util/units.ts';
import type { SupervisorScope } from './scope.ts';

const RELOAD_TIMEOUT_MS = 20_000;
const POLL_INTERVAL_MS = 100;
const RETRY_DELAY_MS = 10_000;

type Overrides = ReadonlyMap<string, { readonly level: string; readonly endMs: number }>;

export class LogLevels {
  readonly #input: PlanInput;
  readonly #javaArgs: readonly string[];
  readonly #scope: SupervisorScope;
  #overrides: Overrides = new Map();
  /** Changes run one at a time, because they share the marker file. */
  #queue: Promise<unknown> = Promise.resolve();

  /** `input` is what the running server's logback.xml was rendered from. */
  constructor(input: PlanInput, javaArgs: readonly string[], scope: SupervisorScope) {
    this.#input = input;
    this.#javaArgs = javaArgs;
    this.#scope = scope;
  }

  get current(): StatusInfo['logLevels'] {
    if (this.#overrides.size === 0) return undefined;
    return [...this.#overrides].map(([logger, { level, endMs }]) => ({
      logger,
      level,
      secondsLeft: Math.max(0, Math.ceil((endMs - monotonicMs()) / 1_000)),
    }));
  }

  readonly handleRequest: RequestHandler = async (request, reply) => {
    const fail = (error: unknown) => ({ say: getErrorMessage(error), status: ExitCode.cannotWrite });
    reply(await this.#enqueue(() => this.#change(request)).catch(fail));
  };

  #enqueue<T>(action: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(action);
    this.#queue = result.catch(() => {});
    return result;
  }

  async #change(request: unknown): Promise<ControlResponseLine> {
    const parsed = v.safeParse(LogLevelRequestSchema, request);
    if (!parsed.success) return { say: parsed.issues[0].message, status: ExitCode.wrongFlags };
    const obstacle = explainFixedLevels(this.#input, this.#javaArgs);
    if (obstacle !== undefined) return { say: obstacle, status: ExitCode.noAnswer };
    const { logLevel: level, durationMs, logger: given } = parsed.output;
    const logger = given === undefined || given.toUpperCase() === ROOT_LOGGER ? ROOT_LOGGER : given;
    if (level === 'DEBUG' && SECRET_LOGGERS.some((name) => isWithin(logger, name)))
      return { say: `at DEBUG, ${logger} would log passwords`, status: ExitCode.wrongFlags };

    const previous = this.#overrides;
    const next = new Map(level === 'RESET' && given === undefined ? [] : previous);
    if (level === 'RESET') next.delete(logger);
    else next.set(logger, { level, endMs: monotonicMs() + durationMs });
    if (next.size > MAX_OVERRIDES)
      return {
        say: `${MAX_OVERRIDES} loggers are already changed; reset some first`,
        status: ExitCode.noAnswer,
      };
    if (!(await this.#apply(next))) {
      this.#write(previous);
      return {
        say: `Logback has not reloaded its configuration within ${formatTimeSpan(RELOAD_TIMEOUT_MS)}, so nothing was changed; the JVM may be paused, or use a logging configuration of your own`,
        status: ExitCode.noAnswer,
      };
    }
    const say =
      level === 'RESET'
        ? `${given === undefined ? 'every logger' : logger} has its configured log level`
        : `the log level of ${logger} is ${level} for ${formatTimeSpan(durationMs)}`;
    if (level !== 'RESET') this.#expireAfter(durationMs);
    this.#scope.log.write('info', say);
    return { say, status: 0 };
  }

  #expireAfter(delayMs: number): void {
    const { log, signal } = this.#scope;
    const expire = async () => {
      const entries = [...this.#overrides];
      const ended = entries.filter(([, { endMs }]) => endMs <= monotonicMs());
      if (signal.aborted || ended.length === 0) return;
      await this.#apply(new Map(entries.filter((entry) => !ended.includes(entry))));
      for (const [logger] of ended) log.write('info', `${logger} has its configured log level again`);
    };
    // A timer can fire slightly early.
    void sleepUnlessAborted(delayMs + POLL_INTERVAL_MS, signal)
      .then(() => this.#enqueue(expire))
      .catch((error) => {
        log.write('warn', `cannot restore the log level: ${getErrorMessage(error)}`);
        this.#expireAfter(RETRY_DELAY_MS);
      });
  }

  #write(overrides: Overrides): void {
    const levels = new Map([...overrides].map(([logger, { level }]) => [logger, level]));
    const { path, content, mode } = renderLoggingConfig(this.#input, levels);
    // Logback compares the time of the file, so it is written even if the levels stay the same.
    replaceFileSync(path, content, mode);
    this.#overrides = overrides;
  }

  /** Returns whether Logback has loaded the new file, upon which it creates the marker. */
  async #apply(overrides: Overrides): Promise<boolean> {
    const { signal } = this.#scope;
    const marker = getReloadMarkerPath(this.#input.settings);
    rmSync(marker, { force: true });
    this.#write(overrides);
    const endMs = monotonicMs() + RELOAD_TIMEOUT_MS;
    while (!existsSync(marker) && monotonicMs() < endMs && !signal.aborted)
      await sleepUnlessAborted(POLL_INTERVAL_MS, signal);
    return existsSync(marker);
  }
}
