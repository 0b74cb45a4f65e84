"""Jobs run to completion, CronJobs create Jobs, and finished Jobs are deleted after their TTL."""
from cluster import check, wait_until
from flows.manifests import namespace

NS = "jobs"


def job(name, spec, command):
    return f"""
apiVersion: batch/v1
kind: Job
metadata: {{name: {name}, namespace: {NS}}}
spec:
  {spec}
  template:
    spec:
      restartPolicy: Never
      containers: [{{name: c, image: "coxswain/e2e:1", command: [sh, -c, '{command}']}}]
"""


def end_of(c, name):
    conditions = c.get("job", name, "-n", NS)["status"].get("conditions", [])
    return next((x["type"] for x in conditions if x["type"] in ("Complete", "Failed") and x["status"] == "True"), None)


def test_a_job_runs_to_completion(c):
    c.apply(namespace(NS))
    c.apply(job("index", "completions: 3\n  parallelism: 2\n  completionMode: Indexed",
                "echo I am $JOB_COMPLETION_INDEX on $(hostname)"))
    c.kubectl("wait", "--for=condition=complete", "job/index", "-n", NS, "--timeout=60s")
    status = c.get("job", "index", "-n", NS)["status"]
    check((status["succeeded"], status["completedIndexes"]) == (3, "0-2"), str(status))
    said = c.kubectl("logs", "-n", NS, "-l", "job-name=index")
    check(all(f"I am {i} on index-{i}" in said for i in range(3)), said)
    c.kubectl("delete", "job", "index", "-n", NS)
    wait_until("its pods go with it", 20, lambda: not c.pods(NS, "job-name=index"))


def test_a_job_fails(c):
    c.apply(job("broken", "backoffLimit: 0", "exit 3"))
    wait_until("it has failed", 60, lambda: end_of(c, "broken") == "Failed")
    check(c.get("job", "broken", "-n", NS)["status"]["failed"] == 1, "one pod was enough")


def test_a_cronjob_makes_jobs(c):
    c.apply(f"""
apiVersion: batch/v1
kind: CronJob
metadata: {{name: tick, namespace: {NS}}}
spec:
  schedule: "@every 2s"
  timeZone: Europe/Berlin
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{{name: c, image: "coxswain/e2e:1", command: ["true"]}}]
""")

    def jobs():
        return [x["metadata"]["name"] for x in c.get("jobs", "-n", NS)["items"]]
    made = wait_until("a Job", 20, lambda: [name for name in jobs() if name.startswith("tick-")])[0]
    wait_until("it succeeds", 60, lambda: end_of(c, made) == "Complete")
    if c.kubectl_minor >= 21:  # older kubectl versions use batch/v1beta1
        c.kubectl("create", "job", "now", "-n", NS, "--from=cronjob/tick")
        wait_until("the one by hand, too", 60, lambda: end_of(c, "now") == "Complete")
    c.kubectl("delete", "cronjob", "tick", "-n", NS)
    wait_until("its Jobs go with it", 20, lambda: not {made, "now"} & set(jobs()))


def test_a_finished_job_is_deleted_after_its_time(c):
    c.apply(job("brief", "ttlSecondsAfterFinished: 1", "true"))
    wait_until("the Job is gone", 60, lambda: c.kubectl("get", "job", "brief", "-n", NS, ok=False).returncode != 0)
    c.kubectl("delete", "namespace", NS)
