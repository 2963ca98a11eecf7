/** The arguments that `log-level` has both in the plugin and in a container. */
import { Argument, Option } from '@commander-js/extra-typings';
import { LOGGER_PATTERN, OVERRIDE_LEVELS } from '../config/render/log-overrides.ts';
import { duration } from '../config/settings/types/numbers.ts';
import { CliError, ExitCode, invalidFlagError } from '../util/exit-codes.ts';

const LEVELS = `${OVERRIDE_LEVELS.join(', ')} or reset`;

export const createLevelArgument = () =>
  new Argument('<level>', LEVELS).argParser((text) => {
    const level = text.toUpperCase();
    if ([...OVERRIDE_LEVELS, 'RESET'].includes(level)) return level;
    const reason = level === 'TRACE' ? ', because ZooKeeper logs passwords at TRACE' : '';
    throw new CliError(ExitCode.wrongFlags, `the level must be ${LEVELS}${reason}`);
  });

export const createLoggerOption = () =>
  new Option('--logger <name>', 'a Java class or package (default: the root logger)').argParser((text) => {
    if (LOGGER_PATTERN.test(text)) return text;
    throw new CliError(
      ExitCode.wrongFlags,
      '--logger needs a Java class or package, such as org.apache.zookeeper',
    );
  });

export const createDurationOption = () =>
  new Option('--for <duration>', 'how long the change lasts')
    .argParser((text) => {
      const parsed = duration.parse(text);
      if (!parsed.ok) throw invalidFlagError('--for', text, parsed);
      return parsed.value;
    })
    .default(600_000, '10m');
