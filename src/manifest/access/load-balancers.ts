import { labelsAt } from '../objects/objects.ts';
import { stringAt, stringsAt, type YamlValue } from '../objects/yaml-value.ts';

/** What a Service declares to limit its clients. It has an effect only on a load balancer. */
export interface Restriction {
  /** False if the declaration looks like a restriction, but is not known to work. */
  readonly isCertain: boolean;
  readonly description: string;
}

interface Balancer {
  /** Returns the value of an annotation. */
  read(key: string): string | undefined;
  readonly className: string | undefined;
}

const BETA = 'service.beta.kubernetes.io';
const AWS = `${BETA}/aws-load-balancer`;
const SOURCE_RANGES = `${BETA}/load-balancer-source-ranges`;
const AZURE_RANGES = `${BETA}/azure-allowed-ip-ranges`;
/** These annotations replace the source ranges, or admit further sources. */
const OTHER_SOURCES = [
  `${AWS}-security-groups`,
  `${AWS}-security-group-prefix-lists`,
  `${BETA}/azure-allowed-service-tags`,
];

/** The annotations and classes that reveal a load balancer that ignores source ranges, always or in some setups. */
const MAY_IGNORE_RANGES: Readonly<Record<string, RegExp>> = {
  Hetzner: /^load-balancer\.hetzner\.cloud\//,
  // Only its network load balancers read them.
  'Alibaba Cloud': /^service\.beta\.kubernetes\.io\/ali(baba-)?cloud-/,
  // With IP targets, they work only if the load balancer has a security group.
  AWS: /aws-load-balancer-(nlb-target-type=ip|type=nlb-ip)$|^class=eks\.amazonaws\.com\/nlb$/,
  // Its network load balancer writes no rules by default.
  'Oracle Cloud': /^oci\.oraclecloud\.com\/load-balancer-type=nlb$/i,
};

/** With a class, the cloud's own controller ignores the Service, and so its annotations. */
const requireValue =
  (key: string, value: string) =>
  ({ read, className }: Balancer) =>
    className === undefined && read(key) === value;

/** When each cloud keeps a load balancer off the internet. They ignore a key or a value that is spelled otherwise. */
const INTERNAL_RULES: Readonly<Record<string, (balancer: Balancer) => boolean>> = {
  AWS: isInternalOnAws,
  Azure: requireValue(`${BETA}/azure-load-balancer-internal`, 'true'),
  'Google Cloud': ({ read, className }) => {
    if (className !== undefined) return className === 'networking.gke.io/l4-regional-internal';
    const type = read('networking.gke.io/load-balancer-type') ?? read('cloud.google.com/load-balancer-type');
    return type === 'Internal' || type === 'internal';
  },
  'Oracle Cloud': (balancer) => {
    const isNlb = balancer.read('oci.oraclecloud.com/load-balancer-type')?.toLowerCase() === 'nlb';
    const key = isNlb
      ? 'oci-network-load-balancer.oraclecloud.com/internal'
      : `${BETA}/oci-load-balancer-internal`;
    return requireValue(key, 'true')(balancer);
  },
  'Tencent Cloud': ({ read, className }) =>
    className === undefined && Boolean(read('service.kubernetes.io/qcloud-loadbalancer-internal-subnetid')),
  'Alibaba Cloud': requireValue(`${BETA}/alibaba-cloud-loadbalancer-address-type`, 'intranet'),
  'Baidu Cloud': requireValue(`${BETA}/cce-load-balancer-internal-vpc`, 'true'),
  DigitalOcean: requireValue(`${BETA}/do-loadbalancer-network`, 'INTERNAL'),
  Hetzner: requireValue('load-balancer.hetzner.cloud/disable-public-network', 'true'),
  'IBM Cloud': requireValue('service.kubernetes.io/ibm-load-balancer-cloud-provider-ip-type', 'private'),
  OpenStack: requireValue(`${BETA}/openstack-internal-load-balancer`, 'true'),
  Scaleway: requireValue(`${BETA}/scw-loadbalancer-private`, 'true'),
};

/** Matches `key=value` for an annotation that its author probably meant as a restriction. */
const INTENDED_RESTRICTION_PATTERN =
  /^[^=]*(internal|balancer-private|disable-public|-ranges)[^=]*=(?!false$).|=(internal|intranet|private)$/i;

/** AWS has two controllers. Only the AWS Load Balancer Controller reads the scheme, and prefers it to the older annotation. */
function isInternalOnAws({ read, className }: Balancer): boolean {
  const hasAwsClass = className === 'service.k8s.aws/nlb' || className === 'eks.amazonaws.com/nlb';
  const scheme = read(`${AWS}-scheme`);
  if ((className !== undefined && !hasAwsClass) || (scheme !== undefined && scheme !== 'internal'))
    return false;
  const readsScheme = hasAwsClass || ['external', 'nlb-ip'].includes(read(`${AWS}-type`) ?? '');
  return (
    (scheme === 'internal' && readsScheme) || ['true', '0.0.0.0/0'].includes(read(`${AWS}-internal`) ?? '')
  );
}

/** Checks whether CIDR ranges cover all of IPv4 or IPv6. */
export function coversEveryAddress(ranges: readonly string[]): boolean {
  return (
    ranges.some((range) => range.endsWith('/0')) ||
    ['0.0.0.0/1', '128.0.0.0/1'].every((half) => ranges.includes(half))
  );
}

export function findRestriction(service: YamlValue): Restriction | undefined {
  const annotations = labelsAt(service, 'metadata', 'annotations');
  const read = (key: string) => annotations.get(key);
  const className = stringAt(service, 'spec', 'loadBalancerClass');
  const splitRanges = (text = ''): string[] => text.match(/[^\s,]+/g) ?? [];
  const commonRanges = splitRanges(
    stringsAt(service, 'spec', 'loadBalancerSourceRanges').join() || read(SOURCE_RANGES),
  );
  const azureRanges = splitRanges(read(AZURE_RANGES));
  const ranges = [...commonRanges, ...azureRanges];
  const hasRanges = ranges.length > 0 && !coversEveryAddress(ranges);
  const widening = OTHER_SOURCES.find((key) => read(key));
  const hints = [...annotations, ['class', className]].map((entry) => entry.join('='));
  const [ignoringCloud] =
    Object.entries(MAY_IGNORE_RANGES).find(([, pattern]) => hints.some((hint) => pattern.test(hint))) ?? [];
  if (
    hasRanges &&
    (widening ?? ignoringCloud) === undefined &&
    (commonRanges.length > 0 || className === undefined)
  )
    return {
      isCertain: true,
      description: `only ${ranges.join(', ')}${commonRanges.length > 0 ? '' : ' on Azure'}`,
    };
  const [cloud] =
    Object.entries(INTERNAL_RULES).find(([, isInternal]) => isInternal({ read, className })) ?? [];
  if (cloud !== undefined) return { isCertain: true, description: `internal on ${cloud}` };
  if (hasRanges && ignoringCloud !== undefined)
    return { isCertain: false, description: `unknown whether ${ignoringCloud} applies its source ranges` };
  const [key, value] =
    [...annotations].find(
      (entry) =>
        entry[0] === widening ||
        (entry[0] !== SOURCE_RANGES && INTENDED_RESTRICTION_PATTERN.test(entry.join('='))),
    ) ?? [];
  return key === undefined
    ? undefined
    : { isCertain: false, description: `unknown whether ${key}=${value} restricts it` };
}
