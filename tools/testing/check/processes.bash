# Keeps the processes of a run from outliving it.
# shellcheck shell=bash

descendants() { # process ID, another whose subtree is left out
  cat /proc/[0-9]*/stat 2>/dev/null | awk -v root="$1" -v except="$2" '
    function below(pid,  n, i, list) { n = split(children[pid], list); for (i = 1; i <= n; i++) if (list[i] != except) { print list[i]; below(list[i]) } }
    { pid = $1; sub(/.*\) /, ""); children[$2] = children[$2] " " pid }
    END { below(root) }' || true
}

# Ends the calling shell and all its processes when that process has been killed.
end_with() { # process ID, [a cgroup that has them all]
  local run=$BASHPID
  (
    trap '' INT # a program that survives it, or that starts just after it, must still be ended
    self=$BASHPID
    while kill -0 "$1" && kill -0 $run; do sleep 0.5; done
    mapfile -t processes < <(descendants $run "$self")
    ! kill -0 "$1" || exit 0
    kill -TERM $run "${processes[@]}" || true
    [ -n "${2:-}" ] || exit 0
    sleep 25 # for scripts that remove their hosts and mounts
    echo 1 >"$2/cgroup.kill"
  ) </dev/null >/dev/null 2>&1 7>&- &
  disown
}
