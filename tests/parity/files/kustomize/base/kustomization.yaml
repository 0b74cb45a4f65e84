resources: [workloads.yaml, access.yaml]
configMapGenerator:
- name: settings
  literals: [MODE=slow, 'QUOTED="a <b> & c"', ENABLED=true, EMPTY=]
  files: [page=page.txt]
  envs: [settings.env]
  options: {labels: {generated: "yes"}}
- name: nothing
secretGenerator:
- name: password
  literals: [short=a]
  files: [page.txt]
- name: empty
  type: example.com/empty
- name: fixed
  literals: [a=b]
  options: {disableNameSuffixHash: true, immutable: true}
