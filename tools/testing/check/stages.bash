# Runs the gate and suites stage by stage. A failed stage is recorded, and the next one runs.
# Everything that is counted is a JUnit XML report below target/check/RUN.
# shellcheck shell=bash

seed=''    # from --seed
reports='' # directory of the run in progress
stages=0   # number of the stage in progress

record() { # name, exit code, seconds: as a report with one test
  local failure=''
  [ "$2" = 0 ] || failure="<failure message=\"exit code $2\"/>"
  printf '<testsuite><testcase classname="stage" name="%s" time="%d">%s</testcase></testsuite>\n' \
    "$(tr -d '<>&"' <<<"$1")" "$3" "$failure" >"$QUORATE_TEST_REPORTS/stage.xml"
}

# Runs a command or function with 'set -e'. Tests write their reports to $QUORATE_TEST_REPORTS; a stage without reports,
# such as a linter, counts as one test.
stage() { # name, command
  local name=$1 began=$SECONDS code
  shift
  printf '== %s (at %d s)\n' "$name" $SECONDS
  export QUORATE_TEST_REPORTS=$reports/$((++stages))
  mkdir -p "$QUORATE_TEST_REPORTS"
  set +e
  (set -e; "$@") </dev/null 7>&-
  code=$?
  set -e
  if [ $code != 0 ]; then
    echo "== FAILED: $name (exit code $code)"
  fi
  if [ $code != 0 ] || ! compgen -G "$QUORATE_TEST_REPORTS/*.xml" >/dev/null; then
    record "$name" $code $((SECONDS - began))
  fi
}

# Test failures do not stop Maven, so that they hide no other module's; the counts fail the run.
maven_tests() { # options
  mvn -B -ntp --fail-at-end -Dmaven.test.failure.ignore=true -Dlint.main=-Xdiags:compact -Dlint.test=-Xdiags:compact \
    -Dtest.reports="$QUORATE_TEST_REPORTS" ${seed:+"-Dquorate.seed=$seed"} "$@" test
}

# Fails for each class that left no report: a crashed JVM, a module that did not compile, a filter that missed it.
require_reports() { # source files
  local source class missing=0
  [ $# -gt 0 ] || { echo "no test class was selected"; return 1; }
  for source in "$@"; do
    class=${source#*/src/test/java/}
    class=${class%.java}
    if ! grep -qs '<testcase ' "$QUORATE_TEST_REPORTS/TEST-${class//\//.}.xml"; then
      echo "did not run: $source"
      missing=1
    fi
  done
  return $missing
}

modules_of() { printf '%s\n' "$@" | sed 's#/src/.*##' | sort -u | paste -sd ,; }
classes_of() { printf '%s\n' "$@" | sed 's#.*/src/test/java/##' | paste -sd ,; }

# Runs test classes and fails unless each of them left a report.
test_classes() { # source files (one per line), Maven options
  local sources code=0
  mapfile -t sources < <(grep . <<<"$1")
  shift
  [ ${#sources[@]} = 0 ] || maven_tests -pl "$(modules_of "${sources[@]}")" -am \
    -Dtest="$(classes_of "${sources[@]}")" -Dsurefire.failIfNoSpecifiedTests=false "$@" || code=$?
  require_reports "${sources[@]}"
  return $code
}

# The Java tests with a tag, one class at a time.
tagged_tests() { # tag, Maven options
  test_classes "$(tagged_sources "$1")" -Dsuite="$1" "${@:2}"
}

# What a lab logged when its test failed; the first failure tends to explain the others.
show_first_lab_failure() {
  local files
  mapfile -t files < <(find tools/laboratory/target/lab-reports -name 'last-words-*.txt' -printf '%T@ %p\n' 2>/dev/null | sort -n | cut -d ' ' -f 2-)
  [ ${#files[@]} != 0 ] || return 0
  echo "== ${#files[@]} lab tests failed; the logs of the first:"
  cat "${files[0]}"
  mv "${files[@]}" "$reports/"
}

run_all() { # gate, fast or names of suites
  local run began directories=()
  # A second run would delete the reports and classes of the first.
  mkdir -p target
  exec 7>target/check.lock
  flock -n 7 || refuse "another ./check is running in this checkout. Wait for it, or use a second clone."
  trap 'exit 130' INT # a JVM catches the signal, and bash would go on with the next stage
  JAVA_HOME=$(bin/find-jdk)
  # The option silences a warning of Debian's Maven about its own libraries.
  export JAVA_HOME MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow"
  for run in "$@"; do
    reports=$PWD/target/check/$run stages=0 began=$SECONDS
    directories+=("$reports")
    rm -rf "$reports" tools/laboratory/target/lab-reports
    case $run in
      gate | fast) "run_$run" ;;
      *) echo "==== suite $run"; "suite_${run//-/_}" ;;
    esac
    show_first_lab_failure
    echo $((SECONDS - began)) >"$reports/seconds"
  done
  echo "== counts (at $SECONDS s)"
  bin/count-tests "${directories[@]}"
}
