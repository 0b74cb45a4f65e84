# shellcheck shell=bash
# Each command in the help of kubectl must exist. coxctl's own help is the list of its commands.
commands() { "$@" --help | awk '/^(Usage|Flags|Options|Examples?):/ {on = 0} /Commands|^[A-Z][a-z ,]+:$/ && !/^(Usage|Flags|Options|Examples?):/ {on = 1} on && /^  [a-z]/ {print $1}'; }
for group in '' apply auth certificate cluster-info config create 'create secret' 'create service' plugin rollout set; do
  # shellcheck disable=SC2086
  wanted=$(commands "$KUBECTL" $group | grep -vx -e alpha | sort) own=$(commands "$PROGRAM" $group | sort)
  [ -n "$wanted" ] || echo "$PROGRAM: the help of kubectl $group was not understood"
  comm -23 <(echo "$wanted") <(echo "$own") | sed "s/^/missing: $group /"
done
k top pod --help >/dev/null
k top node --help >/dev/null
