// Renders the Helm chart with its default values into deploy/kubernetes/kiwi.yaml.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';

const header = `# Generated from deploy/helm/kiwi by "npm run manifest".
# A cluster of three nodes. docs/operating/deployment.md says how to install, scale and upgrade it.
`;
const manifest = execFileSync('helm', ['template', 'kiwi', 'deploy/helm/kiwi', '--no-hooks']);
writeFileSync('deploy/kubernetes/kiwi.yaml', `${header}${manifest}`);
