# The catalogue: every kind and type of the Kubernetes v1.36 API, and how it is served.
#
# The one place to add or change a kind. tools/apigen turns it into the server's schema table, the
# clients' typed structs and codecs, discovery and the OpenAPI documents.
#
# A schema's fields stand one a line. Beside plain OpenAPI:
#   x-required          always present in answers          x-pointer   absent and zero differ
#   x-keeps-zero        optional, but answers show its zero value (Go has no omitempty for it)
#   x-protobuf          field number                       x-protobuf-inline  numbers of the messages around it
#   x-kubernetes-patch-strategy, -patch-merge-key, -list-type, -list-map-keys, -map-type   merge rules
#   x-any               any JSON; the value says how protobuf carries it
#   x-feature-gate      the gate that guards the field     x-values    the `enum` of a string type; empty if Kubernetes publishes none
# A kind's schema has `x-resource`: names, scope, verbs, subresources, field selectors, table columns
# (a column without a path is computed by the kind's strategy), and `served`: has behaviour behind it.
openapi: 3.1.0
info: {title: Coxswain, version: v1.36.0}
paths: {}
components:
  schemas:
    io.k8s.api.admission.v1.AdmissionRequest:
      type: object
      properties:
        uid: {type: string, x-protobuf: 1}
        kind: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionKind", x-protobuf: 2}
        resource: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionResource", x-protobuf: 3}
        subResource: {type: string, x-protobuf: 4}
        requestKind: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionKind", x-pointer: true, x-protobuf: 13}
        requestResource: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionResource", x-pointer: true, x-protobuf: 14}
        requestSubResource: {type: string, x-protobuf: 15}
        name: {type: string, x-protobuf: 5}
        namespace: {type: string, x-protobuf: 6}
        operation: {$ref: "#/components/schemas/io.k8s.api.admission.v1.Operation", x-protobuf: 7}
        userInfo: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.UserInfo", x-protobuf: 8}
        object: {x-any: raw-extension, x-protobuf: 9}
        oldObject: {x-any: raw-extension, x-protobuf: 10}
        dryRun: {type: boolean, x-pointer: true, x-protobuf: 11}
        options: {x-any: raw-extension, x-protobuf: 12}
    io.k8s.api.admission.v1.AdmissionResponse:
      type: object
      properties:
        uid: {type: string, x-protobuf: 1}
        allowed: {type: boolean, x-protobuf: 2}
        status: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Status", x-pointer: true, x-protobuf: 3}
        patch: {type: string, format: byte, x-protobuf: 4}
        patchType: {$ref: "#/components/schemas/io.k8s.api.admission.v1.PatchType", x-pointer: true, x-protobuf: 5}
        auditAnnotations: {type: object, additionalProperties: {type: string}, x-protobuf: 6}
        warnings: {type: array, items: {type: string}, x-protobuf: 7}
    io.k8s.api.admission.v1.AdmissionReview:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        request: {$ref: "#/components/schemas/io.k8s.api.admission.v1.AdmissionRequest", x-pointer: true, x-protobuf: 1}
        response: {$ref: "#/components/schemas/io.k8s.api.admission.v1.AdmissionResponse", x-pointer: true, x-protobuf: 2}
    io.k8s.api.admission.v1.Operation:
      {type: string, x-values: [CREATE, UPDATE, DELETE, CONNECT]}
    io.k8s.api.admission.v1.PatchType:
      {type: string, x-values: [JSONPatch]}
    io.k8s.api.admissionregistration.v1.ApplyConfiguration:
      description: "A mutation that is merged into the object as in server-side apply."
      type: object
      properties:
        expression: {type: string, x-protobuf: 1, description: "CEL expression that returns an Object, such as `Object{spec: Object.spec{replicas: 2}}`. It may not set atomic lists, maps or structs."}
    io.k8s.api.admissionregistration.v1.AuditAnnotation:
      description: "An annotation that a policy adds to the audit event of a request."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Key of the audit annotation. It is prefixed with the policy name and a slash."}
        valueExpression: {type: string, x-required: true, x-protobuf: 2, description: "CEL expression that returns the annotation's value as a string, or null to omit the annotation."}
    io.k8s.api.admissionregistration.v1.ExpressionWarning:
      description: "A problem that type checking found in a CEL expression."
      type: object
      properties:
        fieldRef: {type: string, x-required: true, x-protobuf: 2, description: "The path of the expression, such as spec.validations[0].expression."}
        warning: {type: string, x-required: true, x-protobuf: 3, description: "The type errors of the expression, for each kind that was checked."}
    io.k8s.api.admissionregistration.v1.FailurePolicyType:
      {type: string, x-values: [Ignore, Fail]}
    io.k8s.api.admissionregistration.v1.JSONPatch:
      description: "A mutation expressed as JSON patch operations."
      type: object
      properties:
        expression: {type: string, x-protobuf: 1, description: "CEL expression that returns a list such as `[JSONPatch{op: 'add', path: '/spec/replicas', value: 2}]`."}
    io.k8s.api.admissionregistration.v1.MatchCondition:
      description: "An expression that decides whether a webhook or a policy applies."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Qualified name of the match condition, unique in the list."}
        expression: {type: string, x-required: true, x-protobuf: 2, description: "CEL expression that returns a bool. It can use object, oldObject, request and authorizer."}
    io.k8s.api.admissionregistration.v1.MatchPolicyType:
      {type: string, x-values: [Exact, Equivalent]}
    io.k8s.api.admissionregistration.v1.MatchResources:
      description: "Selects the requests that a policy or binding applies to. All criteria must match."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        namespaceSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 1, description: "Selects requests by the labels of the object's namespace. By default, all namespaces match."}
        objectSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 2, description: "Selects requests by the labels of the new or the old object. By default, all objects match."}
        resourceRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.NamedRuleWithOperations"}, x-protobuf: 3, description: "Operations and resources to match. A request must match at least one rule."}
        excludeResourceRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.NamedRuleWithOperations"}, x-protobuf: 4, description: "Operations and resources to exclude. A request that matches any of these rules is skipped."}
        matchPolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchPolicyType", x-pointer: true, x-protobuf: 7, description: "Equivalent (the default): rules also match other versions of their resources. Exact: they do not."}
    io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy:
      description: "Changes objects with CEL before they are stored. It needs a binding to have an effect."
      x-resource:
        {group: admissionregistration.k8s.io, version: v1, kind: MutatingAdmissionPolicy, plural: mutatingadmissionpolicies, singular: mutatingadmissionpolicy, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Mutations, type: integer},
           {name: ParamKind, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata."}
        spec: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec", x-protobuf: 2, description: "What the policy changes, and in which requests."}
    io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding:
      description: "Puts a MutatingAdmissionPolicy into effect, with its parameters."
      x-resource:
        {group: admissionregistration.k8s.io, version: v1, kind: MutatingAdmissionPolicyBinding, plural: mutatingadmissionpolicybindings, singular: mutatingadmissionpolicybinding, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: PolicyName, type: string, path: ".spec.policyName"},
           {name: ParamRef, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata."}
        spec: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec", x-protobuf: 2, description: "The policy to bind, its parameters, and the requests that it applies to."}
    io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec:
      description: "Which mutating policy runs for which requests."
      type: object
      properties:
        policyName: {type: string, x-protobuf: 1, description: "Name of the policy to bind. The binding has no effect while the policy does not exist."}
        paramRef: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ParamRef", x-pointer: true, x-protobuf: 2, description: "Objects passed to the policy as `params`. The policy runs once for each object."}
        matchResources: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchResources", x-pointer: true, x-protobuf: 3, description: "Restricts the binding to some of the requests that the policy matches. If unset, it applies to all of them."}
    io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec:
      description: "The mutations of a policy, and the requests that they apply to."
      type: object
      properties:
        paramKind: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ParamKind", x-pointer: true, x-protobuf: 1, description: "Kind of the objects that expressions see as `params`. Each binding selects objects of this kind."}
        matchConstraints: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchResources", x-pointer: true, x-protobuf: 2, description: "The requests that the policy applies to. Required."}
        variables: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.Variable"}, x-protobuf: 3, description: "Named expressions that later expressions can use as `variables.NAME`. Each is evaluated on first use."}
        mutations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.Mutation"}, x-protobuf: 4, description: "Mutations to apply to the object, in order. At least one is required."}
        failurePolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.FailurePolicyType", x-pointer: true, x-protobuf: 5, description: "What happens when an expression fails or the policy is configured wrongly: Fail (the default) or Ignore."}
        matchConditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 6, description: "Up to 64 expressions that must all be true for the policy to apply."}
        reinvocationPolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ReinvocationPolicyType", x-protobuf: 7, description: "Whether the policy runs once more if a later admission step changes the object: IfNeeded or Never. Required."}
    io.k8s.api.admissionregistration.v1.MutatingWebhook:
      description: "An admission webhook that may change objects before they are stored."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the webhook, shown in messages. It needs at least three segments, as in check.example.com."}
        clientConfig: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.WebhookClientConfig", x-required: true, x-protobuf: 2, description: "How to reach the webhook."}
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.RuleWithOperations"}, x-protobuf: 3, description: "Operations and resources to match. A request must match at least one rule."}
        failurePolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.FailurePolicyType", x-pointer: true, x-protobuf: 4, description: "What happens when the webhook call fails: Fail (the default) or Ignore."}
        matchPolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchPolicyType", x-pointer: true, x-protobuf: 9, description: "Equivalent (the default): rules also match other versions of their resources. Exact: they do not."}
        namespaceSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 5, description: "Selects requests by the labels of the object's namespace. By default, all namespaces match."}
        objectSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 11, description: "Selects requests by the labels of the new or the old object. By default, all objects match."}
        sideEffects: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.SideEffectClass", x-required: true, x-pointer: true, x-protobuf: 6, description: "Side effects of the webhook: None, or NoneOnDryRun if it has side effects but skips them in a dry run."}
        timeoutSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 7, description: "Timeout of a webhook call, from 1 to 30 seconds. Defaults to 10."}
        admissionReviewVersions: {type: array, items: {type: string}, x-required: true, x-protobuf: 8, description: "AdmissionReview versions that the webhook accepts. The API server uses the first one that it supports."}
        reinvocationPolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ReinvocationPolicyType", x-pointer: true, x-protobuf: 10, description: "Whether to call the webhook once more if a later admission step changes the object: IfNeeded or Never (the default)."}
        matchConditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 12, description: "Up to 64 expressions that must all be true for the webhook to be called."}
    io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration:
      description: "Webhooks that may change objects before they are stored."
      x-resource:
        {group: admissionregistration.k8s.io, version: v1, kind: MutatingWebhookConfiguration, plural: mutatingwebhookconfigurations, singular: mutatingwebhookconfiguration, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Webhooks, type: integer},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata."}
        webhooks: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MutatingWebhook"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 2, description: "The webhooks, which are called one after the other."}
    io.k8s.api.admissionregistration.v1.Mutation:
      description: "A change that a mutating policy applies to an object."
      type: object
      properties:
        patchType: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.PatchType", x-required: true, x-protobuf: 2, description: "Type of the mutation: ApplyConfiguration or JSONPatch. The matching field must be set."}
        applyConfiguration: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ApplyConfiguration", x-pointer: true, x-protobuf: 3, description: "The mutation as a partial object, which is merged into the object of the request."}
        jsonPatch: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.JSONPatch", x-pointer: true, x-protobuf: 4, description: "The mutation as a JSON patch."}
    io.k8s.api.admissionregistration.v1.NamedRuleWithOperations:
      description: "Matches requests by operation, resource and, optionally, object name."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        resourceNames: {type: array, items: {type: string}, x-protobuf: 1, description: "Object names that the rule matches. If empty, all names match."}
        operations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.OperationType"}, x-protobuf: 1, x-protobuf-inline: [2], description: "Operations that the rule matches: CREATE, UPDATE, DELETE, CONNECT, or * for all."}
        apiGroups: {type: array, items: {type: string}, x-protobuf: 1, x-protobuf-inline: [2, 2], description: "API groups that the rule matches, or * for all."}
        apiVersions: {type: array, items: {type: string}, x-protobuf: 2, x-protobuf-inline: [2, 2], description: "API versions that the rule matches, or * for all."}
        resources: {type: array, items: {type: string}, x-protobuf: 3, x-protobuf-inline: [2, 2], description: "Resources and subresources that the rule matches, such as pods, pods/log, * or */scale."}
        scope: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ScopeType", x-pointer: true, x-protobuf: 4, x-protobuf-inline: [2, 2], description: "Scope of the resources that the rule matches: Cluster, Namespaced, or * (the default) for both."}
    io.k8s.api.admissionregistration.v1.OperationType:
      {type: string, x-values: ["*", CREATE, UPDATE, DELETE, CONNECT]}
    io.k8s.api.admissionregistration.v1.ParamKind:
      description: "The kind of the parameters of a policy."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        apiVersion: {type: string, x-protobuf: 1, description: "API group and version of the parameter objects, such as v1 or example.com/v1."}
        kind: {type: string, x-protobuf: 2, description: "Kind of the parameter objects, such as ConfigMap."}
    io.k8s.api.admissionregistration.v1.ParamRef:
      description: "Selects the parameter objects of a policy."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of a single parameter object. Set either name or selector."}
        namespace: {type: string, x-protobuf: 2, description: "Namespace of the parameter objects. Defaults to the namespace of the request."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 3, description: "Label selector for the parameter objects. Set either selector or name."}
        parameterNotFoundAction: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ParameterNotFoundActionType", x-pointer: true, x-protobuf: 4, description: "Action if no parameter object is found: Allow, or Deny, which counts as a failure of the policy. Required."}
    io.k8s.api.admissionregistration.v1.ParameterNotFoundActionType:
      {type: string, x-values: []}
    io.k8s.api.admissionregistration.v1.PatchType:
      {type: string, x-values: [ApplyConfiguration, JSONPatch]}
    io.k8s.api.admissionregistration.v1.ReinvocationPolicyType:
      {type: string, x-values: [Never, IfNeeded]}
    io.k8s.api.admissionregistration.v1.Rule:
      type: object
      properties:
        apiGroups: {type: array, items: {type: string}, x-protobuf: 1}
        apiVersions: {type: array, items: {type: string}, x-protobuf: 2}
        resources: {type: array, items: {type: string}, x-protobuf: 3}
        scope: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ScopeType", x-pointer: true, x-protobuf: 4}
    io.k8s.api.admissionregistration.v1.RuleWithOperations:
      description: "Matches requests by operation and resource."
      type: object
      properties:
        operations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.OperationType"}, x-protobuf: 1, description: "Operations that the rule matches: CREATE, UPDATE, DELETE, CONNECT, or * for all."}
        apiGroups: {type: array, items: {type: string}, x-protobuf: 1, x-protobuf-inline: [2], description: "API groups that the rule matches, or * for all."}
        apiVersions: {type: array, items: {type: string}, x-protobuf: 2, x-protobuf-inline: [2], description: "API versions that the rule matches, or * for all."}
        resources: {type: array, items: {type: string}, x-protobuf: 3, x-protobuf-inline: [2], description: "Resources and subresources that the rule matches, such as pods, pods/log, * or */scale."}
        scope: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ScopeType", x-pointer: true, x-protobuf: 4, x-protobuf-inline: [2], description: "Scope of the resources that the rule matches: Cluster, Namespaced, or * (the default) for both."}
    io.k8s.api.admissionregistration.v1.ScopeType:
      {type: string, x-values: [Cluster, Namespaced, "*"]}
    io.k8s.api.admissionregistration.v1.ServiceReference:
      description: "The Service of a webhook."
      type: object
      properties:
        namespace: {type: string, x-required: true, x-protobuf: 1, description: "The namespace of the Service."}
        name: {type: string, x-required: true, x-protobuf: 2, description: "The name of the Service."}
        path: {type: string, x-pointer: true, x-protobuf: 3, description: "URL path at which the webhook is called."}
        port: {type: integer, format: int32, x-pointer: true, x-protobuf: 4, description: "The port of the Service. The default is 443."}
    io.k8s.api.admissionregistration.v1.SideEffectClass:
      {type: string, x-values: [Unknown, None, Some, NoneOnDryRun]}
    io.k8s.api.admissionregistration.v1.TypeChecking:
      description: "Result of type checking a policy's expressions against the schemas of the kinds that it matches."
      type: object
      properties:
        expressionWarnings: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ExpressionWarning"}, x-protobuf: 1, description: "Warnings from type checking. They do not prevent the policy from running."}
    io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy:
      description: "Checks requests with CEL. It needs a binding to have an effect."
      x-resource:
        {group: admissionregistration.k8s.io, version: v1, kind: ValidatingAdmissionPolicy, plural: validatingadmissionpolicies, singular: validatingadmissionpolicy, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Validations, type: integer},
           {name: ParamKind, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata."}
        spec: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec", x-protobuf: 2, description: "What the policy checks, and in which requests."}
        status: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus", x-protobuf: 3, description: "Observed state of the policy, including the result of type checking."}
    io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding:
      description: "Puts a ValidatingAdmissionPolicy into effect, with its parameters."
      x-resource:
        {group: admissionregistration.k8s.io, version: v1, kind: ValidatingAdmissionPolicyBinding, plural: validatingadmissionpolicybindings, singular: validatingadmissionpolicybinding, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: PolicyName, type: string, path: ".spec.policyName"},
           {name: ParamRef, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata."}
        spec: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec", x-required: true, x-protobuf: 2, description: "The policy to bind, its parameters, the requests that it applies to, and the validation actions."}
    io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec:
      description: "Which validating policy runs for which requests."
      type: object
      properties:
        policyName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the policy to bind. The binding has no effect while the policy does not exist."}
        paramRef: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ParamRef", x-pointer: true, x-protobuf: 2, description: "Objects passed to the policy as `params`. The policy runs once for each object."}
        matchResources: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchResources", x-pointer: true, x-protobuf: 3, description: "Restricts the binding to some of the requests that the policy matches. If unset, it applies to all of them."}
        validationActions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ValidationAction"}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 4, description: "Actions when a validation fails: Deny, Warn or Audit. Deny and Warn cannot be combined."}
    io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec:
      description: "The validations of a policy, and the requests that they apply to."
      type: object
      properties:
        paramKind: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ParamKind", x-pointer: true, x-protobuf: 1, description: "Kind of the objects that expressions see as `params`. Each binding selects objects of this kind."}
        matchConstraints: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchResources", x-pointer: true, x-protobuf: 2, description: "The requests that the policy applies to. Required."}
        validations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.Validation"}, x-protobuf: 3, description: "CEL checks that a request must pass. A policy needs at least one validation or audit annotation."}
        failurePolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.FailurePolicyType", x-pointer: true, x-protobuf: 4, description: "What happens when an expression fails or the policy is configured wrongly: Fail (the default) or Ignore."}
        auditAnnotations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.AuditAnnotation"}, x-protobuf: 5, description: "Annotations that the policy adds to the audit event of a request."}
        matchConditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 6, description: "Up to 64 expressions that must all be true for the policy to apply."}
        variables: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.Variable"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 7, description: "Named expressions that later expressions can use as `variables.NAME`. Each is evaluated on first use."}
    io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus:
      description: "Observed state of a ValidatingAdmissionPolicy."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-protobuf: 1, description: "Generation of the policy that was last type checked."}
        typeChecking: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.TypeChecking", x-pointer: true, x-protobuf: 2, description: "The result of type checking."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Condition"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 3, description: "Current conditions of the policy."}
    io.k8s.api.admissionregistration.v1.ValidatingWebhook:
      description: "An admission webhook that may deny requests."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the webhook, shown in messages. It needs at least three segments, as in check.example.com."}
        clientConfig: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.WebhookClientConfig", x-required: true, x-protobuf: 2, description: "How to reach the webhook."}
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.RuleWithOperations"}, x-protobuf: 3, description: "Operations and resources to match. A request must match at least one rule."}
        failurePolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.FailurePolicyType", x-pointer: true, x-protobuf: 4, description: "What happens when the webhook call fails: Fail (the default) or Ignore."}
        matchPolicy: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchPolicyType", x-pointer: true, x-protobuf: 9, description: "Equivalent (the default): rules also match other versions of their resources. Exact: they do not."}
        namespaceSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 5, description: "Selects requests by the labels of the object's namespace. By default, all namespaces match."}
        objectSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 10, description: "Selects requests by the labels of the new or the old object. By default, all objects match."}
        sideEffects: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.SideEffectClass", x-required: true, x-pointer: true, x-protobuf: 6, description: "Side effects of the webhook: None, or NoneOnDryRun if it has side effects but skips them in a dry run."}
        timeoutSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 7, description: "Timeout of a webhook call, from 1 to 30 seconds. Defaults to 10."}
        admissionReviewVersions: {type: array, items: {type: string}, x-required: true, x-protobuf: 8, description: "AdmissionReview versions that the webhook accepts. The API server uses the first one that it supports."}
        matchConditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.MatchCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 11, description: "Up to 64 expressions that must all be true for the webhook to be called."}
    io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration:
      description: "Webhooks that may deny requests."
      x-resource:
        {group: admissionregistration.k8s.io, version: v1, kind: ValidatingWebhookConfiguration, plural: validatingwebhookconfigurations, singular: validatingwebhookconfiguration, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Webhooks, type: integer},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata."}
        webhooks: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ValidatingWebhook"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 2, description: "The webhooks, which are called in parallel."}
    io.k8s.api.admissionregistration.v1.Validation:
      description: "A CEL check that a request must pass."
      type: object
      properties:
        expression: {type: string, x-required: true, x-protobuf: 1, description: "CEL expression that must be true. It can use object, oldObject, request, params, namespaceObject, variables and authorizer."}
        message: {type: string, x-protobuf: 2, description: "Single-line message returned to the client when the validation fails."}
        reason: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.StatusReason", x-pointer: true, x-protobuf: 3, description: "Status reason returned when the validation fails: Invalid (the default), Forbidden or RequestEntityTooLarge."}
        messageExpression: {type: string, x-protobuf: 4, description: "CEL expression that returns the failure message. If it cannot be evaluated, `message` is used."}
    io.k8s.api.admissionregistration.v1.ValidationAction:
      {type: string, x-values: [Deny, Warn, Audit]}
    io.k8s.api.admissionregistration.v1.Variable:
      description: "A named expression of a policy."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the variable, which must be a CEL identifier. Other expressions use it as `variables.NAME`."}
        expression: {type: string, x-required: true, x-protobuf: 2, description: "CEL expression that computes the variable's value. It can use variables defined earlier in the list."}
    io.k8s.api.admissionregistration.v1.WebhookClientConfig:
      description: "How to reach a webhook. Set either url or service."
      type: object
      properties:
        url: {type: string, x-pointer: true, x-protobuf: 3, description: "URL of the webhook. It must start with https://."}
        service: {$ref: "#/components/schemas/io.k8s.api.admissionregistration.v1.ServiceReference", x-pointer: true, x-protobuf: 1, description: "The Service of the webhook."}
        caBundle: {type: string, format: byte, x-protobuf: 2, description: "PEM-encoded CA certificates used to verify the webhook's serving certificate."}
    io.k8s.api.apidiscovery.v2.APIGroupDiscovery:
      type: object
      properties:
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1}
        versions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apidiscovery.v2.APIVersionDiscovery"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [version], x-protobuf: 2}
    io.k8s.api.apidiscovery.v2.APIGroupDiscoveryList:
      type: object
      properties:
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta", x-protobuf: 1}
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apidiscovery.v2.APIGroupDiscovery"}, x-required: true, x-protobuf: 2}
    io.k8s.api.apidiscovery.v2.APIResourceDiscovery:
      type: object
      properties:
        resource: {type: string, x-required: true, x-protobuf: 1}
        responseKind: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionKind", x-pointer: true, x-protobuf: 2}
        scope: {$ref: "#/components/schemas/io.k8s.api.apidiscovery.v2.ResourceScope", x-required: true, x-protobuf: 3}
        singularResource: {type: string, x-required: true, x-protobuf: 4}
        verbs: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 5}
        shortNames: {type: array, items: {type: string}, x-kubernetes-list-type: set, x-protobuf: 6}
        categories: {type: array, items: {type: string}, x-kubernetes-list-type: set, x-protobuf: 7}
        subresources: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apidiscovery.v2.APISubresourceDiscovery"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [subresource], x-protobuf: 8}
    io.k8s.api.apidiscovery.v2.APISubresourceDiscovery:
      type: object
      properties:
        subresource: {type: string, x-required: true, x-protobuf: 1}
        responseKind: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionKind", x-pointer: true, x-protobuf: 2}
        acceptedTypes: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionKind"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [group, version, kind], x-protobuf: 3}
        verbs: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 4}
    io.k8s.api.apidiscovery.v2.APIVersionDiscovery:
      type: object
      properties:
        version: {type: string, x-required: true, x-protobuf: 1}
        resources: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apidiscovery.v2.APIResourceDiscovery"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [resource], x-protobuf: 2}
        freshness: {$ref: "#/components/schemas/io.k8s.api.apidiscovery.v2.DiscoveryFreshness", x-protobuf: 3}
    io.k8s.api.apidiscovery.v2.DiscoveryFreshness:
      {type: string, x-values: [Current, Stale]}
    io.k8s.api.apidiscovery.v2.ResourceScope:
      {type: string, x-values: [Cluster, Namespaced]}
    io.k8s.api.apps.v1.ControllerRevision:
      description: "A snapshot of a workload's template, kept for rollbacks."
      x-resource:
        {group: apps, version: v1, kind: ControllerRevision, plural: controllerrevisions, singular: controllerrevision, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Controller, type: string},
           {name: Revision, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        data: {x-any: raw-extension, x-protobuf: 2, description: "The workload state saved in this revision."}
        revision: {type: integer, format: int64, x-required: true, x-protobuf: 3, description: "Number of the revision; larger is newer."}
    io.k8s.api.apps.v1.DaemonSet:
      description: "Runs one pod on every eligible node."
      x-resource:
        {group: apps, version: v1, kind: DaemonSet, plural: daemonsets, singular: daemonset, scope: Namespaced, short: [ds], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Desired, type: integer},
           {name: Current, type: integer},
           {name: Ready, type: integer},
           {name: Up-to-date, type: integer},
           {name: Available, type: integer},
           {name: Node Selector, type: string},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DaemonSetSpec", x-protobuf: 2, description: "Desired state of the DaemonSet."}
        status: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DaemonSetStatus", x-protobuf: 3, description: "Last observed state of the DaemonSet."}
    io.k8s.api.apps.v1.DaemonSetCondition:
      description: "A condition of a DaemonSet."
      type: object
      properties:
        type: {type: string, x-required: true, x-protobuf: 1, description: "Type of the condition."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 5, description: "Human-readable details about the condition."}
    io.k8s.api.apps.v1.DaemonSetSpec:
      description: "Desired state of a DaemonSet."
      type: object
      properties:
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-required: true, x-pointer: true, x-protobuf: 1, description: "Label selector for the pods of the DaemonSet. It must match the template's labels and is immutable."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-required: true, x-protobuf: 2, description: "Template of the pod that runs on each node. Its nodeSelector and affinity select the nodes."}
        updateStrategy: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DaemonSetUpdateStrategy", x-protobuf: 3, description: "How the pods are replaced when the template changes."}
        minReadySeconds: {type: integer, format: int32, x-protobuf: 4, description: "Seconds that a new pod must be ready before it counts as available."}
        revisionHistoryLimit: {type: integer, format: int32, x-pointer: true, x-protobuf: 6, description: "How many old revisions are kept for a rollback. Defaults to 10."}
    io.k8s.api.apps.v1.DaemonSetStatus:
      description: "Last observed state of a DaemonSet."
      type: object
      properties:
        currentNumberScheduled: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Number of eligible nodes that are running the daemon pod."}
        numberMisscheduled: {type: integer, format: int32, x-required: true, x-protobuf: 2, description: "Number of nodes that are running the daemon pod although they are not eligible."}
        desiredNumberScheduled: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Number of nodes that should run the daemon pod."}
        numberReady: {type: integer, format: int32, x-required: true, x-protobuf: 4, description: "Number of nodes whose daemon pod is ready."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 5, description: "Generation of the spec that this status reflects."}
        updatedNumberScheduled: {type: integer, format: int32, x-protobuf: 6, description: "Number of nodes whose daemon pod was created from the current template."}
        numberAvailable: {type: integer, format: int32, x-protobuf: 7, description: "Number of nodes whose daemon pod has been ready for at least minReadySeconds."}
        numberUnavailable: {type: integer, format: int32, x-protobuf: 8, description: "Number of eligible nodes without an available daemon pod."}
        collisionCount: {type: integer, format: int32, x-pointer: true, x-protobuf: 9, description: "Number of ControllerRevision name collisions. It is included in the hash for the next name."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DaemonSetCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 10, description: "Current conditions of the DaemonSet."}
    io.k8s.api.apps.v1.DaemonSetUpdateStrategy:
      description: "How the pods of a DaemonSet are replaced."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DaemonSetUpdateStrategyType", x-protobuf: 1, description: "Update strategy: RollingUpdate (the default), or OnDelete, which replaces a pod only after it is deleted."}
        rollingUpdate: {$ref: "#/components/schemas/io.k8s.api.apps.v1.RollingUpdateDaemonSet", x-pointer: true, x-protobuf: 2, description: "Settings of the RollingUpdate strategy."}
    io.k8s.api.apps.v1.DaemonSetUpdateStrategyType:
      {type: string, x-values: [RollingUpdate, OnDelete]}
    io.k8s.api.apps.v1.Deployment:
      description: "Keeps a number of identical pods running and replaces them step by step when the template changes."
      x-resource:
        {group: apps, version: v1, kind: Deployment, plural: deployments, singular: deployment, scope: Namespaced, short: [deploy], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [scale, status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Ready, type: string},
           {name: Up-to-date, type: string},
           {name: Available, type: string},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DeploymentSpec", x-protobuf: 2, description: "Desired state of the Deployment."}
        status: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DeploymentStatus", x-protobuf: 3, description: "Last observed state of the Deployment."}
    io.k8s.api.apps.v1.DeploymentCondition:
      description: "A condition of a Deployment."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DeploymentConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition: Available, Progressing or ReplicaFailure."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastUpdateTime: {type: string, format: date-time, x-protobuf: 6, description: "When the condition was last updated."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 7, description: "When the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 5, description: "Human-readable details about the condition."}
    io.k8s.api.apps.v1.DeploymentConditionType:
      {type: string, x-values: []}
    io.k8s.api.apps.v1.DeploymentSpec:
      description: "Desired state of a Deployment."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Desired number of pods. Defaults to 1."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-required: true, x-pointer: true, x-protobuf: 2, description: "Label selector for the pods of the Deployment. It must match the template's labels and is immutable."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-required: true, x-protobuf: 3, description: "Template for the pods of the Deployment. Its restartPolicy must be Always."}
        strategy: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DeploymentStrategy", x-kubernetes-patch-strategy: retainKeys, x-protobuf: 4, description: "How old pods are replaced by new ones."}
        minReadySeconds: {type: integer, format: int32, x-protobuf: 5, description: "Seconds a new pod must stay ready before it counts as available. Defaults to 0."}
        revisionHistoryLimit: {type: integer, format: int32, x-pointer: true, x-protobuf: 6, description: "How many old ReplicaSets to keep for rollbacks. Defaults to 10."}
        paused: {type: boolean, x-protobuf: 7, description: "While true, a changed template is not rolled out."}
        progressDeadlineSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 9, description: "Seconds without progress after which the rollout is reported as failed. Defaults to 600."}
    io.k8s.api.apps.v1.DeploymentStatus:
      description: "Last observed state of a Deployment."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-protobuf: 1, description: "Generation of the spec that this status reflects."}
        replicas: {type: integer, format: int32, x-protobuf: 2, description: "Number of pods of all revisions, excluding terminating pods."}
        updatedReplicas: {type: integer, format: int32, x-protobuf: 3, description: "Number of pods created from the current template."}
        readyReplicas: {type: integer, format: int32, x-protobuf: 7, description: "Number of ready pods."}
        availableReplicas: {type: integer, format: int32, x-protobuf: 4, description: "Number of pods that have been ready for at least minReadySeconds."}
        unavailableReplicas: {type: integer, format: int32, x-protobuf: 5, description: "Number of pods that must still become available to reach the desired number of replicas."}
        terminatingReplicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 9, description: "Number of terminating pods."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DeploymentCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 6, description: "Current conditions of the Deployment: Available, Progressing and ReplicaFailure."}
        collisionCount: {type: integer, format: int32, x-pointer: true, x-protobuf: 8, description: "Number of ReplicaSet name collisions. It is included in the hash for the next name."}
    io.k8s.api.apps.v1.DeploymentStrategy:
      description: "How old pods are replaced by new ones."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.apps.v1.DeploymentStrategyType", x-protobuf: 1, description: "RollingUpdate replaces pods step by step (the default); Recreate stops all old ones first."}
        rollingUpdate: {$ref: "#/components/schemas/io.k8s.api.apps.v1.RollingUpdateDeployment", x-pointer: true, x-protobuf: 2, description: "Settings of the RollingUpdate strategy."}
    io.k8s.api.apps.v1.DeploymentStrategyType:
      {type: string, x-values: [Recreate, RollingUpdate]}
    io.k8s.api.apps.v1.PersistentVolumeClaimRetentionPolicyType:
      {type: string, x-values: []}
    io.k8s.api.apps.v1.PodManagementPolicyType:
      {type: string, x-values: [OrderedReady, Parallel]}
    io.k8s.api.apps.v1.ReplicaSet:
      description: "Keeps a number of identical pods running. Usually created by a Deployment."
      x-resource:
        {group: apps, version: v1, kind: ReplicaSet, plural: replicasets, singular: replicaset, scope: Namespaced, short: [rs], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [scale, status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Desired, type: integer},
           {name: Current, type: integer},
           {name: Ready, type: integer},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.apps.v1.ReplicaSetSpec", x-protobuf: 2, description: "Desired state of the ReplicaSet."}
        status: {$ref: "#/components/schemas/io.k8s.api.apps.v1.ReplicaSetStatus", x-protobuf: 3, description: "Last observed state of the ReplicaSet."}
    io.k8s.api.apps.v1.ReplicaSetCondition:
      description: "A condition of a ReplicaSet."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.apps.v1.ReplicaSetConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 5, description: "Human-readable details about the condition."}
    io.k8s.api.apps.v1.ReplicaSetConditionType:
      {type: string, x-values: []}
    io.k8s.api.apps.v1.ReplicaSetSpec:
      description: "Desired state of a ReplicaSet."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Desired number of pods. Defaults to 1."}
        minReadySeconds: {type: integer, format: int32, x-protobuf: 4, description: "Seconds a pod must stay ready before it counts as available."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-required: true, x-pointer: true, x-protobuf: 2, description: "Label selector for the pods of the ReplicaSet. It must match the template's labels and is immutable."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-protobuf: 3, description: "Template for the pods of the ReplicaSet."}
    io.k8s.api.apps.v1.ReplicaSetStatus:
      description: "Last observed state of a ReplicaSet."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Number of pods of the ReplicaSet, excluding terminating pods."}
        fullyLabeledReplicas: {type: integer, format: int32, x-protobuf: 2, description: "Number of pods that have all the labels of the template."}
        readyReplicas: {type: integer, format: int32, x-protobuf: 4, description: "Number of ready pods."}
        availableReplicas: {type: integer, format: int32, x-protobuf: 5, description: "Number of pods that have been ready for at least minReadySeconds."}
        terminatingReplicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 7, description: "Number of terminating pods."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 3, description: "Generation of the spec that this status reflects."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apps.v1.ReplicaSetCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 6, description: "Current conditions of the ReplicaSet, such as ReplicaFailure."}
    io.k8s.api.apps.v1.RollingUpdateDaemonSet:
      description: "Limits how many nodes a DaemonSet's rolling update affects at a time."
      type: object
      properties:
        maxUnavailable: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 1, description: "Maximum number or percentage of nodes without an available daemon pod during an update. Defaults to 1."}
        maxSurge: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 2, description: "Maximum number or percentage of nodes that run both the old and the new pod during an update. Defaults to 0."}
    io.k8s.api.apps.v1.RollingUpdateDeployment:
      description: "Limits the number of unavailable and extra pods during a rolling update."
      type: object
      properties:
        maxUnavailable: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 1, description: "Maximum number or percentage (rounded down) of unavailable pods during an update. Defaults to 25%."}
        maxSurge: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 2, description: "Maximum number or percentage (rounded up) of pods above the desired number during an update. Defaults to 25%."}
    io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy:
      description: "Which pods are updated, and how many at a time."
      type: object
      properties:
        partition: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Pods with an ordinal below this value keep the old template. Defaults to 0, which updates all pods."}
        maxUnavailable: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 2, x-feature-gate: MaxUnavailableStatefulSet, description: "Maximum number or percentage of unavailable pods during an update. Defaults to 1."}
    io.k8s.api.apps.v1.StatefulSet:
      description: "Runs pods with stable names, hostnames and volumes, for example for databases."
      x-resource:
        {group: apps, version: v1, kind: StatefulSet, plural: statefulsets, singular: statefulset, scope: Namespaced, short: [sts], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [scale, status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Ready, type: string},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetSpec", x-protobuf: 2, description: "Desired state of the StatefulSet."}
        status: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetStatus", x-protobuf: 3, description: "Last observed state of the StatefulSet."}
    io.k8s.api.apps.v1.StatefulSetCondition:
      description: "A condition of a StatefulSet."
      type: object
      properties:
        type: {type: string, x-required: true, x-protobuf: 1, description: "Type of the condition."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 5, description: "Human-readable details about the condition."}
    io.k8s.api.apps.v1.StatefulSetOrdinals:
      description: "How the pods of a StatefulSet are numbered."
      type: object
      properties:
        start: {type: integer, format: int32, x-keeps-zero: true, x-protobuf: 1, description: "Ordinal of the first pod. Defaults to 0."}
    io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy:
      description: "Controls when the PersistentVolumeClaims of a StatefulSet are deleted."
      type: object
      properties:
        whenDeleted: {$ref: "#/components/schemas/io.k8s.api.apps.v1.PersistentVolumeClaimRetentionPolicyType", x-protobuf: 1, description: "What happens to the PersistentVolumeClaims when the StatefulSet is deleted: Retain (the default) or Delete."}
        whenScaled: {$ref: "#/components/schemas/io.k8s.api.apps.v1.PersistentVolumeClaimRetentionPolicyType", x-protobuf: 2, description: "What happens to the PersistentVolumeClaims of pods removed by a scale-down: Retain (the default) or Delete."}
    io.k8s.api.apps.v1.StatefulSetSpec:
      description: "Desired state of a StatefulSet."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Desired number of pods. Defaults to 1."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-required: true, x-pointer: true, x-protobuf: 2, description: "Label selector for the pods of the StatefulSet. It must match the template's labels and is immutable."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-required: true, x-protobuf: 3, description: "Template for the pods of the StatefulSet."}
        volumeClaimTemplates: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaim"}, x-protobuf: 4, description: "Templates for each pod's own PersistentVolumeClaims. A claim replaces a pod template volume of the same name."}
        serviceName: {type: string, x-keeps-zero: true, x-protobuf: 5, description: "Headless Service that gives the pods their DNS names. Immutable."}
        podManagementPolicy: {$ref: "#/components/schemas/io.k8s.api.apps.v1.PodManagementPolicyType", x-protobuf: 6, description: "OrderedReady (the default): pods start and stop one after the other. Parallel: all at once."}
        updateStrategy: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetUpdateStrategy", x-protobuf: 7, description: "How the pods are replaced when the template changes."}
        revisionHistoryLimit: {type: integer, format: int32, x-pointer: true, x-protobuf: 8, description: "How many old revisions are kept for a rollback. Defaults to 10."}
        minReadySeconds: {type: integer, format: int32, x-protobuf: 9, description: "Seconds that a new pod must be ready before it counts as available."}
        persistentVolumeClaimRetentionPolicy: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy", x-pointer: true, x-protobuf: 10, description: "Controls when the PersistentVolumeClaims created from volumeClaimTemplates are deleted."}
        ordinals: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetOrdinals", x-pointer: true, x-protobuf: 11, description: "How the pods are numbered."}
    io.k8s.api.apps.v1.StatefulSetStatus:
      description: "Last observed state of a StatefulSet."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-protobuf: 1, description: "Generation of the spec that this status reflects."}
        replicas: {type: integer, format: int32, x-required: true, x-protobuf: 2, description: "Number of existing pods of the StatefulSet."}
        readyReplicas: {type: integer, format: int32, x-protobuf: 3, description: "Number of ready pods."}
        currentReplicas: {type: integer, format: int32, x-protobuf: 4, description: "Number of pods at currentRevision."}
        updatedReplicas: {type: integer, format: int32, x-protobuf: 5, description: "Number of pods at updateRevision."}
        currentRevision: {type: string, x-protobuf: 6, description: "Name of the revision from which pods were created before the ongoing update."}
        updateRevision: {type: string, x-protobuf: 7, description: "Name of the revision to which pods are updated."}
        collisionCount: {type: integer, format: int32, x-pointer: true, x-protobuf: 9, description: "Number of ControllerRevision name collisions. It is included in the hash for the next name."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 10, description: "Current conditions of the StatefulSet."}
        availableReplicas: {type: integer, format: int32, x-keeps-zero: true, x-protobuf: 11, description: "Number of pods that have been ready for at least minReadySeconds."}
    io.k8s.api.apps.v1.StatefulSetUpdateStrategy:
      description: "How the pods of a StatefulSet are replaced."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.apps.v1.StatefulSetUpdateStrategyType", x-protobuf: 1, description: "Update strategy: RollingUpdate (the default), or OnDelete, which replaces a pod only after it is deleted."}
        rollingUpdate: {$ref: "#/components/schemas/io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy", x-pointer: true, x-protobuf: 2, description: "Settings of the RollingUpdate strategy."}
    io.k8s.api.apps.v1.StatefulSetUpdateStrategyType:
      {type: string, x-values: [RollingUpdate, OnDelete]}
    io.k8s.api.authentication.v1.BoundObjectReference:
      type: object
      properties:
        kind: {type: string, x-protobuf: 1}
        apiVersion: {type: string, x-protobuf: 2}
        name: {type: string, x-protobuf: 3}
        uid: {type: string, x-protobuf: 4}
    io.k8s.api.authentication.v1.SelfSubjectReview:
      description: "Returns the username and groups with which the API server authenticated the caller."
      x-resource:
        {group: authentication.k8s.io, version: v1, kind: SelfSubjectReview, plural: selfsubjectreviews, singular: selfsubjectreview, scope: Cluster,
         verbs: [create], subresources: [], served: true}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        status: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.SelfSubjectReviewStatus", x-protobuf: 2, description: "Result of the review, set by the API server."}
    io.k8s.api.authentication.v1.SelfSubjectReviewStatus:
      description: "The authenticated identity of the caller."
      type: object
      properties:
        userInfo: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.UserInfo", x-protobuf: 1, description: "Username, groups and other attributes of the caller."}
    io.k8s.api.authentication.v1.TokenRequest:
      description: "Asks for a token of a ServiceAccount."
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name and namespace of the ServiceAccount."}
        spec: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.TokenRequestSpec", x-protobuf: 2, description: "Audiences and lifetime of the token."}
        status: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.TokenRequestStatus", x-protobuf: 3, description: "The issued token, set by the API server."}
    io.k8s.api.authentication.v1.TokenRequestSpec:
      type: object
      properties:
        audiences: {type: array, items: {type: string}, x-protobuf: 1}
        expirationSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 4}
        boundObjectRef: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.BoundObjectReference", x-pointer: true, x-protobuf: 3}
    io.k8s.api.authentication.v1.TokenRequestStatus:
      type: object
      properties:
        token: {type: string, x-protobuf: 1}
        expirationTimestamp: {type: string, format: date-time, x-protobuf: 2}
    io.k8s.api.authentication.v1.TokenReview:
      description: "Asks which user a token belongs to."
      x-resource:
        {group: authentication.k8s.io, version: v1, kind: TokenReview, plural: tokenreviews, singular: tokenreview, scope: Cluster,
         verbs: [create], subresources: [], served: true}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.TokenReviewSpec", x-required: true, x-protobuf: 2, description: "The token to authenticate, and the accepted audiences."}
        status: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.TokenReviewStatus", x-protobuf: 3, description: "Result of the review, set by the API server."}
    io.k8s.api.authentication.v1.TokenReviewSpec:
      description: "The token to check."
      type: object
      properties:
        token: {type: string, x-required: true, x-protobuf: 1, description: "The bearer token to authenticate."}
        audiences: {type: array, items: {type: string}, x-protobuf: 2, description: "Accepted audiences. The token must be valid for at least one. Defaults to the API server's audience."}
    io.k8s.api.authentication.v1.TokenReviewStatus:
      description: "Result of authenticating a token."
      type: object
      properties:
        authenticated: {type: boolean, x-protobuf: 1, description: "Whether the token is valid."}
        user: {$ref: "#/components/schemas/io.k8s.api.authentication.v1.UserInfo", x-protobuf: 2, description: "The user that the token belongs to."}
        audiences: {type: array, items: {type: string}, x-protobuf: 4, description: "The audiences from spec.audiences for which the token is valid."}
        error: {type: string, x-protobuf: 3, description: "Why the token could not be checked."}
    io.k8s.api.authentication.v1.UserInfo:
      description: "An authenticated user."
      type: object
      properties:
        username: {type: string, x-protobuf: 1, description: "Name of the user."}
        uid: {type: string, x-protobuf: 2, description: "Identifier that tells users of the same name apart."}
        groups: {type: array, items: {type: string}, x-protobuf: 3, description: "Groups the user is in."}
        extra: {type: object, additionalProperties: {type: array, items: {type: string}}, x-protobuf: 4, description: "Additional user attributes from the authenticator."}
    io.k8s.api.authorization.v1.FieldSelectorAttributes:
      description: "A field selector of a request."
      type: object
      properties:
        rawSelector: {type: string, x-protobuf: 1, description: "The selector as a string, as in a URL query parameter."}
        requirements: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement"}, x-protobuf: 2, description: "The selector as a list of requirements, all of which must match."}
    io.k8s.api.authorization.v1.LabelSelectorAttributes:
      description: "A label selector of a request."
      type: object
      properties:
        rawSelector: {type: string, x-protobuf: 1, description: "The selector as a string, as in a URL query parameter."}
        requirements: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement"}, x-protobuf: 2, description: "The selector as a list of requirements, all of which must match."}
    io.k8s.api.authorization.v1.LocalSubjectAccessReview:
      description: "Checks whether a user is authorized to perform an action in one namespace."
      x-resource:
        {group: authorization.k8s.io, version: v1, kind: LocalSubjectAccessReview, plural: localsubjectaccessreviews, singular: localsubjectaccessreview, scope: Namespaced,
         verbs: [create], subresources: [], served: true}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SubjectAccessReviewSpec", x-required: true, x-protobuf: 2, description: "The user and the action to authorize."}
        status: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SubjectAccessReviewStatus", x-protobuf: 3, description: "Result of the review, set by the API server."}
    io.k8s.api.authorization.v1.NonResourceAttributes:
      description: "Attributes of a request for a non-resource URL."
      type: object
      properties:
        path: {type: string, x-protobuf: 1, description: "URL path of the request, for example /healthz."}
        verb: {type: string, x-protobuf: 2, description: "HTTP method of the request in lower case, for example get."}
    io.k8s.api.authorization.v1.NonResourceRule:
      description: "Actions that the user may perform on non-resource URLs."
      type: object
      properties:
        verbs: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Allowed HTTP methods, in lower case. * means all."}
        nonResourceURLs: {type: array, items: {type: string}, x-protobuf: 2, description: "URL paths that the rule applies to. A trailing * matches any suffix."}
    io.k8s.api.authorization.v1.ResourceAttributes:
      description: "Attributes of a request for an API resource."
      type: object
      properties:
        namespace: {type: string, x-protobuf: 1, description: "Namespace of the request. Empty means all namespaces, or that the resource is cluster-scoped."}
        verb: {type: string, x-protobuf: 2, description: "API verb of the request, for example get, list or create. * means all."}
        group: {type: string, x-protobuf: 3, description: "API group of the requested resource. * means all."}
        version: {type: string, x-protobuf: 4, description: "The version of the API group. * means all."}
        resource: {type: string, x-protobuf: 5, description: "The resource, for example pods. * means all."}
        subresource: {type: string, x-protobuf: 6, description: "The subresource, for example log."}
        name: {type: string, x-protobuf: 7, description: "Name of the requested object. Empty means all objects."}
        fieldSelector: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.FieldSelectorAttributes", x-pointer: true, x-protobuf: 8, description: "Field selector that restricts the request."}
        labelSelector: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.LabelSelectorAttributes", x-pointer: true, x-protobuf: 9, description: "Label selector that restricts the request."}
    io.k8s.api.authorization.v1.ResourceRule:
      description: "Actions that the user may perform on API resources."
      type: object
      properties:
        verbs: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Allowed API verbs, for example get, list or create. * means all."}
        apiGroups: {type: array, items: {type: string}, x-protobuf: 2, description: "API groups that the rule applies to. * means all."}
        resources: {type: array, items: {type: string}, x-protobuf: 3, description: "Resources that the rule applies to, for example pods or pods/log. * means all."}
        resourceNames: {type: array, items: {type: string}, x-protobuf: 4, description: "Names of the objects that the rule applies to. Empty means all objects."}
    io.k8s.api.authorization.v1.SelfSubjectAccessReview:
      description: "Checks whether the caller is authorized to perform an action."
      x-resource:
        {group: authorization.k8s.io, version: v1, kind: SelfSubjectAccessReview, plural: selfsubjectaccessreviews, singular: selfsubjectaccessreview, scope: Cluster,
         verbs: [create], subresources: [], served: true}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec", x-required: true, x-protobuf: 2, description: "The action to authorize for the caller."}
        status: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SubjectAccessReviewStatus", x-protobuf: 3, description: "Result of the review, set by the API server."}
    io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec:
      description: "The action to authorize. Set either resourceAttributes or nonResourceAttributes."
      type: object
      properties:
        resourceAttributes: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.ResourceAttributes", x-pointer: true, x-protobuf: 1, description: "The request to authorize, if it is for an API resource."}
        nonResourceAttributes: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.NonResourceAttributes", x-pointer: true, x-protobuf: 2, description: "The request to authorize, if it is for a non-resource URL."}
    io.k8s.api.authorization.v1.SelfSubjectRulesReview:
      description: "Lists the caller's permissions in a namespace."
      x-resource:
        {group: authorization.k8s.io, version: v1, kind: SelfSubjectRulesReview, plural: selfsubjectrulesreviews, singular: selfsubjectrulesreview, scope: Cluster,
         verbs: [create], subresources: [], served: true}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec", x-required: true, x-protobuf: 2, description: "Selects the namespace for which the caller's permissions are listed."}
        status: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SubjectRulesReviewStatus", x-protobuf: 3, description: "Result of the review, set by the API server."}
    io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec:
      description: "Selects the namespace for which the caller's permissions are listed."
      type: object
      properties:
        namespace: {type: string, x-protobuf: 1, description: "Namespace for which the caller's permissions are listed."}
    io.k8s.api.authorization.v1.SubjectAccessReview:
      description: "Checks whether a user is authorized to perform an action."
      x-resource:
        {group: authorization.k8s.io, version: v1, kind: SubjectAccessReview, plural: subjectaccessreviews, singular: subjectaccessreview, scope: Cluster,
         verbs: [create], subresources: [], served: true}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SubjectAccessReviewSpec", x-required: true, x-protobuf: 2, description: "The user and the action to authorize."}
        status: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.SubjectAccessReviewStatus", x-protobuf: 3, description: "Result of the review, set by the API server."}
    io.k8s.api.authorization.v1.SubjectAccessReviewSpec:
      description: "The user and the action to authorize."
      type: object
      properties:
        resourceAttributes: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.ResourceAttributes", x-pointer: true, x-protobuf: 1, description: "The request to authorize, if it is for an API resource."}
        nonResourceAttributes: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.NonResourceAttributes", x-pointer: true, x-protobuf: 2, description: "The request to authorize, if it is for a non-resource URL."}
        user: {type: string, x-protobuf: 3, description: "Name of the user."}
        groups: {type: array, items: {type: string}, x-protobuf: 4, description: "Groups the user is in."}
        extra: {type: object, additionalProperties: {type: array, items: {type: string}}, x-protobuf: 5, description: "Additional attributes of the user."}
        uid: {type: string, x-protobuf: 6, description: "Identifier of the user."}
    io.k8s.api.authorization.v1.SubjectAccessReviewStatus:
      description: "Result of an authorization check."
      type: object
      properties:
        allowed: {type: boolean, x-required: true, x-protobuf: 1, description: "Whether the action is allowed."}
        denied: {type: boolean, x-protobuf: 4, description: "Whether the action is explicitly denied. If both allowed and denied are false, no rule allows the action."}
        reason: {type: string, x-protobuf: 2, description: "Why the action is allowed or denied."}
        evaluationError: {type: string, x-protobuf: 3, description: "Error message about authorization rules that could not be evaluated."}
    io.k8s.api.authorization.v1.SubjectRulesReviewStatus:
      description: "The permissions of a user in a namespace."
      type: object
      properties:
        resourceRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.ResourceRule"}, x-required: true, x-protobuf: 1, description: "Actions that the user may perform on API resources."}
        nonResourceRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.authorization.v1.NonResourceRule"}, x-required: true, x-protobuf: 2, description: "Actions that the user may perform on non-resource URLs."}
        incomplete: {type: boolean, x-required: true, x-protobuf: 3, description: "True if the returned lists of rules may be incomplete."}
        evaluationError: {type: string, x-protobuf: 4, description: "Error message that explains why the lists of rules may be incomplete."}
    io.k8s.api.autoscaling.v1.CrossVersionObjectReference:
      description: "Reference to an object in the same namespace."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        kind: {type: string, x-required: true, x-protobuf: 1, description: "Kind of the referenced object."}
        name: {type: string, x-required: true, x-protobuf: 2, description: "Name of the referenced object."}
        apiVersion: {type: string, x-protobuf: 3, description: "API group and version of the referenced object."}
    io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler:
      description: "Scales a workload according to the load of its pods. This older API version supports only CPU usage."
      x-resource:
        {group: autoscaling, version: v1, kind: HorizontalPodAutoscaler, plural: horizontalpodautoscalers, singular: horizontalpodautoscaler, scope: Namespaced, short: [hpa], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Reference, type: string},
           {name: Targets, type: string},
           {name: MinPods, type: string},
           {name: MaxPods, type: string},
           {name: Replicas, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec", x-required: true, x-protobuf: 2, description: "Desired state of the HorizontalPodAutoscaler."}
        status: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus", x-protobuf: 3, description: "Last observed state of the HorizontalPodAutoscaler."}
    io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec:
      description: "Desired state of a HorizontalPodAutoscaler."
      type: object
      properties:
        scaleTargetRef: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v1.CrossVersionObjectReference", x-required: true, x-protobuf: 1, description: "The workload to scale, for example a Deployment."}
        minReplicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Minimum number of replicas. Defaults to 1."}
        maxReplicas: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Maximum number of replicas."}
        targetCPUUtilizationPercentage: {type: integer, format: int32, x-pointer: true, x-protobuf: 4, description: "Target average CPU usage of the pods, as a percentage of their requests. Defaults to 80 if there is no other metric."}
    io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus:
      description: "Last observed state of a HorizontalPodAutoscaler."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-pointer: true, x-protobuf: 1, description: "Generation of the spec that this status reflects."}
        lastScaleTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 2, description: "When the autoscaler last changed the number of replicas."}
        currentReplicas: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Current number of replicas of the scaled workload."}
        desiredReplicas: {type: integer, format: int32, x-required: true, x-protobuf: 4, description: "Desired number of replicas, as computed by the autoscaler."}
        currentCPUUtilizationPercentage: {type: integer, format: int32, x-pointer: true, x-protobuf: 5, description: "Current average CPU usage of the pods, as a percentage of their requests."}
    io.k8s.api.autoscaling.v1.Scale:
      description: "The scale subresource, which reads and sets the number of replicas of a workload."
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v1.ScaleSpec", x-protobuf: 2, description: "Desired scale of the workload."}
        status: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v1.ScaleStatus", x-protobuf: 3, description: "Last observed scale of the workload."}
    io.k8s.api.autoscaling.v1.ScaleSpec:
      description: "Desired scale of the workload."
      type: object
      properties:
        replicas: {type: integer, format: int32, default: 0, x-protobuf: 1, description: "Desired number of replicas."}
    io.k8s.api.autoscaling.v1.ScaleStatus:
      description: "Last observed scale of the workload."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Current number of replicas."}
        selector: {type: string, x-protobuf: 2, description: "Label selector for the workload's pods, as a string."}
    io.k8s.api.autoscaling.v2.ContainerResourceMetricSource:
      description: "Scales on the resource usage of one container in each pod."
      type: object
      properties:
        name: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceName", x-required: true, x-protobuf: 1, description: "Name of the resource, for example cpu."}
        target: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricTarget", x-required: true, x-protobuf: 2, description: "Target usage of the resource."}
        container: {type: string, x-required: true, x-protobuf: 3, description: "Name of the container."}
    io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus:
      description: "Current resource usage of one container in each pod."
      type: object
      properties:
        name: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceName", x-required: true, x-protobuf: 1, description: "Name of the resource, for example cpu."}
        current: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricValueStatus", x-required: true, x-protobuf: 2, description: "Current usage of the resource."}
        container: {type: string, x-required: true, x-protobuf: 3, description: "Name of the container."}
    io.k8s.api.autoscaling.v2.CrossVersionObjectReference:
      description: "Reference to an object in the same namespace."
      type: object
      properties:
        kind: {type: string, x-required: true, x-protobuf: 1, description: "Kind of the referenced object."}
        name: {type: string, x-required: true, x-protobuf: 2, description: "Name of the referenced object."}
        apiVersion: {type: string, x-protobuf: 3, description: "API group and version of the referenced object."}
    io.k8s.api.autoscaling.v2.ExternalMetricSource:
      description: "Scales on a metric from outside the cluster."
      type: object
      properties:
        metric: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricIdentifier", x-required: true, x-protobuf: 1, description: "Name and label selector of the metric."}
        target: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricTarget", x-required: true, x-protobuf: 2, description: "Target value of the metric."}
    io.k8s.api.autoscaling.v2.ExternalMetricStatus:
      description: "Current value of a metric from outside the cluster."
      type: object
      properties:
        metric: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricIdentifier", x-required: true, x-protobuf: 1, description: "Name and label selector of the metric."}
        current: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricValueStatus", x-required: true, x-protobuf: 2, description: "Current value of the metric."}
    io.k8s.api.autoscaling.v2.HPAScalingPolicy:
      description: "How many pods may be added or removed in a period."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HPAScalingPolicyType", x-required: true, x-protobuf: 1, description: "Unit of the policy's value: Pods for a number of pods, or Percent for a percentage of the current replicas."}
        value: {type: integer, format: int32, x-required: true, x-protobuf: 2, description: "Maximum number or percentage of pods to add or remove in one period."}
        periodSeconds: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Length of the period that the scaling limit applies to, at most 1,800 seconds."}
    io.k8s.api.autoscaling.v2.HPAScalingPolicyType:
      {type: string, x-values: []}
    io.k8s.api.autoscaling.v2.HPAScalingRules:
      description: "How fast the number of pods may change in one direction."
      type: object
      properties:
        stabilizationWindowSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Length of the window in which the most conservative recent recommendation is used. At most 3,600 seconds."}
        selectPolicy: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ScalingPolicySelect", x-pointer: true, x-protobuf: 1, description: "Which scaling policy applies: Max (the default) allows the largest change, Min the smallest, and Disabled no change."}
        policies: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HPAScalingPolicy"}, x-keeps-zero: true, x-protobuf: 2, description: "Policies that limit how many pods may be added or removed per period."}
        tolerance: {type: string, format: quantity, x-pointer: true, x-protobuf: 4, x-feature-gate: HPAConfigurableTolerance, description: "Deviation from the metric's target below which no scaling occurs, for example 0.05 for 5 percent."}
    io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler:
      description: "Scales a workload according to the load of its pods."
      x-resource:
        {group: autoscaling, version: v2, kind: HorizontalPodAutoscaler, plural: horizontalpodautoscalers, singular: horizontalpodautoscaler, scope: Namespaced, short: [hpa], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Reference, type: string},
           {name: Targets, type: string},
           {name: MinPods, type: string},
           {name: MaxPods, type: string},
           {name: Replicas, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec", x-required: true, x-protobuf: 2, description: "Desired state of the HorizontalPodAutoscaler."}
        status: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus", x-protobuf: 3, description: "Last observed state of the HorizontalPodAutoscaler."}
    io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior:
      description: "How fast the number of pods may change."
      type: object
      properties:
        scaleUp: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HPAScalingRules", x-pointer: true, x-protobuf: 1, description: "Rules for scaling up."}
        scaleDown: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HPAScalingRules", x-pointer: true, x-protobuf: 2, description: "Rules for scaling down."}
    io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition:
      description: "A condition of a HorizontalPodAutoscaler."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition: AbleToScale, ScalingActive or ScalingLimited."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 5, description: "Human-readable details about the condition."}
    io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerConditionType:
      {type: string, x-values: []}
    io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec:
      description: "Desired state of a HorizontalPodAutoscaler."
      type: object
      properties:
        scaleTargetRef: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.CrossVersionObjectReference", x-required: true, x-protobuf: 1, description: "The workload to scale, for example a Deployment."}
        minReplicas: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Minimum number of replicas. Defaults to 1."}
        maxReplicas: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Maximum number of replicas."}
        metrics: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricSpec"}, x-protobuf: 4, description: "Metrics to scale on. The highest resulting replica count is used. Defaults to 80 percent CPU utilization."}
        behavior: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior", x-pointer: true, x-protobuf: 5, description: "How fast the number of pods may change."}
    io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus:
      description: "Last observed state of a HorizontalPodAutoscaler."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-pointer: true, x-protobuf: 1, description: "Generation of the spec that this status reflects."}
        lastScaleTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 2, description: "When the autoscaler last changed the number of replicas."}
        currentReplicas: {type: integer, format: int32, x-protobuf: 3, description: "Current number of replicas of the scaled workload."}
        desiredReplicas: {type: integer, format: int32, x-required: true, x-protobuf: 4, description: "Desired number of replicas, as computed by the autoscaler."}
        currentMetrics: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricStatus"}, x-keeps-zero: true, x-protobuf: 5, description: "Last observed values of the autoscaler's metrics."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 6, description: "Current conditions of the autoscaler: AbleToScale, ScalingActive and ScalingLimited."}
    io.k8s.api.autoscaling.v2.MetricIdentifier:
      description: "Identifies a metric by name and, optionally, by labels."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the metric."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 2, description: "Label selector that restricts which series of the metric are used."}
    io.k8s.api.autoscaling.v2.MetricSourceType:
      {type: string, x-values: []}
    io.k8s.api.autoscaling.v2.MetricSpec:
      description: "A metric to scale on, and its target value."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricSourceType", x-required: true, x-protobuf: 1, description: "Type of the metric source: Resource, ContainerResource, Pods, Object or External. The matching field is set."}
        object: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ObjectMetricSource", x-pointer: true, x-protobuf: 2, description: "Scales on a metric of a single object, for example the requests per second of an Ingress."}
        pods: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.PodsMetricSource", x-pointer: true, x-protobuf: 3, description: "Scales on a per-pod metric, averaged over the pods."}
        resource: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ResourceMetricSource", x-pointer: true, x-protobuf: 4, description: "Scales on the CPU or memory usage of the pods."}
        containerResource: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ContainerResourceMetricSource", x-pointer: true, x-protobuf: 7, description: "Scales on the CPU or memory usage of one container in each pod."}
        external: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ExternalMetricSource", x-pointer: true, x-protobuf: 5, description: "Scales on a metric from outside the cluster."}
    io.k8s.api.autoscaling.v2.MetricStatus:
      description: "A metric of an autoscaler, and its last observed value."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricSourceType", x-required: true, x-protobuf: 1, description: "Type of the metric source: Resource, ContainerResource, Pods, Object or External. The matching field is set."}
        object: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ObjectMetricStatus", x-pointer: true, x-protobuf: 2, description: "Current value of a metric of a single object."}
        pods: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.PodsMetricStatus", x-pointer: true, x-protobuf: 3, description: "Current value of a per-pod metric, averaged over the pods."}
        resource: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ResourceMetricStatus", x-pointer: true, x-protobuf: 4, description: "Current CPU or memory usage of the pods."}
        containerResource: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus", x-pointer: true, x-protobuf: 7, description: "Current CPU or memory usage of one container in each pod."}
        external: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.ExternalMetricStatus", x-pointer: true, x-protobuf: 5, description: "Current value of a metric from outside the cluster."}
    io.k8s.api.autoscaling.v2.MetricTarget:
      description: "The target value of a metric."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricTargetType", x-required: true, x-protobuf: 1, description: "Type of the target: Utilization, Value or AverageValue. The matching field must be set."}
        value: {type: string, format: quantity, x-pointer: true, x-protobuf: 2, description: "Target value of the metric."}
        averageValue: {type: string, format: quantity, x-pointer: true, x-protobuf: 3, description: "Target value of the metric, averaged over the pods."}
        averageUtilization: {type: integer, format: int32, x-pointer: true, x-protobuf: 4, description: "Target average resource usage of the pods, as a percentage of their requests."}
    io.k8s.api.autoscaling.v2.MetricTargetType:
      {type: string, x-values: []}
    io.k8s.api.autoscaling.v2.MetricValueStatus:
      description: "The last observed value of a metric."
      type: object
      properties:
        value: {type: string, format: quantity, x-pointer: true, x-protobuf: 1, description: "Current value of the metric."}
        averageValue: {type: string, format: quantity, x-pointer: true, x-protobuf: 2, description: "Current value of the metric, averaged over the pods."}
        averageUtilization: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Current average resource usage of the pods, as a percentage of their requests."}
    io.k8s.api.autoscaling.v2.ObjectMetricSource:
      description: "Scales on a metric of a single object, for example the requests per second of an Ingress."
      type: object
      properties:
        describedObject: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.CrossVersionObjectReference", x-required: true, x-protobuf: 1, description: "The object that the metric describes."}
        target: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricTarget", x-required: true, x-protobuf: 2, description: "Target value of the metric."}
        metric: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricIdentifier", x-required: true, x-protobuf: 3, description: "Name and label selector of the metric."}
    io.k8s.api.autoscaling.v2.ObjectMetricStatus:
      description: "Current value of a metric of a single object."
      type: object
      properties:
        metric: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricIdentifier", x-required: true, x-protobuf: 1, description: "Name and label selector of the metric."}
        current: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricValueStatus", x-required: true, x-protobuf: 2, description: "Current value of the metric."}
        describedObject: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.CrossVersionObjectReference", x-required: true, x-protobuf: 3, description: "The object that the metric describes."}
    io.k8s.api.autoscaling.v2.PodsMetricSource:
      description: "Scales on a per-pod metric, averaged over the pods."
      type: object
      properties:
        metric: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricIdentifier", x-required: true, x-protobuf: 1, description: "Name and label selector of the metric."}
        target: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricTarget", x-required: true, x-protobuf: 2, description: "Target value of the metric, averaged over the pods."}
    io.k8s.api.autoscaling.v2.PodsMetricStatus:
      description: "Current value of a per-pod metric, averaged over the pods."
      type: object
      properties:
        metric: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricIdentifier", x-required: true, x-protobuf: 1, description: "Name and label selector of the metric."}
        current: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricValueStatus", x-required: true, x-protobuf: 2, description: "Current value of the metric, averaged over the pods."}
    io.k8s.api.autoscaling.v2.ResourceMetricSource:
      description: "Scales on the pods' usage of a resource, such as CPU."
      type: object
      properties:
        name: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceName", x-required: true, x-protobuf: 1, description: "Name of the resource, for example cpu."}
        target: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricTarget", x-required: true, x-protobuf: 2, description: "Target usage of the resource."}
    io.k8s.api.autoscaling.v2.ResourceMetricStatus:
      description: "The pods' current usage of a resource, such as CPU."
      type: object
      properties:
        name: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceName", x-required: true, x-protobuf: 1, description: "Name of the resource, for example cpu."}
        current: {$ref: "#/components/schemas/io.k8s.api.autoscaling.v2.MetricValueStatus", x-required: true, x-protobuf: 2, description: "Current usage of the resource."}
    io.k8s.api.autoscaling.v2.ScalingPolicySelect:
      {type: string, x-values: []}
    io.k8s.api.batch.v1.CompletionMode:
      {type: string, x-values: [NonIndexed, Indexed]}
    io.k8s.api.batch.v1.ConcurrencyPolicy:
      {type: string, x-values: [Allow, Forbid, Replace]}
    io.k8s.api.batch.v1.CronJob:
      description: "Creates Jobs on a repeating schedule."
      x-resource:
        {group: batch, version: v1, kind: CronJob, plural: cronjobs, singular: cronjob, scope: Namespaced, short: [cj], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Schedule, type: string},
           {name: Timezone, type: string},
           {name: Suspend, type: boolean},
           {name: Active, type: integer},
           {name: Last Schedule, type: string},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.batch.v1.CronJobSpec", x-required: true, x-protobuf: 2, description: "Desired state of the CronJob."}
        status: {$ref: "#/components/schemas/io.k8s.api.batch.v1.CronJobStatus", x-protobuf: 3, description: "Last observed state of the CronJob."}
    io.k8s.api.batch.v1.CronJobSpec:
      description: "Desired state of a CronJob."
      type: object
      properties:
        schedule: {type: string, x-required: true, x-protobuf: 1, description: "Schedule in cron format (minute, hour, day of month, month, day of week), or a macro such as @hourly or @daily."}
        timeZone: {type: string, x-pointer: true, x-protobuf: 8, description: "Time zone of the schedule, for example Europe/Berlin. Defaults to the controller's time zone."}
        startingDeadlineSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 2, description: "Seconds after its scheduled time within which a Job must start. Otherwise that run is skipped."}
        concurrencyPolicy: {$ref: "#/components/schemas/io.k8s.api.batch.v1.ConcurrencyPolicy", x-protobuf: 3, description: "What to do if the previous Job is still running: Allow both (the default), Forbid the new one, or Replace the old one."}
        suspend: {type: boolean, x-pointer: true, x-protobuf: 4, description: "If true, no new Jobs are created. Running Jobs continue."}
        jobTemplate: {$ref: "#/components/schemas/io.k8s.api.batch.v1.JobTemplateSpec", x-required: true, x-protobuf: 5, description: "Template for the Jobs that a CronJob creates."}
        successfulJobsHistoryLimit: {type: integer, format: int32, x-pointer: true, x-protobuf: 6, description: "How many successful Jobs are kept. Defaults to 3."}
        failedJobsHistoryLimit: {type: integer, format: int32, x-pointer: true, x-protobuf: 7, description: "How many failed Jobs are kept. Defaults to 1."}
    io.k8s.api.batch.v1.CronJobStatus:
      description: "Last observed state of a CronJob."
      type: object
      properties:
        active: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference"}, x-protobuf: 1, description: "References to the CronJob's running Jobs."}
        lastScheduleTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 4, description: "When a Job was last scheduled."}
        lastSuccessfulTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 5, description: "When a Job was last successful."}
    io.k8s.api.batch.v1.Job:
      description: "Runs pods until enough of them have succeeded."
      x-resource:
        {group: batch, version: v1, kind: Job, plural: jobs, singular: job, scope: Namespaced, categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         fieldSelectors: [status.successful],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Status, type: string},
           {name: Completions, type: string},
           {name: Duration, type: string},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.batch.v1.JobSpec", x-protobuf: 2, description: "Desired state of the Job."}
        status: {$ref: "#/components/schemas/io.k8s.api.batch.v1.JobStatus", x-protobuf: 3, description: "Last observed state of the Job."}
    io.k8s.api.batch.v1.JobCondition:
      description: "A condition of a Job."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.batch.v1.JobConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition: Suspended, Complete, Failed, FailureTarget or SuccessCriteriaMet."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastProbeTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition was last checked."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 4, description: "When the condition's status last changed."}
        reason: {type: string, x-protobuf: 5, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 6, description: "Human-readable details about the condition."}
    io.k8s.api.batch.v1.JobConditionType:
      {type: string, x-values: []}
    io.k8s.api.batch.v1.JobSpec:
      description: "Desired state of a Job."
      type: object
      properties:
        parallelism: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Maximum number of pods that run at the same time. Defaults to 1."}
        completions: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Number of pods that must succeed. If unset while parallelism is set, one successful pod completes the Job."}
        activeDeadlineSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 3, description: "Seconds that the Job may be active before it fails and its pods are terminated."}
        podFailurePolicy: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodFailurePolicy", x-pointer: true, x-protobuf: 11, description: "Handles failed pods by exit code or condition. Failures that match no rule count towards backoffLimit."}
        successPolicy: {$ref: "#/components/schemas/io.k8s.api.batch.v1.SuccessPolicy", x-pointer: true, x-protobuf: 16, description: "Rules that let an Indexed Job succeed before all of its indexes have succeeded."}
        backoffLimit: {type: integer, format: int32, x-pointer: true, x-protobuf: 7, description: "How many pods may fail before the Job fails. Defaults to 6."}
        backoffLimitPerIndex: {type: integer, format: int32, x-pointer: true, x-protobuf: 12, description: "How many pods of each index may fail before this index fails. For Indexed Jobs."}
        maxFailedIndexes: {type: integer, format: int32, x-pointer: true, x-protobuf: 13, description: "How many indexes may fail before the Job fails."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 4, description: "Label selector for the pods of the Job. The API server generates it unless manualSelector is true."}
        manualSelector: {type: boolean, x-pointer: true, x-protobuf: 5, description: "If true, the user sets the selector and the template's labels, and the API server does not generate them."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-required: true, x-protobuf: 6, description: "Template for the pods of the Job. Its restartPolicy must be Never or OnFailure."}
        ttlSecondsAfterFinished: {type: integer, format: int32, x-pointer: true, x-protobuf: 8, description: "Seconds after which a finished Job is deleted. If unset, the Job is kept."}
        completionMode: {$ref: "#/components/schemas/io.k8s.api.batch.v1.CompletionMode", x-pointer: true, x-protobuf: 9, description: "NonIndexed (the default), or Indexed: each pod has an index from 0 to completions - 1, and every index must succeed."}
        suspend: {type: boolean, x-pointer: true, x-protobuf: 10, description: "If true, the Job runs no pods. Suspending a Job terminates its active pods."}
        podReplacementPolicy: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodReplacementPolicy", x-pointer: true, x-protobuf: 14, description: "When to create a replacement pod: TerminatingOrFailed, or Failed to wait until the old pod has terminated."}
        managedBy: {type: string, x-pointer: true, x-protobuf: 15, description: "Controller that manages this Job, as domain/name. Defaults to the built-in Job controller."}
    io.k8s.api.batch.v1.JobStatus:
      description: "Last observed state of a Job."
      type: object
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.batch.v1.JobCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-protobuf: 1, description: "Current conditions of the Job. Complete or Failed means that the Job has finished."}
        startTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 2, description: "When the Job started, or was resumed."}
        completionTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 3, description: "When the Job succeeded."}
        active: {type: integer, format: int32, x-protobuf: 4, description: "Number of pending or running pods."}
        succeeded: {type: integer, format: int32, x-protobuf: 5, description: "Number of pods that have succeeded."}
        failed: {type: integer, format: int32, x-protobuf: 6, description: "Number of pods that have failed."}
        terminating: {type: integer, format: int32, x-pointer: true, x-protobuf: 11, description: "Number of terminating pods."}
        completedIndexes: {type: string, x-protobuf: 7, description: "Indexes that have succeeded, for example 1,3-5."}
        failedIndexes: {type: string, x-pointer: true, x-protobuf: 10, description: "Indexes that have failed, for example 1,3-5."}
        uncountedTerminatedPods: {$ref: "#/components/schemas/io.k8s.api.batch.v1.UncountedTerminatedPods", x-pointer: true, x-protobuf: 8, description: "Terminated pods that are not yet counted in the Job's status."}
        ready: {type: integer, format: int32, x-pointer: true, x-protobuf: 9, description: "Number of ready pods."}
    io.k8s.api.batch.v1.JobTemplateSpec:
      description: "Template for the Jobs that a CronJob creates."
      type: object
      properties:
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Labels and annotations of the Jobs."}
        spec: {$ref: "#/components/schemas/io.k8s.api.batch.v1.JobSpec", x-protobuf: 2, description: "Spec of the Jobs created from this template."}
    io.k8s.api.batch.v1.PodFailurePolicy:
      description: "What to do with pods that have failed."
      type: object
      properties:
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodFailurePolicyRule"}, x-required: true, x-protobuf: 1, description: "Rules for failed pods, at most 20. The first matching rule applies."}
    io.k8s.api.batch.v1.PodFailurePolicyAction:
      {type: string, x-values: [FailJob, FailIndex, Ignore, Count]}
    io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesOperator:
      {type: string, x-values: [In, NotIn]}
    io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement:
      description: "Matches a failed pod by the exit codes of its containers."
      type: object
      properties:
        containerName: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of the container whose exit code is checked. If unset, all containers are checked."}
        operator: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesOperator", x-required: true, x-protobuf: 2, description: "How exit codes are matched: In matches the listed codes, and NotIn matches all other codes except 0."}
        values: {type: array, items: {type: integer, format: int32}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 3, description: "Exit codes to compare with, in ascending order. The list has at most 255 entries."}
    io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern:
      description: "Matches a failed pod by one of its conditions."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodConditionType", x-required: true, x-protobuf: 1, description: "Type of the pod condition to match."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-protobuf: 2, description: "Status that the pod condition must have. Defaults to True."}
    io.k8s.api.batch.v1.PodFailurePolicyRule:
      description: "A rule that matches failed pods and specifies the action to take."
      type: object
      properties:
        action: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodFailurePolicyAction", x-required: true, x-protobuf: 1, description: "Action when the rule matches: FailJob, FailIndex, Ignore (not counted) or Count (counted towards backoffLimit)."}
        onExitCodes: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement", x-pointer: true, x-protobuf: 2, description: "Matches a failed pod by the exit codes of its containers."}
        onPodConditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern"}, x-protobuf: 3, description: "Pod conditions to match. The rule applies if at least one matches."}
    io.k8s.api.batch.v1.PodReplacementPolicy:
      {type: string, x-values: [TerminatingOrFailed, Failed]}
    io.k8s.api.batch.v1.SuccessPolicy:
      description: "Rules that let an Indexed Job succeed before all of its indexes have succeeded."
      type: object
      properties:
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.batch.v1.SuccessPolicyRule"}, x-required: true, x-protobuf: 1, description: "Success rules, at most 20. The Job succeeds when any of them is met."}
    io.k8s.api.batch.v1.SuccessPolicyRule:
      description: "Specifies which indexes, or how many, must succeed for the Job to succeed."
      type: object
      properties:
        succeededIndexes: {type: string, x-pointer: true, x-protobuf: 1, description: "Indexes that count for this success rule, for example 1,3-5. Defaults to all indexes."}
        succeededCount: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Number of indexes that must succeed. If unset, all indexes in succeededIndexes must succeed."}
    io.k8s.api.batch.v1.UncountedTerminatedPods:
      description: "Terminated pods that are not yet counted in the Job's status."
      type: object
      properties:
        succeeded: {type: array, items: {type: string}, x-kubernetes-list-type: set, x-protobuf: 1, description: "UIDs of succeeded pods that are not yet counted in the Job's status."}
        failed: {type: array, items: {type: string}, x-kubernetes-list-type: set, x-protobuf: 2, description: "UIDs of failed pods that are not yet counted in the Job's status."}
    io.k8s.api.certificates.v1.CertificateSigningRequest:
      description: "A request for a certificate. Once the request is approved, a signer issues the certificate."
      x-resource:
        {group: certificates.k8s.io, version: v1, kind: CertificateSigningRequest, plural: certificatesigningrequests, singular: certificatesigningrequest, scope: Cluster, short: [csr],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [approval, status], served: true,
         fieldSelectors: [spec.signerName],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Age, type: string},
           {name: SignerName, type: string},
           {name: Requestor, type: string},
           {name: RequestedDuration, type: string},
           {name: Condition, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.certificates.v1.CertificateSigningRequestSpec", x-required: true, x-protobuf: 2, description: "The requested certificate and the requesting user. Immutable."}
        status: {$ref: "#/components/schemas/io.k8s.api.certificates.v1.CertificateSigningRequestStatus", x-protobuf: 3, description: "Approval state of the request, and the issued certificate."}
    io.k8s.api.certificates.v1.CertificateSigningRequestCondition:
      description: "A condition of a CertificateSigningRequest."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.certificates.v1.RequestConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition: Approved, Denied or Failed. These conditions cannot be removed."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 6, description: "Status of the condition: True, False or Unknown."}
        reason: {type: string, x-protobuf: 2, description: "Machine-readable reason for the condition's status, in CamelCase."}
        message: {type: string, x-protobuf: 3, description: "Human-readable details about the condition."}
        lastUpdateTime: {type: string, format: date-time, x-protobuf: 4, description: "When the condition was last updated."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 5, description: "When the condition's status last changed."}
    io.k8s.api.certificates.v1.CertificateSigningRequestSpec:
      description: "The requested certificate and the requesting user."
      type: object
      properties:
        request: {type: string, format: byte, x-required: true, x-protobuf: 1, description: "PEM-encoded certificate signing request, as created by `openssl req`."}
        signerName: {type: string, x-required: true, x-protobuf: 7, description: "Signer that should issue the certificate, for example kubernetes.io/kube-apiserver-client."}
        expirationSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 8, description: "Requested lifetime of the certificate, at least 600 seconds. The signer may choose a different lifetime."}
        usages: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.certificates.v1.KeyUsage"}, x-protobuf: 5, description: "Requested key usages of the certificate, for example client auth."}
        username: {type: string, x-protobuf: 2, description: "Name of the requesting user. Set by the API server."}
        uid: {type: string, x-protobuf: 3, description: "UID of the requesting user. Set by the API server."}
        groups: {type: array, items: {type: string}, x-protobuf: 4, description: "Groups of the requesting user. Set by the API server."}
        extra: {type: object, additionalProperties: {type: array, items: {type: string}}, x-protobuf: 6, description: "Additional attributes of the requesting user. Set by the API server."}
    io.k8s.api.certificates.v1.CertificateSigningRequestStatus:
      description: "Approval state of the request, and the issued certificate."
      type: object
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.certificates.v1.CertificateSigningRequestCondition"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 1, description: "Conditions that show whether the request was approved, was denied or has failed."}
        certificate: {type: string, format: byte, x-protobuf: 2, description: "The issued certificate, PEM-encoded."}
    io.k8s.api.certificates.v1.KeyUsage:
      {type: string, x-values: [signing, "digital signature", "content commitment", "key encipherment", "key agreement", "data encipherment", "cert sign", "crl sign", "encipher only", "decipher only", any, "server auth", "client auth", "code signing", "email protection", s/mime, "ipsec end system", "ipsec tunnel", "ipsec user", timestamping, "ocsp signing", "microsoft sgc", "netscape sgc"]}
    io.k8s.api.certificates.v1.RequestConditionType:
      {type: string, x-values: []}
    io.k8s.api.coordination.v1.CoordinatedLeaseStrategy:
      {type: string, x-values: []}
    io.k8s.api.coordination.v1.Lease:
      description: "A time-limited lock, used for example in leader election. The holder renews the Lease as long as it runs."
      x-resource:
        {group: coordination.k8s.io, version: v1, kind: Lease, plural: leases, singular: lease, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Holder, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.coordination.v1.LeaseSpec", x-protobuf: 2, description: "The holder of the lease, and its duration."}
    io.k8s.api.coordination.v1.LeaseSpec:
      description: "The holder of a lease, and its duration."
      type: object
      properties:
        holderIdentity: {type: string, x-pointer: true, x-protobuf: 1, description: "Identity of the current holder of the Lease."}
        leaseDurationSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Seconds after renewTime that other candidates must wait before they can acquire the Lease."}
        acquireTime: {type: string, format: date-time-micro, x-pointer: true, x-protobuf: 3, description: "When the current holder acquired the Lease."}
        renewTime: {type: string, format: date-time-micro, x-pointer: true, x-protobuf: 4, description: "When the holder last renewed the Lease."}
        leaseTransitions: {type: integer, format: int32, x-pointer: true, x-protobuf: 5, description: "Number of times that the Lease has changed holders."}
        strategy: {$ref: "#/components/schemas/io.k8s.api.coordination.v1.CoordinatedLeaseStrategy", x-pointer: true, x-protobuf: 6, x-feature-gate: CoordinatedLeaderElection, description: "Strategy by which coordinated leader election chooses the holder."}
        preferredHolder: {type: string, x-pointer: true, x-protobuf: 7, x-feature-gate: CoordinatedLeaderElection, description: "The candidate that should get the Lease next."}
    io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource:
      description: "AWS EBS disk."
      type: object
      properties:
        volumeID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier of the disk."}
        fsType: {type: string, x-protobuf: 2, description: "File system type of the volume, such as ext4."}
        partition: {type: integer, format: int32, x-protobuf: 3, description: "Partition number; 0 for the whole disk."}
        readOnly: {type: boolean, x-protobuf: 4, description: "If true, the volume is mounted read-only."}
    io.k8s.api.core.v1.Affinity:
      description: "Affinity rules that influence which node a pod is scheduled on."
      type: object
      properties:
        nodeAffinity: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeAffinity", x-pointer: true, x-protobuf: 1, description: "Nodes that the pod requires or prefers."}
        podAffinity: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodAffinity", x-pointer: true, x-protobuf: 2, description: "Rules that schedule the pod in the same topology domain, such as a node or zone, as certain other pods."}
        podAntiAffinity: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodAntiAffinity", x-pointer: true, x-protobuf: 3, description: "Rules that keep the pod out of the topology domains, such as nodes or zones, of certain other pods."}
    io.k8s.api.core.v1.AppArmorProfile:
      description: "AppArmor profile."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.AppArmorProfileType", x-required: true, x-protobuf: 1, description: "Type of the AppArmor profile: RuntimeDefault, Unconfined or Localhost."}
        localhostProfile: {type: string, x-pointer: true, x-protobuf: 2, description: "Name of an AppArmor profile loaded on the node. Used when type is Localhost."}
    io.k8s.api.core.v1.AppArmorProfileType:
      {type: string, x-values: [Unconfined, RuntimeDefault, Localhost]}
    io.k8s.api.core.v1.AttachedVolume:
      description: "A volume attached to a node."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the attached volume."}
        devicePath: {type: string, x-required: true, x-protobuf: 2, description: "Path of the device."}
    io.k8s.api.core.v1.AzureDataDiskCachingMode:
      {type: string, x-values: [None, ReadOnly, ReadWrite]}
    io.k8s.api.core.v1.AzureDataDiskKind:
      {type: string, x-values: [Shared, Dedicated, Managed]}
    io.k8s.api.core.v1.AzureDiskVolumeSource:
      description: "Azure data disk."
      type: object
      properties:
        diskName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the disk."}
        diskURI: {type: string, x-required: true, x-protobuf: 2, description: "URI of the Azure data disk."}
        cachingMode: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureDataDiskCachingMode", x-pointer: true, default: "ReadWrite", x-protobuf: 3, description: "Host caching: None, ReadOnly or ReadWrite."}
        fsType: {type: string, x-pointer: true, default: "ext4", x-protobuf: 4, description: "File system type of the volume, such as ext4."}
        readOnly: {type: boolean, x-pointer: true, default: false, x-protobuf: 5, description: "If true, the volume is mounted read-only."}
        kind: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureDataDiskKind", x-pointer: true, default: "Shared", x-protobuf: 6, description: "Kind of the Azure data disk: Shared, Dedicated or Managed."}
    io.k8s.api.core.v1.AzureFilePersistentVolumeSource:
      description: "Azure file share."
      type: object
      properties:
        secretName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the Secret with the credentials of the Azure storage account."}
        shareName: {type: string, x-required: true, x-protobuf: 2, description: "Name of the share."}
        readOnly: {type: boolean, x-protobuf: 3, description: "If true, the volume is mounted read-only."}
        secretNamespace: {type: string, x-pointer: true, x-protobuf: 4, description: "Namespace of the Secret. Defaults to the namespace of the PersistentVolumeClaim."}
    io.k8s.api.core.v1.AzureFileVolumeSource:
      description: "Azure file share."
      type: object
      properties:
        secretName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the Secret with the credentials of the Azure storage account."}
        shareName: {type: string, x-required: true, x-protobuf: 2, description: "Name of the share."}
        readOnly: {type: boolean, x-protobuf: 3, description: "If true, the volume is mounted read-only."}
    io.k8s.api.core.v1.Binding:
      description: "Binds a pod to a node."
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name of the pod."}
        target: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-required: true, x-protobuf: 2, description: "The node to bind the pod to."}
    io.k8s.api.core.v1.CSIPersistentVolumeSource:
      description: "Volume of a CSI driver."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the CSI driver."}
        volumeHandle: {type: string, x-required: true, x-protobuf: 2, description: "ID that the CSI driver assigned to the volume. Immutable."}
        readOnly: {type: boolean, x-protobuf: 3, description: "If true, the volume is mounted read-only."}
        fsType: {type: string, x-protobuf: 4, description: "File system type of the volume, such as ext4."}
        volumeAttributes: {type: object, additionalProperties: {type: string}, x-protobuf: 5, description: "Driver-specific attributes of the volume, passed to the CSI driver."}
        controllerPublishSecretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 6, description: "Secret for attaching and detaching the volume."}
        nodeStageSecretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 7, description: "Secret for staging the volume on a node."}
        nodePublishSecretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 8, description: "Secret for mounting the volume into a pod."}
        controllerExpandSecretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 9, description: "Secret for expanding the volume."}
        nodeExpandSecretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 10, description: "Secret for expanding the volume's file system on a node."}
    io.k8s.api.core.v1.CSIVolumeSource:
      description: "An ephemeral volume that a CSI driver creates for one pod."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the CSI driver."}
        readOnly: {type: boolean, x-pointer: true, x-protobuf: 2, description: "If true, the volume is mounted read-only."}
        fsType: {type: string, x-pointer: true, x-protobuf: 3, description: "File system type of the volume."}
        volumeAttributes: {type: object, additionalProperties: {type: string}, x-protobuf: 4, description: "Driver-specific attributes of the volume, passed to the CSI driver."}
        nodePublishSecretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 5, description: "Secret passed to the CSI driver when it mounts the volume."}
    io.k8s.api.core.v1.Capabilities:
      description: "Linux capabilities to add to or drop from a container."
      type: object
      properties:
        add: {type: array, items: {type: string}, x-protobuf: 1, description: "Capabilities to add."}
        drop: {type: array, items: {type: string}, x-protobuf: 2, description: "Capabilities to drop. ALL drops every capability."}
    io.k8s.api.core.v1.CephFSPersistentVolumeSource:
      description: "Ceph file system."
      type: object
      properties:
        monitors: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Addresses of the Ceph monitors."}
        path: {type: string, x-protobuf: 2, description: "Directory to mount. Defaults to `/`."}
        user: {type: string, x-protobuf: 3, description: "Ceph user."}
        secretFile: {type: string, x-protobuf: 4, description: "Path of the Ceph keyring file."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 5, description: "Secret with the Ceph user's key."}
        readOnly: {type: boolean, x-protobuf: 6, description: "If true, the volume is mounted read-only."}
    io.k8s.api.core.v1.CephFSVolumeSource:
      description: "CephFS volume."
      type: object
      properties:
        monitors: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Addresses of the Ceph monitors."}
        path: {type: string, x-protobuf: 2, description: "Directory to mount. Defaults to `/`."}
        user: {type: string, x-protobuf: 3, description: "Ceph user."}
        secretFile: {type: string, x-protobuf: 4, description: "Path of the Ceph keyring file."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 5, description: "Secret with the Ceph user's key."}
        readOnly: {type: boolean, x-protobuf: 6, description: "If true, the volume is mounted read-only."}
    io.k8s.api.core.v1.CinderPersistentVolumeSource:
      description: "OpenStack Cinder volume."
      type: object
      properties:
        volumeID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier of the disk."}
        fsType: {type: string, x-protobuf: 2, description: "File system type of the volume, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 3, description: "If true, the volume is mounted read-only."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 4, description: "Secret with the OpenStack credentials."}
    io.k8s.api.core.v1.CinderVolumeSource:
      description: "OpenStack Cinder disk."
      type: object
      properties:
        volumeID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier of the disk."}
        fsType: {type: string, x-protobuf: 2, description: "File system type of the volume, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 3, description: "If true, the volume is mounted read-only."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 4, description: "Secret with the OpenStack credentials."}
    io.k8s.api.core.v1.ClaimResourceStatus:
      {type: string, x-values: [ControllerResizeInProgress, ControllerResizeInfeasible, NodeResizePending, NodeResizeInProgress, NodeResizeInfeasible]}
    io.k8s.api.core.v1.ClientIPConfig:
      description: "Settings of ClientIP session affinity."
      type: object
      properties:
        timeoutSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Seconds without traffic after which a client's session affinity expires. Defaults to 10800."}
    io.k8s.api.core.v1.ClusterTrustBundleProjection:
      description: "Projects the certificates of ClusterTrustBundles into one file."
      type: object
      properties:
        name: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of a single ClusterTrustBundle. Cannot be combined with signerName."}
        signerName: {type: string, x-pointer: true, x-protobuf: 2, description: "Selects the ClusterTrustBundles of this signer. Cannot be combined with name."}
        labelSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 3, description: "Label selector that filters the ClusterTrustBundles of signerName."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 5, description: "If true, the pod can start even if the ClusterTrustBundles are missing."}
        path: {type: string, x-required: true, x-protobuf: 4, description: "Path of the file, relative to the mount point."}
    io.k8s.api.core.v1.ComponentCondition:
      description: "A condition of a component."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.ComponentConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        message: {type: string, x-protobuf: 3, description: "Human-readable details about the condition."}
        error: {type: string, x-protobuf: 4, description: "The error of the health check, if there was one."}
    io.k8s.api.core.v1.ComponentConditionType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ComponentStatus:
      description: "Health of a control plane component. Deprecated since Kubernetes 1.19."
      x-resource:
        {group: "", version: v1, kind: ComponentStatus, plural: componentstatuses, singular: componentstatus, scope: Cluster, short: [cs],
         verbs: [get, list], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Status, type: string},
           {name: Message, type: string},
           {name: Error, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ComponentCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 2, description: "The observed state of the component."}
    io.k8s.api.core.v1.ConditionStatus:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ConfigMap:
      description: "Stores configuration data as key-value pairs."
      x-resource:
        {group: "", version: v1, kind: ConfigMap, plural: configmaps, singular: configmap, scope: Namespaced, short: [cm],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Data, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        immutable: {type: boolean, x-pointer: true, x-protobuf: 4, description: "If true, the data of the ConfigMap can never be changed again."}
        data: {type: object, additionalProperties: {type: string}, x-protobuf: 2, description: "Text values by key."}
        binaryData: {type: object, additionalProperties: {type: string, format: byte}, x-protobuf: 3, description: "Base64-encoded binary values by key. A key must not also appear in `data`."}
    io.k8s.api.core.v1.ConfigMapEnvSource:
      description: "A ConfigMap whose keys become environment variables."
      type: object
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the ConfigMap."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 2, description: "True if the ConfigMap may be missing."}
    io.k8s.api.core.v1.ConfigMapKeySelector:
      description: "One key of a ConfigMap."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the ConfigMap."}
        key: {type: string, x-required: true, x-protobuf: 2, description: "The ConfigMap key whose value is used."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 3, description: "True if the ConfigMap or the key may be missing."}
    io.k8s.api.core.v1.ConfigMapNodeConfigSource:
      description: "No longer used."
      type: object
      properties:
        namespace: {type: string, x-required: true, x-protobuf: 1, description: "No longer used."}
        name: {type: string, x-required: true, x-protobuf: 2, description: "No longer used."}
        uid: {type: string, x-protobuf: 3, description: "No longer used."}
        resourceVersion: {type: string, x-protobuf: 4, description: "No longer used."}
        kubeletConfigKey: {type: string, x-required: true, x-protobuf: 5, description: "No longer used."}
    io.k8s.api.core.v1.ConfigMapProjection:
      description: "Projects the keys of a ConfigMap into a volume as files."
      type: object
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the ConfigMap."}
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.KeyToPath"}, x-protobuf: 2, description: "Maps ConfigMap keys to file paths. If empty, every key becomes a file of the same name."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 4, description: "True if the ConfigMap or its keys may be missing."}
    io.k8s.api.core.v1.ConfigMapVolumeSource:
      description: "A volume that exposes the keys of a ConfigMap as files."
      type: object
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the ConfigMap."}
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.KeyToPath"}, x-protobuf: 2, description: "Maps ConfigMap keys to file paths. If empty, every key becomes a file of the same name."}
        defaultMode: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Permission bits of the files. Defaults to 0644."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 4, description: "True if the ConfigMap or its keys may be missing."}
    io.k8s.api.core.v1.Container:
      description: "One container of a pod."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the container, unique in the pod. Immutable."}
        image: {type: string, x-protobuf: 2, description: "Image to run."}
        command: {type: array, items: {type: string}, x-protobuf: 3, description: "Command that overrides the image's entrypoint. $(NAME) expands to the value of an environment variable."}
        args: {type: array, items: {type: string}, x-protobuf: 4, description: "Arguments that override the image's default arguments. $(NAME) expands to the value of an environment variable."}
        workingDir: {type: string, x-protobuf: 5, description: "Working directory of the container. Defaults to the image's working directory."}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerPort"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: containerPort, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [containerPort, protocol], x-protobuf: 6, description: "Ports that the container listens on. The list is mostly informational: unlisted ports are reachable too."}
        envFrom: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvFromSource"}, x-protobuf: 19, description: "Sources whose keys become environment variables. Later sources override earlier ones, and `env` overrides all."}
        env: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvVar"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 7, description: "Environment variables."}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceRequirements", x-protobuf: 8, description: "Requests and limits of the container for CPU, memory and other resources."}
        resizePolicy: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerResizePolicy"}, x-protobuf: 23, x-feature-gate: InPlacePodVerticalScaling, description: "Whether resizing a resource restarts the container."}
        restartPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartPolicy", x-pointer: true, x-protobuf: 24, description: "Restart policy of this container. An init container with Always runs as a sidecar."}
        restartPolicyRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartRule"}, x-protobuf: 25, x-feature-gate: ContainerRestartRules, description: "Restart rules based on the exit code. They take precedence over restartPolicy."}
        volumeMounts: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeMount"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: mountPath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [mountPath], x-protobuf: 9, description: "Volumes of the pod to mount in the container."}
        volumeDevices: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeDevice"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: devicePath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [devicePath], x-protobuf: 21, description: "Raw block volumes to expose as devices in the container."}
        livenessProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 10, description: "Periodic health check. The container is restarted when this probe fails."}
        readinessProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 11, description: "Periodic readiness check. While this probe fails, the pod receives no traffic from Services."}
        startupProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 22, description: "Probe that must succeed once before the liveness and readiness probes begin."}
        lifecycle: {$ref: "#/components/schemas/io.k8s.api.core.v1.Lifecycle", x-pointer: true, x-protobuf: 12, description: "Hooks that run after the container starts and before it stops."}
        terminationMessagePath: {type: string, x-protobuf: 13, description: "File to which the container can write its termination message. Defaults to /dev/termination-log."}
        terminationMessagePolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.TerminationMessagePolicy", x-protobuf: 20, description: "Source of the termination message: File (the default), or FallbackToLogsOnError to fall back to the end of the log."}
        imagePullPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PullPolicy", x-protobuf: 14, description: "When to pull the image: Always, IfNotPresent or Never. Defaults to Always for the tag latest, otherwise IfNotPresent."}
        securityContext: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecurityContext", x-pointer: true, x-protobuf: 15, description: "Security settings of the container. They override the pod's security context."}
        stdin: {type: boolean, x-protobuf: 16, description: "If true, the container's standard input is kept open."}
        stdinOnce: {type: boolean, x-protobuf: 17, description: "If true, standard input is closed after the first attached client disconnects."}
        tty: {type: boolean, x-protobuf: 18, description: "If true, a TTY is allocated for the container."}
    io.k8s.api.core.v1.ContainerExtendedResourceRequest:
      description: "Maps an extended resource of a container to a request in a ResourceClaim."
      type: object
      properties:
        containerName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the container that requests the extended resource."}
        resourceName: {type: string, x-required: true, x-protobuf: 2, description: "Name of the extended resource."}
        requestName: {type: string, x-required: true, x-protobuf: 3, description: "Name of the ResourceClaim request that provides the extended resource."}
    io.k8s.api.core.v1.ContainerImage:
      description: "A container image stored on a node."
      type: object
      properties:
        names: {type: array, items: {type: string}, x-keeps-zero: true, x-protobuf: 1, description: "Names of the image."}
        sizeBytes: {type: integer, format: int64, x-protobuf: 2, description: "Size of the image in bytes."}
    io.k8s.api.core.v1.ContainerPort:
      description: "A port the container listens on."
      type: object
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of the port, which Services and probes can use instead of its number."}
        hostPort: {type: integer, format: int32, x-protobuf: 2, description: "Port on the node that is forwarded to this container port. Rarely needed."}
        containerPort: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Port number that the container listens on, from 1 to 65535."}
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", default: "TCP", x-protobuf: 4, description: "Protocol of the port: TCP (the default), UDP or SCTP."}
        hostIP: {type: string, x-protobuf: 5, description: "Address of the node that hostPort binds to."}
    io.k8s.api.core.v1.ContainerResizePolicy:
      description: "Specifies whether a container restarts when one of its resources is resized."
      type: object
      properties:
        resourceName: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceName", x-required: true, x-protobuf: 1, description: "Resource that the resize policy applies to: cpu or memory."}
        restartPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceResizeRestartPolicy", x-required: true, x-protobuf: 2, description: "Whether resizing the resource restarts the container: NotRequired or RestartContainer."}
    io.k8s.api.core.v1.ContainerRestartPolicy:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ContainerRestartRule:
      description: "A rule that specifies the action to take when a container exits with certain codes."
      type: object
      properties:
        action: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartRuleAction", x-required: true, x-protobuf: 1, description: "Action to take when the restart rule matches, such as Restart."}
        exitCodes: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes", x-pointer: true, x-protobuf: 2, description: "Container exit codes that a restart rule matches."}
    io.k8s.api.core.v1.ContainerRestartRuleAction:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes:
      description: "Container exit codes that a restart rule matches."
      type: object
      properties:
        operator: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartRuleOnExitCodesOperator", x-required: true, x-protobuf: 1, description: "How the container's exit code is compared with `values`: In or NotIn."}
        values: {type: array, items: {type: integer, format: int32}, x-kubernetes-list-type: set, x-protobuf: 2, description: "Exit codes to compare the container's exit code with."}
    io.k8s.api.core.v1.ContainerRestartRuleOnExitCodesOperator:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ContainerState:
      description: "State of a container. Exactly one of waiting, running and terminated is set."
      type: object
      properties:
        waiting: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerStateWaiting", x-pointer: true, x-protobuf: 1, description: "Set while the container is waiting to start."}
        running: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerStateRunning", x-pointer: true, x-protobuf: 2, description: "Set while the container is running."}
        terminated: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerStateTerminated", x-pointer: true, x-protobuf: 3, description: "Set when the container has terminated."}
    io.k8s.api.core.v1.ContainerStateRunning:
      description: "State of a running container."
      type: object
      properties:
        startedAt: {type: string, format: date-time, x-protobuf: 1, description: "When the container started."}
    io.k8s.api.core.v1.ContainerStateTerminated:
      description: "State of a terminated container."
      type: object
      properties:
        exitCode: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Exit code of the container's main process."}
        signal: {type: integer, format: int32, x-protobuf: 2, description: "Signal that terminated the container."}
        reason: {type: string, x-protobuf: 3, description: "Short reason why the container terminated, such as Completed, Error or OOMKilled."}
        message: {type: string, x-protobuf: 4, description: "Termination message of the container."}
        startedAt: {type: string, format: date-time, x-protobuf: 5, description: "When the container started."}
        finishedAt: {type: string, format: date-time, x-protobuf: 6, description: "When the container terminated."}
        containerID: {type: string, x-protobuf: 7, description: "ID of the container in the container runtime, as runtime://id."}
    io.k8s.api.core.v1.ContainerStateWaiting:
      description: "Why a container has not started."
      type: object
      properties:
        reason: {type: string, x-protobuf: 1, description: "Short reason why the container is waiting, such as ImagePullBackOff."}
        message: {type: string, x-protobuf: 2, description: "Human-readable explanation of why the container is waiting."}
    io.k8s.api.core.v1.ContainerStatus:
      description: "Last observed state of a container."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the container."}
        state: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerState", x-protobuf: 2, description: "Current state of the container."}
        lastState: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerState", x-protobuf: 3, description: "Final state of the container's previous run."}
        ready: {type: boolean, x-required: true, x-protobuf: 4, description: "True while the readiness probe, if any, succeeds."}
        restartCount: {type: integer, format: int32, x-required: true, x-protobuf: 5, description: "Number of times that the container has restarted."}
        image: {type: string, x-required: true, x-protobuf: 6, description: "Name of the image that the container runs."}
        imageID: {type: string, x-required: true, x-protobuf: 7, description: "ID of the image that the container runs."}
        containerID: {type: string, x-protobuf: 8, description: "ID of the container in the container runtime, as runtime://id."}
        started: {type: boolean, x-pointer: true, x-protobuf: 9, description: "True once the startup probe has succeeded."}
        allocatedResources: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 10, description: "Resource requests that the node has allocated to the container."}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceRequirements", x-pointer: true, x-protobuf: 11, x-feature-gate: InPlacePodVerticalScaling, description: "Resource requests and limits currently applied to the container."}
        volumeMounts: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeMountStatus"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: mountPath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [mountPath], x-protobuf: 12, description: "Status of the container's volume mounts."}
        user: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerUser", x-pointer: true, x-protobuf: 13, x-feature-gate: SupplementalGroupsPolicy, description: "User identity with which the container's main process started."}
        allocatedResourcesStatus: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceStatus"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 14, x-feature-gate: ResourceHealthStatus, description: "Health of the devices allocated to the container."}
        stopSignal: {type: string, x-pointer: true, x-protobuf: 15, x-feature-gate: ContainerStopSignals, description: "Signal that is sent to stop the container."}
    io.k8s.api.core.v1.ContainerUser:
      description: "User of a container."
      type: object
      properties:
        linux: {$ref: "#/components/schemas/io.k8s.api.core.v1.LinuxContainerUser", x-pointer: true, x-protobuf: 1, description: "Linux user and group IDs of the container."}
    io.k8s.api.core.v1.DNSPolicy:
      {type: string, x-values: [ClusterFirstWithHostNet, ClusterFirst, Default, None]}
    io.k8s.api.core.v1.DaemonEndpoint:
      description: "The endpoint of a daemon on a node."
      type: object
      properties:
        Port: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Port number that the daemon listens on."}
    io.k8s.api.core.v1.DownwardAPIProjection:
      description: "Projects information about the pod into a volume as files."
      type: object
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.DownwardAPIVolumeFile"}, x-protobuf: 1, description: "Files to create, each with a pod field or a container's resource request or limit."}
    io.k8s.api.core.v1.DownwardAPIVolumeFile:
      description: "A file that contains a pod field or a container's resource request or limit."
      type: object
      properties:
        path: {type: string, x-required: true, x-protobuf: 1, description: "Path of the file, relative to the mount point. It must not contain `..`."}
        fieldRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectFieldSelector", x-pointer: true, x-protobuf: 2, description: "Pod field to write to the file: name, namespace, uid, labels or annotations."}
        resourceFieldRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceFieldSelector", x-pointer: true, x-protobuf: 3, description: "Resource limit or request of a container to write to the file."}
        mode: {type: integer, format: int32, x-pointer: true, x-protobuf: 4, description: "Permission bits of this file. Defaults to the volume's defaultMode."}
    io.k8s.api.core.v1.DownwardAPIVolumeSource:
      description: "A volume that exposes information about the pod as files."
      type: object
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.DownwardAPIVolumeFile"}, x-protobuf: 1, description: "Files to create, each with a pod field or a container's resource request or limit."}
        defaultMode: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Permission bits of the files. Defaults to 0644."}
    io.k8s.api.core.v1.EmptyDirVolumeSource:
      description: "Directory that lives as long as its pod."
      type: object
      properties:
        medium: {$ref: "#/components/schemas/io.k8s.api.core.v1.StorageMedium", x-protobuf: 1, description: "Storage medium of the volume: empty for the node's disk, or Memory for RAM."}
        sizeLimit: {type: string, format: quantity, x-pointer: true, x-protobuf: 2, description: "Volume usage above which the pod is evicted. With the medium Memory, it is the size of the file system."}
    io.k8s.api.core.v1.EndpointAddress:
      description: "The address of one endpoint of a Service."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        ip: {type: string, x-required: true, x-protobuf: 1, description: "IP address of the endpoint."}
        hostname: {type: string, x-protobuf: 3, description: "Hostname of the endpoint, used in DNS records."}
        nodeName: {type: string, x-pointer: true, x-protobuf: 4, description: "Name of the node that hosts the endpoint."}
        targetRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-pointer: true, x-protobuf: 2, description: "The object that backs the endpoint, usually a pod."}
    io.k8s.api.core.v1.EndpointPort:
      description: "A port of a Service's endpoints."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of the Service's port."}
        port: {type: integer, format: int32, x-required: true, x-protobuf: 2, description: "Port number that the endpoints listen on."}
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", x-protobuf: 3, description: "Protocol of the port: TCP, UDP or SCTP."}
        appProtocol: {type: string, x-pointer: true, x-protobuf: 4, description: "Protocol of the application, such as https. For information only."}
    io.k8s.api.core.v1.EndpointSubset:
      description: "Addresses that share the same ports."
      type: object
      properties:
        addresses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EndpointAddress"}, x-protobuf: 1, description: "Addresses of the endpoints that are ready."}
        notReadyAddresses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EndpointAddress"}, x-protobuf: 2, description: "Addresses of the endpoints that are not ready."}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EndpointPort"}, x-protobuf: 3, description: "Ports shared by all addresses in this subset."}
    io.k8s.api.core.v1.Endpoints:
      description: "Addresses behind a Service, all in one object. EndpointSlice is the newer form."
      x-resource:
        {group: "", version: v1, kind: Endpoints, plural: endpoints, singular: endpoints, scope: Namespaced, short: [ep],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Endpoints, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object; the name is the Service's."}
        subsets: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EndpointSubset"}, x-protobuf: 2, description: "Addresses, grouped by the ports they share."}
    io.k8s.api.core.v1.EnvFromSource:
      description: "All keys of a ConfigMap or Secret as environment variables."
      type: object
      properties:
        prefix: {type: string, x-protobuf: 1, description: "Prefix added to the name of each environment variable."}
        configMapRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConfigMapEnvSource", x-pointer: true, x-protobuf: 2, description: "A ConfigMap whose keys become environment variables."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretEnvSource", x-pointer: true, x-protobuf: 3, description: "A Secret whose keys become environment variables."}
    io.k8s.api.core.v1.EnvVar:
      description: "One environment variable."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the variable."}
        value: {type: string, x-protobuf: 2, description: "Value of the variable. $(NAME) expands to a variable defined earlier, and $$ is a literal $."}
        valueFrom: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvVarSource", x-pointer: true, x-protobuf: 3, description: "Where the value comes from, instead of `value`."}
    io.k8s.api.core.v1.EnvVarSource:
      description: "Source of an environment variable's value. Exactly one field must be set."
      type: object
      properties:
        fieldRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectFieldSelector", x-pointer: true, x-protobuf: 1, description: "Takes the value from a pod field, such as metadata.name, spec.nodeName or status.podIP."}
        resourceFieldRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceFieldSelector", x-pointer: true, x-protobuf: 2, description: "Takes the value from a resource limit or request of the container."}
        configMapKeyRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConfigMapKeySelector", x-pointer: true, x-protobuf: 3, description: "Takes the value from a key of a ConfigMap."}
        secretKeyRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretKeySelector", x-pointer: true, x-protobuf: 4, description: "Takes the value from a key of a Secret."}
        fileKeyRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.FileKeySelector", x-pointer: true, x-protobuf: 5, x-feature-gate: EnvFiles, description: "Takes the value from a key in an env file on a volume."}
    io.k8s.api.core.v1.EphemeralContainer:
      description: "Container added to a running pod for debugging. It is never restarted."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the ephemeral container, unique in the pod."}
        image: {type: string, x-protobuf: 2, x-protobuf-inline: [1], description: "Image to run."}
        command: {type: array, items: {type: string}, x-protobuf: 3, x-protobuf-inline: [1], description: "Command that overrides the image's entrypoint."}
        args: {type: array, items: {type: string}, x-protobuf: 4, x-protobuf-inline: [1], description: "Arguments that override the image's default arguments."}
        workingDir: {type: string, x-protobuf: 5, x-protobuf-inline: [1], description: "Working directory of the container. Defaults to the image's working directory."}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerPort"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: containerPort, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [containerPort, protocol], x-protobuf: 6, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers."}
        envFrom: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvFromSource"}, x-protobuf: 19, x-protobuf-inline: [1], description: "Sources whose keys all become environment variables."}
        env: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvVar"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 7, x-protobuf-inline: [1], description: "Environment variables."}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceRequirements", x-protobuf: 8, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers, which use the pod's spare resources."}
        resizePolicy: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerResizePolicy"}, x-protobuf: 23, x-protobuf-inline: [1], x-feature-gate: InPlacePodVerticalScaling, description: "Whether resizing a resource restarts the container."}
        restartPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartPolicy", x-pointer: true, x-protobuf: 24, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers."}
        restartPolicyRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartRule"}, x-protobuf: 25, x-protobuf-inline: [1], x-feature-gate: ContainerRestartRules, description: "Not allowed for ephemeral containers."}
        volumeMounts: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeMount"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: mountPath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [mountPath], x-protobuf: 9, x-protobuf-inline: [1], description: "Volumes of the pod to mount in the container."}
        volumeDevices: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeDevice"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: devicePath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [devicePath], x-protobuf: 21, x-protobuf-inline: [1], description: "Raw block volumes to expose as devices in the container."}
        livenessProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 10, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers."}
        readinessProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 11, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers."}
        startupProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 22, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers."}
        lifecycle: {$ref: "#/components/schemas/io.k8s.api.core.v1.Lifecycle", x-pointer: true, x-protobuf: 12, x-protobuf-inline: [1], description: "Not allowed for ephemeral containers."}
        terminationMessagePath: {type: string, x-protobuf: 13, x-protobuf-inline: [1], description: "File to which the container can write its termination message."}
        terminationMessagePolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.TerminationMessagePolicy", x-protobuf: 20, x-protobuf-inline: [1], description: "Source of the container's termination message."}
        imagePullPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PullPolicy", x-protobuf: 14, x-protobuf-inline: [1], description: "When to pull the image: Always, IfNotPresent or Never."}
        securityContext: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecurityContext", x-pointer: true, x-protobuf: 15, x-protobuf-inline: [1], description: "Security settings of the container. They override the pod's security context."}
        stdin: {type: boolean, x-protobuf: 16, x-protobuf-inline: [1], description: "If true, the container's standard input is kept open."}
        stdinOnce: {type: boolean, x-protobuf: 17, x-protobuf-inline: [1], description: "If true, standard input is closed after the first attached client disconnects."}
        tty: {type: boolean, x-protobuf: 18, x-protobuf-inline: [1], description: "If true, a TTY is allocated for the container."}
        targetContainerName: {type: string, x-protobuf: 2, description: "Name of the container whose processes the ephemeral container can see."}
    io.k8s.api.core.v1.EphemeralContainerCommon:
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1}
        image: {type: string, x-protobuf: 2}
        command: {type: array, items: {type: string}, x-protobuf: 3}
        args: {type: array, items: {type: string}, x-protobuf: 4}
        workingDir: {type: string, x-protobuf: 5}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerPort"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: containerPort, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [containerPort, protocol], x-protobuf: 6}
        envFrom: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvFromSource"}, x-protobuf: 19}
        env: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EnvVar"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 7}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceRequirements", x-protobuf: 8}
        resizePolicy: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerResizePolicy"}, x-protobuf: 23, x-feature-gate: InPlacePodVerticalScaling}
        restartPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartPolicy", x-pointer: true, x-protobuf: 24}
        restartPolicyRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerRestartRule"}, x-protobuf: 25, x-feature-gate: ContainerRestartRules}
        volumeMounts: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeMount"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: mountPath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [mountPath], x-protobuf: 9}
        volumeDevices: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeDevice"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: devicePath, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [devicePath], x-protobuf: 21}
        livenessProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 10}
        readinessProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 11}
        startupProbe: {$ref: "#/components/schemas/io.k8s.api.core.v1.Probe", x-pointer: true, x-protobuf: 22}
        lifecycle: {$ref: "#/components/schemas/io.k8s.api.core.v1.Lifecycle", x-pointer: true, x-protobuf: 12}
        terminationMessagePath: {type: string, x-protobuf: 13}
        terminationMessagePolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.TerminationMessagePolicy", x-protobuf: 20}
        imagePullPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PullPolicy", x-protobuf: 14}
        securityContext: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecurityContext", x-pointer: true, x-protobuf: 15}
        stdin: {type: boolean, x-protobuf: 16}
        stdinOnce: {type: boolean, x-protobuf: 17}
        tty: {type: boolean, x-protobuf: 18}
    io.k8s.api.core.v1.EphemeralVolumeSource:
      description: "PersistentVolumeClaim that is created and deleted with the pod."
      type: object
      properties:
        volumeClaimTemplate: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimTemplate", x-pointer: true, x-protobuf: 1, description: "Template of the claim. The claim is named after the pod and the volume: POD-VOLUME."}
    io.k8s.api.core.v1.Event:
      description: "Report of something that happened to an object. Events expire after a limited time."
      x-resource:
        {group: "", version: v1, kind: Event, plural: events, singular: event, scope: Namespaced, short: [ev],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         fieldSelectors: [involvedObject.kind, involvedObject.namespace, involvedObject.name, involvedObject.uid, involvedObject.apiVersion, involvedObject.resourceVersion, involvedObject.fieldPath, reason, reportingComponent, source, type],
         columns: [
           {name: "Last Seen", type: string},
           {name: Type, type: string, path: ".type"},
           {name: Reason, type: string, path: ".reason"},
           {name: Object, type: string},
           {name: Subobject, type: string, priority: 1},
           {name: Source, type: string, priority: 1},
           {name: Message, type: string},
           {name: "First Seen", type: string, priority: 1},
           {name: Count, type: string, priority: 1},
           {name: Name, type: string, format: name, path: ".metadata.name", priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-required: true, x-protobuf: 1, description: "Name, labels and other data about the object."}
        involvedObject: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-required: true, x-protobuf: 2, description: "Object that the event concerns."}
        reason: {type: string, x-protobuf: 3, description: "One CamelCase word that says what happened."}
        message: {type: string, x-protobuf: 4, description: "Human-readable details of the event."}
        source: {$ref: "#/components/schemas/io.k8s.api.core.v1.EventSource", x-protobuf: 5, description: "Component and node that reported the event."}
        firstTimestamp: {type: string, format: date-time, x-protobuf: 6, description: "When the event first occurred."}
        lastTimestamp: {type: string, format: date-time, x-protobuf: 7, description: "When the event last occurred."}
        count: {type: integer, format: int32, x-protobuf: 8, description: "How many times the event has occurred so far."}
        type: {type: string, x-protobuf: 9, description: "Severity of the event: Normal or Warning."}
        eventTime: {type: string, format: date-time-micro, x-protobuf: 10, description: "When the event first occurred, to the microsecond."}
        series: {$ref: "#/components/schemas/io.k8s.api.core.v1.EventSeries", x-pointer: true, x-protobuf: 11, description: "Count and latest time of a recurring event. Unset for a single occurrence."}
        action: {type: string, x-protobuf: 12, description: "Action that the reporting component took or failed to take."}
        related: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-pointer: true, x-protobuf: 13, description: "Second object that is involved in the event."}
        reportingComponent: {type: string, x-keeps-zero: true, x-protobuf: 14, description: "Controller that reported the event."}
        reportingInstance: {type: string, x-keeps-zero: true, x-protobuf: 15, description: "Instance of the controller that reported the event."}
    io.k8s.api.core.v1.EventSeries:
      description: "Count and latest time of a recurring event. Unset for a single occurrence."
      type: object
      properties:
        count: {type: integer, format: int32, x-protobuf: 1, description: "How many times the event has occurred so far."}
        lastObservedTime: {type: string, format: date-time-micro, x-protobuf: 2, description: "When the event last occurred."}
    io.k8s.api.core.v1.EventSource:
      description: "Component and node that reported the event."
      type: object
      properties:
        component: {type: string, x-protobuf: 1, description: "Component that reported the event."}
        host: {type: string, x-protobuf: 2, description: "Node on which the reporting component ran."}
    io.k8s.api.core.v1.ExecAction:
      description: "A command to run in the container."
      type: object
      properties:
        command: {type: array, items: {type: string}, x-protobuf: 1, description: "Executable and its arguments. They are run directly, without a shell."}
    io.k8s.api.core.v1.FCVolumeSource:
      description: "Fibre Channel disk."
      type: object
      properties:
        targetWWNs: {type: array, items: {type: string}, x-protobuf: 1, description: "World-wide names of the targets."}
        lun: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Logical unit number."}
        fsType: {type: string, x-protobuf: 3, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 4, description: "Whether to mount the volume read-only."}
        wwids: {type: array, items: {type: string}, x-protobuf: 5, description: "World-wide identifiers of the volume, as an alternative to targetWWNs and lun."}
    io.k8s.api.core.v1.FileKeySelector:
      description: "One key of an environment file."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        volumeName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the volume that contains the environment file."}
        path: {type: string, x-required: true, x-protobuf: 2, description: "Path of the environment file within the volume."}
        key: {type: string, x-required: true, x-protobuf: 3, description: "Key to read from the environment file."}
        optional: {type: boolean, x-pointer: true, default: false, x-protobuf: 4, description: "Whether the file or the key may be missing."}
    io.k8s.api.core.v1.FinalizerName:
      {type: string, x-values: []}
    io.k8s.api.core.v1.FlexPersistentVolumeSource:
      description: "Volume of a FlexVolume driver."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the driver."}
        fsType: {type: string, x-protobuf: 2, description: "File system to mount, such as ext4."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 3, description: "Secret handed to the driver."}
        readOnly: {type: boolean, x-protobuf: 4, description: "Whether to mount the volume read-only."}
        options: {type: object, additionalProperties: {type: string}, x-protobuf: 5, description: "Settings for the driver."}
    io.k8s.api.core.v1.FlexVolumeSource:
      description: "Volume of an exec-based driver."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the driver."}
        fsType: {type: string, x-protobuf: 2, description: "File system to mount, such as ext4."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 3, description: "Secret handed to the driver."}
        readOnly: {type: boolean, x-protobuf: 4, description: "Whether to mount the volume read-only."}
        options: {type: object, additionalProperties: {type: string}, x-protobuf: 5, description: "Settings for the driver."}
    io.k8s.api.core.v1.FlockerVolumeSource:
      description: "Flocker dataset."
      type: object
      properties:
        datasetName: {type: string, x-protobuf: 1, description: "Name of the Flocker dataset."}
        datasetUUID: {type: string, x-protobuf: 2, description: "UUID of the Flocker dataset."}
    io.k8s.api.core.v1.GCEPersistentDiskVolumeSource:
      description: "Google Compute Engine disk."
      type: object
      properties:
        pdName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the disk."}
        fsType: {type: string, x-protobuf: 2, description: "File system to mount, such as ext4."}
        partition: {type: integer, format: int32, x-protobuf: 3, description: "Partition number; 0 for the whole disk."}
        readOnly: {type: boolean, x-protobuf: 4, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.GRPCAction:
      description: "A gRPC health request."
      type: object
      properties:
        port: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Port on which the gRPC server listens."}
        service: {type: string, x-pointer: true, default: "", x-protobuf: 2, description: "gRPC service whose health is checked. If empty, the server as a whole is checked."}
    io.k8s.api.core.v1.GitRepoVolumeSource:
      description: "A git repository to clone."
      type: object
      properties:
        repository: {type: string, x-required: true, x-protobuf: 1, description: "URL of the git repository."}
        revision: {type: string, x-protobuf: 2, description: "Commit to check out."}
        directory: {type: string, x-protobuf: 3, description: "Directory to clone into."}
    io.k8s.api.core.v1.GlusterfsPersistentVolumeSource:
      description: "Gluster volume."
      type: object
      properties:
        endpoints: {type: string, x-required: true, x-protobuf: 1, description: "Endpoints object that lists the servers."}
        path: {type: string, x-required: true, x-protobuf: 2, description: "Name of the volume."}
        readOnly: {type: boolean, x-protobuf: 3, description: "Whether to mount the volume read-only."}
        endpointsNamespace: {type: string, x-pointer: true, x-protobuf: 4, description: "Namespace of the Endpoints object. Defaults to the namespace of the claim."}
    io.k8s.api.core.v1.GlusterfsVolumeSource:
      description: "GlusterFS volume."
      type: object
      properties:
        endpoints: {type: string, x-required: true, x-protobuf: 1, description: "Endpoints object that lists the servers."}
        path: {type: string, x-required: true, x-protobuf: 2, description: "Name of the volume."}
        readOnly: {type: boolean, x-protobuf: 3, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.HTTPGetAction:
      description: "An HTTP GET request."
      type: object
      properties:
        path: {type: string, x-protobuf: 1, description: "URL path of the request."}
        port: {type: string, format: int-or-string, x-required: true, x-protobuf: 2, description: "Number or name of the port."}
        host: {type: string, x-protobuf: 3, description: "Host to connect to. Defaults to the pod's IP address."}
        scheme: {$ref: "#/components/schemas/io.k8s.api.core.v1.URIScheme", x-protobuf: 4, description: "URL scheme: HTTP (the default) or HTTPS. The server's certificate is not verified."}
        httpHeaders: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.HTTPHeader"}, x-protobuf: 5, description: "Headers to send."}
    io.k8s.api.core.v1.HTTPHeader:
      description: "A header of an HTTP request."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the HTTP header."}
        value: {type: string, x-required: true, x-protobuf: 2, description: "Value of the HTTP header."}
    io.k8s.api.core.v1.HostAlias:
      description: "An entry in the pod's /etc/hosts file."
      type: object
      properties:
        ip: {type: string, x-required: true, x-protobuf: 1, description: "IP address that the host names resolve to."}
        hostnames: {type: array, items: {type: string}, x-protobuf: 2, description: "Host names that resolve to the IP address of this entry."}
    io.k8s.api.core.v1.HostIP:
      description: "An IP address of the pod's node."
      type: object
      properties:
        ip: {type: string, x-required: true, x-protobuf: 1, description: "An IP address of the pod's node."}
    io.k8s.api.core.v1.HostPathType:
      {type: string, x-values: ["", DirectoryOrCreate, Directory, FileOrCreate, File, Socket, CharDevice, BlockDevice]}
    io.k8s.api.core.v1.HostPathVolumeSource:
      description: "File or directory on the node."
      type: object
      properties:
        path: {type: string, x-required: true, x-protobuf: 1, description: "Path on the node."}
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostPathType", x-pointer: true, x-protobuf: 2, description: "File type that the path must have: empty (no check), Directory, DirectoryOrCreate, File, FileOrCreate, Socket, CharDevice or BlockDevice."}
    io.k8s.api.core.v1.IPFamily:
      {type: string, x-values: [IPv4, IPv6, ""]}
    io.k8s.api.core.v1.IPFamilyPolicy:
      {type: string, x-values: [SingleStack, PreferDualStack, RequireDualStack]}
    io.k8s.api.core.v1.ISCSIPersistentVolumeSource:
      description: "iSCSI disk."
      type: object
      properties:
        targetPortal: {type: string, x-required: true, x-protobuf: 1, description: "Address and port of the target."}
        iqn: {type: string, x-required: true, x-protobuf: 2, description: "Qualified name of the target."}
        lun: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Logical unit number."}
        iscsiInterface: {type: string, default: "default", x-protobuf: 4, description: "Name of the iSCSI interface, which selects the transport."}
        fsType: {type: string, x-protobuf: 5, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 6, description: "Whether to mount the volume read-only."}
        portals: {type: array, items: {type: string}, x-protobuf: 7, description: "Additional portal addresses of the iSCSI target."}
        chapAuthDiscovery: {type: boolean, x-protobuf: 8, description: "Authenticate with CHAP during discovery."}
        chapAuthSession: {type: boolean, x-protobuf: 11, description: "Authenticate with CHAP for the session."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 10, description: "Secret with the CHAP credentials."}
        initiatorName: {type: string, x-pointer: true, x-protobuf: 12, description: "Qualified name (IQN) of the iSCSI initiator."}
    io.k8s.api.core.v1.ISCSIVolumeSource:
      description: "Disk reached over iSCSI."
      type: object
      properties:
        targetPortal: {type: string, x-required: true, x-protobuf: 1, description: "Address and port of the target."}
        iqn: {type: string, x-required: true, x-protobuf: 2, description: "Qualified name of the target."}
        lun: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Logical unit number."}
        iscsiInterface: {type: string, default: "default", x-protobuf: 4, description: "Name of the iSCSI interface, which selects the transport."}
        fsType: {type: string, x-protobuf: 5, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 6, description: "Whether to mount the volume read-only."}
        portals: {type: array, items: {type: string}, x-protobuf: 7, description: "Additional portal addresses of the iSCSI target."}
        chapAuthDiscovery: {type: boolean, x-protobuf: 8, description: "Authenticate with CHAP during discovery."}
        chapAuthSession: {type: boolean, x-protobuf: 11, description: "Authenticate with CHAP for the session."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 10, description: "Secret with the CHAP credentials."}
        initiatorName: {type: string, x-pointer: true, x-protobuf: 12, description: "Qualified name (IQN) of the iSCSI initiator."}
    io.k8s.api.core.v1.ImageVolumeSource:
      description: "Contents of an image as a volume."
      type: object
      properties:
        reference: {type: string, x-protobuf: 1, description: "Name of the image to mount."}
        pullPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PullPolicy", x-protobuf: 2, description: "When to pull the image: Always, IfNotPresent or Never."}
    io.k8s.api.core.v1.ImageVolumeStatus:
      description: "Status of an image volume."
      type: object
      properties:
        imageRef: {type: string, x-required: true, x-protobuf: 1, description: "Reference to the mounted image by digest."}
    io.k8s.api.core.v1.KeyToPath:
      description: "Writes the value of one key to a file in the volume."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Key whose value becomes the content of the file."}
        path: {type: string, x-required: true, x-protobuf: 2, description: "Path of the file, relative to the mount point. Must not contain `..`."}
        mode: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Permission bits of the file. Defaults to the volume's defaultMode."}
    io.k8s.api.core.v1.Lifecycle:
      description: "Lifecycle hooks and stop signal of a container."
      type: object
      properties:
        postStart: {$ref: "#/components/schemas/io.k8s.api.core.v1.LifecycleHandler", x-pointer: true, x-protobuf: 1, description: "Hook that runs alongside the container right after it starts. If the hook fails, the container is killed."}
        preStop: {$ref: "#/components/schemas/io.k8s.api.core.v1.LifecycleHandler", x-pointer: true, x-protobuf: 2, description: "Hook that runs before the container receives the stop signal, within the grace period."}
        stopSignal: {type: string, x-pointer: true, x-protobuf: 3, description: "Signal that stops the container. Defaults to the image's stop signal, or else SIGTERM."}
    io.k8s.api.core.v1.LifecycleHandler:
      description: "Action of a lifecycle hook. Exactly one field must be set."
      type: object
      properties:
        exec: {$ref: "#/components/schemas/io.k8s.api.core.v1.ExecAction", x-pointer: true, x-protobuf: 1, description: "Run a command in the container."}
        httpGet: {$ref: "#/components/schemas/io.k8s.api.core.v1.HTTPGetAction", x-pointer: true, x-protobuf: 2, description: "Send an HTTP GET request."}
        tcpSocket: {$ref: "#/components/schemas/io.k8s.api.core.v1.TCPSocketAction", x-pointer: true, x-protobuf: 3, description: "TCP connections are no longer supported as lifecycle hooks."}
        sleep: {$ref: "#/components/schemas/io.k8s.api.core.v1.SleepAction", x-pointer: true, x-protobuf: 4, description: "Wait for a fixed number of seconds."}
    io.k8s.api.core.v1.LimitRange:
      description: "Defaults and limits for what the pods and claims of a namespace may request."
      x-resource:
        {group: "", version: v1, kind: LimitRange, plural: limitranges, singular: limitrange, scope: Namespaced, short: [limits],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Created At, type: date, path: ".metadata.creationTimestamp"}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.LimitRangeSpec", x-protobuf: 2, description: "Resource defaults and limits that the LimitRange enforces."}
    io.k8s.api.core.v1.LimitRangeItem:
      description: "Defaults and limits for one type of object."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.LimitType", x-required: true, x-protobuf: 1, description: "Type of object that the limits apply to: Pod, Container or PersistentVolumeClaim."}
        max: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 2, description: "Maximum amount of each resource for a single pod, container or claim."}
        min: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 3, description: "Minimum amount of each resource for a single pod, container or claim."}
        default: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 4, description: "Default resource limits for containers that do not set their own."}
        defaultRequest: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 5, description: "Default resource requests for containers that do not set their own."}
        maxLimitRequestRatio: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 6, description: "Highest allowed ratio of limit to request, for each resource."}
    io.k8s.api.core.v1.LimitRangeSpec:
      description: "Resource defaults and limits that the LimitRange enforces."
      type: object
      properties:
        limits: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.LimitRangeItem"}, x-required: true, x-protobuf: 1, description: "Resource defaults and limits, with one item for each type of object."}
    io.k8s.api.core.v1.LimitType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.LinuxContainerUser:
      description: "User of a container on Linux."
      type: object
      properties:
        uid: {type: integer, format: int64, x-required: true, x-protobuf: 1, description: "User ID of the container's main process."}
        gid: {type: integer, format: int64, x-required: true, x-protobuf: 2, description: "Group ID of the container's main process."}
        supplementalGroups: {type: array, items: {type: integer, format: int64}, x-protobuf: 3, description: "Supplementary group IDs of the container's main process."}
    io.k8s.api.core.v1.LoadBalancerIPMode:
      {type: string, x-values: []}
    io.k8s.api.core.v1.LoadBalancerIngress:
      description: "One entry point of a load balancer."
      type: object
      properties:
        ip: {type: string, x-protobuf: 1, description: "IP address of the load balancer."}
        hostname: {type: string, x-protobuf: 2, description: "DNS name of the load balancer."}
        ipMode: {$ref: "#/components/schemas/io.k8s.api.core.v1.LoadBalancerIPMode", x-pointer: true, x-protobuf: 3, description: "Whether traffic reaches nodes with the load balancer's IP as its destination (VIP) or not (Proxy)."}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PortStatus"}, x-protobuf: 4, description: "Status of each port of the load balancer."}
    io.k8s.api.core.v1.LoadBalancerStatus:
      description: "Status of the Service's load balancer."
      type: object
      properties:
        ingress: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.LoadBalancerIngress"}, x-protobuf: 1, description: "Addresses at which the load balancer accepts traffic."}
    io.k8s.api.core.v1.LocalObjectReference:
      description: "Reference to an object in the same namespace."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, default: "", x-protobuf: 1, description: "Name of the object."}
    io.k8s.api.core.v1.LocalVolumeSource:
      description: "Disk or directory that is local to one node."
      type: object
      properties:
        path: {type: string, x-required: true, x-protobuf: 1, description: "Path of the disk or directory on the node."}
        fsType: {type: string, x-pointer: true, x-protobuf: 2, description: "File system to create if the path is a disk, such as ext4."}
    io.k8s.api.core.v1.ModifyVolumeStatus:
      description: "Progress of a change to the volume's VolumeAttributesClass."
      type: object
      properties:
        targetVolumeAttributesClassName: {type: string, x-protobuf: 1, description: "The VolumeAttributesClass that the volume should get."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimModifyVolumeStatus", x-required: true, x-protobuf: 2, description: "State of the change: Pending, InProgress, or Infeasible if the storage driver rejects it."}
    io.k8s.api.core.v1.MountPropagationMode:
      {type: string, x-values: [None, HostToContainer, Bidirectional]}
    io.k8s.api.core.v1.NFSVolumeSource:
      description: "Directory of an NFS server."
      type: object
      properties:
        server: {type: string, x-required: true, x-protobuf: 1, description: "Host name or address of the server."}
        path: {type: string, x-required: true, x-protobuf: 2, description: "Directory that the NFS server exports."}
        readOnly: {type: boolean, x-protobuf: 3, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.Namespace:
      description: "Separates the objects of different users or applications. Names are unique within a namespace. Deleting a namespace deletes all its objects."
      x-resource:
        {group: "", version: v1, kind: Namespace, plural: namespaces, singular: namespace, scope: Cluster, short: [ns],
         verbs: [create, delete, get, list, patch, update, watch], subresources: [finalize, status], served: true,
         fieldSelectors: [status.phase],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Status, type: string, path: ".status.phase"},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.NamespaceSpec", x-protobuf: 2, description: "Desired state of the namespace."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.NamespaceStatus", x-protobuf: 3, description: "Last observed state of the namespace."}
    io.k8s.api.core.v1.NamespaceCondition:
      description: "A status condition of a namespace."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.NamespaceConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition, such as NamespaceContentRemaining."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Whether the condition holds: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 4, description: "When the status last changed."}
        reason: {type: string, x-protobuf: 5, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 6, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.core.v1.NamespaceConditionType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.NamespacePhase:
      {type: string, x-values: [Active, Terminating]}
    io.k8s.api.core.v1.NamespaceSpec:
      description: "Desired state of the namespace."
      type: object
      properties:
        finalizers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.FinalizerName"}, x-protobuf: 1, description: "Finalizers that must all be removed before the deletion of the namespace completes."}
    io.k8s.api.core.v1.NamespaceStatus:
      description: "Last observed state of the namespace."
      type: object
      properties:
        phase: {$ref: "#/components/schemas/io.k8s.api.core.v1.NamespacePhase", x-protobuf: 1, description: "Phase of the namespace: Active, or Terminating while its objects are being deleted."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NamespaceCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 2, description: "Conditions that explain why the deletion of the namespace has not completed."}
    io.k8s.api.core.v1.Node:
      description: "A machine that runs pods."
      x-resource:
        {group: "", version: v1, kind: Node, plural: nodes, singular: node, scope: Cluster, short: [no],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [proxy, status], served: true,
         fieldSelectors: [spec.unschedulable],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Status, type: string},
           {name: Roles, type: string},
           {name: Age, type: string},
           {name: Version, type: string, path: ".status.nodeInfo.kubeletVersion"},
           {name: Internal-IP, type: string, priority: 1},
           {name: External-IP, type: string, priority: 1},
           {name: OS-Image, type: string, priority: 1},
           {name: Kernel-Version, type: string, priority: 1},
           {name: Container-Runtime, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSpec", x-protobuf: 2, description: "Desired state of the node."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeStatus", x-protobuf: 3, description: "Last observed state of the node."}
    io.k8s.api.core.v1.NodeAddress:
      description: "An IP address or host name of the node."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeAddressType", x-required: true, x-protobuf: 1, description: "Type of the address: Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS."}
        address: {type: string, x-required: true, x-protobuf: 2, description: "An IP address or host name of the node."}
    io.k8s.api.core.v1.NodeAddressType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.NodeAffinity:
      description: "Which nodes a pod needs or prefers."
      type: object
      properties:
        requiredDuringSchedulingIgnoredDuringExecution: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelector", x-pointer: true, x-protobuf: 1, description: "Requirements that a node must meet when the pod is scheduled. Later changes to the node are ignored."}
        preferredDuringSchedulingIgnoredDuringExecution: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PreferredSchedulingTerm"}, x-protobuf: 2, description: "Weighted node preferences. The scheduler favors the node with the highest sum of matching weights."}
    io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus:
      description: "Node resources that are allocated through a ResourceClaim."
      type: object
      properties:
        resourceClaimName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the ResourceClaim."}
        containers: {type: array, items: {type: string}, x-kubernetes-list-type: set, x-protobuf: 2, description: "Names of the containers that use the claim."}
        resources: {type: object, additionalProperties: {type: string, format: quantity}, x-required: true, x-protobuf: 3, description: "Amount of each node resource that is allocated to the claim."}
    io.k8s.api.core.v1.NodeCondition:
      description: "A status condition of a node."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition, such as Ready."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Whether the condition holds: True, False or Unknown."}
        lastHeartbeatTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition was last reported."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 4, description: "When the status last changed."}
        reason: {type: string, x-protobuf: 5, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 6, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.core.v1.NodeConditionType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.NodeConfigSource:
      description: "No longer used."
      type: object
      properties:
        configMap: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConfigMapNodeConfigSource", x-pointer: true, x-protobuf: 2, description: "No longer used."}
    io.k8s.api.core.v1.NodeConfigStatus:
      description: "No longer used."
      type: object
      properties:
        assigned: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeConfigSource", x-pointer: true, x-protobuf: 1, description: "No longer used."}
        active: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeConfigSource", x-pointer: true, x-protobuf: 2, description: "No longer used."}
        lastKnownGood: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeConfigSource", x-pointer: true, x-protobuf: 3, description: "No longer used."}
        error: {type: string, x-protobuf: 4, description: "No longer used."}
    io.k8s.api.core.v1.NodeDaemonEndpoints:
      description: "Ports on which the node's daemons listen."
      type: object
      properties:
        kubeletEndpoint: {$ref: "#/components/schemas/io.k8s.api.core.v1.DaemonEndpoint", x-protobuf: 1, description: "Port on which the kubelet listens."}
    io.k8s.api.core.v1.NodeFeatures:
      description: "Features that the node's container runtime supports."
      type: object
      properties:
        supplementalGroupsPolicy: {type: boolean, x-pointer: true, x-protobuf: 1, description: "Whether the container runtime supports a pod's supplementalGroupsPolicy."}
    io.k8s.api.core.v1.NodeInclusionPolicy:
      {type: string, x-values: [Ignore, Honor]}
    io.k8s.api.core.v1.NodePhase:
      {type: string, x-values: [Pending, Running, Terminated]}
    io.k8s.api.core.v1.NodeRuntimeHandler:
      description: "A container runtime handler that is available on a node."
      type: object
      properties:
        name: {type: string, x-keeps-zero: true, x-protobuf: 1, description: "Name of the runtime handler. The default handler has an empty name."}
        features: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeRuntimeHandlerFeatures", x-pointer: true, x-protobuf: 2, description: "Features that the runtime handler supports."}
    io.k8s.api.core.v1.NodeRuntimeHandlerFeatures:
      description: "Features that the runtime handler supports."
      type: object
      properties:
        recursiveReadOnlyMounts: {type: boolean, x-pointer: true, x-protobuf: 1, description: "Whether the runtime handler supports recursive read-only mounts."}
        userNamespaces: {type: boolean, x-pointer: true, x-protobuf: 2, description: "Whether the runtime handler supports user namespaces."}
    io.k8s.api.core.v1.NodeSelector:
      description: "Selects the nodes that match at least one of a list of terms."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        nodeSelectorTerms: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelectorTerm"}, x-required: true, x-protobuf: 1, description: "Selector terms. A node must match at least one of them."}
    io.k8s.api.core.v1.NodeSelectorOperator:
      {type: string, x-values: [In, NotIn, Exists, DoesNotExist, Gt, Lt]}
    io.k8s.api.core.v1.NodeSelectorRequirement:
      description: "A requirement on a label or field of a node."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Label key or field name that the requirement tests."}
        operator: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelectorOperator", x-required: true, x-protobuf: 2, description: "How the label or field is tested: In, NotIn, Exists, DoesNotExist, Gt or Lt."}
        values: {type: array, items: {type: string}, x-protobuf: 3, description: "Values to compare with. Gt and Lt take one integer. Exists and DoesNotExist take no values."}
    io.k8s.api.core.v1.NodeSelectorTerm:
      description: "Selects the nodes that meet all of its requirements. An empty term selects no nodes."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        matchExpressions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelectorRequirement"}, x-protobuf: 1, description: "Requirements on the node's labels."}
        matchFields: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelectorRequirement"}, x-protobuf: 2, description: "Requirements on the node's fields. Only metadata.name is supported."}
    io.k8s.api.core.v1.NodeSpec:
      description: "Desired state of the node."
      type: object
      properties:
        podCIDR: {type: string, x-protobuf: 1, description: "IP range from which pods on the node get their addresses."}
        podCIDRs: {type: array, items: {type: string}, x-kubernetes-patch-strategy: merge, x-kubernetes-list-type: set, x-protobuf: 7, description: "IP ranges for pods on the node, one per IP family. The first equals podCIDR."}
        providerID: {type: string, x-protobuf: 3, description: "Identifier of the machine at its cloud provider."}
        unschedulable: {type: boolean, x-protobuf: 4, description: "Whether the node is cordoned, so that no new pods are scheduled to it."}
        taints: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Taint"}, x-protobuf: 5, description: "Taints of the node, which repel pods that do not tolerate them."}
        configSource: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeConfigSource", x-pointer: true, x-protobuf: 6, description: "No longer used."}
        externalID: {type: string, x-protobuf: 2, description: "No longer used."}
    io.k8s.api.core.v1.NodeStatus:
      description: "Last observed state of the node."
      type: object
      properties:
        capacity: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Total amount of each resource on the node."}
        allocatable: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 2, description: "Amount of each resource on the node that pods may use."}
        phase: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodePhase", x-protobuf: 3, description: "No longer used."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 4, description: "Conditions of the node: Ready, MemoryPressure, DiskPressure, PIDPressure and NetworkUnavailable."}
        addresses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeAddress"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 5, description: "IP addresses and host names of the node."}
        daemonEndpoints: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeDaemonEndpoints", x-protobuf: 6, description: "Ports on which the node's daemons listen."}
        nodeInfo: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSystemInfo", x-protobuf: 7, description: "Software versions and machine identifiers of the node."}
        images: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerImage"}, x-protobuf: 8, description: "Container images that are stored on the node."}
        volumesInUse: {type: array, items: {type: string}, x-protobuf: 9, description: "Volumes that pods on the node are using."}
        volumesAttached: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.AttachedVolume"}, x-protobuf: 10, description: "Volumes that are attached to the node."}
        config: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeConfigStatus", x-pointer: true, x-protobuf: 11, description: "No longer used."}
        runtimeHandlers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeRuntimeHandler"}, x-protobuf: 12, description: "Container runtime handlers that are available on the node."}
        features: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeFeatures", x-pointer: true, x-protobuf: 13, x-feature-gate: SupplementalGroupsPolicy, description: "Features that the node's container runtime supports."}
        declaredFeatures: {type: array, items: {type: string}, x-protobuf: 14, x-feature-gate: NodeDeclaredFeatures, description: "Features that the node's kubelet declares support for."}
    io.k8s.api.core.v1.NodeSwapStatus:
      description: "Swap space of the node."
      type: object
      properties:
        capacity: {type: integer, format: int64, x-pointer: true, x-protobuf: 1, description: "Size of the node's swap space in bytes."}
    io.k8s.api.core.v1.NodeSystemInfo:
      description: "Software versions and machine identifiers of the node."
      type: object
      properties:
        machineID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier from /etc/machine-id."}
        systemUUID: {type: string, x-required: true, x-protobuf: 2, description: "UUID of the machine, as reported by its firmware."}
        bootID: {type: string, x-required: true, x-protobuf: 3, description: "Identifier that changes every time the node boots."}
        kernelVersion: {type: string, x-required: true, x-protobuf: 4, description: "Version of the node's kernel."}
        osImage: {type: string, x-required: true, x-protobuf: 5, description: "Name of the node's operating system distribution."}
        containerRuntimeVersion: {type: string, x-required: true, x-protobuf: 6, description: "Container runtime, as name://version."}
        kubeletVersion: {type: string, x-required: true, x-protobuf: 7, description: "Version of the node's kubelet."}
        kubeProxyVersion: {type: string, x-required: true, x-protobuf: 8, description: "No longer used."}
        operatingSystem: {type: string, x-required: true, x-protobuf: 9, description: "Name of the operating system: linux or windows."}
        architecture: {type: string, x-required: true, x-protobuf: 10, description: "CPU architecture of the node, such as amd64."}
        swap: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSwapStatus", x-pointer: true, x-protobuf: 11, description: "Swap space of the node."}
    io.k8s.api.core.v1.OSName:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ObjectFieldSelector:
      description: "Selects a field of the pod."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        apiVersion: {type: string, x-protobuf: 1, description: "API version that fieldPath refers to. Defaults to v1."}
        fieldPath: {type: string, x-required: true, x-protobuf: 2, description: "Path of the field, such as metadata.name."}
    io.k8s.api.core.v1.ObjectReference:
      description: "Reference to an object of any kind, or to a part of one."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        kind: {type: string, x-protobuf: 1, description: "Kind of the referenced object."}
        namespace: {type: string, x-protobuf: 2, description: "Namespace of the referenced object."}
        name: {type: string, x-protobuf: 3, description: "Name of the referenced object."}
        uid: {type: string, x-protobuf: 4, description: "UID of the referenced object."}
        apiVersion: {type: string, x-protobuf: 5, description: "API group and version of the referenced object."}
        resourceVersion: {type: string, x-protobuf: 6, description: "Resource version that the object had when the reference was created."}
        fieldPath: {type: string, x-protobuf: 7, description: "Part of the object, such as spec.containers{web}."}
    io.k8s.api.core.v1.PersistentVolume:
      description: "Storage of the cluster that a PersistentVolumeClaim can be bound to."
      x-resource:
        {group: "", version: v1, kind: PersistentVolume, plural: persistentvolumes, singular: persistentvolume, scope: Cluster, short: [pv],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Capacity, type: string},
           {name: Access Modes, type: string},
           {name: Reclaim Policy, type: string},
           {name: Status, type: string},
           {name: Claim, type: string},
           {name: StorageClass, type: string},
           {name: VolumeAttributesClass, type: string},
           {name: Reason, type: string},
           {name: Age, type: string},
           {name: VolumeMode, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeSpec", x-protobuf: 2, description: "Desired state of the PersistentVolume."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeStatus", x-protobuf: 3, description: "Last observed state of the PersistentVolume."}
    io.k8s.api.core.v1.PersistentVolumeAccessMode:
      {type: string, x-values: [ReadWriteOnce, ReadOnlyMany, ReadWriteMany, ReadWriteOncePod]}
    io.k8s.api.core.v1.PersistentVolumeClaim:
      description: "A request for storage. The claim is bound to a PersistentVolume, which pods mount through the claim."
      x-resource:
        {group: "", version: v1, kind: PersistentVolumeClaim, plural: persistentvolumeclaims, singular: persistentvolumeclaim, scope: Namespaced, short: [pvc],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Status, type: string},
           {name: Volume, type: string},
           {name: Capacity, type: string},
           {name: Access Modes, type: string},
           {name: StorageClass, type: string},
           {name: VolumeAttributesClass, type: string},
           {name: Age, type: string},
           {name: VolumeMode, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimSpec", x-protobuf: 2, description: "Storage that the claim requests."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimStatus", x-protobuf: 3, description: "Last observed state of the claim."}
    io.k8s.api.core.v1.PersistentVolumeClaimCondition:
      description: "A status condition of a PersistentVolumeClaim."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimConditionType", x-required: true, x-protobuf: 1, description: "Name of the condition, for example FileSystemResizePending."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Whether the condition holds: True, False or Unknown."}
        lastProbeTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition was last checked."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 4, description: "When the status last changed."}
        reason: {type: string, x-protobuf: 5, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 6, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.core.v1.PersistentVolumeClaimConditionType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.PersistentVolumeClaimModifyVolumeStatus:
      {type: string, x-values: [Pending, InProgress, Infeasible]}
    io.k8s.api.core.v1.PersistentVolumeClaimPhase:
      {type: string, x-values: [Pending, Bound, Lost]}
    io.k8s.api.core.v1.PersistentVolumeClaimSpec:
      description: "Storage that the claim requests."
      type: object
      properties:
        accessModes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeAccessMode"}, x-protobuf: 1, description: "Access modes that the volume must support: ReadWriteOnce, ReadOnlyMany, ReadWriteMany or ReadWriteOncePod."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 4, description: "Label selector that restricts which PersistentVolumes the claim can be bound to."}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeResourceRequirements", x-protobuf: 2, description: "Minimum and maximum amount of storage for the claim."}
        volumeName: {type: string, x-protobuf: 3, description: "Volume the claim is bound to."}
        storageClassName: {type: string, x-pointer: true, x-protobuf: 5, description: "Name of the StorageClass that provides the volume."}
        volumeMode: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeMode", x-pointer: true, x-protobuf: 6, description: "How pods use the volume: Filesystem (the default) or Block."}
        dataSource: {$ref: "#/components/schemas/io.k8s.api.core.v1.TypedLocalObjectReference", x-pointer: true, x-protobuf: 7, description: "Object that the new volume is populated from. dataSourceRef is the newer form of this field."}
        dataSourceRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.TypedObjectReference", x-pointer: true, x-protobuf: 8, description: "Object that the new volume is populated from."}
        volumeAttributesClassName: {type: string, x-pointer: true, x-protobuf: 9, x-feature-gate: VolumeAttributesClass, description: "VolumeAttributesClass with driver settings."}
    io.k8s.api.core.v1.PersistentVolumeClaimStatus:
      description: "Last observed state of the claim."
      type: object
      properties:
        phase: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimPhase", x-protobuf: 1, description: "Phase of the claim: Pending, Bound, or Lost if its volume no longer exists."}
        accessModes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeAccessMode"}, x-protobuf: 2, description: "How the bound volume can be mounted."}
        capacity: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 3, description: "How large the bound volume is."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 4, description: "Status conditions of the claim."}
        allocatedResources: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 5, description: "Storage that is allocated to the claim, including an expansion that is still in progress."}
        allocatedResourceStatuses: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.api.core.v1.ClaimResourceStatus"}, x-protobuf: 7, description: "Progress of a volume resize, for each resource."}
        currentVolumeAttributesClassName: {type: string, x-pointer: true, x-protobuf: 8, x-feature-gate: VolumeAttributesClass, description: "The VolumeAttributesClass that the volume has now."}
        modifyVolumeStatus: {$ref: "#/components/schemas/io.k8s.api.core.v1.ModifyVolumeStatus", x-pointer: true, x-protobuf: 9, x-feature-gate: VolumeAttributesClass, description: "Progress of a change to the volume's VolumeAttributesClass."}
    io.k8s.api.core.v1.PersistentVolumeClaimTemplate:
      description: "Template of a PersistentVolumeClaim."
      type: object
      properties:
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Labels and annotations of the claim."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimSpec", x-required: true, x-protobuf: 2, description: "Storage that the claim requests."}
    io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource:
      description: "Storage of a PersistentVolumeClaim."
      type: object
      properties:
        claimName: {type: string, x-required: true, x-protobuf: 1, description: "Name of a PersistentVolumeClaim in the pod's namespace."}
        readOnly: {type: boolean, x-protobuf: 2, description: "Whether all mounts of this volume in the pod are read-only."}
    io.k8s.api.core.v1.PersistentVolumeMode:
      {type: string, x-values: [Block, Filesystem]}
    io.k8s.api.core.v1.PersistentVolumePhase:
      {type: string, x-values: [Pending, Available, Bound, Released, Failed]}
    io.k8s.api.core.v1.PersistentVolumeReclaimPolicy:
      {type: string, x-values: [Recycle, Delete, Retain]}
    io.k8s.api.core.v1.PersistentVolumeSource:
      type: object
      properties:
        gcePersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.GCEPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 1}
        awsElasticBlockStore: {$ref: "#/components/schemas/io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource", x-pointer: true, x-protobuf: 2}
        hostPath: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostPathVolumeSource", x-pointer: true, x-protobuf: 3}
        glusterfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.GlusterfsPersistentVolumeSource", x-pointer: true, x-protobuf: 4}
        nfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.NFSVolumeSource", x-pointer: true, x-protobuf: 5}
        rbd: {$ref: "#/components/schemas/io.k8s.api.core.v1.RBDPersistentVolumeSource", x-pointer: true, x-protobuf: 6}
        iscsi: {$ref: "#/components/schemas/io.k8s.api.core.v1.ISCSIPersistentVolumeSource", x-pointer: true, x-protobuf: 7}
        cinder: {$ref: "#/components/schemas/io.k8s.api.core.v1.CinderPersistentVolumeSource", x-pointer: true, x-protobuf: 8}
        cephfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.CephFSPersistentVolumeSource", x-pointer: true, x-protobuf: 9}
        fc: {$ref: "#/components/schemas/io.k8s.api.core.v1.FCVolumeSource", x-pointer: true, x-protobuf: 10}
        flocker: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlockerVolumeSource", x-pointer: true, x-protobuf: 11}
        flexVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlexPersistentVolumeSource", x-pointer: true, x-protobuf: 12}
        azureFile: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureFilePersistentVolumeSource", x-pointer: true, x-protobuf: 13}
        vsphereVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource", x-pointer: true, x-protobuf: 14}
        quobyte: {$ref: "#/components/schemas/io.k8s.api.core.v1.QuobyteVolumeSource", x-pointer: true, x-protobuf: 15}
        azureDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureDiskVolumeSource", x-pointer: true, x-protobuf: 16}
        photonPersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 17}
        portworxVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.PortworxVolumeSource", x-pointer: true, x-protobuf: 18}
        scaleIO: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScaleIOPersistentVolumeSource", x-pointer: true, x-protobuf: 19}
        local: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalVolumeSource", x-pointer: true, x-protobuf: 20}
        storageos: {$ref: "#/components/schemas/io.k8s.api.core.v1.StorageOSPersistentVolumeSource", x-pointer: true, x-protobuf: 21}
        csi: {$ref: "#/components/schemas/io.k8s.api.core.v1.CSIPersistentVolumeSource", x-pointer: true, x-protobuf: 22}
    io.k8s.api.core.v1.PersistentVolumeSpec:
      description: "Storage and binding settings of a PersistentVolume. Exactly one volume source must be set."
      type: object
      properties:
        capacity: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Size of the volume, under the resource name `storage`."}
        gcePersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.GCEPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [2], description: "Google Compute Engine disk."}
        awsElasticBlockStore: {$ref: "#/components/schemas/io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource", x-pointer: true, x-protobuf: 2, x-protobuf-inline: [2], description: "AWS Elastic Block Store disk."}
        hostPath: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostPathVolumeSource", x-pointer: true, x-protobuf: 3, x-protobuf-inline: [2], description: "Directory on the node. Intended for tests on single-node clusters."}
        glusterfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.GlusterfsPersistentVolumeSource", x-pointer: true, x-protobuf: 4, x-protobuf-inline: [2], description: "Gluster volume."}
        nfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.NFSVolumeSource", x-pointer: true, x-protobuf: 5, x-protobuf-inline: [2], description: "NFS share."}
        rbd: {$ref: "#/components/schemas/io.k8s.api.core.v1.RBDPersistentVolumeSource", x-pointer: true, x-protobuf: 6, x-protobuf-inline: [2], description: "Ceph block device."}
        iscsi: {$ref: "#/components/schemas/io.k8s.api.core.v1.ISCSIPersistentVolumeSource", x-pointer: true, x-protobuf: 7, x-protobuf-inline: [2], description: "iSCSI disk."}
        cinder: {$ref: "#/components/schemas/io.k8s.api.core.v1.CinderPersistentVolumeSource", x-pointer: true, x-protobuf: 8, x-protobuf-inline: [2], description: "OpenStack Cinder volume."}
        cephfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.CephFSPersistentVolumeSource", x-pointer: true, x-protobuf: 9, x-protobuf-inline: [2], description: "Ceph file system."}
        fc: {$ref: "#/components/schemas/io.k8s.api.core.v1.FCVolumeSource", x-pointer: true, x-protobuf: 10, x-protobuf-inline: [2], description: "Fibre Channel disk."}
        flocker: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlockerVolumeSource", x-pointer: true, x-protobuf: 11, x-protobuf-inline: [2], description: "Flocker volume. No longer supported."}
        flexVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlexPersistentVolumeSource", x-pointer: true, x-protobuf: 12, x-protobuf-inline: [2], description: "Volume of a FlexVolume driver."}
        azureFile: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureFilePersistentVolumeSource", x-pointer: true, x-protobuf: 13, x-protobuf-inline: [2], description: "Azure file share."}
        vsphereVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource", x-pointer: true, x-protobuf: 14, x-protobuf-inline: [2], description: "vSphere volume."}
        quobyte: {$ref: "#/components/schemas/io.k8s.api.core.v1.QuobyteVolumeSource", x-pointer: true, x-protobuf: 15, x-protobuf-inline: [2], description: "Quobyte volume. No longer supported."}
        azureDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureDiskVolumeSource", x-pointer: true, x-protobuf: 16, x-protobuf-inline: [2], description: "Azure disk."}
        photonPersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 17, x-protobuf-inline: [2], description: "Photon disk. No longer supported."}
        portworxVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.PortworxVolumeSource", x-pointer: true, x-protobuf: 18, x-protobuf-inline: [2], description: "Portworx volume."}
        scaleIO: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScaleIOPersistentVolumeSource", x-pointer: true, x-protobuf: 19, x-protobuf-inline: [2], description: "ScaleIO volume. No longer supported."}
        local: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalVolumeSource", x-pointer: true, x-protobuf: 20, x-protobuf-inline: [2], description: "Disk or directory that is local to one node. Requires nodeAffinity."}
        storageos: {$ref: "#/components/schemas/io.k8s.api.core.v1.StorageOSPersistentVolumeSource", x-pointer: true, x-protobuf: 21, x-protobuf-inline: [2], description: "StorageOS volume. No longer supported."}
        csi: {$ref: "#/components/schemas/io.k8s.api.core.v1.CSIPersistentVolumeSource", x-pointer: true, x-protobuf: 22, x-protobuf-inline: [2], description: "Volume of a CSI driver."}
        accessModes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeAccessMode"}, x-protobuf: 3, description: "How the volume can be mounted: ReadWriteOnce (by one node), ReadOnlyMany, ReadWriteMany or ReadWriteOncePod (by one pod)."}
        claimRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-pointer: true, x-kubernetes-map-type: granular, x-protobuf: 4, description: "PersistentVolumeClaim that the volume is bound to or reserved for."}
        persistentVolumeReclaimPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeReclaimPolicy", x-protobuf: 5, description: "What happens to the volume after its claim is deleted: Retain (the default), Delete or Recycle."}
        storageClassName: {type: string, x-protobuf: 6, description: "StorageClass of the volume. Only claims of the same class can be bound to the volume."}
        mountOptions: {type: array, items: {type: string}, x-protobuf: 7, description: "Mount options of the volume, such as ro."}
        volumeMode: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeMode", x-pointer: true, x-protobuf: 8, description: "How pods use the volume: Filesystem (the default), or Block for a raw block device."}
        nodeAffinity: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeNodeAffinity", x-pointer: true, x-protobuf: 9, description: "Selects the nodes that can access the volume."}
        volumeAttributesClassName: {type: string, x-pointer: true, x-protobuf: 10, x-feature-gate: VolumeAttributesClass, description: "Name of the volume's VolumeAttributesClass."}
    io.k8s.api.core.v1.PersistentVolumeStatus:
      description: "Last observed state of the PersistentVolume."
      type: object
      properties:
        phase: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumePhase", x-protobuf: 1, description: "Phase of the volume: Pending, Available, Bound, Released (its claim was deleted) or Failed."}
        message: {type: string, x-protobuf: 2, description: "Human-readable explanation of the volume's phase."}
        reason: {type: string, x-protobuf: 3, description: "Machine-readable reason why the volume failed, as one CamelCase word."}
        lastPhaseTransitionTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 4, description: "When the phase last changed."}
    io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource:
      description: "Photon disk."
      type: object
      properties:
        pdID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier of the disk."}
        fsType: {type: string, x-protobuf: 2, description: "File system to mount, such as ext4."}
    io.k8s.api.core.v1.Pod:
      description: "One or more containers that run together on a node, with one address and shared volumes."
      x-resource:
        {group: "", version: v1, kind: Pod, plural: pods, singular: pod, scope: Namespaced, short: [po], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [attach, binding, ephemeralcontainers, eviction, exec, log, portforward, proxy, resize, status], served: true,
         fieldSelectors: [spec.nodeName, spec.restartPolicy, spec.schedulerName, spec.serviceAccountName, spec.hostNetwork, status.phase, status.podIP, status.nominatedNodeName],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Ready, type: string},
           {name: Status, type: string},
           {name: Restarts, type: string},
           {name: Age, type: string},
           {name: IP, type: string, priority: 1},
           {name: Node, type: string, priority: 1},
           {name: "Nominated Node", type: string, priority: 1},
           {name: "Readiness Gates", type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodSpec", x-protobuf: 2, description: "Desired state of the pod."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodStatus", x-protobuf: 3, description: "Last observed state of the pod."}
    io.k8s.api.core.v1.PodAffinity:
      description: "Rules that schedule a pod into the same topology domain as certain other pods."
      type: object
      properties:
        requiredDuringSchedulingIgnoredDuringExecution: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodAffinityTerm"}, x-protobuf: 1, description: "Pod affinity terms that must all be satisfied when the pod is scheduled."}
        preferredDuringSchedulingIgnoredDuringExecution: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.WeightedPodAffinityTerm"}, x-protobuf: 2, description: "Weighted affinity terms. The scheduler favors the node with the highest sum of matching weights."}
    io.k8s.api.core.v1.PodAffinityTerm:
      description: "Selects a set of pods, and the topology domain (such as a node or zone) to share with them or to avoid."
      type: object
      properties:
        labelSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 1, description: "Label selector for the pods that the term refers to."}
        namespaces: {type: array, items: {type: string}, x-protobuf: 2, description: "Namespaces in which pods are selected. Defaults to the pod's own namespace unless namespaceSelector is set."}
        topologyKey: {type: string, x-required: true, x-protobuf: 3, description: "Key of a node label. Nodes with the same value for this label form one topology domain."}
        namespaceSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 4, description: "Label selector for the namespaces in which pods are selected. An empty selector matches all namespaces."}
        matchLabelKeys: {type: array, items: {type: string}, x-protobuf: 5, description: "Label keys for which the selected pods must have the same value as this pod."}
        mismatchLabelKeys: {type: array, items: {type: string}, x-protobuf: 6, description: "Label keys for which the selected pods must not have the same value as this pod."}
    io.k8s.api.core.v1.PodAntiAffinity:
      description: "Rules that keep a pod out of the topology domains of certain other pods."
      type: object
      properties:
        requiredDuringSchedulingIgnoredDuringExecution: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodAffinityTerm"}, x-protobuf: 1, description: "Pod anti-affinity terms that must all be satisfied when the pod is scheduled."}
        preferredDuringSchedulingIgnoredDuringExecution: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.WeightedPodAffinityTerm"}, x-protobuf: 2, description: "Weighted anti-affinity terms. The scheduler favors the node with the lowest sum of matching weights."}
    io.k8s.api.core.v1.PodAttachOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        stdin: {type: boolean, x-protobuf: 1}
        stdout: {type: boolean, x-protobuf: 2}
        stderr: {type: boolean, x-protobuf: 3}
        tty: {type: boolean, x-protobuf: 4}
        container: {type: string, x-protobuf: 5}
    io.k8s.api.core.v1.PodCertificateProjection:
      description: "Private key and certificate that are issued for the pod."
      type: object
      properties:
        signerName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the signer that issues the certificate."}
        keyType: {type: string, x-required: true, x-protobuf: 2, description: "Kind of the private key, such as ECDSAP256 or ED25519."}
        maxExpirationSeconds: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Maximum lifetime to request for the certificate, in seconds."}
        credentialBundlePath: {type: string, x-protobuf: 4, description: "Path of a file that holds both the private key and the certificate chain."}
        keyPath: {type: string, x-protobuf: 5, description: "Path of a file that holds only the private key."}
        certificateChainPath: {type: string, x-protobuf: 6, description: "Path of a file that holds only the certificate chain."}
        userAnnotations: {type: object, additionalProperties: {type: string}, x-protobuf: 7, description: "Extra data for the signer."}
    io.k8s.api.core.v1.PodCondition:
      description: "A status condition of a pod."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition, such as Ready."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 7, description: "Generation of the pod that the condition was computed for."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Whether the condition holds: True, False or Unknown."}
        lastProbeTime: {type: string, format: date-time, x-protobuf: 3, description: "When the condition was last checked."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 4, description: "When the status last changed."}
        reason: {type: string, x-protobuf: 5, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 6, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.core.v1.PodConditionType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.PodDNSConfig:
      description: "DNS settings of a pod."
      type: object
      properties:
        nameservers: {type: array, items: {type: string}, x-protobuf: 1, description: "IP addresses of the pod's DNS servers."}
        searches: {type: array, items: {type: string}, x-protobuf: 2, description: "DNS search domains of the pod."}
        options: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodDNSConfigOption"}, x-protobuf: 3, description: "Resolver options."}
    io.k8s.api.core.v1.PodDNSConfigOption:
      description: "One resolver option."
      type: object
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of the resolver option."}
        value: {type: string, x-pointer: true, x-protobuf: 2, description: "Value of the resolver option, if it takes one."}
    io.k8s.api.core.v1.PodExecOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        stdin: {type: boolean, x-protobuf: 1}
        stdout: {type: boolean, x-protobuf: 2}
        stderr: {type: boolean, x-protobuf: 3}
        tty: {type: boolean, x-protobuf: 4}
        container: {type: string, x-protobuf: 5}
        command: {type: array, items: {type: string}, x-required: true, x-protobuf: 6}
    io.k8s.api.core.v1.PodExtendedResourceClaimStatus:
      description: "ResourceClaim that was generated for the pod's device-backed extended resources."
      type: object
      properties:
        requestMappings: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerExtendedResourceRequest"}, x-required: true, x-protobuf: 1, description: "Maps the extended resources of each container to requests in the ResourceClaim."}
        resourceClaimName: {type: string, x-required: true, x-protobuf: 2, description: "Name of the ResourceClaim."}
    io.k8s.api.core.v1.PodFSGroupChangePolicy:
      {type: string, x-values: [OnRootMismatch, Always]}
    io.k8s.api.core.v1.PodIP:
      description: "An IP address of the pod."
      type: object
      properties:
        ip: {type: string, x-required: true, x-protobuf: 1, description: "An IP address of the pod."}
    io.k8s.api.core.v1.PodLogOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        container: {type: string, x-protobuf: 1}
        follow: {type: boolean, x-protobuf: 2}
        previous: {type: boolean, x-protobuf: 3}
        sinceSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 4}
        sinceTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 5}
        timestamps: {type: boolean, x-protobuf: 6}
        tailLines: {type: integer, format: int64, x-pointer: true, x-protobuf: 7}
        limitBytes: {type: integer, format: int64, x-pointer: true, x-protobuf: 8}
        insecureSkipTLSVerifyBackend: {type: boolean, x-protobuf: 9}
        stream: {type: string, x-pointer: true, x-protobuf: 10, x-feature-gate: PodLogsQuerySplitStreams}
    io.k8s.api.core.v1.PodOS:
      description: "Operating system of a pod."
      type: object
      properties:
        name: {$ref: "#/components/schemas/io.k8s.api.core.v1.OSName", x-required: true, x-protobuf: 1, description: "Name of the operating system: linux or windows."}
    io.k8s.api.core.v1.PodPhase:
      {type: string, x-values: [Pending, Running, Succeeded, Failed, Unknown]}
    io.k8s.api.core.v1.PodPortForwardOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        ports: {type: array, items: {type: integer, format: int32}, x-protobuf: 1}
    io.k8s.api.core.v1.PodProxyOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        path: {type: string, x-protobuf: 1}
    io.k8s.api.core.v1.PodQOSClass:
      {type: string, x-values: [Guaranteed, Burstable, BestEffort]}
    io.k8s.api.core.v1.PodReadinessGate:
      description: "A condition that must be True for the pod to be ready."
      type: object
      properties:
        conditionType: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition in the pod's status that must be True."}
    io.k8s.api.core.v1.PodResizeStatus:
      {type: string, x-values: []}
    io.k8s.api.core.v1.PodResourceClaim:
      description: "A device claim of the pod. Exactly one source is set."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name by which containers refer to the claim."}
        resourceClaimName: {type: string, x-pointer: true, x-protobuf: 3, description: "Name of an existing ResourceClaim."}
        resourceClaimTemplateName: {type: string, x-pointer: true, x-protobuf: 4, description: "Name of the ResourceClaimTemplate from which a claim is created for the pod."}
    io.k8s.api.core.v1.PodResourceClaimStatus:
      description: "A ResourceClaim that was generated for the pod."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of an entry in the pod's spec.resourceClaims."}
        resourceClaimName: {type: string, x-pointer: true, x-protobuf: 2, description: "Name of the generated ResourceClaim. Empty if no claim was needed."}
    io.k8s.api.core.v1.PodSELinuxChangePolicy:
      {type: string, x-values: []}
    io.k8s.api.core.v1.PodSchedulingGate:
      description: "Keeps a pod from being scheduled."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the gate."}
    io.k8s.api.core.v1.PodSchedulingGroup:
      description: "The group a pod is scheduled with."
      type: object
      properties:
        podGroupName: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of the group."}
    io.k8s.api.core.v1.PodSecurityContext:
      description: "Security settings of all containers of a pod."
      type: object
      properties:
        seLinuxOptions: {$ref: "#/components/schemas/io.k8s.api.core.v1.SELinuxOptions", x-pointer: true, x-protobuf: 1, description: "SELinux label."}
        windowsOptions: {$ref: "#/components/schemas/io.k8s.api.core.v1.WindowsSecurityContextOptions", x-pointer: true, x-protobuf: 8, description: "Settings for Windows."}
        runAsUser: {type: integer, format: int64, x-pointer: true, x-protobuf: 2, description: "User ID of each container's main process."}
        runAsGroup: {type: integer, format: int64, x-pointer: true, x-protobuf: 6, description: "Group ID of each container's main process."}
        runAsNonRoot: {type: boolean, x-pointer: true, x-protobuf: 3, description: "If true, containers that would run as root (user ID 0) are not started."}
        supplementalGroups: {type: array, items: {type: integer, format: int64}, x-protobuf: 4, description: "Supplementary group IDs of each container's main process."}
        supplementalGroupsPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.SupplementalGroupsPolicy", x-pointer: true, x-protobuf: 12, x-feature-gate: SupplementalGroupsPolicy, description: "Whether group memberships from the image are added (Merge, the default) or ignored (Strict)."}
        fsGroup: {type: integer, format: int64, x-pointer: true, x-protobuf: 5, description: "ID of the group that is given ownership of the pod's volumes."}
        sysctls: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Sysctl"}, x-protobuf: 7, description: "Kernel parameters (sysctls) to set in the pod's Linux namespaces."}
        fsGroupChangePolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodFSGroupChangePolicy", x-pointer: true, x-protobuf: 9, description: "When to change the ownership of a volume to fsGroup: Always (the default) or OnRootMismatch."}
        seccompProfile: {$ref: "#/components/schemas/io.k8s.api.core.v1.SeccompProfile", x-pointer: true, x-protobuf: 10, description: "Seccomp profile that filters system calls."}
        appArmorProfile: {$ref: "#/components/schemas/io.k8s.api.core.v1.AppArmorProfile", x-pointer: true, x-protobuf: 11, description: "AppArmor profile."}
        seLinuxChangePolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodSELinuxChangePolicy", x-pointer: true, x-protobuf: 13, x-feature-gate: SELinuxChangePolicy, description: "How volumes get their SELinux label: MountOption or Recursive."}
    io.k8s.api.core.v1.PodSpec:
      description: "Containers, volumes, scheduling rules and other settings of a pod."
      type: object
      properties:
        volumes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Volume"}, x-kubernetes-patch-strategy: "merge,retainKeys", x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 1, description: "Storage that the pod's containers may mount."}
        initContainers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Container"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 20, description: "Containers that run in order and must each succeed before the regular containers start. An init container with restartPolicy Always keeps running as a sidecar."}
        containers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Container"}, x-required: true, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 2, description: "Containers of the pod; at least one. The list cannot change."}
        ephemeralContainers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.EphemeralContainer"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 34, description: "Debugging containers that are added to a running pod through the ephemeralcontainers subresource."}
        restartPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.RestartPolicy", x-protobuf: 3, description: "When to restart containers that have exited: Always (the default), OnFailure or Never."}
        terminationGracePeriodSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 4, description: "Seconds between SIGTERM and SIGKILL when the pod is stopped. Defaults to 30."}
        activeDeadlineSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 5, description: "Seconds that the pod may run, counted from its start time, before it is terminated and marked Failed."}
        dnsPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.DNSPolicy", x-protobuf: 6, description: "How containers resolve names: ClusterFirst (the default), ClusterFirstWithHostNet, Default (as the node does) or None (only dnsConfig)."}
        nodeSelector: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic, x-protobuf: 7, description: "Labels that a node must have for the pod to be scheduled to it."}
        serviceAccountName: {type: string, x-protobuf: 8, description: "Name of the ServiceAccount that the pod runs as."}
        serviceAccount: {type: string, x-protobuf: 9, description: "Old name of serviceAccountName."}
        automountServiceAccountToken: {type: boolean, x-pointer: true, x-protobuf: 21, description: "If false, the ServiceAccount token is not mounted into the containers."}
        nodeName: {type: string, x-protobuf: 10, description: "Node the pod runs on. Normally filled in by the scheduler."}
        hostNetwork: {type: boolean, x-protobuf: 11, description: "Whether the pod shares the node's network namespace."}
        hostPID: {type: boolean, x-protobuf: 12, description: "Whether the pod shares the node's PID namespace, and so sees the node's processes."}
        hostIPC: {type: boolean, x-protobuf: 13, description: "Whether the pod shares the node's IPC namespace."}
        shareProcessNamespace: {type: boolean, x-pointer: true, x-protobuf: 27, description: "Let the pod's containers see and signal each other's processes."}
        securityContext: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodSecurityContext", x-pointer: true, x-protobuf: 14, description: "Security settings for all containers. A container's own securityContext takes precedence."}
        imagePullSecrets: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 15, description: "Secrets with credentials for the image registries."}
        hostname: {type: string, x-protobuf: 16, description: "Host name inside the pod. Defaults to the name of the pod."}
        subdomain: {type: string, x-protobuf: 17, description: "DNS subdomain that gives the pod the full host name HOSTNAME.SUBDOMAIN.NAMESPACE.svc.CLUSTER-DOMAIN."}
        affinity: {$ref: "#/components/schemas/io.k8s.api.core.v1.Affinity", x-pointer: true, x-protobuf: 18, description: "Node affinity, pod affinity and pod anti-affinity rules for scheduling the pod."}
        schedulerName: {type: string, x-protobuf: 19, description: "Scheduler that places the pod. Defaults to default-scheduler."}
        tolerations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Toleration"}, x-protobuf: 22, description: "Node taints that the pod tolerates."}
        hostAliases: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostAlias"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: ip, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [ip], x-protobuf: 23, description: "Lines added to the containers' hosts file."}
        priorityClassName: {type: string, x-protobuf: 24, description: "PriorityClass that gives the pod its priority."}
        priority: {type: integer, format: int32, x-pointer: true, x-protobuf: 25, description: "Numeric priority, which the API server copies from the PriorityClass. Pods with a higher priority are scheduled first and may preempt others."}
        dnsConfig: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodDNSConfig", x-pointer: true, x-protobuf: 26, description: "DNS settings that are merged with those from dnsPolicy."}
        readinessGates: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodReadinessGate"}, x-protobuf: 28, description: "Extra conditions that must be True for the pod to be ready."}
        runtimeClassName: {type: string, x-pointer: true, x-protobuf: 29, description: "RuntimeClass that says which container runtime runs the pod."}
        enableServiceLinks: {type: boolean, x-pointer: true, x-protobuf: 30, description: "Put environment variables about the namespace's Services into containers. Defaults to true."}
        preemptionPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PreemptionPolicy", x-pointer: true, x-protobuf: 31, description: "Whether the pod may evict pods with a lower priority: PreemptLowerPriority (the default) or Never."}
        overhead: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 32, description: "Resources that the runtime itself needs for the pod, in addition to the resources of the containers."}
        topologySpreadConstraints: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.TopologySpreadConstraint"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: topologyKey, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [topologyKey, whenUnsatisfiable], x-protobuf: 33, description: "How evenly pods of a group are to be spread over zones, nodes or other domains."}
        setHostnameAsFQDN: {type: boolean, x-pointer: true, x-protobuf: 35, description: "Use the full domain name as the host name."}
        os: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodOS", x-pointer: true, x-protobuf: 36, description: "Operating system of the containers."}
        hostUsers: {type: boolean, x-pointer: true, x-protobuf: 37, description: "If false, the pod gets its own user namespace, so root in the pod is unprivileged on the node."}
        schedulingGates: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodSchedulingGate"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 38, description: "The scheduler ignores the pod until this list is empty."}
        resourceClaims: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodResourceClaim"}, x-kubernetes-patch-strategy: "merge,retainKeys", x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 39, x-feature-gate: DynamicResourceAllocation, description: "Device claims that containers may refer to by name."}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceRequirements", x-pointer: true, x-protobuf: 40, x-feature-gate: PodLevelResources, description: "Resources for the pod as a whole."}
        hostnameOverride: {type: string, x-pointer: true, x-protobuf: 41, x-feature-gate: HostnameOverride, description: "Host name inside the pod. Takes precedence over all other fields that affect the host name."}
        schedulingGroup: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodSchedulingGroup", x-pointer: true, x-protobuf: 43, x-feature-gate: GenericWorkload, description: "Group of pods this one is scheduled together with."}
    io.k8s.api.core.v1.PodStatus:
      description: "Last observed state of the pod."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-protobuf: 17, description: "Generation of the object that this status reflects."}
        phase: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodPhase", x-protobuf: 1, description: "Lifecycle phase of the pod: Pending, Running, Succeeded, Failed or Unknown."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 2, description: "Conditions of the pod, such as PodScheduled, Initialized, ContainersReady and Ready."}
        message: {type: string, x-protobuf: 3, description: "Human-readable explanation of the pod's state."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the pod's state, such as Evicted."}
        nominatedNodeName: {type: string, x-protobuf: 11, description: "Node on which lower-priority pods are being preempted for this pod. The pod may still be scheduled elsewhere."}
        hostIP: {type: string, x-protobuf: 5, description: "IP address of the pod's node."}
        hostIPs: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostIP"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: ip, x-protobuf: 16, description: "IP addresses of the pod's node. The first equals hostIP."}
        podIP: {type: string, x-protobuf: 6, description: "IP address of the pod."}
        podIPs: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodIP"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: ip, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [ip], x-protobuf: 12, description: "IP addresses of the pod, one per IP family. The first equals podIP."}
        startTime: {type: string, format: date-time, x-pointer: true, x-protobuf: 7, description: "When the kubelet accepted the pod."}
        initContainerStatuses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerStatus"}, x-protobuf: 10, description: "State of each init container."}
        containerStatuses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerStatus"}, x-protobuf: 8, description: "State of each container."}
        qosClass: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodQOSClass", x-protobuf: 9, description: "QoS class, derived from requests and limits: Guaranteed, Burstable or BestEffort. It decides which pods are killed first when memory runs low."}
        ephemeralContainerStatuses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ContainerStatus"}, x-protobuf: 13, description: "State of each ephemeral container."}
        resize: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodResizeStatus", x-protobuf: 14, x-feature-gate: InPlacePodVerticalScaling, description: "Progress of a resize. Replaced by conditions."}
        resourceClaimStatuses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodResourceClaimStatus"}, x-kubernetes-patch-strategy: "merge,retainKeys", x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 15, x-feature-gate: DynamicResourceAllocation, description: "ResourceClaims that were generated for the pod."}
        extendedResourceClaimStatus: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodExtendedResourceClaimStatus", x-pointer: true, x-protobuf: 18, x-feature-gate: DRAExtendedResource, description: "ResourceClaim that was generated for the pod's device-backed extended resources."}
        allocatedResources: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 19, x-feature-gate: InPlacePodLevelResourcesVerticalScaling, description: "Resources that the node has allocated to the pod."}
        resources: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceRequirements", x-pointer: true, x-protobuf: 20, x-feature-gate: InPlacePodLevelResourcesVerticalScaling, description: "Resource requests and limits that are currently applied to the pod."}
        nodeAllocatableResourceClaimStatuses: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus"}, x-protobuf: 21, x-feature-gate: DRANodeAllocatableResources, description: "Node resources that are allocated to the pod through ResourceClaims."}
    io.k8s.api.core.v1.PodStatusResult:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodStatus", x-protobuf: 2}
    io.k8s.api.core.v1.PodTemplate:
      description: "Stores a template for creating pods as an object of its own."
      x-resource:
        {group: "", version: v1, kind: PodTemplate, plural: podtemplates, singular: podtemplate, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Containers, type: string},
           {name: Images, type: string},
           {name: Pod Labels, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-protobuf: 2, description: "Template from which pods are created."}
    io.k8s.api.core.v1.PodTemplateSpec:
      description: "Template from which pods are created."
      type: object
      properties:
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Labels and annotations of the pods."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodSpec", x-protobuf: 2, description: "Spec of the pods that are created from the template."}
    io.k8s.api.core.v1.PortStatus:
      description: "Status of one port of a load balancer."
      type: object
      properties:
        port: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Number of the Service port that this status describes."}
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", x-required: true, x-protobuf: 2, description: "Protocol of the port: TCP, UDP or SCTP."}
        error: {type: string, x-pointer: true, x-protobuf: 3, description: "Error that the load balancer reports for the port."}
    io.k8s.api.core.v1.PortworxVolumeSource:
      description: "Portworx volume."
      type: object
      properties:
        volumeID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier of the volume."}
        fsType: {type: string, x-protobuf: 2, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 3, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.PreemptionPolicy:
      {type: string, x-values: [PreemptLowerPriority, Never]}
    io.k8s.api.core.v1.PreferredSchedulingTerm:
      description: "A weighted scheduling preference for nodes that match a selector term."
      type: object
      properties:
        weight: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Weight of the preference in node scoring, from 1 to 100."}
        preference: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelectorTerm", x-required: true, x-protobuf: 2, description: "Selector term that the preferred nodes match."}
    io.k8s.api.core.v1.Probe:
      description: "A periodic health check of a container. Exactly one of exec, httpGet, tcpSocket and grpc must be set."
      type: object
      properties:
        exec: {$ref: "#/components/schemas/io.k8s.api.core.v1.ExecAction", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [1], description: "Run a command in the container. The probe succeeds if the exit code is 0."}
        httpGet: {$ref: "#/components/schemas/io.k8s.api.core.v1.HTTPGetAction", x-pointer: true, x-protobuf: 2, x-protobuf-inline: [1], description: "Send an HTTP GET request. The probe succeeds if the status code is from 200 to 399."}
        tcpSocket: {$ref: "#/components/schemas/io.k8s.api.core.v1.TCPSocketAction", x-pointer: true, x-protobuf: 3, x-protobuf-inline: [1], description: "Open a TCP connection."}
        grpc: {$ref: "#/components/schemas/io.k8s.api.core.v1.GRPCAction", x-pointer: true, x-protobuf: 4, x-protobuf-inline: [1], description: "Call the gRPC health service."}
        initialDelaySeconds: {type: integer, format: int32, x-protobuf: 2, description: "Seconds between the start of the container and the first probe."}
        timeoutSeconds: {type: integer, format: int32, x-protobuf: 3, description: "Timeout of each probe in seconds. Defaults to 1."}
        periodSeconds: {type: integer, format: int32, x-protobuf: 4, description: "Seconds between probes. Defaults to 10."}
        successThreshold: {type: integer, format: int32, x-protobuf: 5, description: "Consecutive successes that a failed probe needs to pass again. Defaults to 1, and must be 1 for liveness and startup probes."}
        failureThreshold: {type: integer, format: int32, x-protobuf: 6, description: "Consecutive failures after which the probe counts as failed. Defaults to 3."}
        terminationGracePeriodSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 7, description: "Grace period in seconds for a container that is stopped because this probe failed. Overrides the pod's value."}
    io.k8s.api.core.v1.ProbeHandler:
      type: object
      properties:
        exec: {$ref: "#/components/schemas/io.k8s.api.core.v1.ExecAction", x-pointer: true, x-protobuf: 1}
        httpGet: {$ref: "#/components/schemas/io.k8s.api.core.v1.HTTPGetAction", x-pointer: true, x-protobuf: 2}
        tcpSocket: {$ref: "#/components/schemas/io.k8s.api.core.v1.TCPSocketAction", x-pointer: true, x-protobuf: 3}
        grpc: {$ref: "#/components/schemas/io.k8s.api.core.v1.GRPCAction", x-pointer: true, x-protobuf: 4}
    io.k8s.api.core.v1.ProcMountType:
      {type: string, x-values: [Default, Unmasked]}
    io.k8s.api.core.v1.ProjectedVolumeSource:
      description: "Volume that combines files from several sources in one directory."
      type: object
      properties:
        sources: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeProjection"}, x-keeps-zero: true, x-protobuf: 1, description: "Sources whose files appear in the volume."}
        defaultMode: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Permission bits of the files. Defaults to 0644."}
    io.k8s.api.core.v1.Protocol:
      {type: string, x-values: [TCP, UDP, SCTP]}
    io.k8s.api.core.v1.PullPolicy:
      {type: string, x-values: [Always, Never, IfNotPresent]}
    io.k8s.api.core.v1.QuobyteVolumeSource:
      description: "Quobyte volume."
      type: object
      properties:
        registry: {type: string, x-required: true, x-protobuf: 1, description: "Addresses of the registry."}
        volume: {type: string, x-required: true, x-protobuf: 2, description: "Name of the volume."}
        readOnly: {type: boolean, x-protobuf: 3, description: "Whether to mount the volume read-only."}
        user: {type: string, x-protobuf: 4, description: "User to mount as."}
        group: {type: string, x-protobuf: 5, description: "Group to mount as."}
        tenant: {type: string, x-protobuf: 6, description: "Tenant that owns the volume."}
    io.k8s.api.core.v1.RBDPersistentVolumeSource:
      description: "Ceph block device."
      type: object
      properties:
        monitors: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Addresses of the Ceph monitors."}
        image: {type: string, x-required: true, x-protobuf: 2, description: "Name of the device image."}
        fsType: {type: string, x-protobuf: 3, description: "File system to mount, such as ext4."}
        pool: {type: string, default: "rbd", x-protobuf: 4, description: "Ceph pool that contains the image."}
        user: {type: string, default: "admin", x-protobuf: 5, description: "Ceph user."}
        keyring: {type: string, default: "/etc/ceph/keyring", x-protobuf: 6, description: "Path of the user's keyring."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-pointer: true, x-protobuf: 7, description: "Secret with the user's key, instead of the keyring."}
        readOnly: {type: boolean, x-protobuf: 8, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.RBDVolumeSource:
      description: "Ceph block device."
      type: object
      properties:
        monitors: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Addresses of the Ceph monitors."}
        image: {type: string, x-required: true, x-protobuf: 2, description: "Name of the device image."}
        fsType: {type: string, x-protobuf: 3, description: "File system to mount, such as ext4."}
        pool: {type: string, default: "rbd", x-protobuf: 4, description: "Ceph pool that contains the image."}
        user: {type: string, default: "admin", x-protobuf: 5, description: "Ceph user."}
        keyring: {type: string, default: "/etc/ceph/keyring", x-protobuf: 6, description: "Path of the user's keyring."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 7, description: "Secret with the user's key, instead of the keyring."}
        readOnly: {type: boolean, x-protobuf: 8, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.RangeAllocation:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1}
        range: {type: string, x-required: true, x-protobuf: 2}
        data: {type: string, format: byte, x-required: true, x-protobuf: 3}
    io.k8s.api.core.v1.RecursiveReadOnlyMode:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ReplicationController:
      description: "Keeps a number of identical pods running. Superseded by Deployment."
      x-resource:
        {group: "", version: v1, kind: ReplicationController, plural: replicationcontrollers, singular: replicationcontroller, scope: Namespaced, short: [rc], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [scale, status], served: true,
         fieldSelectors: [status.replicas],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Desired, type: integer},
           {name: Current, type: integer},
           {name: Ready, type: integer},
           {name: Age, type: string},
           {name: Containers, type: string, priority: 1},
           {name: Images, type: string, priority: 1},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.ReplicationControllerSpec", x-protobuf: 2, description: "Desired state of the ReplicationController."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ReplicationControllerStatus", x-protobuf: 3, description: "Last observed state of the ReplicationController."}
    io.k8s.api.core.v1.ReplicationControllerCondition:
      description: "A status condition of a ReplicationController."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.ReplicationControllerConditionType", x-required: true, x-protobuf: 1, description: "Name of the condition, for example ReplicaFailure."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Whether the condition holds: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "When the status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 5, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.core.v1.ReplicationControllerConditionType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ReplicationControllerSpec:
      description: "Desired state of the ReplicationController."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-pointer: true, default: 1, x-protobuf: 1, description: "How many pods should run. Defaults to 1."}
        minReadySeconds: {type: integer, format: int32, default: 0, x-protobuf: 4, description: "Seconds that a new pod must be ready before it counts as available."}
        selector: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic, x-protobuf: 2, description: "Labels of the pods that the controller manages. Defaults to the labels of the pod template."}
        template: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodTemplateSpec", x-pointer: true, x-protobuf: 3, description: "Template of the pods that the controller creates."}
    io.k8s.api.core.v1.ReplicationControllerStatus:
      description: "Last observed state of the ReplicationController."
      type: object
      properties:
        replicas: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Number of pods that the controller currently has."}
        fullyLabeledReplicas: {type: integer, format: int32, x-protobuf: 2, description: "Number of pods that have all labels of the pod template."}
        readyReplicas: {type: integer, format: int32, x-protobuf: 4, description: "Number of pods that are ready."}
        availableReplicas: {type: integer, format: int32, x-protobuf: 5, description: "Number of pods that have been ready for at least minReadySeconds."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 3, description: "Generation of the object that this status reflects."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ReplicationControllerCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 6, description: "Status conditions of the ReplicationController."}
    io.k8s.api.core.v1.ResourceClaim:
      description: "Reference to one of the pod's resource claims."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of an entry in the pod's spec.resourceClaims."}
        request: {type: string, x-protobuf: 2, description: "Name of the request to use from the claim. Defaults to all requests."}
    io.k8s.api.core.v1.ResourceFieldSelector:
      description: "Selects a resource request or limit of a container."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        containerName: {type: string, x-protobuf: 1, description: "Container whose resource is read. Required in volumes. An environment variable defaults to its own container."}
        resource: {type: string, x-required: true, x-protobuf: 2, description: "Request or limit to read, such as limits.cpu or requests.memory."}
        divisor: {type: string, format: quantity, x-protobuf: 3, description: "Quantity by which the request or limit is divided. Defaults to 1."}
    io.k8s.api.core.v1.ResourceHealth:
      description: "Health of one device."
      type: object
      properties:
        resourceID: {type: string, x-required: true, x-protobuf: 1, description: "Identifier of the device."}
        health: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceHealthStatus", x-protobuf: 2, description: "Health of the device: Healthy, Unhealthy or Unknown."}
        message: {type: string, x-pointer: true, x-protobuf: 6, x-feature-gate: ResourceHealthStatusMessage, description: "Human-readable explanation of the device's health."}
    io.k8s.api.core.v1.ResourceHealthStatus:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ResourceName:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ResourceQuota:
      description: "Limits the total resource usage of the objects in a namespace."
      x-resource:
        {group: "", version: v1, kind: ResourceQuota, plural: resourcequotas, singular: resourcequota, scope: Namespaced, short: [quota],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Request, type: string},
           {name: Limit, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceQuotaSpec", x-protobuf: 2, description: "Desired limits and scopes of the quota."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceQuotaStatus", x-protobuf: 3, description: "Enforced limits and last observed usage of the quota."}
    io.k8s.api.core.v1.ResourceQuotaScope:
      {type: string, x-values: [Terminating, NotTerminating, BestEffort, NotBestEffort, PriorityClass, CrossNamespacePodAffinity, VolumeAttributesClass]}
    io.k8s.api.core.v1.ResourceQuotaSpec:
      description: "Desired limits and scopes of the quota."
      type: object
      properties:
        hard: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Maximum total usage or object count in the namespace, for each resource."}
        scopes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceQuotaScope"}, x-protobuf: 2, description: "Scopes, such as NotTerminating. The quota counts only objects that match all of them. Immutable."}
        scopeSelector: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScopeSelector", x-pointer: true, x-protobuf: 3, description: "Restricts the quota by scope expressions, for example to pods of certain priority classes."}
    io.k8s.api.core.v1.ResourceQuotaStatus:
      description: "Enforced limits and last observed usage of the quota."
      type: object
      properties:
        hard: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Limits that the quota currently enforces, for each resource."}
        used: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 2, description: "Current usage that counts against the quota, for each resource."}
    io.k8s.api.core.v1.ResourceRequirements:
      description: "Requests and limits for compute resources."
      type: object
      properties:
        limits: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Maximum usage of each resource. A container is killed above its memory limit and throttled at its CPU limit."}
        requests: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 2, description: "Amount of each resource that the scheduler reserves on the node. Defaults to the limits."}
        claims: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceClaim"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 3, x-feature-gate: DynamicResourceAllocation, description: "Entries of the pod's spec.resourceClaims that the container uses."}
    io.k8s.api.core.v1.ResourceResizeRestartPolicy:
      {type: string, x-values: []}
    io.k8s.api.core.v1.ResourceStatus:
      description: "Health of a resource's devices."
      type: object
      properties:
        name: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceName", x-required: true, x-protobuf: 1, description: "Name of the resource."}
        resources: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceHealth"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [resourceID], x-protobuf: 2, description: "Health of each device of the resource."}
    io.k8s.api.core.v1.RestartPolicy:
      {type: string, x-values: [Always, OnFailure, Never]}
    io.k8s.api.core.v1.SELinuxOptions:
      description: "SELinux label."
      type: object
      properties:
        user: {type: string, x-protobuf: 1, description: "User part of the SELinux label."}
        role: {type: string, x-protobuf: 2, description: "Role part of the SELinux label."}
        type: {type: string, x-protobuf: 3, description: "Type part of the SELinux label."}
        level: {type: string, x-protobuf: 4, description: "Level part of the SELinux label."}
    io.k8s.api.core.v1.ScaleIOPersistentVolumeSource:
      description: "ScaleIO volume."
      type: object
      properties:
        gateway: {type: string, x-required: true, x-protobuf: 1, description: "Address of the API gateway."}
        system: {type: string, x-required: true, x-protobuf: 2, description: "Name of the storage system."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretReference", x-required: true, x-pointer: true, x-protobuf: 3, description: "Secret with credentials."}
        sslEnabled: {type: boolean, x-protobuf: 4, description: "Whether to connect to the gateway over TLS."}
        protectionDomain: {type: string, x-protobuf: 5, description: "Protection domain of the storage."}
        storagePool: {type: string, x-protobuf: 6, description: "Storage pool within the protection domain."}
        storageMode: {type: string, default: "ThinProvisioned", x-protobuf: 7, description: "Provisioning mode of the volume: ThickProvisioned or ThinProvisioned."}
        volumeName: {type: string, x-protobuf: 8, description: "Name of the volume."}
        fsType: {type: string, default: "xfs", x-protobuf: 9, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 10, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.ScaleIOVolumeSource:
      description: "ScaleIO volume."
      type: object
      properties:
        gateway: {type: string, x-required: true, x-protobuf: 1, description: "Address of the API gateway."}
        system: {type: string, x-required: true, x-protobuf: 2, description: "Name of the storage system."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-required: true, x-pointer: true, x-protobuf: 3, description: "Secret with credentials."}
        sslEnabled: {type: boolean, x-protobuf: 4, description: "Whether to connect to the gateway over TLS."}
        protectionDomain: {type: string, x-protobuf: 5, description: "Protection domain of the storage."}
        storagePool: {type: string, x-protobuf: 6, description: "Storage pool within the protection domain."}
        storageMode: {type: string, default: "ThinProvisioned", x-protobuf: 7, description: "Provisioning mode of the volume: ThickProvisioned or ThinProvisioned."}
        volumeName: {type: string, x-protobuf: 8, description: "Name of the volume."}
        fsType: {type: string, default: "xfs", x-protobuf: 9, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 10, description: "Whether to mount the volume read-only."}
    io.k8s.api.core.v1.ScopeSelector:
      description: "Selects the objects that a quota counts."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        matchExpressions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScopedResourceSelectorRequirement"}, x-protobuf: 1, description: "Scope requirements. The quota counts only objects that meet all of them."}
    io.k8s.api.core.v1.ScopeSelectorOperator:
      {type: string, x-values: [In, NotIn, Exists, DoesNotExist]}
    io.k8s.api.core.v1.ScopedResourceSelectorRequirement:
      description: "A scope requirement on the objects that a quota counts."
      type: object
      properties:
        scopeName: {$ref: "#/components/schemas/io.k8s.api.core.v1.ResourceQuotaScope", x-required: true, x-protobuf: 1, description: "Quota scope that the requirement tests, such as PriorityClass."}
        operator: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScopeSelectorOperator", x-required: true, x-protobuf: 2, description: "How the scope is tested: In, NotIn, Exists or DoesNotExist."}
        values: {type: array, items: {type: string}, x-protobuf: 3, description: "Values that the operators In and NotIn compare with."}
    io.k8s.api.core.v1.SeccompProfile:
      description: "Seccomp profile that filters system calls."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.SeccompProfileType", x-required: true, x-protobuf: 1, description: "Type of the seccomp profile: RuntimeDefault, Unconfined or Localhost."}
        localhostProfile: {type: string, x-pointer: true, x-protobuf: 2, description: "Seccomp profile file on the node. Used only if type is Localhost."}
    io.k8s.api.core.v1.SeccompProfileType:
      {type: string, x-values: [Unconfined, RuntimeDefault, Localhost]}
    io.k8s.api.core.v1.Secret:
      description: "Confidential keys and values, at most 1 MiB."
      x-resource:
        {group: "", version: v1, kind: Secret, plural: secrets, singular: secret, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         fieldSelectors: [type],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Type, type: string, path: ".type"},
           {name: Data, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        immutable: {type: boolean, x-pointer: true, x-protobuf: 5, description: "If true, the data of the Secret can never be changed again."}
        data: {type: object, additionalProperties: {type: string, format: byte}, x-protobuf: 2, description: "Keys of the Secret and their base64-encoded values."}
        stringData: {type: object, additionalProperties: {type: string}, x-protobuf: 4, description: "Keys with plain-text values. This field is write-only: the API server merges it into data."}
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretType", x-protobuf: 3, description: "Purpose of the Secret. Some types require certain keys. Defaults to Opaque."}
    io.k8s.api.core.v1.SecretEnvSource:
      description: "Secret whose keys become environment variables."
      type: object
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the Secret."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 2, description: "Whether the Secret may be missing."}
    io.k8s.api.core.v1.SecretKeySelector:
      description: "One key of a Secret."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the Secret."}
        key: {type: string, x-required: true, x-protobuf: 2, description: "Key to read from the Secret."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 3, description: "Whether the Secret or the key may be missing."}
    io.k8s.api.core.v1.SecretProjection:
      description: "Keys of a Secret as files."
      type: object
      properties:
        name: {type: string, default: "", x-protobuf: 1, x-protobuf-inline: [1], description: "Name of the Secret."}
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.KeyToPath"}, x-protobuf: 2, description: "Keys to write as files, with their paths. If empty, every key becomes a file of the same name."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 4, description: "True if the Secret or its keys may be missing."}
    io.k8s.api.core.v1.SecretReference:
      description: "Reference to a Secret by name and namespace."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of the Secret."}
        namespace: {type: string, x-protobuf: 2, description: "Namespace of the Secret."}
    io.k8s.api.core.v1.SecretType:
      {type: string, x-values: []}
    io.k8s.api.core.v1.SecretVolumeSource:
      description: "Volume that exposes the keys of a Secret as files."
      type: object
      properties:
        secretName: {type: string, x-protobuf: 1, description: "Name of a Secret in the pod's namespace."}
        items: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.KeyToPath"}, x-protobuf: 2, description: "Keys to write as files, with their paths. If empty, every key becomes a file of the same name."}
        defaultMode: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Permission bits of the files. Defaults to 0644."}
        optional: {type: boolean, x-pointer: true, x-protobuf: 4, description: "True if the Secret or its keys may be missing."}
    io.k8s.api.core.v1.SecurityContext:
      description: "Security settings of a container."
      type: object
      properties:
        capabilities: {$ref: "#/components/schemas/io.k8s.api.core.v1.Capabilities", x-pointer: true, x-protobuf: 1, description: "Linux capabilities to add to or drop from the runtime's default set."}
        privileged: {type: boolean, x-pointer: true, x-protobuf: 2, description: "Whether the container runs with nearly all privileges of root on the node."}
        seLinuxOptions: {$ref: "#/components/schemas/io.k8s.api.core.v1.SELinuxOptions", x-pointer: true, x-protobuf: 3, description: "SELinux label."}
        windowsOptions: {$ref: "#/components/schemas/io.k8s.api.core.v1.WindowsSecurityContextOptions", x-pointer: true, x-protobuf: 10, description: "Settings for Windows."}
        runAsUser: {type: integer, format: int64, x-pointer: true, x-protobuf: 4, description: "User ID of the container's main process. Defaults to the image's user."}
        runAsGroup: {type: integer, format: int64, x-pointer: true, x-protobuf: 8, description: "Group ID of the container's main process."}
        runAsNonRoot: {type: boolean, x-pointer: true, x-protobuf: 5, description: "If true, the container is not started if it would run as root (user ID 0)."}
        readOnlyRootFilesystem: {type: boolean, x-pointer: true, x-protobuf: 6, description: "Make the root file system read-only."}
        allowPrivilegeEscalation: {type: boolean, x-pointer: true, x-protobuf: 7, description: "If false, a process cannot gain more privileges than its parent."}
        procMount: {$ref: "#/components/schemas/io.k8s.api.core.v1.ProcMountType", x-pointer: true, x-protobuf: 9, description: "How /proc is mounted: Default or Unmasked."}
        seccompProfile: {$ref: "#/components/schemas/io.k8s.api.core.v1.SeccompProfile", x-pointer: true, x-protobuf: 11, description: "Seccomp profile that filters system calls."}
        appArmorProfile: {$ref: "#/components/schemas/io.k8s.api.core.v1.AppArmorProfile", x-pointer: true, x-protobuf: 12, description: "AppArmor profile."}
    io.k8s.api.core.v1.SerializedReference:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        reference: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-protobuf: 1}
    io.k8s.api.core.v1.Service:
      description: "A stable name and address for a set of pods."
      x-resource:
        {group: "", version: v1, kind: Service, plural: services, singular: service, scope: Namespaced, short: [svc], categories: [all],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [proxy, status], served: true,
         fieldSelectors: [spec.clusterIP, spec.type],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Type, type: string, path: ".spec.type"},
           {name: Cluster-IP, type: string},
           {name: External-IP, type: string},
           {name: "Port(s)", type: string},
           {name: Age, type: string},
           {name: Selector, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceSpec", x-protobuf: 2, description: "Desired state of the Service."}
        status: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceStatus", x-protobuf: 3, description: "Last observed state of the Service."}
    io.k8s.api.core.v1.ServiceAccount:
      description: "Identity that processes in pods authenticate as."
      x-resource:
        {group: "", version: v1, kind: ServiceAccount, plural: serviceaccounts, singular: serviceaccount, scope: Namespaced, short: [sa],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [token], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        secrets: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 2, description: "Secrets that pods of the account may use."}
        imagePullSecrets: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference"}, x-protobuf: 3, description: "Registry credentials given to pods of the account."}
        automountServiceAccountToken: {type: boolean, x-pointer: true, x-protobuf: 4, description: "If false, the account's token is not mounted into pods. A pod's own setting takes precedence."}
    io.k8s.api.core.v1.ServiceAccountTokenProjection:
      description: "ServiceAccount token for the pod, which is renewed before it expires."
      type: object
      properties:
        audience: {type: string, x-protobuf: 1, description: "Recipient that the token is valid for. Defaults to the API server."}
        expirationSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 2, description: "Lifetime of the token in seconds, at least 600. Defaults to 3600."}
        path: {type: string, x-required: true, x-protobuf: 3, description: "Path of the token file, relative to the mount point."}
    io.k8s.api.core.v1.ServiceAffinity:
      {type: string, x-values: [ClientIP, None]}
    io.k8s.api.core.v1.ServiceExternalTrafficPolicy:
      {type: string, x-values: [Cluster, Local]}
    io.k8s.api.core.v1.ServiceInternalTrafficPolicy:
      {type: string, x-values: [Cluster, Local]}
    io.k8s.api.core.v1.ServicePort:
      description: "A port that a Service exposes."
      type: object
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of the port, unique within the Service. Optional if the Service has only one port."}
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", default: "TCP", x-protobuf: 2, description: "Protocol of the port: TCP (the default), UDP or SCTP."}
        appProtocol: {type: string, x-pointer: true, x-protobuf: 6, description: "Protocol of the application, such as https. For information only."}
        port: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Port number on which the Service accepts traffic."}
        targetPort: {type: string, format: int-or-string, x-protobuf: 4, description: "Number or name of the pod port that receives the traffic. Defaults to the value of `port`."}
        nodePort: {type: integer, format: int32, x-protobuf: 5, description: "Port opened on every node for a NodePort or LoadBalancer Service. If unset, the API server allocates one."}
    io.k8s.api.core.v1.ServiceSpec:
      description: "Desired state of the Service."
      type: object
      properties:
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServicePort"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: port, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [port, protocol], x-protobuf: 1, description: "Ports that the Service exposes."}
        selector: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic, x-protobuf: 2, description: "Labels of the pods that get the traffic. Without a selector, you write the Endpoints yourself."}
        clusterIP: {type: string, x-protobuf: 3, description: "IP address of the Service inside the cluster. If unset, the API server allocates one. None creates a headless Service, whose DNS name resolves to its pods."}
        clusterIPs: {type: array, items: {type: string}, x-protobuf: 18, description: "IP addresses of the Service inside the cluster, one per IP family. The first equals clusterIP."}
        type: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceType", x-protobuf: 4, description: "How the Service is exposed: ClusterIP (the default), NodePort (adds a port on every node), LoadBalancer (adds an external address) or ExternalName (only a DNS alias)."}
        externalIPs: {type: array, items: {type: string}, x-protobuf: 5, description: "Additional IP addresses at which nodes accept traffic for the Service. You must route them to the nodes."}
        sessionAffinity: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceAffinity", x-protobuf: 7, description: "Whether connections from one client IP always go to the same pod (ClientIP) or not (None, the default)."}
        loadBalancerIP: {type: string, x-protobuf: 8, description: "IP address to request for the load balancer. Superseded by provider-specific annotations."}
        loadBalancerSourceRanges: {type: array, items: {type: string}, x-protobuf: 9, description: "Client IP ranges that may connect through the load balancer."}
        externalName: {type: string, x-protobuf: 10, description: "DNS name that an ExternalName Service is an alias of."}
        externalTrafficPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceExternalTrafficPolicy", x-protobuf: 11, description: "Where external traffic is routed: Cluster (any pod, the default) or Local (pods on the receiving node, which preserves the client IP)."}
        healthCheckNodePort: {type: integer, format: int32, x-protobuf: 12, description: "Node port that tells load balancers whether a node has endpoints. Used if externalTrafficPolicy is Local."}
        publishNotReadyAddresses: {type: boolean, x-protobuf: 13, description: "Whether pods are published as endpoints of the Service even when they are not ready."}
        sessionAffinityConfig: {$ref: "#/components/schemas/io.k8s.api.core.v1.SessionAffinityConfig", x-pointer: true, x-protobuf: 14, description: "Settings of session affinity."}
        ipFamilies: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.IPFamily"}, x-protobuf: 19, description: "IP families of the Service in order of preference: IPv4, IPv6 or both."}
        ipFamilyPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.IPFamilyPolicy", x-pointer: true, x-protobuf: 17, description: "Whether the Service uses one IP family or both: SingleStack, PreferDualStack or RequireDualStack."}
        allocateLoadBalancerNodePorts: {type: boolean, x-pointer: true, x-protobuf: 20, description: "Whether node ports are allocated for a LoadBalancer Service. Defaults to true."}
        loadBalancerClass: {type: string, x-pointer: true, x-protobuf: 21, description: "Which implementation provides the load balancer. Cannot change."}
        internalTrafficPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceInternalTrafficPolicy", x-pointer: true, x-protobuf: 22, description: "Where in-cluster traffic is routed: Cluster (any pod, the default) or Local (only pods on the client's node)."}
        trafficDistribution: {type: string, x-pointer: true, x-protobuf: 23, description: "Preference for routing to endpoints near the client, such as PreferSameZone or PreferSameNode."}
    io.k8s.api.core.v1.ServiceStatus:
      description: "Last observed state of the Service."
      type: object
      properties:
        loadBalancer: {$ref: "#/components/schemas/io.k8s.api.core.v1.LoadBalancerStatus", x-protobuf: 1, description: "Status of the Service's load balancer."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Condition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 2, description: "Status conditions of the Service."}
    io.k8s.api.core.v1.ServiceType:
      {type: string, x-values: [ClusterIP, NodePort, LoadBalancer, ExternalName]}
    io.k8s.api.core.v1.SessionAffinityConfig:
      description: "Settings of session affinity."
      type: object
      properties:
        clientIP: {$ref: "#/components/schemas/io.k8s.api.core.v1.ClientIPConfig", x-pointer: true, x-protobuf: 1, description: "Settings that apply if sessionAffinity is ClientIP."}
    io.k8s.api.core.v1.SleepAction:
      description: "Wait for a fixed number of seconds."
      type: object
      properties:
        seconds: {type: integer, format: int64, x-required: true, x-protobuf: 1, description: "Duration of the wait in seconds."}
    io.k8s.api.core.v1.StorageMedium:
      {type: string, x-values: []}
    io.k8s.api.core.v1.StorageOSPersistentVolumeSource:
      description: "StorageOS volume."
      type: object
      properties:
        volumeName: {type: string, x-protobuf: 1, description: "Name of the volume."}
        volumeNamespace: {type: string, x-protobuf: 2, description: "StorageOS namespace of the volume. Defaults to the pod's namespace."}
        fsType: {type: string, x-protobuf: 3, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 4, description: "Whether to mount the volume read-only."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-pointer: true, x-protobuf: 5, description: "Secret with credentials."}
    io.k8s.api.core.v1.StorageOSVolumeSource:
      description: "StorageOS volume."
      type: object
      properties:
        volumeName: {type: string, x-protobuf: 1, description: "Name of the volume."}
        volumeNamespace: {type: string, x-protobuf: 2, description: "StorageOS namespace of the volume. Defaults to the pod's namespace."}
        fsType: {type: string, x-protobuf: 3, description: "File system to mount, such as ext4."}
        readOnly: {type: boolean, x-protobuf: 4, description: "Whether to mount the volume read-only."}
        secretRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.LocalObjectReference", x-pointer: true, x-protobuf: 5, description: "Secret with credentials."}
    io.k8s.api.core.v1.SupplementalGroupsPolicy:
      {type: string, x-values: [Merge, Strict]}
    io.k8s.api.core.v1.Sysctl:
      description: "A kernel parameter (sysctl) and its value."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the kernel parameter."}
        value: {type: string, x-required: true, x-protobuf: 2, description: "Value of the kernel parameter."}
    io.k8s.api.core.v1.TCPSocketAction:
      description: "A TCP connection."
      type: object
      properties:
        port: {type: string, format: int-or-string, x-required: true, x-protobuf: 1, description: "Number or name of the port."}
        host: {type: string, x-protobuf: 2, description: "Host to connect to. Defaults to the pod's IP address."}
    io.k8s.api.core.v1.Taint:
      description: "Marks a node so that it repels pods without a matching toleration."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Key of the taint."}
        value: {type: string, x-protobuf: 2, description: "Value of the taint."}
        effect: {$ref: "#/components/schemas/io.k8s.api.core.v1.TaintEffect", x-required: true, x-protobuf: 3, description: "Effect on pods that do not tolerate the taint: NoSchedule blocks scheduling, PreferNoSchedule discourages it, and NoExecute also evicts running pods."}
        timeAdded: {type: string, format: date-time, x-pointer: true, x-protobuf: 4, description: "When the taint was added to the node."}
    io.k8s.api.core.v1.TaintEffect:
      {type: string, x-values: [NoSchedule, PreferNoSchedule, NoExecute]}
    io.k8s.api.core.v1.TerminationMessagePolicy:
      {type: string, x-values: [File, FallbackToLogsOnError]}
    io.k8s.api.core.v1.Toleration:
      description: "Allows a pod to run on nodes that have a matching taint."
      type: object
      properties:
        key: {type: string, x-protobuf: 1, description: "Taint key to tolerate. An empty key with the operator Exists matches all keys."}
        operator: {$ref: "#/components/schemas/io.k8s.api.core.v1.TolerationOperator", x-protobuf: 2, description: "How the taint's value is tested: Equal (the default), Exists, Lt or Gt."}
        value: {type: string, x-protobuf: 3, description: "Value that the taint must have if the operator is Equal."}
        effect: {$ref: "#/components/schemas/io.k8s.api.core.v1.TaintEffect", x-protobuf: 4, description: "Taint effect to tolerate: NoSchedule, PreferNoSchedule or NoExecute. Defaults to all effects."}
        tolerationSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 5, description: "Seconds that the pod may stay on a node with the NoExecute taint. If unset, the pod stays indefinitely."}
    io.k8s.api.core.v1.TolerationOperator:
      {type: string, x-values: [Exists, Equal, Lt, Gt]}
    io.k8s.api.core.v1.TopologySelectorLabelRequirement:
      description: "Requires a topology label to have one of the listed values."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Key of the topology label."}
        values: {type: array, items: {type: string}, x-required: true, x-protobuf: 2, description: "Allowed values of the topology label."}
    io.k8s.api.core.v1.TopologySelectorTerm:
      description: "Selects topology domains by label."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        matchLabelExpressions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.TopologySelectorLabelRequirement"}, x-protobuf: 1, description: "Label requirements. A topology domain must meet all of them."}
    io.k8s.api.core.v1.TopologySpreadConstraint:
      description: "Controls how evenly pods are spread across topology domains, such as zones or nodes."
      type: object
      properties:
        maxSkew: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Largest allowed difference in matching pods between a topology domain and the domain with the fewest."}
        topologyKey: {type: string, x-required: true, x-protobuf: 2, description: "Key of a node label. Nodes with the same value for this label form one topology domain."}
        whenUnsatisfiable: {$ref: "#/components/schemas/io.k8s.api.core.v1.UnsatisfiableConstraintAction", x-required: true, x-protobuf: 3, description: "What to do if maxSkew cannot be met: DoNotSchedule leaves the pod pending, and ScheduleAnyway favors nodes with less skew."}
        labelSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 4, description: "Label selector for the pods that are counted in each topology domain."}
        minDomains: {type: integer, format: int32, x-pointer: true, x-protobuf: 5, description: "Minimum number of topology domains. With fewer domains, skew is measured against a count of zero pods."}
        nodeAffinityPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeInclusionPolicy", x-pointer: true, x-protobuf: 6, description: "Nodes that count toward skew: Honor (the default, only those matching the pod's node affinity and nodeSelector) or Ignore (all nodes)."}
        nodeTaintsPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeInclusionPolicy", x-pointer: true, x-protobuf: 7, description: "Nodes that count toward skew: Honor (only those whose taints the pod tolerates) or Ignore (the default, all nodes)."}
        matchLabelKeys: {type: array, items: {type: string}, x-protobuf: 8, description: "Label keys for which other pods must have the same value as this pod to count toward skew."}
    io.k8s.api.core.v1.TypedLocalObjectReference:
      description: "Reference to an object in the same namespace."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        apiGroup: {type: string, x-pointer: true, x-protobuf: 1, description: "API group of the referenced object. Empty for the core group."}
        kind: {type: string, x-required: true, x-protobuf: 2, description: "Kind of the referenced object."}
        name: {type: string, x-required: true, x-protobuf: 3, description: "Name of the referenced object."}
    io.k8s.api.core.v1.TypedObjectReference:
      description: "Reference to an object, which may be in another namespace."
      type: object
      properties:
        apiGroup: {type: string, x-pointer: true, x-protobuf: 1, description: "API group of the referenced object. Empty for the core group."}
        kind: {type: string, x-required: true, x-protobuf: 2, description: "Kind of the referenced object."}
        name: {type: string, x-required: true, x-protobuf: 3, description: "Name of the referenced object."}
        namespace: {type: string, x-pointer: true, x-protobuf: 4, x-feature-gate: CrossNamespaceVolumeDataSource, description: "Namespace of the referenced object. A reference to another namespace requires a ReferenceGrant there."}
    io.k8s.api.core.v1.URIScheme:
      {type: string, x-values: [HTTP, HTTPS]}
    io.k8s.api.core.v1.UnsatisfiableConstraintAction:
      {type: string, x-values: [DoNotSchedule, ScheduleAnyway]}
    io.k8s.api.core.v1.Volume:
      description: "Named storage of a pod. Exactly one source is set."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name that volumeMounts refer to."}
        hostPath: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostPathVolumeSource", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [2], description: "File or directory on the node. Containers can damage the node through such a volume."}
        emptyDir: {$ref: "#/components/schemas/io.k8s.api.core.v1.EmptyDirVolumeSource", x-pointer: true, x-protobuf: 2, x-protobuf-inline: [2], description: "An empty directory that is deleted with the pod."}
        gcePersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.GCEPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 3, x-protobuf-inline: [2], description: "Google Compute Engine disk. Superseded by its CSI driver."}
        awsElasticBlockStore: {$ref: "#/components/schemas/io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource", x-pointer: true, x-protobuf: 4, x-protobuf-inline: [2], description: "AWS EBS disk. Superseded by its CSI driver."}
        gitRepo: {$ref: "#/components/schemas/io.k8s.api.core.v1.GitRepoVolumeSource", x-pointer: true, x-protobuf: 5, x-protobuf-inline: [2], description: "Clone of a git repository. Disabled; clone in an init container instead."}
        secret: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretVolumeSource", x-pointer: true, x-protobuf: 6, x-protobuf-inline: [2], description: "Volume that exposes the keys of a Secret as files."}
        nfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.NFSVolumeSource", x-pointer: true, x-protobuf: 7, x-protobuf-inline: [2], description: "Directory of an NFS server."}
        iscsi: {$ref: "#/components/schemas/io.k8s.api.core.v1.ISCSIVolumeSource", x-pointer: true, x-protobuf: 8, x-protobuf-inline: [2], description: "Disk reached over iSCSI."}
        glusterfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.GlusterfsVolumeSource", x-pointer: true, x-protobuf: 9, x-protobuf-inline: [2], description: "GlusterFS volume. No longer supported."}
        persistentVolumeClaim: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource", x-pointer: true, x-protobuf: 10, x-protobuf-inline: [2], description: "Storage of a PersistentVolumeClaim in the same namespace."}
        rbd: {$ref: "#/components/schemas/io.k8s.api.core.v1.RBDVolumeSource", x-pointer: true, x-protobuf: 11, x-protobuf-inline: [2], description: "Ceph block device. No longer supported."}
        flexVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlexVolumeSource", x-pointer: true, x-protobuf: 12, x-protobuf-inline: [2], description: "Volume of an exec-based driver. Use CSI instead."}
        cinder: {$ref: "#/components/schemas/io.k8s.api.core.v1.CinderVolumeSource", x-pointer: true, x-protobuf: 13, x-protobuf-inline: [2], description: "OpenStack Cinder disk. Superseded by its CSI driver."}
        cephfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.CephFSVolumeSource", x-pointer: true, x-protobuf: 14, x-protobuf-inline: [2], description: "CephFS volume. No longer supported."}
        flocker: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlockerVolumeSource", x-pointer: true, x-protobuf: 15, x-protobuf-inline: [2], description: "Flocker dataset. No longer supported."}
        downwardAPI: {$ref: "#/components/schemas/io.k8s.api.core.v1.DownwardAPIVolumeSource", x-pointer: true, x-protobuf: 16, x-protobuf-inline: [2], description: "A volume that exposes information about the pod as files."}
        fc: {$ref: "#/components/schemas/io.k8s.api.core.v1.FCVolumeSource", x-pointer: true, x-protobuf: 17, x-protobuf-inline: [2], description: "Fibre Channel disk."}
        azureFile: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureFileVolumeSource", x-pointer: true, x-protobuf: 18, x-protobuf-inline: [2], description: "Azure file share. Superseded by its CSI driver."}
        configMap: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConfigMapVolumeSource", x-pointer: true, x-protobuf: 19, x-protobuf-inline: [2], description: "A volume that exposes the keys of a ConfigMap as files."}
        vsphereVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource", x-pointer: true, x-protobuf: 20, x-protobuf-inline: [2], description: "vSphere disk. Superseded by its CSI driver."}
        quobyte: {$ref: "#/components/schemas/io.k8s.api.core.v1.QuobyteVolumeSource", x-pointer: true, x-protobuf: 21, x-protobuf-inline: [2], description: "Quobyte volume. No longer supported."}
        azureDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureDiskVolumeSource", x-pointer: true, x-protobuf: 22, x-protobuf-inline: [2], description: "Azure data disk. Superseded by its CSI driver."}
        photonPersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 23, x-protobuf-inline: [2], description: "Photon disk. No longer supported."}
        projected: {$ref: "#/components/schemas/io.k8s.api.core.v1.ProjectedVolumeSource", x-pointer: true, x-protobuf: 26, x-protobuf-inline: [2], description: "Volume that combines files from several sources in one directory."}
        portworxVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.PortworxVolumeSource", x-pointer: true, x-protobuf: 24, x-protobuf-inline: [2], description: "Portworx volume. Superseded by its CSI driver."}
        scaleIO: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScaleIOVolumeSource", x-pointer: true, x-protobuf: 25, x-protobuf-inline: [2], description: "ScaleIO volume. No longer supported."}
        storageos: {$ref: "#/components/schemas/io.k8s.api.core.v1.StorageOSVolumeSource", x-pointer: true, x-protobuf: 27, x-protobuf-inline: [2], description: "StorageOS volume. No longer supported."}
        csi: {$ref: "#/components/schemas/io.k8s.api.core.v1.CSIVolumeSource", x-pointer: true, x-protobuf: 28, x-protobuf-inline: [2], description: "Ephemeral volume that a CSI driver creates for this pod."}
        ephemeral: {$ref: "#/components/schemas/io.k8s.api.core.v1.EphemeralVolumeSource", x-pointer: true, x-protobuf: 29, x-protobuf-inline: [2], description: "PersistentVolumeClaim that is created from a template with the pod, and deleted with it."}
        image: {$ref: "#/components/schemas/io.k8s.api.core.v1.ImageVolumeSource", x-pointer: true, x-protobuf: 30, x-protobuf-inline: [2], description: "Contents of a container image or artifact, read-only."}
    io.k8s.api.core.v1.VolumeDevice:
      description: "Where a block volume appears in the container."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of a persistentVolumeClaim volume of the pod."}
        devicePath: {type: string, x-required: true, x-protobuf: 2, description: "Path of the block device in the container."}
    io.k8s.api.core.v1.VolumeMount:
      description: "Where a volume appears in the container."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the pod volume to mount."}
        readOnly: {type: boolean, x-protobuf: 2, description: "Whether to mount the volume read-only."}
        recursiveReadOnly: {$ref: "#/components/schemas/io.k8s.api.core.v1.RecursiveReadOnlyMode", x-pointer: true, x-protobuf: 7, description: "Whether submounts of a read-only mount are also read-only: Disabled, IfPossible or Enabled."}
        mountPath: {type: string, x-required: true, x-protobuf: 3, description: "Mount point of the volume in the container."}
        subPath: {type: string, x-protobuf: 4, description: "Path within the volume to mount instead of its root."}
        mountPropagation: {$ref: "#/components/schemas/io.k8s.api.core.v1.MountPropagationMode", x-pointer: true, x-protobuf: 5, description: "How new mounts propagate between the node and the container: None (the default), HostToContainer or Bidirectional."}
        subPathExpr: {type: string, x-protobuf: 6, description: "Path within the volume to mount, in which $(NAME) expands to the container's environment variable NAME."}
    io.k8s.api.core.v1.VolumeMountStatus:
      description: "State of a volume mount."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the volume."}
        mountPath: {type: string, x-required: true, x-protobuf: 2, description: "Mount point of the volume in the container."}
        readOnly: {type: boolean, x-protobuf: 3, description: "True if mounted read-only."}
        recursiveReadOnly: {$ref: "#/components/schemas/io.k8s.api.core.v1.RecursiveReadOnlyMode", x-pointer: true, x-protobuf: 4, description: "Whether submounts of a read-only mount are also read-only."}
        volumeStatus: {$ref: "#/components/schemas/io.k8s.api.core.v1.VolumeStatus", x-pointer: true, x-protobuf: 5, description: "Status that is specific to the type of the mounted volume."}
    io.k8s.api.core.v1.VolumeNodeAffinity:
      description: "Selects the nodes that can access the volume."
      type: object
      properties:
        required: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelector", x-pointer: true, x-protobuf: 1, description: "Requirements on the node's labels."}
    io.k8s.api.core.v1.VolumeProjection:
      description: "One source of a projected volume."
      type: object
      properties:
        secret: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretProjection", x-pointer: true, x-protobuf: 1, description: "Keys of a Secret."}
        downwardAPI: {$ref: "#/components/schemas/io.k8s.api.core.v1.DownwardAPIProjection", x-pointer: true, x-protobuf: 2, description: "Fields of the pod to expose as files."}
        configMap: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConfigMapProjection", x-pointer: true, x-protobuf: 3, description: "Keys of a ConfigMap."}
        serviceAccountToken: {$ref: "#/components/schemas/io.k8s.api.core.v1.ServiceAccountTokenProjection", x-pointer: true, x-protobuf: 4, description: "Short-lived token of the pod's ServiceAccount."}
        clusterTrustBundle: {$ref: "#/components/schemas/io.k8s.api.core.v1.ClusterTrustBundleProjection", x-pointer: true, x-protobuf: 5, x-feature-gate: ClusterTrustBundleProjection, description: "Certificates from ClusterTrustBundle objects."}
        podCertificate: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodCertificateProjection", x-pointer: true, x-protobuf: 6, x-feature-gate: PodCertificateProjection, description: "Private key and certificate that are issued for the pod."}
    io.k8s.api.core.v1.VolumeResourceRequirements:
      description: "Minimum and maximum amount of storage for the claim."
      type: object
      properties:
        limits: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Maximum amount of storage that the volume may have."}
        requests: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 2, description: "Minimum amount of storage that the volume must have."}
    io.k8s.api.core.v1.VolumeSource:
      type: object
      properties:
        hostPath: {$ref: "#/components/schemas/io.k8s.api.core.v1.HostPathVolumeSource", x-pointer: true, x-protobuf: 1}
        emptyDir: {$ref: "#/components/schemas/io.k8s.api.core.v1.EmptyDirVolumeSource", x-pointer: true, x-protobuf: 2}
        gcePersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.GCEPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 3}
        awsElasticBlockStore: {$ref: "#/components/schemas/io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource", x-pointer: true, x-protobuf: 4}
        gitRepo: {$ref: "#/components/schemas/io.k8s.api.core.v1.GitRepoVolumeSource", x-pointer: true, x-protobuf: 5}
        secret: {$ref: "#/components/schemas/io.k8s.api.core.v1.SecretVolumeSource", x-pointer: true, x-protobuf: 6}
        nfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.NFSVolumeSource", x-pointer: true, x-protobuf: 7}
        iscsi: {$ref: "#/components/schemas/io.k8s.api.core.v1.ISCSIVolumeSource", x-pointer: true, x-protobuf: 8}
        glusterfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.GlusterfsVolumeSource", x-pointer: true, x-protobuf: 9}
        persistentVolumeClaim: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource", x-pointer: true, x-protobuf: 10}
        rbd: {$ref: "#/components/schemas/io.k8s.api.core.v1.RBDVolumeSource", x-pointer: true, x-protobuf: 11}
        flexVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlexVolumeSource", x-pointer: true, x-protobuf: 12}
        cinder: {$ref: "#/components/schemas/io.k8s.api.core.v1.CinderVolumeSource", x-pointer: true, x-protobuf: 13}
        cephfs: {$ref: "#/components/schemas/io.k8s.api.core.v1.CephFSVolumeSource", x-pointer: true, x-protobuf: 14}
        flocker: {$ref: "#/components/schemas/io.k8s.api.core.v1.FlockerVolumeSource", x-pointer: true, x-protobuf: 15}
        downwardAPI: {$ref: "#/components/schemas/io.k8s.api.core.v1.DownwardAPIVolumeSource", x-pointer: true, x-protobuf: 16}
        fc: {$ref: "#/components/schemas/io.k8s.api.core.v1.FCVolumeSource", x-pointer: true, x-protobuf: 17}
        azureFile: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureFileVolumeSource", x-pointer: true, x-protobuf: 18}
        configMap: {$ref: "#/components/schemas/io.k8s.api.core.v1.ConfigMapVolumeSource", x-pointer: true, x-protobuf: 19}
        vsphereVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource", x-pointer: true, x-protobuf: 20}
        quobyte: {$ref: "#/components/schemas/io.k8s.api.core.v1.QuobyteVolumeSource", x-pointer: true, x-protobuf: 21}
        azureDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.AzureDiskVolumeSource", x-pointer: true, x-protobuf: 22}
        photonPersistentDisk: {$ref: "#/components/schemas/io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource", x-pointer: true, x-protobuf: 23}
        projected: {$ref: "#/components/schemas/io.k8s.api.core.v1.ProjectedVolumeSource", x-pointer: true, x-protobuf: 26}
        portworxVolume: {$ref: "#/components/schemas/io.k8s.api.core.v1.PortworxVolumeSource", x-pointer: true, x-protobuf: 24}
        scaleIO: {$ref: "#/components/schemas/io.k8s.api.core.v1.ScaleIOVolumeSource", x-pointer: true, x-protobuf: 25}
        storageos: {$ref: "#/components/schemas/io.k8s.api.core.v1.StorageOSVolumeSource", x-pointer: true, x-protobuf: 27}
        csi: {$ref: "#/components/schemas/io.k8s.api.core.v1.CSIVolumeSource", x-pointer: true, x-protobuf: 28}
        ephemeral: {$ref: "#/components/schemas/io.k8s.api.core.v1.EphemeralVolumeSource", x-pointer: true, x-protobuf: 29}
        image: {$ref: "#/components/schemas/io.k8s.api.core.v1.ImageVolumeSource", x-pointer: true, x-protobuf: 30}
    io.k8s.api.core.v1.VolumeStatus:
      description: "Status that is specific to the type of the mounted volume."
      type: object
      properties:
        image: {$ref: "#/components/schemas/io.k8s.api.core.v1.ImageVolumeStatus", x-pointer: true, x-protobuf: 1, x-feature-gate: ImageVolumeWithDigest, description: "Status of an image volume."}
    io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource:
      description: "vSphere disk."
      type: object
      properties:
        volumePath: {type: string, x-required: true, x-protobuf: 1, description: "Path of the disk."}
        fsType: {type: string, x-protobuf: 2, description: "File system to mount, such as ext4."}
        storagePolicyName: {type: string, x-protobuf: 3, description: "Name of the vSphere storage policy."}
        storagePolicyID: {type: string, x-protobuf: 4, description: "ID of the vSphere storage policy."}
    io.k8s.api.core.v1.WeightedPodAffinityTerm:
      description: "A pod affinity term with a weight for node scoring."
      type: object
      properties:
        weight: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Weight of the preference in node scoring, from 1 to 100."}
        podAffinityTerm: {$ref: "#/components/schemas/io.k8s.api.core.v1.PodAffinityTerm", x-required: true, x-protobuf: 2, description: "Selects a set of pods, and the topology domain (such as a node or zone) to share with them or to avoid."}
    io.k8s.api.core.v1.WindowsSecurityContextOptions:
      description: "Security settings for Windows."
      type: object
      properties:
        gmsaCredentialSpecName: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of the credential spec of a group Managed Service Account (gMSA)."}
        gmsaCredentialSpec: {type: string, x-pointer: true, x-protobuf: 2, description: "Contents of the credential spec of a group Managed Service Account (gMSA)."}
        runAsUserName: {type: string, x-pointer: true, x-protobuf: 3, description: "Windows user that runs the container's main process."}
        hostProcess: {type: boolean, x-pointer: true, x-protobuf: 4, description: "Whether the container runs directly on the node as a Windows HostProcess container."}
    io.k8s.api.discovery.v1.Endpoint:
      description: "One backend of a Service, usually a pod."
      type: object
      properties:
        addresses: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 1, description: "Addresses of the endpoint, which must match the slice's addressType. Clients use the first one."}
        conditions: {$ref: "#/components/schemas/io.k8s.api.discovery.v1.EndpointConditions", x-protobuf: 2, description: "Whether the endpoint is ready, serving or terminating."}
        hostname: {type: string, x-pointer: true, x-protobuf: 3, description: "Host name of the endpoint in DNS records."}
        targetRef: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-pointer: true, x-protobuf: 4, description: "Object that backs the endpoint, usually a pod."}
        deprecatedTopology: {type: object, additionalProperties: {type: string}, x-protobuf: 5, description: "Topology labels of the endpoint. Deprecated in favor of nodeName and zone."}
        nodeName: {type: string, x-pointer: true, x-protobuf: 6, description: "Node that hosts the endpoint."}
        zone: {type: string, x-pointer: true, x-protobuf: 7, description: "Zone that the endpoint is in."}
        hints: {$ref: "#/components/schemas/io.k8s.api.discovery.v1.EndpointHints", x-pointer: true, x-protobuf: 8, description: "Routing hints that say which zones or nodes should use the endpoint."}
    io.k8s.api.discovery.v1.EndpointConditions:
      description: "Whether the endpoint is ready, serving or terminating."
      type: object
      properties:
        ready: {type: boolean, x-pointer: true, x-protobuf: 1, description: "Whether the endpoint should receive traffic, because it is serving and not terminating. Unset means true."}
        serving: {type: boolean, x-pointer: true, x-protobuf: 2, description: "Whether the endpoint can serve traffic, even if it is terminating."}
        terminating: {type: boolean, x-pointer: true, x-protobuf: 3, description: "Whether the endpoint is being deleted."}
    io.k8s.api.discovery.v1.EndpointHints:
      description: "Routing hints that say which zones or nodes should use the endpoint."
      type: object
      properties:
        forZones: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.discovery.v1.ForZone"}, x-protobuf: 1, description: "Zones whose clients should use the endpoint."}
        forNodes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.discovery.v1.ForNode"}, x-protobuf: 2, description: "Nodes whose clients should use the endpoint."}
    io.k8s.api.discovery.v1.EndpointPort:
      description: "A port that the endpoints of an EndpointSlice expose."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of the Service's port."}
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", x-pointer: true, x-protobuf: 2, description: "Protocol of the port: TCP, UDP or SCTP."}
        port: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Port number on which the endpoints accept traffic."}
        appProtocol: {type: string, x-pointer: true, x-protobuf: 4, description: "Protocol of the application, such as https. For information only."}
    io.k8s.api.discovery.v1.EndpointSlice:
      description: "A subset of the endpoints that back a Service."
      x-resource:
        {group: discovery.k8s.io, version: v1, kind: EndpointSlice, plural: endpointslices, singular: endpointslice, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: AddressType, type: string, path: ".addressType"},
           {name: Ports, type: string},
           {name: Endpoints, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object; the label kubernetes.io/service-name names the Service."}
        addressType: {type: string, x-required: true, x-protobuf: 4, description: "Type of the addresses in this slice: IPv4, IPv6 or FQDN. Cannot change."}
        endpoints: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.discovery.v1.Endpoint"}, x-keeps-zero: true, x-protobuf: 2, description: "Endpoints in this slice, at most 1000."}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.discovery.v1.EndpointPort"}, x-keeps-zero: true, x-protobuf: 3, description: "Ports that every endpoint in this slice exposes."}
    io.k8s.api.discovery.v1.ForNode:
      description: "A node that should route traffic to the endpoint."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the node."}
    io.k8s.api.discovery.v1.ForZone:
      description: "A zone that should route traffic to the endpoint."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the zone."}
    io.k8s.api.events.v1.Event:
      description: "Something that happened to an object. Kept for a limited time."
      x-resource:
        {group: events.k8s.io, version: v1, kind: Event, plural: events, singular: event, scope: Namespaced, short: [ev],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         fieldSelectors: [regarding.kind, regarding.namespace, regarding.name, regarding.uid, regarding.apiVersion, regarding.resourceVersion, regarding.fieldPath, reason, reportingController, type],
         storageGroup: "",
         columns: [
           {name: "Last Seen", type: string},
           {name: Type, type: string, path: ".type"},
           {name: Reason, type: string, path: ".reason"},
           {name: Object, type: string},
           {name: Subobject, type: string, priority: 1},
           {name: Source, type: string, priority: 1},
           {name: Message, type: string},
           {name: "First Seen", type: string, priority: 1},
           {name: Count, type: string, priority: 1},
           {name: Name, type: string, format: name, path: ".metadata.name", priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        eventTime: {type: string, format: date-time-micro, x-required: true, x-protobuf: 2, description: "Time when the event first occurred, to the microsecond."}
        series: {$ref: "#/components/schemas/io.k8s.api.events.v1.EventSeries", x-pointer: true, x-protobuf: 3, description: "Count and last occurrence of the event. Set only if the event repeats."}
        reportingController: {type: string, x-protobuf: 4, description: "Name of the controller that reported the event."}
        reportingInstance: {type: string, x-protobuf: 5, description: "Instance of the controller that reported the event."}
        action: {type: string, x-protobuf: 6, description: "Action that the reporting controller performed or failed to perform."}
        reason: {type: string, x-protobuf: 7, description: "Machine-readable reason for the event, as one CamelCase word."}
        regarding: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-protobuf: 8, description: "Object that the event is about."}
        related: {$ref: "#/components/schemas/io.k8s.api.core.v1.ObjectReference", x-pointer: true, x-protobuf: 9, description: "A second object that is involved in the event."}
        note: {type: string, x-protobuf: 10, description: "Human-readable description of the event, at most 1 KiB."}
        type: {type: string, x-protobuf: 11, description: "Type of the event: Normal or Warning."}
        deprecatedSource: {$ref: "#/components/schemas/io.k8s.api.core.v1.EventSource", x-protobuf: 12, description: "Deprecated counterpart of the source field of a core/v1 Event."}
        deprecatedFirstTimestamp: {type: string, format: date-time, x-protobuf: 13, description: "Deprecated counterpart of the firstTimestamp field of a core/v1 Event."}
        deprecatedLastTimestamp: {type: string, format: date-time, x-protobuf: 14, description: "Deprecated counterpart of the lastTimestamp field of a core/v1 Event."}
        deprecatedCount: {type: integer, format: int32, x-protobuf: 15, description: "Deprecated counterpart of the count field of a core/v1 Event."}
    io.k8s.api.events.v1.EventSeries:
      description: "Summary of the occurrences of a repeating event."
      type: object
      properties:
        count: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Number of times that the event has occurred so far."}
        lastObservedTime: {type: string, format: date-time-micro, x-required: true, x-protobuf: 2, description: "Time when the event last occurred."}
    io.k8s.api.flowcontrol.v1.ConditionStatus:
      {type: string, x-values: []}
    io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration:
      description: "Settings of an exempt priority level, whose requests are never queued."
      type: object
      properties:
        nominalConcurrencyShares: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Shares of the api-server's concurrency limit that are reserved for this priority level. Defaults to 0."}
        lendablePercent: {type: integer, format: int32, x-pointer: true, x-protobuf: 2, description: "Percentage of this priority level's concurrency limit that other levels may borrow. Defaults to 0."}
    io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod:
      description: "Divides the requests of a FlowSchema into flows, so that one flow cannot starve the others."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.FlowDistinguisherMethodType", x-required: true, x-protobuf: 1, description: "How requests are divided into flows: ByUser or ByNamespace."}
    io.k8s.api.flowcontrol.v1.FlowDistinguisherMethodType:
      {type: string, x-values: []}
    io.k8s.api.flowcontrol.v1.FlowSchema:
      description: "Assigns requests to a priority level."
      x-resource:
        {group: flowcontrol.apiserver.k8s.io, version: v1, kind: FlowSchema, plural: flowschemas, singular: flowschema, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: PriorityLevel, type: string},
           {name: MatchingPrecedence, type: string},
           {name: DistinguisherMethod, type: string},
           {name: Age, type: string},
           {name: MissingPL, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.FlowSchemaSpec", x-protobuf: 2, description: "Desired state of the FlowSchema."}
        status: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.FlowSchemaStatus", x-protobuf: 3, description: "Last observed state of the FlowSchema."}
    io.k8s.api.flowcontrol.v1.FlowSchemaCondition:
      description: "A status condition of a FlowSchema."
      type: object
      properties:
        type: {type: string, x-protobuf: 1, description: "Type of the condition. Dangling means that the FlowSchema's priority level does not exist."}
        status: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.ConditionStatus", x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "Time when the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 5, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.flowcontrol.v1.FlowSchemaSpec:
      description: "Defines the requests that a FlowSchema matches and the priority level that they are assigned to."
      type: object
      properties:
        priorityLevelConfiguration: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference", x-required: true, x-protobuf: 1, description: "Priority level that matching requests are assigned to."}
        matchingPrecedence: {type: integer, format: int32, x-protobuf: 2, description: "If several FlowSchemas match a request, the one with the lowest value applies. 1 to 10,000; defaults to 1,000."}
        distinguisherMethod: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod", x-pointer: true, x-protobuf: 3, description: "How matching requests are divided into flows. If omitted, they all belong to one flow."}
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects"}, x-protobuf: 4, description: "Rules that select requests. The FlowSchema matches a request if any rule matches."}
    io.k8s.api.flowcontrol.v1.FlowSchemaStatus:
      description: "Last observed state of the FlowSchema."
      type: object
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.FlowSchemaCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 1, description: "Status conditions of the FlowSchema."}
    io.k8s.api.flowcontrol.v1.GroupSubject:
      description: "Matches requests from the members of a user group."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the group, or * for all groups."}
    io.k8s.api.flowcontrol.v1.LimitResponse:
      description: "How a priority level handles requests that exceed its concurrency limit."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.LimitResponseType", x-required: true, x-protobuf: 1, description: "Action for requests over the concurrency limit: Queue lets them wait, and Reject responds with HTTP 429."}
        queuing: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.QueuingConfiguration", x-pointer: true, x-protobuf: 2, description: "Queue settings, used when type is Queue."}
    io.k8s.api.flowcontrol.v1.LimitResponseType:
      {type: string, x-values: []}
    io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration:
      description: "Settings of a priority level that limits the number of concurrent requests."
      type: object
      properties:
        nominalConcurrencyShares: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Shares of the api-server's concurrency limit that this priority level gets. Defaults to 30."}
        limitResponse: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.LimitResponse", x-protobuf: 2, description: "How a priority level handles requests that exceed its concurrency limit."}
        lendablePercent: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Percentage of this priority level's concurrency limit that other levels may borrow. Defaults to 0."}
        borrowingLimitPercent: {type: integer, format: int32, x-pointer: true, x-protobuf: 4, description: "Concurrency that this level may borrow from others, as a percentage of its own limit. Unlimited if omitted."}
    io.k8s.api.flowcontrol.v1.NonResourcePolicyRule:
      description: "Matches requests for non-resource URLs by verb and path."
      type: object
      properties:
        verbs: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 1, description: "Request verbs that the rule matches, or * for all verbs."}
        nonResourceURLs: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 6, description: "URL paths that the rule matches, for example /healthz. A path may end with the wildcard *."}
    io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects:
      description: "Matches a request if both a subject and a resource or non-resource rule match it."
      type: object
      properties:
        subjects: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.Subject"}, x-required: true, x-protobuf: 1, description: "Users, groups and ServiceAccounts whose requests the rule matches."}
        resourceRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.ResourcePolicyRule"}, x-protobuf: 2, description: "Rules that match requests for API resources."}
        nonResourceRules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.NonResourcePolicyRule"}, x-protobuf: 3, description: "Rules that match requests for non-resource URLs."}
    io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration:
      description: "Defines a priority level and how many of its requests the api-server serves concurrently."
      x-resource:
        {group: flowcontrol.apiserver.k8s.io, version: v1, kind: PriorityLevelConfiguration, plural: prioritylevelconfigurations, singular: prioritylevelconfiguration, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Type, type: string},
           {name: NominalConcurrencyShares, type: string},
           {name: Queues, type: string},
           {name: HandSize, type: string},
           {name: QueueLengthLimit, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec", x-protobuf: 2, description: "Desired state of the priority level."}
        status: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus", x-protobuf: 3, description: "Last observed state of the priority level."}
    io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition:
      description: "A status condition of a priority level."
      type: object
      properties:
        type: {type: string, x-protobuf: 1, description: "Type of the condition."}
        status: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.ConditionStatus", x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "Time when the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 5, description: "Human-readable explanation of the condition's status."}
    io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference:
      description: "Reference to a PriorityLevelConfiguration."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the PriorityLevelConfiguration."}
    io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec:
      description: "Type and concurrency settings of a priority level."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.PriorityLevelEnablement", x-required: true, x-protobuf: 1, description: "Type of the priority level: Limited or Exempt. Requests of an Exempt level are never queued."}
        limited: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration", x-pointer: true, x-protobuf: 2, description: "Concurrency limit of the priority level, used when type is Limited."}
        exempt: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration", x-pointer: true, x-protobuf: 3, description: "Settings of the priority level, used when type is Exempt."}
    io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus:
      description: "Last observed state of the priority level."
      type: object
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 1, description: "Status conditions of the priority level."}
    io.k8s.api.flowcontrol.v1.PriorityLevelEnablement:
      {type: string, x-values: []}
    io.k8s.api.flowcontrol.v1.QueuingConfiguration:
      description: "Settings of the queues for requests that exceed a priority level's concurrency limit."
      type: object
      properties:
        queues: {type: integer, format: int32, x-protobuf: 1, description: "Number of queues of the priority level. Defaults to 64."}
        handSize: {type: integer, format: int32, x-protobuf: 2, description: "Number of queues over which the requests of one flow, such as one user, are spread. Defaults to 8."}
        queueLengthLimit: {type: integer, format: int32, x-protobuf: 3, description: "Maximum number of requests that wait in one queue. Further requests get HTTP 429. Defaults to 50."}
    io.k8s.api.flowcontrol.v1.ResourcePolicyRule:
      description: "Matches requests for API resources by verb, API group, resource and namespace."
      type: object
      properties:
        verbs: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 1, description: "Request verbs that the rule matches, or * for all verbs."}
        apiGroups: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 2, description: "API groups that the rule matches, or * for all groups."}
        resources: {type: array, items: {type: string}, x-required: true, x-kubernetes-list-type: set, x-protobuf: 3, description: "Resources that the rule matches, for example pods or pods/log, or * for all resources."}
        clusterScope: {type: boolean, x-protobuf: 4, description: "If true, the rule also matches requests that have no namespace."}
        namespaces: {type: array, items: {type: string}, x-kubernetes-list-type: set, x-keeps-zero: true, x-protobuf: 5, description: "Namespaces that the rule matches, or * for all namespaces."}
    io.k8s.api.flowcontrol.v1.ServiceAccountSubject:
      description: "Matches requests from a ServiceAccount."
      type: object
      properties:
        namespace: {type: string, x-required: true, x-protobuf: 1, description: "Namespace of the ServiceAccount."}
        name: {type: string, x-required: true, x-protobuf: 2, description: "Name of the ServiceAccount, or * for all ServiceAccounts in the namespace."}
    io.k8s.api.flowcontrol.v1.Subject:
      description: "A user, group or ServiceAccount whose requests a rule matches."
      type: object
      properties:
        kind: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.SubjectKind", x-required: true, x-protobuf: 1, description: "Kind of the subject: User, Group or ServiceAccount. The field of the same name must be set."}
        user: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.UserSubject", x-pointer: true, x-protobuf: 2, description: "User to match, when kind is User."}
        group: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.GroupSubject", x-pointer: true, x-protobuf: 3, description: "User group to match, when kind is Group."}
        serviceAccount: {$ref: "#/components/schemas/io.k8s.api.flowcontrol.v1.ServiceAccountSubject", x-pointer: true, x-protobuf: 4, description: "ServiceAccount to match, when kind is ServiceAccount."}
    io.k8s.api.flowcontrol.v1.SubjectKind:
      {type: string, x-values: []}
    io.k8s.api.flowcontrol.v1.UserSubject:
      description: "Matches requests from a user."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the user, or * for all users."}
    io.k8s.api.metrics.v1beta1.ContainerMetrics:
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1}
        usage: {type: object, additionalProperties: {type: string, format: quantity}, x-required: true, x-protobuf: 2}
    io.k8s.api.metrics.v1beta1.NodeMetrics:
      x-resource:
        {group: metrics.k8s.io, version: v1beta1, kind: NodeMetrics, plural: nodes, singular: nodemetrics, scope: Cluster,
         verbs: [get, list], subresources: [], served: false}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1}
        timestamp: {type: string, format: date-time, x-required: true, x-protobuf: 2}
        window: {type: string, format: duration, x-required: true, x-protobuf: 3}
        usage: {type: object, additionalProperties: {type: string, format: quantity}, x-required: true, x-protobuf: 4}
    io.k8s.api.metrics.v1beta1.PodMetrics:
      x-resource:
        {group: metrics.k8s.io, version: v1beta1, kind: PodMetrics, plural: pods, singular: podmetrics, scope: Namespaced,
         verbs: [get, list], subresources: [], served: false}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1}
        timestamp: {type: string, format: date-time, x-required: true, x-protobuf: 2}
        window: {type: string, format: duration, x-required: true, x-protobuf: 3}
        containers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.metrics.v1beta1.ContainerMetrics"}, x-required: true, x-protobuf: 4}
    io.k8s.api.networking.v1.HTTPIngressPath:
      description: "Routes the requests that match a URL path to a backend."
      type: object
      properties:
        path: {type: string, x-protobuf: 1, description: "URL path to match, for example /shop."}
        pathType: {type: string, x-required: true, x-pointer: true, x-protobuf: 3, description: "How the path is matched: Exact, Prefix (by whole segments) or ImplementationSpecific (up to the controller)."}
        backend: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressBackend", x-required: true, x-protobuf: 2, description: "Backend that receives the requests that match the path."}
    io.k8s.api.networking.v1.HTTPIngressRuleValue:
      description: "Routes HTTP requests to backends by URL path."
      type: object
      properties:
        paths: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.HTTPIngressPath"}, x-required: true, x-protobuf: 1, description: "URL paths, each with the backend that receives its requests."}
    io.k8s.api.networking.v1.IPAddress:
      description: "Records which object an IP address is allocated to. The name of an IPAddress is the address itself."
      x-resource:
        {group: networking.k8s.io, version: v1, kind: IPAddress, plural: ipaddresses, singular: ipaddress, scope: Cluster, short: [ip],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: ParentRef, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IPAddressSpec", x-required: true, x-protobuf: 2, description: "Desired state of the IPAddress."}
    io.k8s.api.networking.v1.IPAddressSpec:
      description: "Identifies the object that an IP address is allocated to."
      type: object
      properties:
        parentRef: {$ref: "#/components/schemas/io.k8s.api.networking.v1.ParentReference", x-required: true, x-pointer: true, x-protobuf: 1, description: "Object that the IP address is allocated to. Cannot change."}
    io.k8s.api.networking.v1.IPBlock:
      description: "A range of IP addresses."
      type: object
      properties:
        cidr: {type: string, x-required: true, x-protobuf: 1, description: "IP range in CIDR notation, for example 10.0.0.0/8."}
        except: {type: array, items: {type: string}, x-protobuf: 2, description: "Smaller IP ranges within cidr that are excluded from the block."}
    io.k8s.api.networking.v1.Ingress:
      description: "Routes HTTP requests from outside the cluster to Services, by host and path."
      x-resource:
        {group: networking.k8s.io, version: v1, kind: Ingress, plural: ingresses, singular: ingress, scope: Namespaced, short: [ing],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Class, type: string},
           {name: Hosts, type: string},
           {name: Address, type: string},
           {name: Ports, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressSpec", x-protobuf: 2, description: "Desired state of the Ingress."}
        status: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressStatus", x-protobuf: 3, description: "Last observed state of the Ingress."}
    io.k8s.api.networking.v1.IngressBackend:
      description: "Destination of the requests that an Ingress routes. Either service or resource is set."
      type: object
      properties:
        service: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressServiceBackend", x-pointer: true, x-protobuf: 4, description: "Service that receives the requests."}
        resource: {$ref: "#/components/schemas/io.k8s.api.core.v1.TypedLocalObjectReference", x-pointer: true, x-protobuf: 3, description: "Object in the same namespace to use as the backend instead of a Service. The controller must support it."}
    io.k8s.api.networking.v1.IngressClass:
      description: "A class of Ingresses, which names the controller that serves them."
      x-resource:
        {group: networking.k8s.io, version: v1, kind: IngressClass, plural: ingressclasses, singular: ingressclass, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name},
           {name: Controller, type: string, path: ".spec.controller"},
           {name: Parameters, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressClassSpec", x-protobuf: 2, description: "Desired state of the IngressClass."}
    io.k8s.api.networking.v1.IngressClassParametersReference:
      description: "Reference to an object that holds parameters for an Ingress controller."
      type: object
      properties:
        apiGroup: {type: string, x-pointer: true, x-protobuf: 1, description: "API group of the parameters object."}
        kind: {type: string, x-required: true, x-protobuf: 2, description: "Kind of the parameters object."}
        name: {type: string, x-required: true, x-protobuf: 3, description: "Name of the parameters object."}
        scope: {type: string, x-pointer: true, x-protobuf: 4, description: "Scope of the parameters object: Cluster (the default) or Namespace."}
        namespace: {type: string, x-pointer: true, x-protobuf: 5, description: "Namespace of the parameters object, when scope is Namespace."}
    io.k8s.api.networking.v1.IngressClassSpec:
      description: "The Ingress controller of an IngressClass, and its parameters."
      type: object
      properties:
        controller: {type: string, x-protobuf: 1, description: "Name of the controller, as domain/name. Cannot change."}
        parameters: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressClassParametersReference", x-pointer: true, x-protobuf: 2, description: "An object with settings for the controller."}
    io.k8s.api.networking.v1.IngressLoadBalancerIngress:
      description: "A load balancer address at which an Ingress can be reached."
      type: object
      properties:
        ip: {type: string, x-protobuf: 1, description: "IP address of the load balancer."}
        hostname: {type: string, x-protobuf: 2, description: "Hostname of the load balancer, if it has no fixed IP address."}
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressPortStatus"}, x-protobuf: 4, description: "Status of each port of the load balancer."}
    io.k8s.api.networking.v1.IngressLoadBalancerStatus:
      description: "Status of the load balancer that exposes the Ingress."
      type: object
      properties:
        ingress: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressLoadBalancerIngress"}, x-protobuf: 1, description: "Addresses at which the Ingress can be reached."}
    io.k8s.api.networking.v1.IngressPortStatus:
      description: "Status of one port of an Ingress's load balancer."
      type: object
      properties:
        port: {type: integer, format: int32, x-required: true, x-protobuf: 1, description: "Number of the port."}
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", x-required: true, x-protobuf: 2, description: "Protocol of the port: TCP, UDP or SCTP."}
        error: {type: string, x-pointer: true, x-protobuf: 3, description: "One CamelCase word that says why the port does not work."}
    io.k8s.api.networking.v1.IngressRule:
      description: "Routes the requests for one host to backends."
      type: object
      properties:
        host: {type: string, x-protobuf: 1, description: "Host to match, for example shop.example.com or *.example.com. If omitted, the rule matches all hosts."}
        http: {$ref: "#/components/schemas/io.k8s.api.networking.v1.HTTPIngressRuleValue", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [2], description: "HTTP paths of the host and the backends that they route to."}
    io.k8s.api.networking.v1.IngressRuleValue:
      type: object
      properties:
        http: {$ref: "#/components/schemas/io.k8s.api.networking.v1.HTTPIngressRuleValue", x-pointer: true, x-protobuf: 1}
    io.k8s.api.networking.v1.IngressServiceBackend:
      description: "A Service port that an Ingress routes requests to."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the Service."}
        port: {$ref: "#/components/schemas/io.k8s.api.networking.v1.ServiceBackendPort", x-protobuf: 2, description: "Port of the Service, by name or number."}
    io.k8s.api.networking.v1.IngressSpec:
      description: "Class, routing rules and TLS settings of an Ingress."
      type: object
      properties:
        ingressClassName: {type: string, x-pointer: true, x-protobuf: 4, description: "Name of the IngressClass whose controller serves this Ingress."}
        defaultBackend: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressBackend", x-pointer: true, x-protobuf: 1, description: "Backend for requests that match no rule."}
        tls: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressTLS"}, x-protobuf: 2, description: "TLS certificates for the hosts of the Ingress."}
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressRule"}, x-protobuf: 3, description: "Routing rules of the Ingress, each for one host."}
    io.k8s.api.networking.v1.IngressStatus:
      description: "Last observed state of the Ingress."
      type: object
      properties:
        loadBalancer: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IngressLoadBalancerStatus", x-protobuf: 1, description: "Status of the load balancer that exposes the Ingress."}
    io.k8s.api.networking.v1.IngressTLS:
      description: "A TLS certificate and the hosts that an Ingress uses it for."
      type: object
      properties:
        hosts: {type: array, items: {type: string}, x-protobuf: 1, description: "Hosts that the TLS certificate is used for."}
        secretName: {type: string, x-protobuf: 2, description: "Name of the Secret that holds the TLS certificate and its private key."}
    io.k8s.api.networking.v1.NetworkPolicy:
      description: "Defines which network connections are allowed to and from pods in a namespace."
      x-resource:
        {group: networking.k8s.io, version: v1, kind: NetworkPolicy, plural: networkpolicies, singular: networkpolicy, scope: Namespaced, short: [netpol],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Pod-Selector, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicySpec", x-protobuf: 2, description: "Desired state of the NetworkPolicy."}
    io.k8s.api.networking.v1.NetworkPolicyEgressRule:
      description: "Allows outgoing connections from the pods that a NetworkPolicy selects."
      type: object
      properties:
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicyPort"}, x-protobuf: 1, description: "Destination ports that the rule allows. If omitted, all ports are allowed."}
        to: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicyPeer"}, x-protobuf: 2, description: "Destinations that the selected pods may connect to. If omitted, all destinations are allowed."}
    io.k8s.api.networking.v1.NetworkPolicyIngressRule:
      description: "Allows incoming connections to the pods that a NetworkPolicy selects."
      type: object
      properties:
        ports: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicyPort"}, x-protobuf: 1, description: "Destination ports that the rule allows. If omitted, all ports are allowed."}
        from: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicyPeer"}, x-protobuf: 2, description: "Sources that may connect to the selected pods. If omitted, all sources are allowed."}
    io.k8s.api.networking.v1.NetworkPolicyPeer:
      description: "A source or destination of the connections that a NetworkPolicy allows."
      type: object
      properties:
        podSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 1, description: "Selects peer pods by label, in the namespaces of namespaceSelector if set, otherwise in the policy's namespace."}
        namespaceSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 2, description: "Selects the namespaces of the peer pods by label."}
        ipBlock: {$ref: "#/components/schemas/io.k8s.api.networking.v1.IPBlock", x-pointer: true, x-protobuf: 3, description: "Selects peers by IP range. Cannot be combined with podSelector or namespaceSelector."}
    io.k8s.api.networking.v1.NetworkPolicyPort:
      description: "A port or port range that a NetworkPolicy allows."
      type: object
      properties:
        protocol: {$ref: "#/components/schemas/io.k8s.api.core.v1.Protocol", x-pointer: true, x-protobuf: 1, description: "Protocol to allow: TCP (the default), UDP or SCTP."}
        port: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 2, description: "Number or name of the port to allow. If omitted, all ports are allowed."}
        endPort: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "Last port of the allowed range. The port field gives the first port."}
    io.k8s.api.networking.v1.NetworkPolicySpec:
      description: "Defines the connections that the selected pods may have. A pod that no policy selects is unrestricted."
      type: object
      properties:
        podSelector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-protobuf: 1, description: "Selects the pods that the policy applies to. An empty selector selects all pods in the namespace."}
        ingress: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicyIngressRule"}, x-protobuf: 2, description: "Rules that allow incoming connections to the selected pods. An empty list allows none."}
        egress: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.NetworkPolicyEgressRule"}, x-protobuf: 3, description: "Rules that allow outgoing connections from the selected pods. An empty list allows none."}
        policyTypes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.networking.v1.PolicyType"}, x-protobuf: 4, description: "Directions that the policy restricts: Ingress, Egress or both. Defaults to Ingress, plus Egress if there are egress rules."}
    io.k8s.api.networking.v1.ParentReference:
      description: "Reference to the parent object, which an IP address is allocated to."
      type: object
      properties:
        group: {type: string, x-protobuf: 1, description: "API group of the parent object; \"\" is the core group."}
        resource: {type: string, x-required: true, x-protobuf: 2, description: "Resource type of the parent object, for example services."}
        namespace: {type: string, x-protobuf: 3, description: "Namespace of the parent object."}
        name: {type: string, x-required: true, x-protobuf: 4, description: "Name of the parent object."}
    io.k8s.api.networking.v1.PolicyType:
      {type: string, x-values: [Ingress, Egress]}
    io.k8s.api.networking.v1.ServiceBackendPort:
      description: "Reference to a port of a Service. Either name or number is set."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        name: {type: string, x-protobuf: 1, description: "Name of the Service port."}
        number: {type: integer, format: int32, x-protobuf: 2, description: "Number of the Service port."}
    io.k8s.api.networking.v1.ServiceCIDR:
      description: "IP ranges from which the cluster IPs of Services are allocated."
      x-resource:
        {group: networking.k8s.io, version: v1, kind: ServiceCIDR, plural: servicecidrs, singular: servicecidr, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: CIDRs, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.networking.v1.ServiceCIDRSpec", x-protobuf: 2, description: "Desired state of the ServiceCIDR."}
        status: {$ref: "#/components/schemas/io.k8s.api.networking.v1.ServiceCIDRStatus", x-protobuf: 3, description: "Last observed state of the ServiceCIDR."}
    io.k8s.api.networking.v1.ServiceCIDRSpec:
      description: "IP ranges from which the cluster IPs of Services are allocated."
      type: object
      properties:
        cidrs: {type: array, items: {type: string}, x-protobuf: 1, description: "IP ranges in CIDR notation: a single range, or one IPv4 and one IPv6 range. The ranges cannot change."}
    io.k8s.api.networking.v1.ServiceCIDRStatus:
      description: "Last observed state of the ServiceCIDR."
      type: object
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Condition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 1, description: "Status conditions of the ServiceCIDR. The condition type is Ready."}
    io.k8s.api.node.v1.Overhead:
      description: "Resources that a pod consumes in addition to those of its containers."
      type: object
      properties:
        podFixed: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Resource quantities that are added to the requests of each pod of the RuntimeClass."}
    io.k8s.api.node.v1.RuntimeClass:
      description: "A named container runtime that pods can select with runtimeClassName."
      x-resource:
        {group: node.k8s.io, version: v1, kind: RuntimeClass, plural: runtimeclasses, singular: runtimeclass, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Handler, type: string, path: ".handler"},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        handler: {type: string, x-required: true, x-protobuf: 2, description: "Name of the runtime handler on the nodes. Cannot change."}
        overhead: {$ref: "#/components/schemas/io.k8s.api.node.v1.Overhead", x-pointer: true, x-protobuf: 3, description: "Resources that the runtime consumes for each pod, in addition to those of the containers."}
        scheduling: {$ref: "#/components/schemas/io.k8s.api.node.v1.Scheduling", x-pointer: true, x-protobuf: 4, description: "Restricts pods of this class to nodes that support the runtime. If omitted, all nodes are eligible."}
    io.k8s.api.node.v1.Scheduling:
      description: "Scheduling constraints that place pods on the nodes that support a RuntimeClass."
      type: object
      properties:
        nodeSelector: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic, x-protobuf: 1, description: "Labels of the nodes that support the runtime. They are added to the nodeSelector of each pod of the class."}
        tolerations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.Toleration"}, x-protobuf: 2, description: "Tolerations that are added to each pod of the class, for the taints of nodes that support the runtime."}
    io.k8s.api.policy.v1.Eviction:
      description: "Deletes a pod from its node, if its PodDisruptionBudgets allow it."
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name and namespace of the pod."}
        deleteOptions: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions", x-pointer: true, x-protobuf: 2, description: "Options for deleting the evicted pod."}
    io.k8s.api.policy.v1.PodDisruptionBudget:
      description: "Limits how many pods of an application may be evicted at the same time."
      x-resource:
        {group: policy, version: v1, kind: PodDisruptionBudget, plural: poddisruptionbudgets, singular: poddisruptionbudget, scope: Namespaced, short: [pdb],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Min Available, type: string},
           {name: Max Unavailable, type: string},
           {name: Allowed Disruptions, type: integer},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.policy.v1.PodDisruptionBudgetSpec", x-protobuf: 2, description: "Desired state of the PodDisruptionBudget."}
        status: {$ref: "#/components/schemas/io.k8s.api.policy.v1.PodDisruptionBudgetStatus", x-protobuf: 3, description: "Last observed state of the PodDisruptionBudget."}
    io.k8s.api.policy.v1.PodDisruptionBudgetSpec:
      description: "Defines the pods that a PodDisruptionBudget protects and how many of them must stay available."
      type: object
      properties:
        minAvailable: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 1, description: "Number or percentage of the selected pods that must stay available. Cannot be combined with maxUnavailable."}
        selector: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-kubernetes-patch-strategy: replace, x-protobuf: 2, description: "Selects the pods that the budget protects. An empty selector selects all pods in the namespace."}
        maxUnavailable: {type: string, format: int-or-string, x-pointer: true, x-protobuf: 3, description: "Number or percentage of the selected pods that may be unavailable. Cannot be combined with minAvailable."}
        unhealthyPodEvictionPolicy: {$ref: "#/components/schemas/io.k8s.api.policy.v1.UnhealthyPodEvictionPolicyType", x-pointer: true, x-protobuf: 4, description: "Eviction policy for pods that are not ready: AlwaysAllow, or IfHealthyBudget (the default), which requires that enough other pods are available."}
    io.k8s.api.policy.v1.PodDisruptionBudgetStatus:
      description: "Last observed state of the PodDisruptionBudget."
      type: object
      properties:
        observedGeneration: {type: integer, format: int64, x-protobuf: 1, description: "Generation of the spec that this status is about."}
        disruptedPods: {type: object, additionalProperties: {type: string, format: date-time}, x-protobuf: 2, description: "Pods whose eviction was allowed but that are not deleted yet, each with its eviction time."}
        disruptionsAllowed: {type: integer, format: int32, x-required: true, x-protobuf: 3, description: "Number of pods that may currently be evicted."}
        currentHealthy: {type: integer, format: int32, x-required: true, x-protobuf: 4, description: "Number of selected pods that are ready."}
        desiredHealthy: {type: integer, format: int32, x-required: true, x-protobuf: 5, description: "Minimum number of selected pods that must stay ready."}
        expectedPods: {type: integer, format: int32, x-required: true, x-protobuf: 6, description: "Total number of pods that the budget is calculated from."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Condition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 7, description: "Status conditions of the PodDisruptionBudget. The condition type is DisruptionAllowed."}
    io.k8s.api.policy.v1.UnhealthyPodEvictionPolicyType:
      {type: string, x-values: [IfHealthyBudget, AlwaysAllow]}
    io.k8s.api.rbac.v1.AggregationRule:
      description: "Selects the ClusterRoles whose rules are combined into an aggregated ClusterRole."
      type: object
      properties:
        clusterRoleSelectors: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector"}, x-protobuf: 1, description: "Label selectors for ClusterRoles. The rules of each ClusterRole that matches any selector are aggregated."}
    io.k8s.api.rbac.v1.ClusterRole:
      description: "A set of permissions that a ClusterRoleBinding grants cluster-wide, or a RoleBinding in its namespace."
      x-resource:
        {group: rbac.authorization.k8s.io, version: v1, kind: ClusterRole, plural: clusterroles, singular: clusterrole, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Created At, type: date, path: ".metadata.creationTimestamp"}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.PolicyRule"}, x-keeps-zero: true, x-protobuf: 2, description: "Permissions that the ClusterRole grants."}
        aggregationRule: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.AggregationRule", x-pointer: true, x-protobuf: 3, description: "Selects other ClusterRoles whose rules this one aggregates. If set, the control plane manages `rules`."}
    io.k8s.api.rbac.v1.ClusterRoleBinding:
      description: "Grants the permissions of a ClusterRole to users, groups or ServiceAccounts in the whole cluster."
      x-resource:
        {group: rbac.authorization.k8s.io, version: v1, kind: ClusterRoleBinding, plural: clusterrolebindings, singular: clusterrolebinding, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Role, type: string},
           {name: Age, type: string},
           {name: Users, type: string, priority: 1},
           {name: Groups, type: string, priority: 1},
           {name: ServiceAccounts, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        subjects: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.Subject"}, x-protobuf: 2, description: "Users, groups and ServiceAccounts that are granted the role's permissions."}
        roleRef: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.RoleRef", x-required: true, x-protobuf: 3, description: "ClusterRole that the binding grants. Cannot change."}
    io.k8s.api.rbac.v1.PolicyRule:
      description: "Allows a set of verbs on resources or non-resource URLs."
      type: object
      properties:
        verbs: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, description: "Verbs that the rule allows, for example get, list or create, or * for all verbs."}
        apiGroups: {type: array, items: {type: string}, x-protobuf: 2, description: "API groups that the rule covers. \"\" is the core group, and * means all groups."}
        resources: {type: array, items: {type: string}, x-protobuf: 3, description: "Resources that the rule covers, for example pods or pods/log, or * for all resources."}
        resourceNames: {type: array, items: {type: string}, x-protobuf: 4, description: "Names of the objects that the rule is limited to. If omitted, the rule covers all objects."}
        nonResourceURLs: {type: array, items: {type: string}, x-protobuf: 5, description: "Non-resource paths that the rule covers, such as /healthz. A path may end with *. Only for ClusterRoles."}
    io.k8s.api.rbac.v1.Role:
      description: "A set of permissions within one namespace."
      x-resource:
        {group: rbac.authorization.k8s.io, version: v1, kind: Role, plural: roles, singular: role, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Created At, type: date, path: ".metadata.creationTimestamp"}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        rules: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.PolicyRule"}, x-keeps-zero: true, x-protobuf: 2, description: "Permissions that the Role grants."}
    io.k8s.api.rbac.v1.RoleBinding:
      description: "Grants the permissions of a Role or ClusterRole to users, groups or ServiceAccounts in one namespace."
      x-resource:
        {group: rbac.authorization.k8s.io, version: v1, kind: RoleBinding, plural: rolebindings, singular: rolebinding, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Role, type: string},
           {name: Age, type: string},
           {name: Users, type: string, priority: 1},
           {name: Groups, type: string, priority: 1},
           {name: ServiceAccounts, type: string, priority: 1}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        subjects: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.Subject"}, x-protobuf: 2, description: "Users, groups and ServiceAccounts that are granted the role's permissions."}
        roleRef: {$ref: "#/components/schemas/io.k8s.api.rbac.v1.RoleRef", x-required: true, x-protobuf: 3, description: "Role or ClusterRole that the binding grants. Cannot change."}
    io.k8s.api.rbac.v1.RoleRef:
      description: "Reference to a Role or ClusterRole."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        apiGroup: {type: string, x-protobuf: 1, description: "API group of the role: rbac.authorization.k8s.io."}
        kind: {type: string, x-required: true, x-protobuf: 2, description: "Kind of the role: Role or ClusterRole."}
        name: {type: string, x-required: true, x-protobuf: 3, description: "Name of the Role or ClusterRole."}
    io.k8s.api.rbac.v1.Subject:
      description: "A user, group or ServiceAccount that a binding grants permissions to."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        kind: {type: string, x-required: true, x-protobuf: 1, description: "Kind of the subject: User, Group or ServiceAccount."}
        apiGroup: {type: string, x-protobuf: 2, description: "API group of the subject: rbac.authorization.k8s.io for users and groups, \"\" for ServiceAccounts."}
        name: {type: string, x-required: true, x-protobuf: 3, description: "Name of the user, group or ServiceAccount."}
        namespace: {type: string, x-protobuf: 4, description: "Namespace of the ServiceAccount."}
    io.k8s.api.resource.v1.AllocatedDeviceStatus:
      description: "Status that a driver reports for a device that is allocated to a ResourceClaim."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the DRA driver that manages the device."}
        pool: {type: string, x-required: true, x-protobuf: 2, description: "Pool that the device is in."}
        device: {type: string, x-required: true, x-protobuf: 3, description: "Name of the device in its pool."}
        shareID: {type: string, x-pointer: true, x-protobuf: 7, x-feature-gate: DRAConsumableCapacity, description: "Identifies this allocation of the device when several claims share the device."}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Condition"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-keeps-zero: true, x-protobuf: 4, description: "Status conditions of the device."}
        data: {x-any: raw-extension, x-pointer: true, x-protobuf: 5, description: "Driver-specific data about the device: any object of at most 10 KiB."}
        networkData: {$ref: "#/components/schemas/io.k8s.api.resource.v1.NetworkDeviceData", x-pointer: true, x-protobuf: 6, description: "Interface name and addresses of a network device."}
    io.k8s.api.resource.v1.AllocationConfigSource:
      {type: string, x-values: [FromClass, FromClaim]}
    io.k8s.api.resource.v1.AllocationResult:
      description: "The devices that are allocated to a ResourceClaim, and the nodes that can use them."
      type: object
      properties:
        devices: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceAllocationResult", x-protobuf: 1, description: "The allocated devices and their configuration."}
        nodeSelector: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelector", x-pointer: true, x-protobuf: 3, description: "Selects the nodes that can use the allocated devices. If omitted, all nodes can."}
        allocationTimestamp: {type: string, format: date-time, x-pointer: true, x-protobuf: 5, x-feature-gate: "DRADeviceBindingConditions,DRAResourceClaimDeviceStatus", description: "Time when the devices were allocated to the claim."}
    io.k8s.api.resource.v1.CELDeviceSelector:
      description: "Selects devices with a CEL expression."
      type: object
      properties:
        expression: {type: string, x-required: true, x-protobuf: 1, description: "CEL expression that is true for matching devices, for example device.driver == \"gpu.example.com\"."}
    io.k8s.api.resource.v1.CapacityRequestPolicy:
      description: "Defines how much of a shared device's capacity one request can consume."
      type: object
      properties:
        default: {type: string, format: quantity, x-pointer: true, x-protobuf: 1, description: "Capacity that a request consumes if it specifies no amount."}
        validValues: {type: array, items: {type: string, format: quantity}, x-protobuf: 3, description: "Amounts of capacity that a request can consume. Other amounts are rounded up to the next valid value."}
        validRange: {$ref: "#/components/schemas/io.k8s.api.resource.v1.CapacityRequestPolicyRange", x-pointer: true, x-protobuf: 4, description: "Range for the amount of capacity that a request can consume."}
    io.k8s.api.resource.v1.CapacityRequestPolicyRange:
      description: "Range for the amount of capacity that a request can consume."
      type: object
      properties:
        min: {type: string, format: quantity, x-required: true, x-pointer: true, x-protobuf: 1, description: "Minimum capacity that a request can consume."}
        max: {type: string, format: quantity, x-pointer: true, x-protobuf: 2, description: "Maximum capacity that a request can consume."}
        step: {type: string, format: quantity, x-pointer: true, x-protobuf: 3, description: "Increment between valid amounts of capacity. Each valid amount is min plus a multiple of step."}
    io.k8s.api.resource.v1.CapacityRequirements:
      description: "Capacity that each device must have available to satisfy the request."
      type: object
      properties:
        requests: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 1, description: "Amounts that the device must have available, by capacity name."}
    io.k8s.api.resource.v1.Counter:
      description: "A quantity of a resource that several devices share."
      type: object
      properties:
        value: {type: string, format: quantity, x-required: true, x-protobuf: 1, description: "Quantity of the shared resource."}
    io.k8s.api.resource.v1.CounterSet:
      description: "A named set of counters for resources that several devices share, such as the memory of a GPU."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the counter set."}
        counters: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.api.resource.v1.Counter"}, x-required: true, x-protobuf: 2, description: "Quantities that the counter set provides, by counter name."}
    io.k8s.api.resource.v1.Device:
      description: "A device, or a partition of one, that can be allocated to a ResourceClaim."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the device, unique within its pool."}
        attributes: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceAttribute"}, x-protobuf: 2, description: "Attributes of the device, by name."}
        capacity: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceCapacity"}, x-protobuf: 3, description: "Capacities of the device, such as its memory, by name."}
        consumesCounters: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceCounterConsumption"}, x-protobuf: 4, x-feature-gate: DRAPartitionableDevices, description: "Amounts that the device consumes from the shared counter sets of its pool."}
        nodeName: {type: string, x-pointer: true, x-protobuf: 5, x-feature-gate: DRAPartitionableDevices, description: "Name of the node that has the device. Requires perDeviceNodeSelection."}
        nodeSelector: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelector", x-pointer: true, x-protobuf: 6, x-feature-gate: DRAPartitionableDevices, description: "Selects the nodes that can use the device. Requires perDeviceNodeSelection."}
        allNodes: {type: boolean, x-pointer: true, x-protobuf: 7, x-feature-gate: DRAPartitionableDevices, description: "If true, all nodes can use the device. Requires perDeviceNodeSelection."}
        taints: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceTaint"}, x-protobuf: 8, x-feature-gate: DRADeviceTaints, description: "Taints of the device, which repel claims that do not tolerate them."}
        bindsToNode: {type: boolean, x-pointer: true, x-protobuf: 9, x-feature-gate: "DRADeviceBindingConditions,DRAResourceClaimDeviceStatus", description: "If true, a claim that is allocated this device can be used only on the node chosen at allocation."}
        bindingConditions: {type: array, items: {type: string}, x-protobuf: 10, x-feature-gate: "DRADeviceBindingConditions,DRAResourceClaimDeviceStatus", description: "Device conditions that must all be True before the pod is bound to a node."}
        bindingFailureConditions: {type: array, items: {type: string}, x-protobuf: 11, x-feature-gate: "DRADeviceBindingConditions,DRAResourceClaimDeviceStatus", description: "Device conditions that indicate a binding failure. If any is True, the pod is scheduled again."}
        allowMultipleAllocations: {type: boolean, x-pointer: true, x-protobuf: 12, x-feature-gate: DRAConsumableCapacity, description: "If true, the device can be allocated to several claims at the same time."}
        nodeAllocatableResourceMappings: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.api.resource.v1.NodeAllocatableResourceMapping"}, x-protobuf: 13, x-feature-gate: DRANodeAllocatableResources, description: "Allocatable resources of the node that the device consumes, by resource name."}
    io.k8s.api.resource.v1.DeviceAllocationConfiguration:
      description: "Configuration for devices that are allocated to a ResourceClaim."
      type: object
      properties:
        source: {$ref: "#/components/schemas/io.k8s.api.resource.v1.AllocationConfigSource", x-required: true, x-protobuf: 1, description: "Origin of the configuration: FromClass (the DeviceClass) or FromClaim (the ResourceClaim)."}
        requests: {type: array, items: {type: string}, x-protobuf: 2, description: "Names of the device requests that the configuration applies to. If omitted, it applies to all requests."}
        opaque: {$ref: "#/components/schemas/io.k8s.api.resource.v1.OpaqueDeviceConfiguration", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [3], description: "Driver-specific configuration parameters."}
    io.k8s.api.resource.v1.DeviceAllocationResult:
      description: "The allocated devices and their configuration."
      type: object
      properties:
        results: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceRequestAllocationResult"}, x-protobuf: 1, description: "Devices that are allocated to the claim."}
        config: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceAllocationConfiguration"}, x-protobuf: 2, description: "Configuration of the allocated devices."}
    io.k8s.api.resource.v1.DeviceAttribute:
      description: "Value of a device attribute. Exactly one field is set."
      type: object
      properties:
        int: {type: integer, format: int64, x-pointer: true, x-protobuf: 2, description: "Attribute value as an integer."}
        bool: {type: boolean, x-pointer: true, x-protobuf: 3, description: "Attribute value as a boolean."}
        string: {type: string, x-pointer: true, x-protobuf: 4, description: "Attribute value as a string of at most 64 bytes."}
        version: {type: string, x-pointer: true, x-protobuf: 5, description: "Attribute value as a semantic version, such as 1.2.3."}
        ints: {type: array, items: {type: integer, format: int64}, x-protobuf: 6, x-feature-gate: DRAListTypeAttributes, description: "Attribute value as a list of integers."}
        bools: {type: array, items: {type: boolean}, x-protobuf: 7, x-feature-gate: DRAListTypeAttributes, description: "Attribute value as a list of booleans."}
        strings: {type: array, items: {type: string}, x-protobuf: 8, x-feature-gate: DRAListTypeAttributes, description: "Attribute value as a list of strings."}
        versions: {type: array, items: {type: string}, x-protobuf: 9, x-feature-gate: DRAListTypeAttributes, description: "Attribute value as a list of semantic versions."}
    io.k8s.api.resource.v1.DeviceCapacity:
      description: "One capacity of a device, such as its memory."
      type: object
      properties:
        value: {type: string, format: quantity, x-required: true, x-protobuf: 1, description: "Total amount of this capacity that the device has."}
        requestPolicy: {$ref: "#/components/schemas/io.k8s.api.resource.v1.CapacityRequestPolicy", x-pointer: true, x-protobuf: 2, x-feature-gate: DRAConsumableCapacity, description: "Defines how much of this capacity one request can consume when several claims share the device."}
    io.k8s.api.resource.v1.DeviceClaim:
      description: "Device requests of a ResourceClaim, with their constraints and configuration."
      type: object
      properties:
        requests: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceRequest"}, x-keeps-zero: true, x-protobuf: 1, description: "Requests for devices. Either all requests are allocated, or none."}
        constraints: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceConstraint"}, x-protobuf: 2, description: "Constraints that the allocated devices must satisfy together."}
        config: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceClaimConfiguration"}, x-protobuf: 3, description: "Configuration for the devices that the claim requests."}
    io.k8s.api.resource.v1.DeviceClaimConfiguration:
      description: "Configuration for the devices that the claim requests."
      type: object
      properties:
        requests: {type: array, items: {type: string}, x-protobuf: 1, description: "Names of the device requests that the configuration applies to. If omitted, it applies to all requests."}
        opaque: {$ref: "#/components/schemas/io.k8s.api.resource.v1.OpaqueDeviceConfiguration", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [2], description: "Driver-specific configuration parameters."}
    io.k8s.api.resource.v1.DeviceClass:
      description: "A category of devices that ResourceClaims can request."
      x-resource:
        {group: resource.k8s.io, version: v1, kind: DeviceClass, plural: deviceclasses, singular: deviceclass, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceClassSpec", x-required: true, x-protobuf: 2, description: "Defines which devices belong to the DeviceClass and how they are configured."}
    io.k8s.api.resource.v1.DeviceClassConfiguration:
      description: "Settings for all devices of a class."
      type: object
      properties:
        opaque: {$ref: "#/components/schemas/io.k8s.api.resource.v1.OpaqueDeviceConfiguration", x-pointer: true, x-protobuf: 1, x-protobuf-inline: [1], description: "Driver-specific configuration parameters."}
    io.k8s.api.resource.v1.DeviceClassSpec:
      description: "Defines which devices belong to the DeviceClass and how they are configured."
      type: object
      properties:
        selectors: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceSelector"}, x-protobuf: 1, description: "Selectors for the devices of the class. A device must match all selectors."}
        config: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceClassConfiguration"}, x-protobuf: 2, description: "Settings for each device of the class."}
        extendedResourceName: {type: string, x-pointer: true, x-protobuf: 4, x-feature-gate: DRAExtendedResource, description: "Name of the extended resource that pods can request to get a device of this class."}
    io.k8s.api.resource.v1.DeviceConfiguration:
      description: "Settings for a device."
      type: object
      properties:
        opaque: {$ref: "#/components/schemas/io.k8s.api.resource.v1.OpaqueDeviceConfiguration", x-pointer: true, x-protobuf: 1, description: "Driver-specific configuration parameters."}
    io.k8s.api.resource.v1.DeviceConstraint:
      description: "A constraint on the attributes of devices that are allocated together."
      type: object
      properties:
        requests: {type: array, items: {type: string}, x-protobuf: 1, description: "Names of the device requests that the constraint applies to. If omitted, it applies to all requests."}
        matchAttribute: {type: string, x-pointer: true, x-protobuf: 2, description: "Name of an attribute that must have the same value on all constrained devices."}
        distinctAttribute: {type: string, x-pointer: true, x-protobuf: 3, x-feature-gate: DRAConsumableCapacity, description: "Name of an attribute that must have a different value on each constrained device."}
    io.k8s.api.resource.v1.DeviceCounterConsumption:
      description: "Amounts that a device consumes from one shared counter set."
      type: object
      properties:
        counterSet: {type: string, x-required: true, x-protobuf: 1, description: "Name of the counter set that the device consumes from."}
        counters: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.api.resource.v1.Counter"}, x-required: true, x-protobuf: 2, description: "Amounts that the device consumes, by counter name."}
    io.k8s.api.resource.v1.DeviceRequest:
      description: "A request for one or more devices of the same class."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the request."}
        exactly: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ExactDeviceRequest", x-pointer: true, x-protobuf: 2, description: "Specifies the requested devices, without alternatives."}
        firstAvailable: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceSubRequest"}, x-protobuf: 3, x-feature-gate: DRAPrioritizedList, description: "Alternative subrequests in order of preference. The first one that can be satisfied is used."}
    io.k8s.api.resource.v1.DeviceRequestAllocationResult:
      description: "A device that is allocated to a ResourceClaim."
      type: object
      properties:
        request: {type: string, x-required: true, x-protobuf: 1, description: "Name of the request that the device was allocated for."}
        driver: {type: string, x-required: true, x-protobuf: 2, description: "Name of the DRA driver that manages the device."}
        pool: {type: string, x-required: true, x-protobuf: 3, description: "Pool that the device is in."}
        device: {type: string, x-required: true, x-protobuf: 4, description: "Name of the device in its pool."}
        adminAccess: {type: boolean, x-pointer: true, x-protobuf: 5, x-feature-gate: DRAAdminAccess, description: "If true, the device is allocated for administrative access, and other claims may use it too."}
        tolerations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceToleration"}, x-protobuf: 6, x-feature-gate: DRADeviceTaints, description: "Tolerations of the request that the device was allocated for."}
        bindingConditions: {type: array, items: {type: string}, x-protobuf: 7, x-feature-gate: "DRADeviceBindingConditions,DRAResourceClaimDeviceStatus", description: "Device conditions that must all be True before the pod is bound to a node."}
        bindingFailureConditions: {type: array, items: {type: string}, x-protobuf: 8, x-feature-gate: "DRADeviceBindingConditions,DRAResourceClaimDeviceStatus", description: "Device conditions that indicate a binding failure. If any is True, the pod is scheduled again."}
        shareID: {type: string, x-pointer: true, x-protobuf: 9, x-feature-gate: DRAConsumableCapacity, description: "Identifies this allocation of the device when several claims share the device."}
        consumedCapacity: {type: object, additionalProperties: {type: string, format: quantity}, x-protobuf: 10, x-feature-gate: DRAConsumableCapacity, description: "Amounts of the device's capacity that the claim consumes, by capacity name."}
    io.k8s.api.resource.v1.DeviceSelector:
      description: "A criterion that a device must match to be selected."
      type: object
      properties:
        cel: {$ref: "#/components/schemas/io.k8s.api.resource.v1.CELDeviceSelector", x-pointer: true, x-protobuf: 1, description: "Selects devices with a CEL expression."}
    io.k8s.api.resource.v1.DeviceSubRequest:
      description: "One alternative in the firstAvailable list of a device request."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the subrequest."}
        deviceClassName: {type: string, x-required: true, x-protobuf: 2, description: "Name of the DeviceClass to allocate devices from."}
        selectors: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceSelector"}, x-protobuf: 3, description: "Additional selectors for devices of the class. A device must match all selectors."}
        allocationMode: {type: string, x-protobuf: 4, description: "How many devices are allocated: ExactCount (the number in count) or All (every matching device)."}
        count: {type: integer, format: int64, x-protobuf: 5, description: "Number of devices to allocate in ExactCount mode. Defaults to 1."}
        tolerations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceToleration"}, x-protobuf: 6, x-feature-gate: DRADeviceTaints, description: "Device taints that the request tolerates."}
        capacity: {$ref: "#/components/schemas/io.k8s.api.resource.v1.CapacityRequirements", x-pointer: true, x-protobuf: 7, x-feature-gate: DRAConsumableCapacity, description: "Capacity that each device must have available to satisfy the request."}
    io.k8s.api.resource.v1.DeviceTaint:
      description: "A taint on a device, which repels claims that do not tolerate it."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Key of the taint."}
        value: {type: string, x-protobuf: 2, description: "Value of the taint."}
        effect: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceTaintEffect", x-required: true, x-protobuf: 3, description: "Effect of the taint: None, NoSchedule (new pods do not get the device) or NoExecute (pods that use it are also deleted)."}
        timeAdded: {type: string, format: date-time, x-pointer: true, x-protobuf: 4, description: "Time when the taint was added."}
    io.k8s.api.resource.v1.DeviceTaintEffect:
      {type: string, x-values: [None, NoSchedule, NoExecute]}
    io.k8s.api.resource.v1.DeviceToleration:
      description: "Allows a request to use devices that have a matching taint."
      type: object
      properties:
        key: {type: string, x-protobuf: 1, description: "Key of the taint to tolerate. If omitted, all keys match."}
        operator: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceTolerationOperator", default: "Equal", x-protobuf: 2, description: "How the taint's value is matched: Equal requires the same value, and Exists accepts any value."}
        value: {type: string, x-protobuf: 3, description: "Value of the taint to tolerate."}
        effect: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceTaintEffect", x-protobuf: 4, description: "Effect of the taint to tolerate. If omitted, all effects match."}
        tolerationSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 5, description: "Seconds for which a NoExecute taint is tolerated. If omitted, it is tolerated indefinitely."}
    io.k8s.api.resource.v1.DeviceTolerationOperator:
      {type: string, x-values: [Exists, Equal]}
    io.k8s.api.resource.v1.ExactDeviceRequest:
      description: "A request for devices of one DeviceClass."
      type: object
      properties:
        deviceClassName: {type: string, x-required: true, x-protobuf: 1, description: "Name of the DeviceClass to allocate devices from."}
        selectors: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceSelector"}, x-protobuf: 2, description: "Additional selectors for devices of the class. A device must match all selectors."}
        allocationMode: {type: string, x-protobuf: 3, description: "How many devices are allocated: ExactCount (the number in count) or All (every matching device)."}
        count: {type: integer, format: int64, x-protobuf: 4, description: "Number of devices to allocate in ExactCount mode. Defaults to 1."}
        adminAccess: {type: boolean, x-pointer: true, x-protobuf: 5, x-feature-gate: DRAAdminAccess, description: "If true, the request can also get devices that other claims use, for monitoring or maintenance."}
        tolerations: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceToleration"}, x-protobuf: 6, x-feature-gate: DRADeviceTaints, description: "Device taints that the request tolerates."}
        capacity: {$ref: "#/components/schemas/io.k8s.api.resource.v1.CapacityRequirements", x-pointer: true, x-protobuf: 7, x-feature-gate: DRAConsumableCapacity, description: "Capacity that each device must have available to satisfy the request."}
    io.k8s.api.resource.v1.NetworkDeviceData:
      description: "Interface name and addresses of a network device."
      type: object
      properties:
        interfaceName: {type: string, x-protobuf: 1, description: "Name of the interface in the pod."}
        ips: {type: array, items: {type: string}, x-protobuf: 2, description: "IP addresses of the network interface, each with its prefix length."}
        hardwareAddress: {type: string, x-protobuf: 3, description: "Hardware address of the network interface."}
    io.k8s.api.resource.v1.NodeAllocatableResourceMapping:
      description: "Defines how much of a node's allocatable resource a device consumes."
      type: object
      properties:
        capacityKey: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of the device capacity that determines how much of the node's resource is consumed."}
        allocationMultiplier: {type: string, format: quantity, x-pointer: true, x-protobuf: 2, description: "Amount of the node's resource that each allocated device or unit of capacity consumes. Defaults to 1."}
    io.k8s.api.resource.v1.OpaqueDeviceConfiguration:
      description: "Device configuration that only the driver interprets."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the DRA driver that receives the parameters."}
        parameters: {x-any: raw-extension, x-required: true, x-protobuf: 2, description: "Parameters for the driver: any object of at most 10 KiB."}
    io.k8s.api.resource.v1.ResourceClaim:
      description: "A request for devices, such as GPUs, that pods can use."
      x-resource:
        {group: resource.k8s.io, version: v1, kind: ResourceClaim, plural: resourceclaims, singular: resourceclaim, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: State, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourceClaimSpec", x-required: true, x-protobuf: 2, description: "Desired state of the ResourceClaim. Cannot change."}
        status: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourceClaimStatus", x-protobuf: 3, description: "Reports the devices that are allocated to the ResourceClaim, and their consumers."}
    io.k8s.api.resource.v1.ResourceClaimConsumerReference:
      description: "Reference to a consumer of a ResourceClaim, such as a pod."
      type: object
      properties:
        apiGroup: {type: string, x-protobuf: 1, description: "API group of the claim's consumer. Empty for the core group."}
        resource: {type: string, x-required: true, x-protobuf: 3, description: "Resource type of the claim's consumer, such as pods."}
        name: {type: string, x-required: true, x-protobuf: 4, description: "Name of the claim's consumer."}
        uid: {type: string, x-required: true, x-protobuf: 5, description: "UID of the claim's consumer."}
    io.k8s.api.resource.v1.ResourceClaimSpec:
      description: "Defines the devices that a ResourceClaim requests."
      type: object
      properties:
        devices: {$ref: "#/components/schemas/io.k8s.api.resource.v1.DeviceClaim", x-protobuf: 1, description: "Devices that the claim requests."}
    io.k8s.api.resource.v1.ResourceClaimStatus:
      description: "Reports the devices that are allocated to the ResourceClaim, and their consumers."
      type: object
      properties:
        allocation: {$ref: "#/components/schemas/io.k8s.api.resource.v1.AllocationResult", x-pointer: true, x-protobuf: 1, description: "Devices that are allocated to the claim. Empty until the claim is allocated."}
        reservedFor: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourceClaimConsumerReference"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: uid, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [uid], x-protobuf: 2, description: "Consumers, such as pods, that the claim is reserved for. At most 256."}
        devices: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.AllocatedDeviceStatus"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [driver, device, pool, shareID], x-protobuf: 4, x-feature-gate: DRAResourceClaimDeviceStatus, description: "Status of each allocated device, as reported by its driver."}
    io.k8s.api.resource.v1.ResourceClaimTemplate:
      description: "A template from which a separate ResourceClaim is created for each pod that references it."
      x-resource:
        {group: resource.k8s.io, version: v1, kind: ResourceClaimTemplate, plural: resourceclaimtemplates, singular: resourceclaimtemplate, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourceClaimTemplateSpec", x-required: true, x-protobuf: 2, description: "Describes the ResourceClaims that are created from the template. Cannot change."}
    io.k8s.api.resource.v1.ResourceClaimTemplateSpec:
      description: "Metadata and spec of the ResourceClaims that are created from a template."
      type: object
      properties:
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Labels and annotations of the ResourceClaims."}
        spec: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourceClaimSpec", x-required: true, x-protobuf: 2, description: "Spec of each ResourceClaim that is created from the template."}
    io.k8s.api.resource.v1.ResourcePool:
      description: "A pool of devices, which can span several ResourceSlices."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the pool, often the name of a node."}
        generation: {type: integer, format: int64, x-required: true, x-protobuf: 2, description: "Generation of the pool, which increases when the pool changes. Slices with a lower generation are outdated."}
        resourceSliceCount: {type: integer, format: int64, x-required: true, x-protobuf: 3, description: "How many ResourceSlices the pool has."}
    io.k8s.api.resource.v1.ResourceSlice:
      description: "A list of devices that a DRA driver offers for allocation."
      x-resource:
        {group: resource.k8s.io, version: v1, kind: ResourceSlice, plural: resourceslices, singular: resourceslice, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         fieldSelectors: [spec.nodeName, spec.driver],
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Node, type: string},
           {name: Driver, type: string},
           {name: Pool, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourceSliceSpec", x-required: true, x-protobuf: 2, description: "Devices that the driver publishes in this ResourceSlice."}
    io.k8s.api.resource.v1.ResourceSliceSpec:
      description: "Devices of one driver and pool."
      type: object
      properties:
        driver: {type: string, x-required: true, x-protobuf: 1, description: "Name of the DRA driver that publishes the slice."}
        pool: {$ref: "#/components/schemas/io.k8s.api.resource.v1.ResourcePool", x-required: true, x-protobuf: 2, description: "Pool that the slice's devices belong to."}
        nodeName: {type: string, x-pointer: true, x-protobuf: 3, description: "Name of the node that has the slice's devices."}
        nodeSelector: {$ref: "#/components/schemas/io.k8s.api.core.v1.NodeSelector", x-pointer: true, x-protobuf: 4, description: "Selects the nodes that can use the slice's devices."}
        allNodes: {type: boolean, x-pointer: true, x-protobuf: 5, description: "If true, all nodes can use the slice's devices."}
        devices: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.Device"}, x-protobuf: 6, description: "Devices in this slice, at most 128."}
        perDeviceNodeSelection: {type: boolean, x-pointer: true, x-protobuf: 7, x-feature-gate: DRAPartitionableDevices, description: "If true, each device specifies which nodes can use it."}
        sharedCounters: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.resource.v1.CounterSet"}, x-protobuf: 8, x-feature-gate: DRAPartitionableDevices, description: "Counter sets for resources that the devices of the pool share."}
    io.k8s.api.scheduling.v1.PriorityClass:
      description: "A named priority that pods can select with priorityClassName."
      x-resource:
        {group: scheduling.k8s.io, version: v1, kind: PriorityClass, plural: priorityclasses, singular: priorityclass, scope: Cluster, short: [pc],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Value, type: integer, path: ".value"},
           {name: Global-Default, type: boolean},
           {name: Age, type: string},
           {name: PreemptionPolicy, type: string, path: ".preemptionPolicy"}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        value: {type: integer, format: int32, default: 0, x-keeps-zero: true, x-protobuf: 2, description: "Priority of the pods of this class. A higher value means a higher priority. At most 1000000000."}
        globalDefault: {type: boolean, x-protobuf: 3, description: "Whether new pods that name no class get this one. Only one class can be the default."}
        description: {type: string, x-protobuf: 4, description: "Human-readable guidance on when to use this PriorityClass."}
        preemptionPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PreemptionPolicy", x-pointer: true, default: "PreemptLowerPriority", x-protobuf: 5, description: "Whether pods of this class may evict others with a lower priority: PreemptLowerPriority or Never."}
    io.k8s.api.storage.v1.CSIDriver:
      description: "Describes how the cluster interacts with a CSI driver."
      x-resource:
        {group: storage.k8s.io, version: v1, kind: CSIDriver, plural: csidrivers, singular: csidriver, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: AttachRequired, type: boolean},
           {name: PodInfoOnMount, type: boolean},
           {name: StorageCapacity, type: boolean},
           {name: TokenRequests, type: string},
           {name: RequiresRepublish, type: boolean},
           {name: Modes, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.storage.v1.CSIDriverSpec", x-required: true, x-protobuf: 2, description: "Capabilities and requirements of the CSI driver."}
    io.k8s.api.storage.v1.CSIDriverSpec:
      description: "Capabilities and requirements of the CSI driver."
      type: object
      properties:
        attachRequired: {type: boolean, x-pointer: true, x-protobuf: 1, description: "If true (the default), volumes must be attached to a node before they are mounted. Cannot change."}
        podInfoOnMount: {type: boolean, x-pointer: true, x-protobuf: 2, description: "If true, the driver is told which pod a volume is mounted for."}
        volumeLifecycleModes: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeLifecycleMode"}, x-kubernetes-list-type: set, x-protobuf: 3, description: "Supported volume modes: Persistent (the default), Ephemeral (tied to a pod's lifetime) or both. Cannot change."}
        storageCapacity: {type: boolean, x-pointer: true, x-protobuf: 4, x-feature-gate: CSIStorageCapacity, description: "If true, the scheduler checks the driver's CSIStorageCapacity objects for free capacity."}
        fsGroupPolicy: {$ref: "#/components/schemas/io.k8s.api.storage.v1.FSGroupPolicy", x-pointer: true, x-protobuf: 5, description: "When the pod's fsGroup is applied to a volume's files: ReadWriteOnceWithFSType (the default), File or None."}
        tokenRequests: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.storage.v1.TokenRequest"}, x-protobuf: 6, description: "Tokens of the pod's ServiceAccount that the driver gets."}
        requiresRepublish: {type: boolean, x-pointer: true, x-protobuf: 7, description: "If true, NodePublishVolume is called periodically for volumes that are already mounted."}
        seLinuxMount: {type: boolean, x-pointer: true, x-protobuf: 8, x-feature-gate: SELinuxMountReadWriteOncePod, description: "If true, the driver can mount volumes with an SELinux context."}
        nodeAllocatableUpdatePeriodSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 9, x-feature-gate: MutableCSINodeAllocatableCount, description: "Interval in seconds at which a node refreshes the driver's limit on attached volumes. At least 10."}
        serviceAccountTokenInSecrets: {type: boolean, x-pointer: true, x-protobuf: 10, x-feature-gate: CSIServiceAccountTokenSecrets, description: "If true, the driver receives ServiceAccount tokens as secrets instead of as volume attributes."}
        preventPodSchedulingIfMissing: {type: boolean, x-pointer: true, x-protobuf: 11, x-feature-gate: VolumeLimitScaling, description: "If true, pods that need the driver are not scheduled to nodes that lack it."}
    io.k8s.api.storage.v1.CSINode:
      description: "Lists the CSI drivers on one node. A CSINode has the same name as its node."
      x-resource:
        {group: storage.k8s.io, version: v1, kind: CSINode, plural: csinodes, singular: csinode, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Drivers, type: integer},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.storage.v1.CSINodeSpec", x-required: true, x-protobuf: 2, description: "CSI drivers that are installed on the node."}
    io.k8s.api.storage.v1.CSINodeDriver:
      description: "One CSI driver on a node."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the driver."}
        nodeID: {type: string, x-required: true, x-protobuf: 2, description: "ID by which the CSI driver identifies the node."}
        topologyKeys: {type: array, items: {type: string}, x-keeps-zero: true, x-protobuf: 3, description: "Keys of the node labels that describe the node's topology for this driver."}
        allocatable: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeNodeResources", x-pointer: true, x-protobuf: 4, description: "Limit on the number of volumes that the driver can attach to the node."}
    io.k8s.api.storage.v1.CSINodeSpec:
      description: "The CSI drivers of one node."
      type: object
      properties:
        drivers: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.storage.v1.CSINodeDriver"}, x-required: true, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: name, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], x-protobuf: 1, description: "CSI drivers that are installed on the node."}
    io.k8s.api.storage.v1.CSIStorageCapacity:
      description: "Reports the capacity that is available for a StorageClass in one topology domain."
      x-resource:
        {group: storage.k8s.io, version: v1, kind: CSIStorageCapacity, plural: csistoragecapacities, singular: csistoragecapacity, scope: Namespaced,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Created At, type: date, path: ".metadata.creationTimestamp"}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        nodeTopology: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", x-pointer: true, x-protobuf: 2, description: "Label selector for the nodes that can access the storage. If omitted, no node can. Cannot change."}
        storageClassName: {type: string, x-required: true, x-protobuf: 3, description: "Name of the StorageClass whose capacity is reported. Cannot change."}
        capacity: {type: string, format: quantity, x-pointer: true, x-protobuf: 4, description: "Storage capacity that is available for new volumes."}
        maximumVolumeSize: {type: string, format: quantity, x-pointer: true, x-protobuf: 5, description: "Size of the largest volume that can be provisioned."}
    io.k8s.api.storage.v1.FSGroupPolicy:
      {type: string, x-values: []}
    io.k8s.api.storage.v1.StorageClass:
      description: "Defines how volumes are provisioned for the PersistentVolumeClaims of this class."
      x-resource:
        {group: storage.k8s.io, version: v1, kind: StorageClass, plural: storageclasses, singular: storageclass, scope: Cluster, short: [sc],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name},
           {name: Provisioner, type: string, path: ".provisioner"},
           {name: ReclaimPolicy, type: string},
           {name: VolumeBindingMode, type: string},
           {name: AllowVolumeExpansion, type: string},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        provisioner: {type: string, x-required: true, x-protobuf: 2, description: "Name of the provisioner that creates the volumes. Cannot change."}
        parameters: {type: object, additionalProperties: {type: string}, x-protobuf: 3, description: "Settings for the provisioner. Cannot change."}
        reclaimPolicy: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeReclaimPolicy", x-pointer: true, x-protobuf: 4, description: "What happens to a volume when its claim is deleted: Delete (the default) or Retain. Cannot change."}
        mountOptions: {type: array, items: {type: string}, x-protobuf: 5, description: "Options for mounting the volumes, for example ro."}
        allowVolumeExpansion: {type: boolean, x-pointer: true, x-protobuf: 6, description: "If true, claims of this class can be expanded after they are created."}
        volumeBindingMode: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeBindingMode", x-pointer: true, x-protobuf: 7, description: "When volumes are provisioned: Immediate (the default) or WaitForFirstConsumer (once a pod needs them). Cannot change."}
        allowedTopologies: {type: array, items: {$ref: "#/components/schemas/io.k8s.api.core.v1.TopologySelectorTerm"}, x-protobuf: 8, description: "Topology domains in which volumes may be provisioned. Unrestricted if omitted."}
    io.k8s.api.storage.v1.TokenRequest:
      description: "Parameters of a ServiceAccount token that is passed to a CSI driver."
      type: object
      properties:
        audience: {type: string, x-required: true, x-protobuf: 1, description: "Intended audience of the token. If empty, the audience is the api-server."}
        expirationSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 2, description: "Lifetime of the token in seconds. At least 600."}
    io.k8s.api.storage.v1.VolumeAttachment:
      description: "A request to attach a volume to a node."
      x-resource:
        {group: storage.k8s.io, version: v1, kind: VolumeAttachment, plural: volumeattachments, singular: volumeattachment, scope: Cluster,
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Attacher, type: string, format: name, path: ".spec.attacher"},
           {name: PV, type: string, path: ".spec.source.persistentVolumeName"},
           {name: Node, type: string, path: ".spec.nodeName"},
           {name: Attached, type: boolean},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        spec: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeAttachmentSpec", x-required: true, x-protobuf: 2, description: "The volume to attach and the node to attach it to. Cannot change."}
        status: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeAttachmentStatus", x-protobuf: 3, description: "Last observed state of the VolumeAttachment."}
    io.k8s.api.storage.v1.VolumeAttachmentSource:
      description: "The volume to attach."
      type: object
      properties:
        persistentVolumeName: {type: string, x-pointer: true, x-protobuf: 1, description: "Name of the PersistentVolume."}
        inlineVolumeSpec: {$ref: "#/components/schemas/io.k8s.api.core.v1.PersistentVolumeSpec", x-pointer: true, x-protobuf: 2, description: "Spec of a volume that a pod defines inline, without a PersistentVolume."}
    io.k8s.api.storage.v1.VolumeAttachmentSpec:
      description: "Defines which volume should be attached to which node."
      type: object
      properties:
        attacher: {type: string, x-required: true, x-protobuf: 1, description: "Name of the CSI driver that attaches the volume."}
        source: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeAttachmentSource", x-required: true, x-protobuf: 2, description: "The volume to attach."}
        nodeName: {type: string, x-required: true, x-protobuf: 3, description: "Name of the node to attach the volume to."}
    io.k8s.api.storage.v1.VolumeAttachmentStatus:
      description: "Last observed state of the VolumeAttachment."
      type: object
      properties:
        attached: {type: boolean, x-required: true, x-protobuf: 1, description: "Whether the volume is attached to the node."}
        attachmentMetadata: {type: object, additionalProperties: {type: string}, x-protobuf: 2, description: "Data that the driver returned when it attached the volume. It is used to mount the volume."}
        attachError: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeError", x-pointer: true, x-protobuf: 3, description: "Last error from an attempt to attach the volume."}
        detachError: {$ref: "#/components/schemas/io.k8s.api.storage.v1.VolumeError", x-pointer: true, x-protobuf: 4, description: "Last error from an attempt to detach the volume."}
    io.k8s.api.storage.v1.VolumeAttributesClass:
      description: "A class of volume attributes, such as throughput, that can be modified while a volume is in use."
      x-resource:
        {group: storage.k8s.io, version: v1, kind: VolumeAttributesClass, plural: volumeattributesclasses, singular: volumeattributesclass, scope: Cluster, short: [vac],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: DriverName, type: string, path: ".driverName"},
           {name: Age, type: string}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other data about the object."}
        driverName: {type: string, x-required: true, x-protobuf: 2, description: "Name of the CSI driver that applies the attributes. Cannot change."}
        parameters: {type: object, additionalProperties: {type: string}, x-protobuf: 3, description: "Volume attributes that are passed to the CSI driver. Cannot change."}
    io.k8s.api.storage.v1.VolumeBindingMode:
      {type: string, x-values: [Immediate, WaitForFirstConsumer]}
    io.k8s.api.storage.v1.VolumeError:
      description: "An error from attaching or detaching a volume."
      type: object
      properties:
        time: {type: string, format: date-time, x-protobuf: 1, description: "Time when the error occurred."}
        message: {type: string, x-protobuf: 2, description: "Human-readable description of the error."}
        errorCode: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, x-feature-gate: MutableCSINodeAllocatableCount, description: "The gRPC status code of the error."}
    io.k8s.api.storage.v1.VolumeLifecycleMode:
      {type: string, x-values: []}
    io.k8s.api.storage.v1.VolumeNodeResources:
      description: "Limits for volumes on a node."
      type: object
      properties:
        count: {type: integer, format: int32, x-pointer: true, x-protobuf: 1, description: "Maximum number of this driver's volumes that the node can use at the same time. Unlimited if omitted."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConditionStatus:
      {type: string, x-values: []}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionRequest:
      type: object
      properties:
        uid: {type: string, x-required: true, x-protobuf: 1}
        desiredAPIVersion: {type: string, x-required: true, x-protobuf: 2}
        objects: {type: array, items: {x-any: raw-extension}, x-required: true, x-protobuf: 3}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionResponse:
      type: object
      properties:
        uid: {type: string, x-required: true, x-protobuf: 1}
        convertedObjects: {type: array, items: {x-any: raw-extension}, x-required: true, x-protobuf: 2}
        result: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Status", x-required: true, x-protobuf: 3}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionReview:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        request: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionRequest", x-pointer: true, x-protobuf: 1}
        response: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionResponse", x-pointer: true, x-protobuf: 2}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionStrategyType:
      {type: string, x-values: []}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition:
      description: "A column that `kubectl get` shows for a custom resource."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Heading of the column."}
        type: {type: string, x-required: true, x-protobuf: 2, description: "OpenAPI type of the values: integer, string, date and so on."}
        format: {type: string, x-protobuf: 3, description: "OpenAPI format of the column's values. The format `name` marks the column that holds the object's name."}
        description: {type: string, x-protobuf: 4, description: "Human-readable description of the column."}
        priority: {type: integer, format: int32, x-protobuf: 5, description: "Priority of the column. Columns with 0 are always shown, and those with higher values only in wide output."}
        jsonPath: {type: string, x-required: true, x-protobuf: 6, description: "Simple JSON path of the value within the object."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion:
      description: "Defines how custom resources are converted between versions."
      type: object
      properties:
        strategy: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConversionStrategyType", x-required: true, x-protobuf: 1, description: "Conversion strategy: None changes only the apiVersion, and Webhook calls a conversion webhook."}
        webhook: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion", x-pointer: true, x-protobuf: 2, description: "Conversion webhook to call when strategy is Webhook."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition:
      description: "Adds a user-defined resource type to the API."
      x-resource:
        {group: apiextensions.k8s.io, version: v1, kind: CustomResourceDefinition, plural: customresourcedefinitions, singular: customresourcedefinition, scope: Cluster, short: [crd, crds],
         categories: [api-extensions], verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Created At, type: date, path: ".metadata.creationTimestamp"}]}
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Standard object metadata; the name is PLURAL.GROUP."}
        spec: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec", x-required: true, x-protobuf: 2, description: "Desired state of the CustomResourceDefinition."}
        status: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus", x-protobuf: 3, description: "Last observed state of the CustomResourceDefinition."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition:
      description: "A status condition of a CustomResourceDefinition."
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition, for example Established."}
        status: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "Time when the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 5, description: "Human-readable explanation of the condition's status."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 6, x-feature-gate: CRDObservedGenerationTracking, description: "Generation of the object that the condition is based on."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionConditionType:
      {type: string, x-values: []}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames:
      description: "The names by which a custom resource is known."
      type: object
      properties:
        plural: {type: string, x-required: true, x-protobuf: 1, description: "Lowercase plural name of the resource, as used in URLs."}
        singular: {type: string, x-protobuf: 2, description: "Lowercase singular name of the resource."}
        shortNames: {type: array, items: {type: string}, x-protobuf: 3, description: "Abbreviations of the resource name that kubectl accepts."}
        kind: {type: string, x-required: true, x-protobuf: 4, description: "Name of the kind in CamelCase."}
        listKind: {type: string, x-protobuf: 5, description: "Kind of a list of these resources. Defaults to the kind followed by List."}
        categories: {type: array, items: {type: string}, x-protobuf: 6, description: "Categories that the resource belongs to, for example `all` for `kubectl get all`."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec:
      description: "Defines the API group, names, scope and versions of a custom resource."
      type: object
      properties:
        group: {type: string, x-required: true, x-protobuf: 1, description: "API group of the custom resource."}
        names: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames", x-required: true, x-protobuf: 3, description: "Resource names and kind of the custom resource."}
        scope: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ResourceScope", x-required: true, x-protobuf: 4, description: "Scope of the custom resource: Cluster or Namespaced."}
        versions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion"}, x-required: true, x-protobuf: 7, description: "All API versions of the custom resource."}
        conversion: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceConversion", x-pointer: true, x-protobuf: 9, description: "Defines how custom resources are converted between versions."}
        preserveUnknownFields: {type: boolean, x-protobuf: 10, description: "Must be false, which means that fields not specified in the schema are pruned."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus:
      description: "Last observed state of the CustomResourceDefinition."
      type: object
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition"}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-keeps-zero: true, x-protobuf: 1, description: "Status conditions of the CustomResourceDefinition."}
        acceptedNames: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames", x-protobuf: 2, description: "Names under which the resource is served. They may differ from spec.names if those are already in use."}
        storedVersions: {type: array, items: {type: string}, x-keeps-zero: true, x-protobuf: 3, description: "Versions in which objects may be stored; all of them must stay in the spec."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 4, x-feature-gate: CRDObservedGenerationTracking, description: "Generation of the object that this status is about."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion:
      description: "One version of a custom resource."
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1, description: "Name of the version, for example v1beta1."}
        served: {type: boolean, x-required: true, x-protobuf: 2, description: "Whether the api-server serves this version."}
        storage: {type: boolean, x-required: true, x-protobuf: 3, description: "Whether objects are stored in this version. Must be true for exactly one version."}
        deprecated: {type: boolean, x-protobuf: 7, description: "Whether this version is deprecated. Clients that use a deprecated version get a warning."}
        deprecationWarning: {type: string, x-pointer: true, x-protobuf: 8, description: "Text that replaces the default warning for clients of a deprecated version."}
        schema: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation", x-pointer: true, x-protobuf: 4, description: "Schema of the custom resource in this version."}
        subresources: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources", x-pointer: true, x-protobuf: 5, description: "Subresources that are enabled for this version."}
        additionalPrinterColumns: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition"}, x-protobuf: 6, description: "Columns that `kubectl get` shows besides the name."}
        selectableFields: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField"}, x-protobuf: 9, x-feature-gate: CustomResourceFieldSelectors, description: "Fields that field selectors may use."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale:
      description: "Maps fields of a custom resource to its scale subresource."
      type: object
      properties:
        specReplicasPath: {type: string, x-required: true, x-protobuf: 1, description: "JSON path of the desired number of replicas, below .spec."}
        statusReplicasPath: {type: string, x-required: true, x-protobuf: 2, description: "JSON path of the current number of replicas, below .status."}
        labelSelectorPath: {type: string, x-pointer: true, x-protobuf: 3, description: "JSON path of the field that holds the pods' label selector as a string."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus:
      description: "Enables the status subresource of a custom resource."
      type: object
      properties: {}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources:
      description: "Subresources of a custom resource."
      type: object
      properties:
        status: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus", x-pointer: true, x-protobuf: 1, description: "When set, the status is written through its own subresource only."}
        scale: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale", x-pointer: true, x-protobuf: 2, description: "Enables the scale subresource, which `kubectl scale` and autoscalers use."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation:
      description: "Validation schema for one version of a custom resource."
      type: object
      properties:
        openAPIV3Schema: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps", x-pointer: true, x-protobuf: 1, description: "OpenAPI v3 schema that the custom resources are validated against."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ExternalDocumentation:
      description: "A link to external documentation."
      type: object
      properties:
        description: {type: string, x-protobuf: 1, description: "Summary of the external documentation."}
        url: {type: string, x-protobuf: 2, description: "URL of the external documentation."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.FieldValueErrorReason:
      {type: string, x-values: [FieldValueRequired, FieldValueDuplicate, FieldValueInvalid, FieldValueForbidden]}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps:
      description: "A JSON schema in the dialect of OpenAPI 3."
      type: object
      properties:
        id: {type: string, x-protobuf: 1, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        "$schema": {type: string, x-protobuf: 2, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        "$ref": {type: string, x-pointer: true, x-protobuf: 3, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        description: {type: string, x-protobuf: 4, description: "Human-readable description of the value."}
        type: {type: string, x-protobuf: 5, description: "Type of the value: object, array, string, integer, number or boolean."}
        format: {type: string, x-protobuf: 6, description: "Format of the value, for example date-time."}
        title: {type: string, x-protobuf: 7, description: "Short, human-readable title of the schema."}
        default: {x-any: json, x-pointer: true, x-protobuf: 8, description: "Value that is filled in when the field is absent."}
        maximum: {type: number, format: double, x-pointer: true, x-protobuf: 9, description: "Upper bound of a numeric value."}
        exclusiveMaximum: {type: boolean, x-protobuf: 10, description: "If true, the value must be strictly less than maximum."}
        minimum: {type: number, format: double, x-pointer: true, x-protobuf: 11, description: "Lower bound of a numeric value."}
        exclusiveMinimum: {type: boolean, x-protobuf: 12, description: "If true, the value must be strictly greater than minimum."}
        maxLength: {type: integer, format: int64, x-pointer: true, x-protobuf: 13, description: "Maximum length of a string."}
        minLength: {type: integer, format: int64, x-pointer: true, x-protobuf: 14, description: "Minimum length of a string."}
        pattern: {type: string, x-protobuf: 15, description: "Regular expression that a string must match."}
        maxItems: {type: integer, format: int64, x-pointer: true, x-protobuf: 16, description: "Maximum number of items in an array."}
        minItems: {type: integer, format: int64, x-pointer: true, x-protobuf: 17, description: "Minimum number of items in an array."}
        uniqueItems: {type: boolean, x-protobuf: 18, description: "Not allowed in the schemas of custom resources. Use `x-kubernetes-list-type: set` instead."}
        multipleOf: {type: number, format: double, x-pointer: true, x-protobuf: 19, description: "A numeric value must be a multiple of this number."}
        enum: {type: array, items: {x-any: json}, x-protobuf: 20, description: "The values that are allowed."}
        maxProperties: {type: integer, format: int64, x-pointer: true, x-protobuf: 21, description: "Maximum number of properties in an object."}
        minProperties: {type: integer, format: int64, x-pointer: true, x-protobuf: 22, description: "Minimum number of properties in an object."}
        required: {type: array, items: {type: string}, x-protobuf: 23, description: "Names of the properties that an object must have."}
        items: {x-any: json-schema-props-or-array, x-pointer: true, x-protobuf: 24, description: "Schema of the items of an array."}
        allOf: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"}, x-protobuf: 25, description: "The value must match all of these schemas."}
        oneOf: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"}, x-protobuf: 26, description: "The value must match exactly one of these schemas."}
        anyOf: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"}, x-protobuf: 27, description: "The value must match at least one of these schemas."}
        not: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps", x-pointer: true, x-protobuf: 28, description: "The value must not match this schema."}
        properties: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"}, x-protobuf: 29, description: "Schemas of an object's properties, by name."}
        additionalProperties: {x-any: json-schema-props-or-bool, x-pointer: true, x-protobuf: 30, description: "Schema for properties that are not listed in `properties`, or a boolean that allows or forbids them."}
        patternProperties: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"}, x-protobuf: 31, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        dependencies: {type: object, additionalProperties: {x-any: json-schema-props-or-string-array}, x-protobuf: 32, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        additionalItems: {x-any: json-schema-props-or-bool, x-pointer: true, x-protobuf: 33, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        definitions: {type: object, additionalProperties: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"}, x-protobuf: 34, description: "This JSON Schema keyword is not allowed in the schemas of custom resources."}
        externalDocs: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ExternalDocumentation", x-pointer: true, x-protobuf: 35, description: "A link to external documentation."}
        example: {x-any: json, x-pointer: true, x-protobuf: 36, description: "An example of the value."}
        nullable: {type: boolean, x-protobuf: 37, description: "Whether null is allowed."}
        x-kubernetes-preserve-unknown-fields: {type: boolean, x-pointer: true, x-protobuf: 38, description: "When true, fields that the schema does not specify are kept instead of pruned."}
        x-kubernetes-embedded-resource: {type: boolean, x-protobuf: 39, description: "When true, the value is a whole object with apiVersion, kind and metadata."}
        x-kubernetes-int-or-string: {type: boolean, x-protobuf: 40, description: "When true, the value is an integer or a string."}
        x-kubernetes-list-map-keys: {type: array, items: {type: string}, x-protobuf: 41, description: "Fields that uniquely identify each item of a list whose x-kubernetes-list-type is map."}
        x-kubernetes-list-type: {type: string, x-pointer: true, x-protobuf: 42, description: "How lists are merged: atomic, set or map."}
        x-kubernetes-map-type: {type: string, x-pointer: true, x-protobuf: 43, description: "How objects are merged: granular or atomic."}
        x-kubernetes-validations: {type: array, items: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ValidationRule"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: rule, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [rule], x-protobuf: 44, description: "CEL validation rules that the value must satisfy."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ResourceScope:
      {type: string, x-values: []}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField:
      description: "A field that field selectors may use."
      type: object
      properties:
        jsonPath: {type: string, x-required: true, x-protobuf: 1, description: "Simple JSON path of a string, boolean or integer."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference:
      description: "Reference to the Service of a conversion webhook."
      type: object
      properties:
        namespace: {type: string, x-required: true, x-protobuf: 1, description: "Namespace of the Service."}
        name: {type: string, x-required: true, x-protobuf: 2, description: "Name of the Service."}
        path: {type: string, x-pointer: true, x-protobuf: 3, description: "URL path at which the webhook is called."}
        port: {type: integer, format: int32, x-pointer: true, x-protobuf: 4, description: "Port of the Service; 443 by default."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ValidationRule:
      description: "A CEL validation rule that a value must satisfy."
      type: object
      properties:
        rule: {type: string, x-required: true, x-protobuf: 1, description: "CEL expression that is true if the value is valid. The variable `self` holds the value."}
        message: {type: string, x-protobuf: 2, description: "Error message that is returned when the rule fails."}
        messageExpression: {type: string, x-protobuf: 3, description: "CEL expression that produces the error message when the rule fails."}
        reason: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.FieldValueErrorReason", x-pointer: true, x-protobuf: 4, description: "Machine-readable reason that is returned when the rule fails."}
        fieldPath: {type: string, x-protobuf: 5, description: "JSON path of the field that the error is reported for when the rule fails."}
        optionalOldSelf: {type: boolean, x-pointer: true, x-protobuf: 6, x-feature-gate: CRDValidationRatcheting, description: "When true, the rule runs even if there is no old value, and `oldSelf` is a CEL optional."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig:
      description: "Defines how the api-server connects to the conversion webhook."
      type: object
      properties:
        url: {type: string, x-pointer: true, x-protobuf: 3, description: "URL of the webhook. Either url or service is set."}
        service: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ServiceReference", x-pointer: true, x-protobuf: 1, description: "Service that exposes the webhook."}
        caBundle: {type: string, format: byte, x-protobuf: 2, description: "PEM-encoded CA certificates that verify the webhook's serving certificate."}
    io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookConversion:
      description: "A webhook that converts custom resources between versions."
      type: object
      properties:
        clientConfig: {$ref: "#/components/schemas/io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.WebhookClientConfig", x-pointer: true, x-protobuf: 2, description: "Defines how the api-server connects to the conversion webhook."}
        conversionReviewVersions: {type: array, items: {type: string}, x-required: true, x-protobuf: 3, description: "ConversionReview versions that the webhook supports, in order of preference."}
    io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        name: {type: string, x-required: true, x-protobuf: 1}
        versions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery"}, x-required: true, x-protobuf: 2}
        preferredVersion: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery", x-protobuf: 3}
        serverAddressByClientCIDRs: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR"}, x-protobuf: 4}
    io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        groups: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup"}, x-required: true, x-protobuf: 1}
    io.k8s.apimachinery.pkg.apis.meta.v1.APIResource:
      type: object
      properties:
        name: {type: string, x-required: true, x-protobuf: 1}
        singularName: {type: string, x-required: true, x-protobuf: 6}
        namespaced: {type: boolean, x-required: true, x-protobuf: 2}
        group: {type: string, x-protobuf: 8}
        version: {type: string, x-protobuf: 9}
        kind: {type: string, x-required: true, x-protobuf: 3}
        verbs: {type: array, items: {type: string}, x-required: true, x-protobuf: 1, x-protobuf-inline: [4]}
        shortNames: {type: array, items: {type: string}, x-protobuf: 5}
        categories: {type: array, items: {type: string}, x-protobuf: 7}
        storageVersionHash: {type: string, x-protobuf: 10}
    io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        groupVersion: {type: string, x-required: true, x-protobuf: 1}
        resources: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.APIResource"}, x-required: true, x-protobuf: 2}
    io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        versions: {type: array, items: {type: string}, x-required: true, x-protobuf: 1}
        serverAddressByClientCIDRs: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR"}, x-required: true, x-protobuf: 2}
    io.k8s.apimachinery.pkg.apis.meta.v1.CauseType:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.Condition:
      description: "A status condition of an object."
      type: object
      properties:
        type: {type: string, x-required: true, x-protobuf: 1, description: "Type of the condition, in CamelCase."}
        status: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        observedGeneration: {type: integer, format: int64, x-protobuf: 3, description: "Generation that the condition is based on. If it is below metadata.generation, the condition is out of date."}
        lastTransitionTime: {type: string, format: date-time, x-required: true, x-protobuf: 4, description: "Time when the condition's status last changed."}
        reason: {type: string, x-required: true, x-protobuf: 5, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-required: true, x-protobuf: 6, description: "Human-readable explanation of the condition's status."}
    io.k8s.apimachinery.pkg.apis.meta.v1.ConditionStatus:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.CreateOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        dryRun: {type: array, items: {type: string}, x-protobuf: 1}
        fieldManager: {type: string, x-protobuf: 3}
        fieldValidation: {type: string, x-protobuf: 4}
    io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions:
      description: "Options for deleting an object."
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        gracePeriodSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 1, description: "Seconds that the object has to terminate; 0 deletes it immediately. The default depends on the kind."}
        preconditions: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions", x-pointer: true, x-protobuf: 2, description: "Conditions that the object must meet to be deleted. Otherwise the request fails with HTTP 409."}
        orphanDependents: {type: boolean, x-pointer: true, x-protobuf: 3, description: "Deprecated equivalent of setting propagationPolicy to Orphan."}
        propagationPolicy: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.DeletionPropagation", x-pointer: true, x-protobuf: 4, description: "How the object's dependents are garbage-collected: Foreground, Background or Orphan."}
        dryRun: {type: array, items: {type: string}, x-protobuf: 5, description: "If set to `All`, the request runs every check but persists no change."}
        ignoreStoreReadErrorWithClusterBreakingPotential: {type: boolean, x-pointer: true, x-protobuf: 6, description: "If true, the object is deleted even if it cannot be read from the store. This is dangerous."}
    io.k8s.apimachinery.pkg.apis.meta.v1.DeletionPropagation:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorOperator:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement:
      description: "One requirement of a field selector."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Path of the field to match, for example metadata.name."}
        operator: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorOperator", x-required: true, x-protobuf: 2, description: "How the field is compared: In, NotIn, Exists or DoesNotExist."}
        values: {type: array, items: {type: string}, x-protobuf: 3, description: "Values that the operators In and NotIn compare the field with."}
    io.k8s.apimachinery.pkg.apis.meta.v1.GetOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        resourceVersion: {type: string, x-protobuf: 1}
    io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery:
      type: object
      properties:
        groupVersion: {type: string, x-required: true, x-protobuf: 1}
        version: {type: string, x-required: true, x-protobuf: 2}
    io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionKind:
      type: object
      properties:
        group: {type: string, x-required: true, x-protobuf: 1}
        version: {type: string, x-required: true, x-protobuf: 2}
        kind: {type: string, x-required: true, x-protobuf: 3}
    io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionResource:
      type: object
      properties:
        group: {type: string, x-required: true, x-protobuf: 1}
        version: {type: string, x-required: true, x-protobuf: 2}
        resource: {type: string, x-required: true, x-protobuf: 3}
    io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector:
      description: "Selects objects by label. All requirements must match. An empty selector selects all objects."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        matchLabels: {type: object, additionalProperties: {type: string}, x-protobuf: 1, description: "Labels that must be present with exactly these values."}
        matchExpressions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement"}, x-protobuf: 2, description: "Label requirements, all of which an object must meet."}
    io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorOperator:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement:
      description: "One requirement of a label selector."
      type: object
      properties:
        key: {type: string, x-required: true, x-protobuf: 1, description: "Key of the label to match."}
        operator: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorOperator", x-required: true, x-protobuf: 2, description: "How the label is compared: In, NotIn, Exists or DoesNotExist."}
        values: {type: array, items: {type: string}, x-protobuf: 3, description: "Label values for the operators In and NotIn. Must be empty for Exists and DoesNotExist."}
    io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta:
      type: object
      properties:
        selfLink: {type: string, x-protobuf: 1}
        resourceVersion: {type: string, x-protobuf: 2}
        continue: {type: string, x-protobuf: 3}
        remainingItemCount: {type: integer, format: int64, x-pointer: true, x-protobuf: 4}
        shardInfo: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ShardInfo", x-pointer: true, x-protobuf: 5, x-feature-gate: ShardedListAndWatch}
    io.k8s.apimachinery.pkg.apis.meta.v1.ListOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        labelSelector: {type: string, x-protobuf: 1}
        fieldSelector: {type: string, x-protobuf: 2}
        watch: {type: boolean, x-protobuf: 3}
        allowWatchBookmarks: {type: boolean, x-protobuf: 9}
        resourceVersion: {type: string, x-protobuf: 4}
        resourceVersionMatch: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ResourceVersionMatch", x-protobuf: 10}
        timeoutSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 5}
        limit: {type: integer, format: int64, x-protobuf: 7}
        continue: {type: string, x-protobuf: 8}
        sendInitialEvents: {type: boolean, x-pointer: true, x-protobuf: 11}
        shardSelector: {type: string, x-protobuf: 15, x-feature-gate: ShardedListAndWatch}
    io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry:
      description: "The set of fields that one field manager owns."
      type: object
      properties:
        manager: {type: string, x-protobuf: 1, description: "Name of the field manager, the client or user that set the fields."}
        operation: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsOperationType", x-protobuf: 2, description: "How the fields were set: Apply or Update."}
        apiVersion: {type: string, x-protobuf: 3, description: "Version of the object that the field paths refer to."}
        time: {type: string, format: date-time, x-pointer: true, x-protobuf: 4, description: "When the entry last changed."}
        fieldsType: {type: string, x-protobuf: 6, description: "Format of the field set; FieldsV1 is the only one."}
        fieldsV1: {x-any: fields-v1, x-pointer: true, x-protobuf: 7, description: "Fields that the manager owns, as a tree of path elements."}
        subresource: {type: string, x-protobuf: 8, description: "Subresource through which the fields were written. Empty for the main resource."}
    io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsOperationType:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta:
      description: "Metadata of every stored object, such as its name, labels, owners and timestamps."
      type: object
      properties:
        name: {type: string, x-protobuf: 1, description: "Name, unique among objects of this kind in the namespace. Cannot change."}
        generateName: {type: string, x-protobuf: 2, description: "Prefix from which the server generates a name when `name` is empty."}
        namespace: {type: string, x-protobuf: 3, description: "Namespace the object lives in; empty for cluster-scoped kinds. Cannot change."}
        selfLink: {type: string, x-protobuf: 4, description: "Deprecated URL of the object. The server no longer sets it."}
        uid: {type: string, x-protobuf: 5, description: "Unique ID that the server assigns. It is never reused, even for an object of the same name."}
        resourceVersion: {type: string, x-protobuf: 6, description: "Opaque version of the object. An update that contains it is refused if the object has changed since. Watches can start from it."}
        generation: {type: integer, format: int64, x-protobuf: 7, description: "Counts changes of the desired state. Controllers copy it to status.observedGeneration."}
        creationTimestamp: {type: string, format: date-time, x-protobuf: 8, description: "CreationTimestamp is a timestamp of when the server created the object."}
        deletionTimestamp: {type: string, format: date-time, x-pointer: true, x-protobuf: 9, description: "Time when graceful deletion was requested, plus the grace period. The server sets it and never clears it."}
        deletionGracePeriodSeconds: {type: integer, format: int64, x-pointer: true, x-protobuf: 10, description: "Seconds that the object has to terminate after its deletion was requested."}
        labels: {type: object, additionalProperties: {type: string}, x-protobuf: 11, description: "Key-value pairs that are used to group and select objects."}
        annotations: {type: object, additionalProperties: {type: string}, x-protobuf: 12, description: "Key-value pairs in which tools store data. They may be large, and selectors cannot match them."}
        ownerReferences: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: uid, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [uid], x-protobuf: 13, description: "Owners of this object. The object is garbage-collected when all its owners have been deleted."}
        finalizers: {type: array, items: {type: string}, x-kubernetes-patch-strategy: merge, x-kubernetes-list-type: set, x-protobuf: 14, description: "Finalizers: a deleted object stays until this list is empty. Each controller removes its own entry when it has cleaned up."}
        managedFields: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry"}, x-protobuf: 17, description: "Records which field manager set which fields, and when. Maintained by the server."}
    io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference:
      description: "Reference to an object's owner, which is in the same namespace or cluster-scoped."
      type: object
      x-kubernetes-map-type: atomic
      properties:
        apiVersion: {type: string, x-required: true, x-protobuf: 5, description: "Group and version of the owner."}
        kind: {type: string, x-required: true, x-protobuf: 1, description: "Kind of the owner."}
        name: {type: string, x-required: true, x-protobuf: 3, description: "Name of the owner."}
        uid: {type: string, x-required: true, x-protobuf: 4, description: "UID of the owner. An object with the same name but a different UID is not the owner."}
        controller: {type: boolean, x-pointer: true, x-protobuf: 6, description: "True for the one owner that manages this object."}
        blockOwnerDeletion: {type: boolean, x-pointer: true, x-protobuf: 7, description: "True if a foreground deletion of the owner waits for this object."}
    io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1}
    io.k8s.apimachinery.pkg.apis.meta.v1.PatchOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        dryRun: {type: array, items: {type: string}, x-protobuf: 1}
        force: {type: boolean, x-pointer: true, x-protobuf: 2}
        fieldManager: {type: string, x-protobuf: 3}
        fieldValidation: {type: string, x-protobuf: 4}
    io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions:
      description: "Conditions that the stored object must meet for the operation to proceed."
      type: object
      properties:
        uid: {type: string, x-pointer: true, x-protobuf: 1, description: "UID that the stored object must have."}
        resourceVersion: {type: string, x-pointer: true, x-protobuf: 2, description: "The resourceVersion that the stored object must have."}
    io.k8s.apimachinery.pkg.apis.meta.v1.ResourceVersionMatch:
      {type: string, x-values: [NotOlderThan, Exact]}
    io.k8s.apimachinery.pkg.apis.meta.v1.RowConditionType:
      {type: string, x-values: [Completed]}
    io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR:
      type: object
      properties:
        clientCIDR: {type: string, x-required: true, x-protobuf: 1}
        serverAddress: {type: string, x-required: true, x-protobuf: 2}
    io.k8s.apimachinery.pkg.apis.meta.v1.ShardInfo:
      type: object
      properties:
        selector: {type: string, x-required: true, x-protobuf: 1}
    io.k8s.apimachinery.pkg.apis.meta.v1.Status:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta", x-protobuf: 1}
        status: {type: string, x-protobuf: 2}
        message: {type: string, x-protobuf: 3}
        reason: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.StatusReason", x-protobuf: 4}
        details: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails", x-pointer: true, x-protobuf: 5}
        code: {type: integer, format: int32, x-protobuf: 6}
    io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause:
      type: object
      properties:
        reason: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.CauseType", x-protobuf: 1}
        message: {type: string, x-protobuf: 2}
        field: {type: string, x-protobuf: 3}
    io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails:
      type: object
      properties:
        name: {type: string, x-protobuf: 1}
        group: {type: string, x-protobuf: 2}
        kind: {type: string, x-protobuf: 3}
        uid: {type: string, x-protobuf: 6}
        causes: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause"}, x-protobuf: 4}
        retryAfterSeconds: {type: integer, format: int32, x-protobuf: 5}
    io.k8s.apimachinery.pkg.apis.meta.v1.StatusReason:
      {type: string, x-values: []}
    io.k8s.apimachinery.pkg.apis.meta.v1.Table:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta"}
        columnDefinitions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.TableColumnDefinition"}, x-required: true}
        rows: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.TableRow"}, x-required: true}
    io.k8s.apimachinery.pkg.apis.meta.v1.TableColumnDefinition:
      type: object
      properties:
        name: {type: string, x-required: true}
        type: {type: string, x-required: true}
        format: {type: string, x-required: true}
        description: {type: string, x-required: true}
        priority: {type: integer, format: int32, x-required: true}
    io.k8s.apimachinery.pkg.apis.meta.v1.TableRow:
      type: object
      properties:
        cells: {type: array, items: {x-any: json}, x-required: true}
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.TableRowCondition"}}
        object: {x-any: raw-extension}
    io.k8s.apimachinery.pkg.apis.meta.v1.TableRowCondition:
      type: object
      properties:
        type: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.RowConditionType", x-required: true}
        status: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ConditionStatus", x-required: true}
        reason: {type: string}
        message: {type: string}
    io.k8s.apimachinery.pkg.apis.meta.v1.UpdateOptions:
      type: object
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        dryRun: {type: array, items: {type: string}, x-protobuf: 1}
        fieldManager: {type: string, x-protobuf: 2}
        fieldValidation: {type: string, x-protobuf: 3}
    io.k8s.apimachinery.pkg.apis.meta.v1.WatchEvent:
      type: object
      properties:
        type: {type: string, x-required: true, x-protobuf: 1}
        object: {x-any: raw-extension, x-required: true, x-protobuf: 2}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService:
      x-resource:
        {group: apiregistration.k8s.io, version: v1, kind: APIService, plural: apiservices, singular: apiservice, scope: Cluster, categories: [api-extensions],
         verbs: [create, delete, deletecollection, get, list, patch, update, watch], subresources: [status], served: true,
         columns: [
           {name: Name, type: string, format: name, path: ".metadata.name"},
           {name: Service, type: string},
           {name: Available, type: string},
           {name: Age, type: string}]}
      type: object
      description: "Delegates one version of an API group to an extension API server. An APIService is named VERSION.GROUP."
      properties:
        apiVersion: {type: string, description: "Group and version of this object's schema, for example apps/v1."}
        kind: {type: string, description: "Which kind of object this is."}
        metadata: {$ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", x-protobuf: 1, description: "Name, labels and other metadata of the object."}
        spec: {$ref: "#/components/schemas/io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec", x-protobuf: 2, description: "The API group and version, and the server that serves them."}
        status: {$ref: "#/components/schemas/io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus", x-protobuf: 3, description: "Reports whether the server behind the APIService is available."}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition:
      type: object
      description: "A status condition of an APIService."
      properties:
        type: {$ref: "#/components/schemas/io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceConditionType", x-required: true, x-protobuf: 1, description: "Type of the condition, such as Available."}
        status: {$ref: "#/components/schemas/io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ConditionStatus", x-required: true, x-protobuf: 2, description: "Status of the condition: True, False or Unknown."}
        lastTransitionTime: {type: string, format: date-time, x-protobuf: 3, description: "Time when the condition's status last changed."}
        reason: {type: string, x-protobuf: 4, description: "Machine-readable reason for the condition's status, as one CamelCase word."}
        message: {type: string, x-protobuf: 5, description: "Human-readable explanation of the condition's status."}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceConditionType:
      {type: string, x-values: []}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec:
      type: object
      description: "The group and version of an APIService, and its server."
      properties:
        service: {$ref: "#/components/schemas/io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference", x-pointer: true, x-protobuf: 1, description: "Service of the extension API server. If omitted, the api-server serves the group itself."}
        group: {type: string, x-protobuf: 2, description: "The name of the API group."}
        version: {type: string, x-protobuf: 3, description: "API version that is served, such as v1."}
        insecureSkipTLSVerify: {type: boolean, x-protobuf: 4, description: "If true, the extension API server's TLS certificate is not verified. Prefer caBundle."}
        caBundle: {type: string, format: byte, x-protobuf: 5, description: "PEM-encoded CA certificates that verify the server's certificate. If omitted, the system's CAs are used."}
        groupPriorityMinimum: {type: integer, format: int32, x-required: true, x-protobuf: 7, description: "Priority of the API group in discovery, highest first. A group gets the highest value among its versions."}
        versionPriority: {type: integer, format: int32, x-required: true, x-protobuf: 8, description: "Priority of this version within its API group. Versions with a higher value are listed first."}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus:
      type: object
      description: "The state of an APIService."
      properties:
        conditions: {type: array, items: {$ref: "#/components/schemas/io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition"}, x-kubernetes-patch-strategy: merge, x-kubernetes-patch-merge-key: type, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], x-protobuf: 1, description: "Status conditions of the APIService. The Available condition reports whether its server responds."}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ConditionStatus:
      {type: string, x-values: []}
    io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference:
      type: object
      description: "The Service behind an APIService."
      properties:
        namespace: {type: string, x-protobuf: 1, description: "The namespace of the Service."}
        name: {type: string, x-protobuf: 2, description: "The name of the Service."}
        port: {type: integer, format: int32, x-pointer: true, x-protobuf: 3, description: "A port of the Service. The default is 443."}
