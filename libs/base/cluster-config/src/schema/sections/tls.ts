import { boolean, choice, integer, list, text } from '../declaration.ts';

export const tls = {
  certificate: text({
    redisName: 'tls-cert-file',
    config: 'get',
    doc:
      'The file with the certificate of this node, in PEM format, followed by its intermediate ' +
      'certificates. With a certificate, the node accepts TLS. It reads the files again when they ' +
      'change.',
  }),
  key: text({
    redisName: 'tls-key-file',
    config: 'get',
    doc: 'The file with the private key of the certificate, in PEM format.',
  }),
  keyPassword: text({
    secret: true,
    redisName: 'tls-key-file-pass',
    doc: 'The pass phrase of tls.key, if that is encrypted.',
  }),
  outgoingCertificate: text({
    redisName: 'tls-client-cert-file',
    doc:
      'The certificate that this node shows when it connects to a member or to a Redis. An ' +
      'empty value means tls.certificate.',
  }),
  outgoingKey: text({
    redisName: 'tls-client-key-file',
    doc: 'The file with the private key of tls.outgoing_certificate.',
  }),
  outgoingKeyPassword: text({
    secret: true,
    redisName: 'tls-client-key-file-pass',
    doc: 'The pass phrase of tls.outgoing_key, if that is encrypted.',
  }),
  ca: text({
    redisName: 'tls-ca-cert-file',
    config: 'get',
    doc:
      'The file with the certificates of the authorities that sign those of clients and members. ' +
      'An empty value trusts the authorities that Node.js knows.',
  }),
  caDir: text({
    redisName: 'tls-ca-cert-dir',
    doc:
      'A directory with certificates of authorities in PEM format, besides or instead of ' +
      'tls.ca.',
  }),
  port: integer({
    default: 0,
    range: [0, 65535],
    redisName: 'tls-port',
    config: 'get',
    doc:
      'A port that serves only TLS, as in Redis. If server.port is 0 or not set, this port ' +
      'takes its place. Otherwise server.port also serves plain connections, unless tls.clients ' +
      'is "required". As in Redis, the default of tls.client_certificates is then "required". 0 ' +
      'opens no such port.',
  }),
  clients: choice({
    default: 'allowed',
    choices: ['off', 'allowed', 'required'],
    doc:
      'Whether clients use TLS, for RESP and HTTP. "allowed": the same port serves both kinds of ' +
      'connections. "required": the node refuses plain connections, except on the Unix socket. It ' +
      'then refuses plain gRPC, too, if tls.members is on. Without a certificate, there is no TLS.',
  }),
  clientCertificates: choice({
    default: 'off',
    choices: ['off', 'allowed', 'required'],
    redisName: 'tls-auth-clients',
    redisChoices: { no: 'off', optional: 'allowed', yes: 'required' },
    doc:
      'Whether the node asks for a certificate of the other side. "allowed": a certificate must be ' +
      'valid, but none is needed. "required": the node serves nobody without one, so tls.clients ' +
      'becomes "required" and a cluster needs tls.members. Plain connections of clients stay only ' +
      'with tls.clients = "off", or on a server.port beside tls.port. Clients need their password ' +
      'all the same.',
  }),
  members: boolean({
    default: false,
    redisName: 'tls-cluster',
    doc:
      'Whether this node uses TLS to connect to other members. All members need a certificate ' +
      'first, valid for the host in their address.',
  }),
  replication: boolean({
    default: false,
    redisName: 'tls-replication',
    config: 'set',
    doc: 'Whether this node uses TLS to connect to a Redis that the cluster follows.',
  }),
  protocols: list({
    default: ['TLSv1.2', 'TLSv1.3'],
    redisName: 'tls-protocols',
    doc:
      'The versions of TLS that the node accepts and uses: "TLSv1.2", "TLSv1.3", or both. The ' +
      'node never uses older versions.',
  }),
  ciphers: text({
    redisName: 'tls-ciphers',
    doc:
      'The ciphers for TLS 1.2, in the notation of OpenSSL. An empty value means those of ' +
      'Node.js.',
  }),
  cipherSuites: text({
    form: {
      pattern: /^(?:TLS_\w+(?::TLS_\w+)*)?$/,
      text: 'names such as TLS_AES_256_GCM_SHA384, separated by colons',
    },
    redisName: 'tls-ciphersuites',
    doc:
      'The cipher suites for TLS 1.3, separated by colons. An empty value means those of ' +
      'Node.js.',
  }),
  preferServerCiphers: boolean({
    default: true,
    redisName: 'tls-prefer-server-ciphers',
    doc: 'Whether the order of the ciphers of the node counts, rather than that of the client.',
  }),
  dhParameters: text({
    redisName: 'tls-dh-params-file',
    doc: 'The file with the parameters for DHE ciphers, in PEM format.',
  }),
};
