import { joinSelectors } from './words.ts';

/**
 * The rules as they are meant where `acl-pubsub-default` is `allchannels`: `reset` and each new
 * selector begin with all channels. A new user also needs `allchannels` before these rules.
 * @throws OpenSelectorError
 */
export function withAllChannels(rules: readonly string[]): readonly string[] {
  return joinSelectors(rules).flatMap((rule) => {
    if (rule.toLowerCase() === 'reset') return [rule, 'allchannels'];
    return rule.startsWith('(') ? `(allchannels ${rule.slice(1)}` : rule;
  });
}
