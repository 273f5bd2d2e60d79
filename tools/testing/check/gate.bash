# The stages of the gate.
# shellcheck shell=bash
: "${test_roots:?}"

# The test classes of the gate that contain a pattern. A tag at the start of a line is that of the whole class.
untagged_sources() { grep -rlE --include='*Test.java' "$1" -- "${test_roots[@]}" | xargs -r grep -L '^@Tag('; }

# One Maven would start a module's tests only after those of all modules that it uses. Three keep two cores busy.
untagged_tests() {
  local sources group tests
  sources=$(untagged_sources .)
  [ -n "$sources" ] || { echo "no test class was found"; return 1; }
  for group in '^(modules/(api|cli)|dist)/' '^(modules/(guest|storage)|tools/simulator)/' .; do
    tests=$(grep -E "$group" <<<"$sources") || continue
    sources=$(grep -vE "$group" <<<"$sources") || true
    beside test_classes "$tests"
  done
  wait_for_others
}

gate_lab() {
  ./lab fetch # the tests' own hosts have no network to the outside
  tagged_tests gate
}

checks_without_java() {
  stage "console: ESLint, type check, unit tests" bin/check-console
  stage "shellcheck" bin/check-scripts
}

run_fast() { # further sets of packages
  essential_stage "Debian packages" bin/install-packages build console unit scripts "$@"
  beside checks_without_java
  stage "build with Error Prone and NullAway" build --lint
  beside stage "Java formatting" mvn -q -B -ntp --fail-at-end spotless:check
  stage "unit, property, simulator, architecture and document tests" in_memory untagged_tests
  wait_for_others
}

run_gate() {
  run_fast demo
  stage "lab: write to /etc/pve, migration, failover" gate_lab
}
