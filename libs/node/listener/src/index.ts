export { aclFile } from './access/acl-file.ts';
export {
  ClusterSecrets,
  isMemberProof,
  memberProof,
  validMs as memberProofValidMs,
} from './access/cluster-secrets.ts';
export { exposureOf } from './access/exposure.ts';
export { reportProtection } from './access/protected-mode.ts';
export { watchStoredPasswords } from './access/stored-passwords.ts';
export { clientAudit } from './access/client-audit.ts';
export { basicAuthorization, UserAccess } from './access/user-access.ts';
export { redisDial } from './network/network.ts';
export type { ListenPlace, Network, NodeWorld, OpenPort } from './network/network.ts';
export { Partitions } from './network/partitions.ts';
export { realNetwork } from './network/real-network.ts';
export { systemSocketSharing } from './socket-sharing.ts';
export { withRepairPort } from './ports/repair-port.ts';
export { NodePorts } from './ports/node-ports.ts';
export { Certificates } from './tls/certificates.ts';
export { openCertificates } from './tls/member-certificate.ts';
export { algorithmsOf } from './tls/tls-options.ts';
