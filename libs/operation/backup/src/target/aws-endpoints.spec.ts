import { describe, expect, it } from '@jest/globals';
import { awsEndpoint, containerEndpoint } from './aws-endpoints.ts';

// These addresses are only computed. No spec may contact them.

it.each([
  ['s3', 'eu-west-1', 'https://s3.eu-west-1.amazonaws.com'],
  ['s3', 'cn-north-1', 'https://s3.cn-north-1.amazonaws.com.cn'],
  ['sts', 'cn-northwest-1', 'https://sts.cn-northwest-1.amazonaws.com.cn'],
] as const)('the endpoint of %s in %s is %s', (service, region, endpoint) => {
  expect(awsEndpoint(service, region)).toBe(endpoint);
});

describe('The credentials of a container', () => {
  const full = { AWS_CONTAINER_CREDENTIALS_FULL_URI: 'http://127.0.0.1:9/v1' };

  it("come from the agent of ECS if a task names a path, even beside another agent's URL", () => {
    const env = { ...full, AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '/v2/credentials/id' };
    expect(containerEndpoint(env)?.url).toBe('http://169.254.170.2/v2/credentials/id');
  });

  it('come from a full URL otherwise, or from nowhere', () => {
    expect(containerEndpoint(full)?.url).toBe('http://127.0.0.1:9/v1');
    expect(containerEndpoint({})).toBeNull();
  });

  it('never come from a host that a path has named', () => {
    const env = { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '.example.com/' };
    expect(() => containerEndpoint(env)).toThrow('must begin with a slash');
  });
});
