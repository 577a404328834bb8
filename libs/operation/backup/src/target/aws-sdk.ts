// Only a process with an s3:// target loads these packages. The bundled script leaves them out.
import { createRequire } from 'node:module';
import type * as S3 from '@aws-sdk/client-s3';
import type * as Container from '@aws-sdk/credential-provider-http';
import type * as WebIdentity from '@aws-sdk/credential-provider-web-identity';
import type * as Config from '@smithy/core/config';
import type * as Protocols from '@smithy/core/protocols';
import type * as Retry from '@smithy/core/retry';

interface Packages {
  '@aws-sdk/client-s3': typeof S3;
  '@aws-sdk/credential-provider-http': typeof Container;
  '@aws-sdk/credential-provider-web-identity': typeof WebIdentity;
  '@smithy/core/config': typeof Config;
  '@smithy/core/protocols': typeof Protocols;
  '@smithy/core/retry': typeof Retry;
}

export function sdk<Name extends keyof Packages>(name: Name): Packages[Name] {
  return createRequire(import.meta.url)(name) as Packages[Name];
}

/**
 * A client takes each option that it is not given from the environment or from `~/.aws`. There, the
 * defaults mode `auto` leads to the instance metadata service, and others to another endpoint.
 */
export const fixedOptions = {
  defaultsMode: 'standard',
  ignoreConfiguredEndpointUrls: true,
  useFipsEndpoint: false,
  useDualstackEndpoint: false,
  retryMode: 'standard',
  authSchemePreference: [],
  sigv4aSigningRegionSet: [],
  disableClockSkewCorrection: false,
  userAgentAppId: 'kiwi',
  defaultUserAgentProvider: () => Promise.resolve([]),
} satisfies S3.S3ClientConfig;
