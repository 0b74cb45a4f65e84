apiVersion: example.com/v1
kind: Sample
metadata: {name: one, labels: {app.kubernetes.io/name: web, tier: front}}
text: Größe <a> & "b"
secret: aGVsbG8=
number: 42
large: 12345678901
ratio: 0.25
huge: 1234567.5
tiny: 0.00001
"yes": true
"no": false
nothing: null
empty: []
list: [a, 2, null, [b], {c: d}]
pods: [{name: a, ready: true, restarts: 0}, {name: b, ready: false, restarts: 3}, {name: c, ready: true, restarts: 12}]
