"""A Docker Engine for tests, which flows can query directly, bypassing the kubelet. containerd.py is the same for containerd."""
import json
import shutil
import subprocess


class Docker:
    name = "dockerd"
    hides_processes = False

    def __init__(self, home):
        self.home, self.socket = home, home / "docker.sock"
        self.kubelet_flags = ["--docker-socket", self.socket]
        self.client = ["docker", "-H", f"unix://{self.socket}"]

    @staticmethod
    def missing():
        return next((f"{tool} is not installed" for tool in ("dockerd", "docker") if shutil.which(tool) is None), None)

    def command(self):
        return ["dockerd", "--data-root", self.home / "docker", "--exec-root", "/run/docker", "--pidfile", "/run/dockerd.pid",
                "--host", f"unix://{self.socket}", "--add-runtime", f"other={shutil.which('runc')}"]

    def docker(self, *arguments):
        return subprocess.run([*self.client, *arguments], capture_output=True, text=True, check=True).stdout.strip()

    def answers(self):
        return self.docker("version", "-f", "{{.Server.Version}}")

    def import_image(self, name, layer, command):
        subprocess.run([*self.client, "import", "-c", f"CMD {json.dumps(command)}", "-", name], input=layer, check=True, capture_output=True)

    def saved_image(self, name):
        return subprocess.run([*self.client, "save", name], capture_output=True, check=True).stdout

    def images(self):
        return self.docker("images")

    def image_id(self, name):
        return self.docker("images", "--quiet", name)

    def pull(self, name):
        self.docker("pull", name)

    def remove_image(self, name):
        self.docker("rmi", "-f", name)

    def exec_command(self, container, *command):
        return [*self.client, "exec", container, *command]

    def kill(self, container):
        self.docker("kill", container)

    def process(self, container):
        return int(self.docker("inspect", "-f", "{{.State.Pid}}", container))

    def started(self, container):
        return self.docker("inspect", "-f", "{{.State.StartedAt}}", container)

    def containers(self, label, value, running=False):
        """Returns the matching containers and sandboxes. `label` is pod-uid or pod-namespace."""
        return self.docker("ps", "-q" if running else "-aq", "--filter", f"label=io.coxswain.{label}={value}").split()

    def settings(self, container):
        return json.loads(self.docker("inspect", "-f", "{{json .HostConfig}}", container))
