"""PersistentVolumeClaims: the data outlives its pods until the claim is deleted."""
import json

from cluster import check, wait_until
from flows.manifests import namespace, pod

NS = "claims"
N = ["-n", NS]
CLAIM = f"""apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{name: data, namespace: {NS}}}
spec:
  accessModes: [ReadWriteOnce]
  resources: {{requests: {{storage: 100Mi}}}}
"""
WRITER = """  terminationGracePeriodSeconds: 1
  containers:
  - name: c
    image: coxswain/e2e:1
    command: [/bin/sleep, "1000"]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
"""


def test_a_claim_waits_for_its_first_pod(c):
    c.apply("---\n".join([namespace(NS), CLAIM]))
    claim = c.get("pvc", "data", *N)
    check(claim["spec"]["storageClassName"] == "standard" and claim["status"]["phase"] == "Pending", f"{claim}")
    c.apply(pod("writer", NS, WRITER))
    c.wait_ready(NS, None, 1)
    claim = c.get("pvc", "data", *N)
    check(claim["status"]["phase"] == "Bound" and claim["status"]["capacity"] == {"storage": "100Mi"}, f"{claim['status']}")
    c.kubectl("exec", "writer", *N, "--", "sh", "-c", "echo kept > /data/file")


def test_another_pod_finds_the_data(c):
    c.kubectl("delete", "pod", "writer", *N)
    c.apply(pod("reader", NS, WRITER))
    c.wait_ready(NS, None, 1)
    check(c.kubectl("exec", "reader", *N, "--", "cat", "/data/file") == "kept\n", "the file is still there")


def add_local_volume(c, name, system, claim_spec):
    """Creates a volume for nodes with this operating system, and a claim of the same name."""
    (c.home / name).mkdir()
    common = {"storageClassName": "disks", "accessModes": ["ReadWriteOnce"]}
    nodes = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/os", "operator": "In", "values": [system]}]}]}}
    for kind, spec in (("PersistentVolume", {"capacity": {"storage": "1Gi"}, "local": {"path": str(c.home / name)}, "nodeAffinity": nodes}),
                       ("PersistentVolumeClaim", {"resources": {"requests": {"storage": "1Gi"}}, **claim_spec})):
        c.kubectl("create", *N, "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, "spec": {**common, **spec}}))
    return WRITER.replace("claimName: data", f"claimName: {name}")


def test_a_local_volume_is_used_only_on_its_nodes(c):
    c.apply("apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: disks}\n"
            "provisioner: kubernetes.io/no-provisioner\nvolumeBindingMode: WaitForFirstConsumer\n")
    node = c.get("pod", "reader", *N)["spec"]["nodeName"]
    c.apply(pod("far", NS, f"  nodeName: {node}\n" + add_local_volume(c, "far", "windows", {"volumeName": "far"})))
    c.apply(pod("near", NS, "  securityContext: {runAsUser: 1000, fsGroup: 2000}\n" + add_local_volume(c, "near", "linux", {})))
    wait_until("the kubelet refuses the mount", 60, lambda: "nodeAffinity excludes this node" in c.kubectl("get", "events", *N))
    c.kubectl("delete", "pod", "far", *N)
    c.wait_ready(NS, None, 2)
    c.kubectl("exec", "near", *N, "--", "sh", "-c", "echo x > /data/file")
    check((c.home / "near/file").stat().st_gid == 2000, "the file belongs to the fsGroup")
    c.kubectl("delete", "pod/near", "pvc/near", "pvc/far", "pv/near", "pv/far", "storageclass/disks", "--wait=false", *N)


def test_a_claim_can_be_mounted_inside_a_config_map(c):
    c.kubectl("create", "configmap", "outer", "--from-literal=k=v", *N)
    spec = WRITER.replace("/data}", "/app/data}, {name: outer, mountPath: /app}").replace("volumes: [", "volumes: [{name: outer, configMap: {name: outer}}, ")
    c.apply(pod("nested", NS, spec))
    c.kubectl("wait", "--for=condition=Ready", "pod/nested", *N)
    check(c.kubectl("exec", "nested", *N, "--", "cat", "/app/k", "/app/data/file") == "vkept\n", "both volumes are there")
    c.kubectl("delete", "pod", "nested", *N)


EPHEMERAL = WRITER.replace("persistentVolumeClaim: {claimName: data}",
                           "ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}")


def test_an_ephemeral_volume_begins_and_ends_with_its_pod(c):
    for cascade in ("background", "foreground"):
        c.apply(pod("scratch", NS, EPHEMERAL))
        c.kubectl("wait", "--for=condition=Ready", "pod/scratch", *N)
        check(c.kubectl("exec", "scratch", *N, "--", "sh", "-c", "ls /data; echo x > /data/file") == "", "the volume is empty")
        folder = c.home / "kubelet/local-volumes" / c.get("pvc", "scratch-data", *N)["spec"]["volumeName"]
        check((folder / "file").exists(), f"{folder}")
        c.kubectl("delete", "pod", "scratch", f"--cascade={cascade}", *N)
    wait_until("the folder is gone", 40, lambda: not folder.exists())


def test_an_ephemeral_volume_does_not_use_an_unrelated_claim(c):
    node = c.get("pod", "reader", *N)["spec"]["nodeName"]
    for name, spec in (("scheduled", EPHEMERAL), ("placed", f"  nodeName: {node}\n" + EPHEMERAL)):
        c.apply(CLAIM.replace("name: data", f"name: {name}-data"))
        c.apply(pod(name, NS, spec))
        wait_until("the pod says why it waits", 30, lambda: "pod is not owner" in c.kubectl("describe", "pod", name, *N))
        c.kubectl("delete", "pod", name, *N)


def test_a_claim_that_has_lost_its_protection_is_not_mounted(c):
    c.apply(CLAIM.replace("name: data", "name: held, finalizers: [example.com/hold]"))
    c.kubectl("delete", "pvc", "held", "--wait=false", *N)
    wait_until("only the other finalizer is left", 30, lambda: c.get("pvc", "held", *N)["metadata"]["finalizers"] == ["example.com/hold"])
    node = c.get("pod", "reader", *N)["spec"]["nodeName"]
    c.apply(pod("late", NS, f"  nodeName: {node}\n" + WRITER.replace("claimName: data", "claimName: held")))
    wait_until("the pod says why it waits", 30, lambda: "is being deleted" in c.kubectl("describe", "pod", "late", *N))
    c.kubectl("delete", "pod", "late", *N)
    c.kubectl("patch", "pvc", "held", "--type=merge", "-p", '{"metadata": {"finalizers": null}}', *N)


def test_an_init_container_sets_variables_through_a_file(c):
    c.apply(pod("env-file", NS, """  restartPolicy: Never
  initContainers:
  - {name: i, image: "coxswain/e2e:1", command: [sh, -c, "echo \\"A='a b'\\" > /v/env"], volumeMounts: [{name: v, mountPath: /v}]}
  containers:
  - name: c
    image: coxswain/e2e:1
    command: [sh, -c, "echo $X,${Z-unset}"]
    env:
    - {name: X, valueFrom: {fileKeyRef: {volumeName: v, path: env, key: A}}}
    - {name: Z, valueFrom: {fileKeyRef: {volumeName: v, path: env, key: B, optional: true}}}
  volumes: [{name: v, emptyDir: {}}]
"""))
    wait_until("the pod has succeeded", 30, lambda: c.get("pod", "env-file", *N)["status"]["phase"] == "Succeeded")
    check(c.kubectl("logs", "env-file", *N) == "a b,unset\n", "the variables")


def test_a_deleted_claim_takes_its_data_along(c):
    volume = c.get("pvc", "data", *N)["spec"]["volumeName"]
    folder = c.home / "kubelet/local-volumes" / volume
    check((folder / "file").exists(), f"{folder}")
    c.kubectl("delete", "pvc", "data", "--wait=false", *N)
    c.kubectl("delete", "pv", volume, "--wait=false")
    check(c.get("pvc", "data", *N)["metadata"]["deletionTimestamp"] and (folder / "file").exists(), "a claim in use stays")
    check(c.get("pv", volume)["metadata"]["deletionTimestamp"], "a volume with a claim stays")
    c.kubectl("delete", "pod", "reader", *N)
    wait_until("claim, volume and folder are gone", 30, lambda: not folder.exists()
               and c.kubectl("get", "pv", volume, ok=False).returncode != 0 and c.kubectl("get", "pvc", "data", *N, ok=False).returncode != 0)
    c.kubectl("delete", "namespace", NS)


def test_each_pod_of_a_statefulset_keeps_its_data(c):
    ns = ["-n", "claims-of-sets"]
    c.apply(namespace(ns[1]) + f"""---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: db, namespace: {ns[1]}}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: db}}}}
  volumeClaimTemplates: [{{metadata: {{name: data}}, spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Mi}}}}}}}}]
  template:
    metadata: {{labels: {{app: db}}}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {{name: c, image: "coxswain/e2e:1", command: [sh, -c, "hostname >> /data/starts; sleep 1000"], volumeMounts: [{{name: data, mountPath: /data}}]}}
""")
    for starts in (1, 2):
        wait_until(f"the volume of db-1 shows {starts} starts", 90, lambda: c.kubectl("exec", "db-1", *ns, "--", "cat", "/data/starts") == "db-1\n" * starts, 1)
        c.kubectl("delete", "pod", "db-1", *ns, "--wait=false")
    c.kubectl("delete", "namespace", ns[1], "--wait=false")


def test_a_claim_says_that_its_class_is_missing(c):
    ns = "claims-without-class"
    c.apply(namespace(ns) + "---\n" + CLAIM.replace(f"namespace: {NS}", f"namespace: {ns}") + "  storageClassName: local-path\n")
    wait_until("an event names the class", 30, lambda: '"local-path" not found' in c.kubectl("describe", "pvc", "data", "-n", ns), 1)
    c.kubectl("delete", "namespace", ns, "--wait=false")
