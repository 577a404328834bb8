import { choice, integer, milliseconds, text } from '../declaration.ts';

export const backup = {
  target: text({
    doc:
      'Where the cluster keeps its backup: a directory that all members can reach, such as a ' +
      'mounted volume, or "s3://bucket/prefix". The leader copies there. Empty: no backup.',
  }),
  intervalMs: milliseconds({
    default: 5_000,
    range: [100, 86_400_000],
    doc: 'How often new writes are copied. If all members are lost at once, so are the writes since.',
  }),
  keepDays: integer({
    default: 7,
    range: [0, 36_500],
    doc: 'For how many days back every moment can be restored. With 0, nothing is ever deleted.',
  }),
  endpoint: text({
    doc:
      'The URL of the S3-compatible store, without the bucket. Empty: AWS_ENDPOINT_URL, otherwise ' +
      'Amazon S3.',
  }),
  addressing: choice({
    default: 'path',
    choices: ['path', 'virtual'],
    doc:
      'Where a request names the bucket: "path" is https://host/bucket, and "virtual" is ' +
      'https://bucket.host, which some stores demand.',
  }),
  region: text({
    doc: 'The region of the store. Empty: AWS_REGION, otherwise us-east-1.',
  }),
  accessKey: text({
    doc:
      'The id of the key for the store. Empty: AWS_ACCESS_KEY_ID, otherwise the file that ' +
      'AWS_SHARED_CREDENTIALS_FILE names.',
  }),
  secretKey: text({
    secret: true,
    doc: 'The secret of the key for the store. Empty: AWS_SECRET_ACCESS_KEY.',
  }),
};
