import {
  COMMONLY_MISTAKEN_VARIABLES,
  createBooleanRule,
  createRulesForKeys,
  type ImageProfile,
  type Translation,
} from './image-profile.ts';

const splitOnSpaces = (text: string) => text.split(/\s+/).filter((item) => item !== '');

/**
 * Translates ZOO_CFG_EXTRA, a space-separated list of `key=value` entries for zoo.cfg. If a value contains a space, its
 * second half looks like a key without a value. The ZK_EXTRA_CONFIG parser later rejects such a key.
 */
function translateExtraConfig(value: string): Translation {
  return {
    assignments: splitOnSpaces(value).map((item) => {
      const [, name = item, text = ''] = /^([^=:]+)[=:](.*)$/.exec(item) ?? [];
      return [name, text];
    }),
  };
}

/**
 * Translates ZOO_SERVERS, a space-separated list of `server.N=host:2888:3888[:role][;[address:]port]`. An item without
 * an id gets the invalid key `server.?`, so that the ZK_ENSEMBLE parser reports an error.
 */
function translateServers(list: string): Translation {
  return {
    assignments: splitOnSpaces(list).map((item) => {
      const [, id = '?', text = item] = /^server\.(\d{1,9})=(.+)$/.exec(item) ?? [];
      return [`server.${id}`, text];
    }),
  };
}

/**
 * Describes the variables of the Docker Official Image `zookeeper`. The source is the `docker-entrypoint.sh` and
 * Dockerfile of its versions 3.9.4 and 3.8.6.
 */
export const officialImage: ImageProfile = {
  id: 'docker-library',
  displayName: 'official image',
  rules: {
    ...createRulesForKeys('ZOO_', [
      'dataDir',
      'dataLogDir',
      'tickTime',
      'initLimit',
      'syncLimit',
      'maxClientCnxns',
      '4lw.commands.whitelist',
    ]),
    ZOO_AUTOPURGE_SNAPRETAINCOUNT: 'autopurge.snapRetainCount',
    ZOO_AUTOPURGE_PURGEINTERVAL: 'autopurge.purgeInterval',
    ZOO_STANDALONE_ENABLED: createBooleanRule('standaloneEnabled'),
    ZOO_ADMINSERVER_ENABLED: createBooleanRule('admin.enableServer'),
    ZOO_MY_ID: 'ZK_MYID',
    ZOO_SERVERS: translateServers,
    ZOO_LOG_DIR: 'ZK_LOG_DIR',
    // ZOO_CONF_DIR sets nothing, and is used only to find a mounted zoo.cfg. zk-entrypoint always writes its own
    // zoo.cfg to ZK_CONF_DIR.
    ZOO_CONF_DIR: {},
    ZOO_CFG_EXTRA: translateExtraConfig,
  },
  ignoredVariables: { ...COMMONLY_MISTAKEN_VARIABLES, ZOO_ADMINSERVER_PORT: 'ZK_ADMIN_PORT' },
};
