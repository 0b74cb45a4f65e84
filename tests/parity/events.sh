k events 2>&1
event() {  # name, object, type, more fields
  echo "---
{apiVersion: v1, kind: Event, metadata: {name: $1}, involvedObject: {namespace: events, $2}, type: $3, reason: Because, message: ' about $1 ', $4}"
}
ago() { date -u -d "-$1 days -5 minutes" +%FT%TZ; }
{
  event late 'apiVersion: v1, kind: Pod, name: one' Warning "count: 3, firstTimestamp: '$(ago 30)', lastTimestamp: '$(ago 10)'"
  event early 'apiVersion: apps/v1, kind: Deployment, name: one' Normal "count: 1, firstTimestamp: '$(ago 20)', lastTimestamp: '$(ago 20)'"
  event never 'apiVersion: v1, kind: Pod, name: two' Normal "count: 1"
} > events.yaml
k replace --force -f events.yaml >/dev/null
k events
k events -A --for deploy/one --no-headers
k events --types=warning --chunk-size 1
k events --types=normal,Warning --for pod/two -o 'jsonpath={.apiVersion} {.items[*].kind} {.items[*].involvedObject}'
k events -o 'jsonpath={.kind} {.items[*].metadata.name}'
k events -o yaml
k events --types=Other 2>&1
k events --for pod 2>&1
k events --for pod/one -w --request-timeout=1s
