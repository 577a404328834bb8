#!/bin/bash
# Makes the guest a Kubernetes cluster of one node, with containerd, kube-proxy and CoreDNS.
# It has three local volumes, and the namespace "shop" under restricted Pod Security.
set -euo pipefail
address=10.1.0.1
mkdir -p /kubernetes /etc/cni/net.d ~/.kube
cd /kubernetes

ip link add node0 type bridge
ip address add $address/24 dev node0
ip link set node0 up
ip route add default dev node0
modprobe br_netfilter
# Docker drops what it does not know.
iptables --policy FORWARD ACCEPT

cat >/etc/cni/net.d/pods.conflist <<'JSON'
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods0", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "10.2.0.0/24" } }] }
JSON
cat >/etc/containerd/config.toml <<'TOML'
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.example/pause:1"
cni.bin_dir = "/usr/lib/cni"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.SystemdCgroup = true
TOML
systemctl restart containerd

openssl genrsa -out key 2048
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens
kubectl config set-cluster guest --server=https://$address:6443 --insecure-skip-tls-verify
kubectl config set-credentials admin --token="$token"
kubectl config set-context guest --cluster=guest --user=admin --namespace=shop
kubectl config use-context guest
kubeconfig=--kubeconfig=$HOME/.kube/config

start() { systemd-run --quiet --unit="$1" --same-dir "$@"; }
start etcd --data-dir=etcd
start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$address \
  --cert-dir=. --token-auth-file=tokens --service-cluster-ip-range=10.3.0.0/24 \
  --kubelet-preferred-address-types=InternalIP --service-account-issuer=https://$address \
  --service-account-key-file=key --service-account-signing-key-file=key
until kubectl get --raw=/readyz; do sleep 5; done
start kube-controller-manager "$kubeconfig" --leader-elect=false --secure-port=0 \
  --node-monitor-grace-period=10m
start kube-scheduler "$kubeconfig" --leader-elect=false --secure-port=0
start kube-proxy "$kubeconfig" --cluster-cidr=10.2.0.0/24 --conntrack-max-per-core=0
start kubelet "$kubeconfig" --node-ip=$address --cgroup-driver=systemd \
  --container-runtime-endpoint=unix:///run/containerd/containerd.sock \
  --cluster-dns=$address --cluster-domain=cluster.local
cat >Corefile <<COREFILE
. {
  bind $address
  kubernetes cluster.local {
    kubeconfig $HOME/.kube/config guest
  }
}
COREFILE
start coredns

kubectl create namespace shop
kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted
for volume in volume-{0,1,2}; do
  mkdir $volume
  kubectl create --filename=- <<YAML
apiVersion: v1
kind: PersistentVolume
metadata: { name: $volume }
spec:
  capacity: { storage: 20Gi }
  accessModes: [ReadWriteOnce]
  local: { path: /kubernetes/$volume }
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [guest] }]
YAML
done
kubectl wait node/guest --for=create --timeout=5m
kubectl wait node/guest --for=condition=Ready --timeout=5m
