// The rules, by the file that has them. why.cc says which rule belongs to which kind.
#pragma once

#include "libs/why/inquiry.h"

namespace coxswain::why {

inline constexpr std::int64_t kRecentMs = 15 * 60'000;  // older restarts and events are no longer a problem

// why.cc
void apply_rules(Inquiry& q, const Value& object);
bool has_own_rule(std::string_view kind);
// Reports that a daemon of the control plane does not work, if its Lease shows that.
bool check_daemon(Inquiry& q, const Value& waiting, const std::string& daemon);

// pods.cc
void check_pod(Inquiry& q, const Value& pod);
// pending.cc
void check_pending(Inquiry& q, const Value& pod);
// references.cc: reports the ConfigMaps, Secrets and keys that the pod needs and lacks.
bool check_references(Inquiry& q, const Value& pod);

// workloads.cc
void check_deployment(Inquiry& q, const Value& deployment);
void check_replicas(Inquiry& q,
                    const Value& set);  // ReplicaSet, ReplicationController, StatefulSet, DaemonSet
void check_job(Inquiry& q, const Value& job);
void check_cron_job(Inquiry& q, const Value& cron_job);
void check_autoscaler(Inquiry& q, const Value& autoscaler);
void check_budget(Inquiry& q, const Value& budget);
std::string workload_resource(std::string_view kind);  // "" if the kind is no workload
std::string workload_state(const Value& workload);     // "2 of 3 pods are ready"
// Returns the path of the pod spec in a workload; "" if it has none that may be changed.
std::string_view template_path(const Value& workload);
// Adds the step of changing the pod's spec: in its workload, with `command_line` or else in an editor.
void advise_change(Finding& finding, const Value& workload, const std::string& advice,
                   const std::string& command_line = "");

// refusals.cc: explains the message with which the api-server has refused the pods or jobs of `owner`.
void check_refusal(Inquiry& q, const Value& owner, const std::string& message);
bool cannot_delete_pods(const Value& set);  // whether its ReplicaFailure is about a deletion

// network.cc
void check_service(Inquiry& q, const Value& service);
void check_secret(Inquiry& q, const Value& secret);
void check_ingress(Inquiry& q, const Value& ingress);
void check_api_service(Inquiry& q, const Value& api_service);
// Examines the Service that `user` sends its requests to. Returns it if it exists and can be read.
const Value* check_backend(Inquiry& q, const Value& user, const std::string& ns, const std::string& name);

// webhooks.cc
void check_webhooks(Inquiry& q, const Value& configuration);
void check_definition(Inquiry& q, const Value& definition);  // a CustomResourceDefinition
// Returns the finding about the definition's conversion webhook if that is down, and otherwise null.
Finding* check_conversion(Inquiry& q, const Value& definition);

// policies.cc: validating and mutating admission policies
void check_policy(Inquiry& q, const Value& policy);
void check_policy_binding(Inquiry& q, const Value& binding);

// infrastructure.cc
void check_node(Inquiry& q, const Value& node);
bool check_node_of(Inquiry& q,
                   const Value& pod);  // returns whether the pod's node is gone or does not answer
void check_claim(Inquiry& q, const Value& claim);
void check_conditions(Inquiry& q, const Value& object);

// deletion.cc
void check_deletion(Inquiry& q, const Value& object);

}  // namespace coxswain::why
