# The stages of the gate.
# shellcheck shell=bash
: "${test_roots:?}"

untagged_tests() {
  local sources code=0
  # A tag at the start of a line is that of the whole class.
  mapfile -t sources < <(grep -rL --include='*Test.java' '^@Tag(' -- "${test_roots[@]}")
  maven_tests -T 2 || code=$?
  require_reports "${sources[@]}"
  return $code
}

gate_lab() {
  ./lab fetch # the tests' own hosts have no network to the outside
  tagged_tests gate
}

run_fast() { # further sets of packages
  stage "Debian packages" bin/install-packages build unit scripts "$@"
  stage "shellcheck" bin/check-scripts
  stage "console: ESLint, type check, unit tests" bin/check-console
  stage "build with Error Prone and NullAway" bin/build-product --lint
  stage "Java formatting" mvn -q -B -ntp -T 2 --fail-at-end spotless:check
  stage "unit, property, simulator, architecture and document tests" untagged_tests
}

run_gate() {
  run_fast lab
  stage "lab: write to /etc/pve, migration, failover" gate_lab
}
