apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: "@NAMESPACE@"
resources: [nodes.yaml, coordinators.yaml, network-policies.yaml]

# Changed settings get a ConfigMap with a new name, so that their pods count as changed.
configMapGenerator:
  - name: gantry-node
    files: [settings/gantry-node-0.yaml, settings/gantry-node-1.yaml, settings/gantry-node-2.yaml]
  - name: gantry-coordinator
    files: [settings/gantry-coordinator-0.yaml, settings/gantry-coordinator-1.yaml]

# Secrets keep their names: running processes read new certificates by themselves.
secretGenerator:
  - name: gantry-node
    files: [secrets/authority.pem, secrets/node.pem, secrets/master.key]
    options: {disableNameSuffixHash: true}
  - name: gantry-coordinator
    files: [secrets/authority.pem, secrets/coordinator.pem, secrets/master.key, secrets/users.keyring]
    options: {disableNameSuffixHash: true}
