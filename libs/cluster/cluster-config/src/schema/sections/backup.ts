import type { Setting } from '../setting.ts';

export const backupSettings: readonly Setting[] = [
  {
    section: 'backup',
    key: 'target',
    type: 'string',
    default: '',
    doc:
      'Where the cluster keeps its backup: a directory that all members can reach, such as a ' +
      'mounted volume, or "s3://bucket/prefix". The leader copies there. Empty: no backup.',
  },
  {
    section: 'backup',
    key: 'interval_ms',
    type: 'integer',
    default: 5_000,
    min: 100,
    max: 86_400_000,
    unit: 'ms',
    doc: 'How often new writes are copied. If all members are lost at once, so are the writes since.',
  },
  {
    section: 'backup',
    key: 'keep_days',
    type: 'integer',
    default: 7,
    min: 0,
    max: 36_500,
    doc: 'For how many days back every moment can be restored. With 0, nothing is ever deleted.',
  },
  {
    section: 'backup',
    key: 'endpoint',
    type: 'string',
    default: '',
    doc:
      'The URL of the S3-compatible store, without the bucket. Empty: AWS_ENDPOINT_URL, otherwise ' +
      'Amazon S3.',
  },
  {
    section: 'backup',
    key: 'region',
    type: 'string',
    default: '',
    doc: 'The region of the store. Empty: AWS_REGION, otherwise us-east-1.',
  },
  {
    section: 'backup',
    key: 'access_key',
    type: 'string',
    default: '',
    doc: 'The id of the key for the store. Empty: AWS_ACCESS_KEY_ID.',
  },
  {
    section: 'backup',
    key: 'secret_key',
    type: 'string',
    default: '',
    secret: true,
    doc: 'The secret of the key for the store. Empty: AWS_SECRET_ACCESS_KEY.',
  },
];
