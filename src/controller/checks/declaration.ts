/** What a revision of the chart wants (chart/templates/_declaration.tpl). */
import * as v from 'valibot';
import { SizesSchema } from '../../operations/cluster/volume-sizes.ts';

const textMap = v.record(v.string(), v.string());

export const ChartDeclarationSchema = v.object({
  /** The StatefulSet of the voters. */
  name: v.string(),
  release: v.string(),
  /** What precedes the name of a value if the chart is a dependency, such as `zookeeper.`. */
  valuePrefix: v.string(),
  voters: v.number(),
  observers: v.number(),
  isManaged: v.boolean(),
  /** The value of that name, which managed upgrades override. */
  updateStrategy: v.object({ type: v.string(), partition: v.number() }),
  deletesScaledClaims: v.boolean(),
  allowSecurityDowngrade: v.boolean(),
  /** The members' variables that concern TLS and SASL. Those that come from a Secret are empty. */
  variables: textMap,
  password: v.object({
    /** The name of the generated Secret. */
    secret: v.string(),
    /** Whether the members read that Secret if it exists, and whether a new ensemble gets it. */
    isRead: v.boolean(),
    isGenerated: v.boolean(),
    labels: textMap,
    /** The values under `auth.quorum`. */
    existingSecret: v.string(),
    user: v.string(),
  }),
  network: v.object({
    allowExternal: v.string(),
    /** The rules of the members' NetworkPolicy, or null if there is none. */
    ingress: v.nullable(v.array(v.unknown())),
    /** The container ports that clients may use, and the health port. */
    ports: v.record(v.string(), v.number()),
    /** The Services of that type. */
    loadBalancers: v.array(v.unknown()),
  }),
  /** The values that decide which volumes the members have. */
  storage: v.object({ enabled: v.boolean(), existingClaim: v.string(), hasLogVolume: v.boolean() }),
  /** The sizes to which the controller grows the PVCs. */
  expandTo: SizesSchema,
  /** The values that end up in immutable fields, by path. The StatefulSets record them too. */
  immutable: v.record(v.string(), v.unknown()),
  /** The steps of the private CAs, as in `client=0,quorum=2`. */
  caSteps: v.string(),
});

export type ChartDeclaration = v.InferOutput<typeof ChartDeclarationSchema>;

export const NAME_LABEL = 'app.kubernetes.io/name';
export const RELEASE_LABEL = 'app.kubernetes.io/instance';

export const KEEP_VALUES = 'pass --reuse-values or your values files';

/** Returns the labels that select the members of this release. */
export function getReleaseLabels({ release, immutable }: ChartDeclaration): Record<string, string> {
  return { [NAME_LABEL]: String(immutable['nameOverride']), [RELEASE_LABEL]: release };
}
