# Runs the steps of a test in bin and reports them. The caller sets root, test and log, and defines 'on NODE COMMAND'.
# shellcheck shell=bash disable=SC2317,SC2034
: "${root:?}" "${test:?}" "${log:?}"

newest_package() {
  find "$root/dist/target" -maxdepth 1 -name 'quorate_*.deb' -printf '%T@ %p\n' | sort -n | tail -n 1 | cut -d ' ' -f 2- | grep . ||
    { echo "test-$test: there is no package yet: run ./package" >&2; return 1; }
}

# A package with the runtime of Debian 13's own JDK cannot be installed on Debian 12.
is_for_debian_12() { # package
  local libc
  libc=$(dpkg-deb -f "$1" Depends | sed -n 's/.*libc6 (>= \([^)]*\)).*/\1/p')
  dpkg --compare-versions "${libc:?}" le 2.36
}
usable_release() { # package, wanted release
  if is_for_debian_12 "$1"; then echo "$2"; else echo trixie; fi
}

on_all() { # function: for the three nodes at once
  local node pids=() pid
  for node in 1 2 3; do
    "$1" "$node" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid"; done
}

within() { # seconds, command: until it succeeds
  local end=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$end" ] || { echo "did not come true in time: $*"; return 1; }
    sleep "${poll_seconds:-0.3}"
  done
}
says() { # pattern, node, command
  local pattern=$1
  shift
  on "$@" 2>&1 | tee -a /dev/stderr | grep -- "$pattern" >/dev/null # -q would end before it has read all
}
gone() { ! kill -0 "$1" 2>/dev/null; }

failed=0
independent=() # steps whose failure leaves the hosts fit for the later ones

# After any other failure the remaining steps cannot run, and are reported as skipped, which fails too.
run() { # functions; their names are what it shows
  local function started name code cases='' blocker='' report=${QUORATE_TEST_REPORTS:-$root/dist/target/reports}/TEST-$test.xml
  for function in "$@"; do
    started=$SECONDS
    name=${function//_/ }
    if [ -n "$blocker" ]; then
      cases+="  <testcase classname=\"$test\" name=\"$name\"><skipped message=\"needs '$blocker'\"/></testcase>"$'\n'
      continue
    fi
    echo "== $name" >>"$log"
    set +e
    (set -eE; "$function") >>"$log" 2>&1
    code=$?
    set -e
    cases+="  <testcase classname=\"$test\" name=\"$name\" time=\"$((SECONDS - started))\">"
    if [ $code = 0 ]; then
      printf '%4d s  %s\n' $((SECONDS - started)) "$name"
    else
      failed=1
      [[ " ${independent[*]} " == *" $function "* ]] || blocker=$name
      cases+="<failure message=\"see dist/target/$test.log\"/>"
      printf 'FAILED  %s; the end of the log:\n' "$name"
      tail -n 15 "$log"
    fi
    cases+="</testcase>"$'\n'
  done
  mkdir -p "${report%/*}"
  printf '<testsuite name="%s">\n%s</testsuite>\n' "$test" "$cases" >"$report"
}
