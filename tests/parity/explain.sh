# shellcheck shell=bash
# The format of kubectl before 1.27, for built-in and custom kinds.
"$KUBECTL" apply -f - >/dev/null <<'END'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pots.kitchen.example}
spec:
  group: kitchen.example
  scope: Namespaced
  names: {plural: pots, kind: Pot}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          anything: {x-kubernetes-preserve-unknown-fields: true, description: It has no type.}
          empty: {type: object, description: It has no fields.}
          lids:
            type: array
            description: "The kinds are:\nflat or round,\nas you like.\n\n- one\n2. two\n    kept   as it is\n\nThe end."
            items: {type: object, description: A lid., required: [size], properties: {size: {type: integer}}}
END
for _ in $(seq 100); do "$KUBECTL" get --raw /openapi/v2 | grep -q example.kitchen && break; sleep 0.1; done
for target in pods deploy.spec.strategy pods.spec.dnsPolicy pods.spec.containers pods.spec.containers.args pods.metadata.labels \
  pods.metadata.creationTimestamp pods.spec.overhead pods.metadata.managedFields.fieldsV1 pots pots.anything pots.empty pots.lids pods.spec.wrong; do
  k explain -o plaintext-openapiv2 "$target"
done
k explain -o plaintext-openapiv2 --recursive cronjobs
k explain -o plaintext-openapiv2 --recursive crd.spec.versions.schema.openAPIV3Schema
k explain -o plaintext-openapiv2 --recursive pots
