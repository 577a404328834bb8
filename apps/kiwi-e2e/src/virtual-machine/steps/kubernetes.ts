import { equal, notEqual } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { findLeader } from './probes.ts';
import { sourceOf } from './releases.ts';
import type { Release } from './releases.ts';
import { slowTimers } from './slow-timers.ts';
import { Writer } from './writer.ts';

/** The three pods share the guest, so they request less than the chart's defaults. */
const values = [
  'antiAffinityTopologyKey=',
  'resources.requests.cpu=100m',
  'resources.requests.memory=512Mi',
  ...Object.entries(slowTimers).map(
    ([key, value]) => `settings.cluster-${key.replaceAll('_', '-')}=${value}`,
  ),
].join();

/** A kubelet runs the chart through a rolling update, a deleted pod and a lost volume. */
export async function kubernetes(guest: Guest): Promise<void> {
  await loadImages(guest);
  await guest.run(`${sourceOf('present')}/apps/kiwi-e2e/virtual-machine/start-kubernetes.sh`, 1200);
  await guest.run(`kubectl create secret generic kiwi \
    --from-literal=password=$KIWI_REQUIREPASS --from-literal=secret=$KIWI_CLUSTER_SECRET`);
  await deploy(guest, 'previous');
  const service = await guest.run(`kubectl get service kiwi --output=jsonpath={.spec.clusterIP}`);
  const writer = new Writer(guest, [`${service}:7379`]);
  await writer.start();

  await deploy(guest, 'present');
  const images = await ofPods(guest, '.spec.containers[0].image');
  equal([...new Set(images)].join(), 'registry.example/kiwi:present');
  await writer.expectAllWrites();

  const addresses = await podAddresses(guest);
  const leader = await findLeader(guest, addresses);
  await guest.run(`kubectl delete pod kiwi-${leader}`);
  await untilPodsAreReady(guest);
  notEqual((await podAddresses(guest))[leader], addresses[leader]);
  await writer.expectAllWrites();

  // Nothing provisions volumes here, so the old one is emptied and offered again.
  const volume = await guest.run(
    'kubectl get pvc data-kiwi-0 --output=jsonpath={.spec.volumeName}',
  );
  await guest.run(`kubectl delete pvc data-kiwi-0 --wait=false
    kubectl delete pod kiwi-0
    kubectl wait pv/${volume} --for=jsonpath={.status.phase}=Released --timeout=5m
    find /kubernetes/${volume} -mindepth 1 -delete
    kubectl patch pv ${volume} --patch='{ "spec": { "claimRef": null } }'`);
  await untilPodsAreReady(guest);
  await writer.expectAllWrites();

  await writer.stop();
  await guest.run('kubectl exec kiwi-0 -- kiwi status --address kiwi:7379');
  // A failed probe would have restarted a container.
  equal((await ofPods(guest, '.status.containerStatuses[0].restartCount')).join(), '0,0,0');
}

/** Moves the images from Docker to the kubelet's namespace of containerd. */
async function loadImages(guest: Guest): Promise<void> {
  const script = `tar --create --directory /usr/bin --dereference catatonit |
      docker import --change 'ENTRYPOINT ["/catatonit", "-P"]' - registry.example/pause:1
    for tag in previous present; do docker tag kiwi:$tag registry.example/kiwi:$tag; done
    docker save registry.example/{pause:1,kiwi:previous,kiwi:present} |
      ctr --namespace k8s.io images import -
    systemctl stop docker.socket docker`;
  await guest.run(script, 1200);
}

async function deploy(guest: Guest, release: Release): Promise<void> {
  const script = `helm upgrade --install kiwi ${sourceOf(release)}/deploy/helm/kiwi \
      --set ${values},image.tag=${release} --timeout 10m
    kubectl rollout status statefulset kiwi`;
  await guest.run(script, 1800);
  await untilPodsAreReady(guest);
}

async function untilPodsAreReady(guest: Guest): Promise<void> {
  await guest.until('kubectl wait pod kiwi-{0,1,2} --for=condition=Ready --timeout=2m');
}

async function ofPods(guest: Guest, field: string): Promise<string[]> {
  const output = `--output='jsonpath={.items[*]${field}}'`;
  return (await guest.run(`kubectl get pod kiwi-{0,1,2} ${output}`)).split(' ');
}

async function podAddresses(guest: Guest): Promise<string[]> {
  return (await ofPods(guest, '.status.podIP')).map((host) => `${host}:7379`);
}
