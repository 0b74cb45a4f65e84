# Starts the cluster after a reboot, with a systemd unit (./dev boot on | off).

BOOT_UNIT=/etc/systemd/system/coxswain.service

# unit_word TEXT: quotes the text as one argument in a systemd unit file.
unit_word() {
  local text=${1//\\/\\\\}
  text=${text//\"/\\\"}
  printf '"%s"' "${text//%/%%}"
}

boot_home_line() { say "Environment=$(unit_word "COXSWAIN_HOME=$COXSWAIN_HOME")"; }
boot_is_on() { grep -qsxF "$(boot_home_line)" "$BOOT_UNIT"; }

# boot_unit SCRIPT [SETTING]: prints the unit, which runs `SCRIPT boot start`.
boot_unit() {
  cat <<TEXT
# Coxswain has written this file, and \`$SELF down --purge\` removes it.
[Unit]
Description=Coxswain cluster
Wants=network-online.target
After=network-online.target docker.service
RequiresMountsFor=$(unit_word "$COXSWAIN_HOME") $(unit_word "$COXSWAIN_ROOT") $(unit_word "$BUILD_DIR")
# A cluster that $SELF down has stopped stays stopped.
ConditionPathExists=${RUN//%/%%}/wanted/api-server

[Service]
Type=oneshot
RemainAfterExit=yes
# During a busy boot, the start of a daemon can time out.
Restart=on-failure
RestartSec=30
$(boot_home_line)
Environment=$(unit_word "COXSWAIN_BUILD_DIR=$BUILD_DIR")
ExecStart=$(unit_word "$1") boot start
# The daemons may be children of this command, and must outlive it.
KillMode=process
${2:-}

[Install]
WantedBy=multi-user.target
TEXT
}

# boot_off: removes the unit if it starts this cluster.
boot_off() {
  boot_is_on || return 0
  systemctl --quiet disable "${BOOT_UNIT##*/}" || true
  systemctl --quiet stop "${BOOT_UNIT##*/}" 2>/dev/null || true
  rm -f "$BOOT_UNIT"
  systemctl daemon-reload 2>/dev/null || true
  say "the cluster no longer starts after a reboot"
}

# ./dev boot on | off | start
cluster_boot() {
  case "$*" in
    on)
      home_check_owner
      home_is_ours || fail_without_cluster
      command -v systemctl >/dev/null || fail "this machine has no systemd: let its init system run $GIVEN$(quoted "$COXSWAIN_ROOT/dev") boot start"
      [ ! -e "$BOOT_UNIT" ] || boot_is_on || fail "$BOOT_UNIT starts something else. Run $SELF boot off for that cluster, or delete the file"
      boot_unit "$COXSWAIN_ROOT/$SELF_FILE" >"$BOOT_UNIT"
      systemctl --quiet enable "${BOOT_UNIT##*/}"
      say "the cluster starts after each reboot, unless $SELF down has stopped it. Its unit is $BOOT_UNIT"
      say "Root then runs the scripts in $COXSWAIN_ROOT and the programs in $BUILD_DIR: keep them there, and let no untrusted user change them."
      ;;
    off) if boot_is_on; then boot_off; else say "the cluster in $COXSWAIN_HOME does not start after a reboot"; fi ;;
    # The sources may be in the middle of a change, so a boot runs the programs of the last build.
    start) home_is_ours || fail_without_cluster; AS_BUILT=yes cluster_up ;;
    *) fail "usage: $SELF boot on | off" ;;
  esac
}
