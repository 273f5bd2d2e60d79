# Runs the gate stage by stage, and the suites through the runner. A failed stage is recorded, and the next one runs.
# Everything that is counted is a JUnit XML report below target/check/RUN/STAGE, beside the stage's output.log.
# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables

seed=''    # from --seed
soak=no    # the gate repeats nothing
verbose=no # from --verbose
reports='' # directory of the run in progress
incomplete=no # see run_units
finished=() # the report directories of the runs so far

readonly failure_lines=30 # of a failed stage's output, on the terminal

record() { # name, exit code, seconds: as a report with one test
  local failure=''
  [ "$2" = 0 ] || failure="<failure message=\"exit code $2\"/>"
  printf '<testsuite><testcase classname="stage" name="%s" time="%d">%s</testcase></testsuite>\n' \
    "$(tr -d '<>&"' <<<"$1")" "$3" "$failure" >"$QUORATE_TEST_REPORTS/stage.xml"
}

has_reports() { [ -d "$1" ] && [ -n "$(find "$1" -name '*.xml' -print -quit)" ]; } # directory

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
  if [ $code != 0 ] || ! has_reports "$QUORATE_TEST_REPORTS"; then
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

# Runs a function in the background, until wait_for_others.
others=()
beside() {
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
  rm -rf "$compiled_sources" target/check.prepared
  busy_before=$(busy_seconds)
  JAVA_HOME=$(bin/find-jdk)
  export JAVA_HOME
}

run_stages() { # fast, gate or merge
  local code
  reports=$PWD/target/check/$1
  finished+=("$reports")
  rm -rf "$reports"
  mkdir -p "$reports"
  echo "$1"
  set +e
  (
    set -e
    trap 'exit 130' INT
    end_with $$
    measure_coverage
    "run_$1"
  )
  code=$?
  set -e
  [ $code != 130 ] || exit 130
  [ $code = 0 ] || QUORATE_TEST_REPORTS=$reports record "the remaining stages did not run" $code 0
}

runner() { bin/run-check-tool runner.Runner "$@"; }

# Runs the classes and scripts of suites: see the class Runner. Sets $incomplete if the time was too short for some.
run_units() { # directory of the reports, seconds, the suites that run whole, whether to record verdicts, suites
  local name code=0
  for name in "${@:5}"; do rm -rf "${1:?}/$name"; done
  mkdir -p "$1"
  runner run "$@" || code=$?
  case $code in
    0) ;;
    4) incomplete=yes ;;
    *) exit $code ;;
  esac
  for name in "${@:5}"; do
    ! has_reports "$1/$name" || finished+=("$PWD/$1/$name")
  done
}

# Prints the failures and the counts, and fails if a test did.
end_runs() { # [budget in minutes]
  local cpu=$((($(busy_seconds) - busy_before + 30) / 60))
  echo "$((SECONDS / 60)) min $((SECONDS % 60)) s${1:+ of a budget of $1 min}; this machine used $cpu CPU minutes. Reports: target/check"
  [ ${#finished[@]} = 0 ] || bin/count-tests "${finished[@]}"
}
