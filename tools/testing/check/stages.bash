# Runs the gate and suites stage by stage. A failed stage is recorded, and the next one runs.
# Everything that is counted is a JUnit XML report below target/check/RUN/STAGE, beside the stage's output.log.
# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables

seed=''    # from --seed, or of the soak's round
soak=no    # whether tests repeat their cases, as in the soak
verbose=no # from --verbose
reports='' # directory of the run in progress
background_lane='' # see lanes.bash
finished=() # the report directories of the runs so far

readonly failure_lines=30 # of a failed stage's output, on the terminal

record() { # name, exit code, seconds: as a report with one test
  local failure=''
  [ "$2" = 0 ] || failure="<failure message=\"exit code $2\"/>"
  printf '<testsuite><testcase classname="stage" name="%s" time="%d">%s</testcase></testsuite>\n' \
    "$(tr -d '<>&"' <<<"$1")" "$3" "$failure" >"$QUORATE_TEST_REPORTS/stage.xml"
}

# On a terminal, a line that the next one overwrites.
progress() { [ ! -t 1 ] || [ $verbose = yes ] || printf '\r\033[K%s' "${1:0:78}${1:+$'\r'}"; }

logged() { # file, command
  if [ $verbose = yes ]; then
    (set -e; others=(); "${@:2}") 2>&1 | tee "$1"
  else
    (set -e; others=(); "${@:2}") >"$1" 2>&1
  fi
}

# Runs a command or function with 'set -e', and prints one line. Tests write their reports to $QUORATE_TEST_REPORTS; a
# stage without reports, such as a linter, counts as one test.
stage() { # name, command
  local name=$1 began=$SECONDS code verdict=ok log
  shift
  QUORATE_TEST_REPORTS=$reports/$(tr -cs 'a-z0-9' - <<<"${name,,}" | cut -c 1-48 | sed 's/-$//')
  export QUORATE_TEST_REPORTS
  log=$QUORATE_TEST_REPORTS/output.log
  mkdir -p "$QUORATE_TEST_REPORTS"
  progress "  ...             $name"
  set +e
  logged "$log" "$@" </dev/null 7>&-
  code=$?
  set -e
  ! grep -rqsE --include='*.xml' '^ *<(failure|error)[ />]|><failure ' "$QUORATE_TEST_REPORTS" || verdict=FAILED
  [ $code = 0 ] || verdict=FAILED
  if [ $code != 0 ] || [ -z "$(find "$QUORATE_TEST_REPORTS" -name '*.xml' -print -quit)" ]; then
    record "$name" $code $((SECONDS - began))
  fi
  progress ''
  printf '  %-6s %5d s  %s\n' $verdict $((SECONDS - began)) "$name"
  [ $code = 0 ] || [ $verbose = yes ] || tail -n $failure_lines "$log" | cut -c 1-300 | sed 's/^/         | /'
  [ $verdict = ok ] || echo "         see ${log#"$PWD/"}"
  return $((code == 0 ? 0 : ${essential:-0}))
}

# A stage without which the later ones of its run would only fail too.
essential_stage() { essential=1 stage "$@"; }

# Runs a function in the background, until wait_for_others; beside other lanes, which use the second core, it runs it now.
others=()
beside() {
  [ -z "$background_lane" ] || { "$@"; return; }
  (
    trap 'exit 130' INT # bash lets background commands ignore it
    "$@"
  ) &
  others+=($!)
}

# Fails if one of them did, or was killed.
wait_for_others() {
  local pid code=0
  for pid in "${others[@]}"; do wait "$pid" || code=$?; done
  others=()
  return $code
}

descendants() { # process ID, another whose subtree is left out
  cat /proc/[0-9]*/stat 2>/dev/null | awk -v root="$1" -v except="$2" '
    function below(pid,  n, i, list) { n = split(children[pid], list); for (i = 1; i <= n; i++) if (list[i] != except) { print list[i]; below(list[i]) } }
    { pid = $1; sub(/.*\) /, ""); children[$2] = children[$2] " " pid }
    END { below(root) }' || true
}

# Ends the calling subshell and all its processes when ./check itself has been killed.
end_with_check() {
  local run=$BASHPID
  (
    trap '' INT # a program that survives it, or that starts just after it, must still be ended
    self=$BASHPID
    while kill -0 $$ && kill -0 $run; do sleep 0.5; done
    mapfile -t processes < <(descendants $run "$self")
    kill -0 $$ || kill -TERM $run "${processes[@]}"
  ) </dev/null >/dev/null 2>&1 7>&- &
}

# What the labs logged when their tests failed; the first failure tends to explain the others.
keep_lab_failures() {
  local files
  [ -z "$background_lane" ] || return 0
  # A lab that did not come up has only its nodes' own logs, and a bare system is removed with them.
  if grep -rqs --include='*.xml' LabFailure "$reports"; then
    tar -czf "$reports/node-logs.tar.gz" tools/laboratory/target/*/nodes/*/{console.log,disk/var/log} 2>/dev/null || true
  fi
  mapfile -t files < <(find tools/laboratory/target/lab-reports -name 'last-words-*.txt' -printf '%T@ %p\n' 2>/dev/null | sort -n | cut -d ' ' -f 2-)
  [ ${#files[@]} != 0 ] || return 0
  mv "${files[@]}" "$reports/"
  echo "         the nodes' logs at the first failure: ${reports#"$PWD/"}/${files[0]##*/}"
}

busy_seconds() { # of all processors of this machine since it booted
  awk -v hertz="$(getconf CLK_TCK)" '$1 == "cpu" { printf "%d\n", ($2 + $3 + $4 + $7 + $8) / hertz }' /proc/stat
}

begin_runs() {
  # A second run would delete the reports and classes of the first.
  mkdir -p target
  exec 7>target/check.lock
  # The stages of a run that was just interrupted take a moment to end.
  flock -w 3 7 || refuse "another ./check is running in this checkout. Wait for it, or use a second clone."
  trap 'exit 130' INT # a JVM catches the signal, and bash would go on with the next stage
  rm -f "$compiled_sources"
  busy_before=$(busy_seconds)
  JAVA_HOME=$(bin/find-jdk)
  # The option silences a warning of Debian's Maven about its own libraries.
  export JAVA_HOME MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow"
}

new_reports() { # name of the directory
  reports=$PWD/target/check/$1
  finished+=("$reports")
  rm -rf "$reports"
  [ -n "$background_lane" ] || rm -rf tools/laboratory/target/lab-reports
  mkdir -p "$reports"
}

execute() { # gate, fast or the name of a suite
  local began=$SECONDS function code
  function=$(function_of "$1")
  [[ $1 != gate && $1 != fast ]] || function=run_$1
  set +e
  (
    set -e
    trap 'exit 130' INT
    end_with_check
    measure_coverage
    "$function"
  )
  code=$?
  set -e
  [ $code != 130 ] || exit 130
  [ $code = 0 ] || QUORATE_TEST_REPORTS=$reports record "the remaining stages did not run" $code 0
  keep_lab_failures
  echo $((SECONDS - began)) >"$reports/seconds"
}

has_passed() { bin/count-tests "$reports" >/dev/null; }

# Prints the failures and the counts, and fails if a test did.
end_runs() {
  echo "$SECONDS s; this machine used $((($(busy_seconds) - busy_before + 30) / 60)) CPU minutes. Reports: target/check"
  bin/count-tests "${finished[@]}"
}
