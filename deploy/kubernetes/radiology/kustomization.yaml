apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: "@NAMESPACE@"
resources: [documents.yaml, filing.yaml, imaging.yaml, fhir.yaml, hl7.yaml, services.yaml]

configMapGenerator:
  - {name: gantry-documents, files: [settings/documents.yaml]}
  - {name: gantry-filing, files: [settings/filing.yaml]}
  - {name: gantry-imaging, files: [settings/imaging.yaml]}
  - {name: gantry-fhir, files: [settings/fhir.yaml]}
  - {name: gantry-hl7, files: [settings/hl7.yaml]}

# A changed Secret gets a new name too, which restarts its pod.
secretGenerator:
  - name: gantry-documents
    files: [secrets/authority.pem, secrets/documents.credentials, secrets/documents.pem, secrets/documents.key]
  - name: gantry-filing
    files: [secrets/authority.pem, secrets/filing.credentials]
  - name: gantry-imaging
    files: [secrets/authority.pem, secrets/imaging.credentials, secrets/imaging.pem]
  - name: gantry-fhir
    files: [secrets/authority.pem, secrets/fhir.credentials, secrets/fhir.pem]
  - name: gantry-hl7
    files: [secrets/authority.pem, secrets/hl7.credentials, secrets/hl7.pem, secrets/senders.pem]
