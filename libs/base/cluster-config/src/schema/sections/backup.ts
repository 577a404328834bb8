import { choice, integer, milliseconds, text } from '../declaration.ts';

export const backup = {
  target: text({
    doc:
      'The backup destination: "s3://bucket/prefix", or a directory that all members can reach, ' +
      'such as a mounted volume. The leader writes to it. If empty, backups are disabled.',
  }),
  intervalMs: milliseconds({
    default: 5_000,
    range: [100, 86_400_000],
    doc:
      'How often new writes are copied to the backup. If all members are lost at once, writes ' +
      'made since the last copy are lost too.',
  }),
  keepDays: integer({
    default: 7,
    range: [0, 36_500],
    doc: 'The retention period for point-in-time recovery, in days. With 0, nothing is deleted.',
  }),
  keyFile: text({
    doc:
      'A file with one 256-bit key per line, which turns on encryption. The first key encrypts new ' +
      'files, and the node reloads the file when it changes. The target must be empty at first.',
  }),
  endpoint: text({
    doc:
      'The URL of the S3-compatible object storage, without the bucket. If empty, Kiwi uses ' +
      'AWS_ENDPOINT_URL, or else Amazon S3.',
  }),
  addressing: choice({
    default: 'path',
    choices: ['path', 'virtual'],
    doc:
      'The style of S3 URLs: "path" is https://host/bucket, and "virtual" is ' +
      'https://bucket.host, which some providers require.',
  }),
  region: text({
    doc: 'The S3 region. If empty, Kiwi uses AWS_REGION, or else us-east-1.',
  }),
  accessKey: text({
    doc:
      'The S3 access key id. If empty, Kiwi uses AWS_ACCESS_KEY_ID, or else the file named by ' +
      'AWS_SHARED_CREDENTIALS_FILE.',
  }),
  secretKey: text({
    secret: true,
    doc: 'The S3 secret access key. If empty, Kiwi uses AWS_SECRET_ACCESS_KEY.',
  }),
};
