# Runs the console's tests in modules/web/test/hosts against the hosts of hosts.bash. The switch needs an address.
# shellcheck shell=bash disable=SC2317
: "${root:?}" "${work:?}" "${switch:?}" "${password:?}"

echo "$password" >"$work/password"
{ declare -p work switch; declare -f space on; echo 'on "$@"'; } >"$work/on"
(cd "$root/modules/web" && bash -ec 'source test/tools.bash; install_browser') # the switch has no network to the outside

in_browser() { # name of a test file
  # shellcheck disable=SC2016
  (cd "$root/modules/web" &&
    QUORATE_HOSTS=$work ip netns exec "$switch" bash -ec 'source test/tools.bash; run_tests test/hosts "$0"' "$1")
}
