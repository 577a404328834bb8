import { boolean, choice, integer, list, text } from '../declaration.ts';

export const tls = {
  certificate: text({
    redisName: 'tls-cert-file',
    config: 'get',
    doc:
      "The PEM file with this node's certificate, followed by any intermediate certificates. " +
      'Setting it makes clients and members use TLS. The node reloads its TLS files when they ' +
      'change.',
  }),
  key: text({
    redisName: 'tls-key-file',
    config: 'get',
    doc: "The PEM file with the certificate's private key.",
  }),
  keyPassword: text({
    secret: true,
    redisName: 'tls-key-file-pass',
    doc: 'The passphrase for tls.key, if the key is encrypted.',
  }),
  outgoingCertificate: text({
    redisName: 'tls-client-cert-file',
    doc:
      'The client certificate that this node presents when it connects to a member or to Redis. ' +
      'An empty value means tls.certificate.',
  }),
  outgoingKey: text({
    redisName: 'tls-client-key-file',
    doc: 'The file with the private key of tls.outgoing_certificate.',
  }),
  outgoingKeyPassword: text({
    secret: true,
    redisName: 'tls-client-key-file-pass',
    doc: 'The passphrase for tls.outgoing_key, if the key is encrypted.',
  }),
  ca: text({
    redisName: 'tls-ca-cert-file',
    config: 'get',
    doc:
      'The file with the CA certificates used to verify clients and members. If empty, the node ' +
      'trusts the default CAs of Node.js.',
  }),
  caDir: text({
    redisName: 'tls-ca-cert-dir',
    doc: 'A directory of PEM CA certificates, in addition to or instead of tls.ca.',
  }),
  port: integer({
    default: 0,
    range: [0, 65535],
    redisName: 'tls-port',
    config: 'get',
    doc:
      'A TLS-only port, as in Redis. 0 disables it. If server.port is 0 or not set, this ' +
      'becomes the main port. Otherwise server.port still accepts plain connections, unless ' +
      'tls.clients is "required". As in Redis, setting this port makes tls.client_certificates ' +
      'default to "required".',
  }),
  clients: choice({
    default: 'allowed',
    choices: ['off', 'allowed', 'required'],
    doc:
      'Whether clients use TLS for RESP and HTTP, provided that the node has a certificate. ' +
      'A certificate makes "required" the default, unless both server.port and tls.port are set. ' +
      'The node then rejects plain connections except on the Unix socket. With "allowed", the ' +
      'same port accepts both TLS and plain connections.',
  }),
  clientCertificates: choice({
    default: 'off',
    choices: ['off', 'allowed', 'required'],
    redisName: 'tls-auth-clients',
    redisChoices: { no: 'off', optional: 'allowed', yes: 'required' },
    doc:
      'Whether the node requests client certificates (mutual TLS). With "allowed", a ' +
      'certificate is optional but must be valid. With "required", it is mandatory, so ' +
      'tls.clients becomes "required" and a cluster needs tls.members. Plain client connections ' +
      'then work only with tls.clients = "off", or on server.port if there is a separate ' +
      'tls.port. Clients still need their password.',
  }),
  members: boolean({
    default: false,
    redisName: 'tls-cluster',
    doc:
      'Whether this node connects to other members over TLS. A certificate makes true the ' +
      'default in a cluster, and must then be valid for the host in the address of its member.',
  }),
  plainGrpc: boolean({
    default: true,
    doc:
      'Whether the node accepts gRPC without TLS, from members and from clients of the admin ' +
      'API. The default is false with tls.members, and on a standalone node that requires TLS ' +
      'of its clients. Set it to true while you enable TLS on a running cluster.',
  }),
  replication: boolean({
    default: false,
    redisName: 'tls-replication',
    config: 'set',
    doc: 'Whether this node uses TLS when the cluster replicates from Redis.',
  }),
  protocols: list({
    default: ['TLSv1.2', 'TLSv1.3'],
    redisName: 'tls-protocols',
    doc: 'The enabled TLS versions: "TLSv1.2", "TLSv1.3", or both. Older versions are never used.',
  }),
  ciphers: text({
    redisName: 'tls-ciphers',
    doc: 'The TLS 1.2 ciphers, as an OpenSSL cipher list. If empty, the Node.js defaults apply.',
  }),
  cipherSuites: text({
    form: {
      pattern: /^(?:TLS_\w+(?::TLS_\w+)*)?$/,
      text: 'names such as TLS_AES_256_GCM_SHA384, separated by colons',
    },
    redisName: 'tls-ciphersuites',
    doc: 'The TLS 1.3 cipher suites, separated by colons. If empty, the Node.js defaults apply.',
  }),
  preferServerCiphers: boolean({
    default: true,
    redisName: 'tls-prefer-server-ciphers',
    doc: "Whether the node's cipher order takes precedence over the client's.",
  }),
  dhParameters: text({
    redisName: 'tls-dh-params-file',
    doc: 'The PEM file with the Diffie-Hellman parameters for DHE ciphers.',
  }),
};
