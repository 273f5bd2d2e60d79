# The stages of the gate.
# shellcheck shell=bash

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

# Its files have passed the gate, so a check that reads each file by itself may leave them out. Empty in a shallow clone.
latest_release() { bin/released-package --commit 2>/dev/null || true; }

formatter_settings() { sed -n '/>spotless-maven-plugin</,/<\/plugin>/p'; }

check_formatting() {
  local release files=''
  release=$(latest_release)
  if [ -n "$release" ] && [ "$(git show "$release:pom.xml" | formatter_settings)" = "$(formatter_settings <pom.xml)" ]; then
    files=$({ git diff --name-only "$release" -- '*.java'; git ls-files --others --exclude-standard -- '*.java'; } |
      sed 's#.*/##' | sort -u | paste -sd '|')
    [ ${#files} -lt 100000 ] || files='' # the limit of one argument is 128 KiB
  fi
  mvn -q -B -ntp --fail-at-end spotless:check ${files:+"-DspotlessFiles=.*/($files)"}
}

checks_without_java() {
  local release
  release=$(latest_release)
  stage "console: ESLint, type check, unit tests" bin/check-console ${release:+--since "$release"}
  stage "shellcheck" bin/check-scripts
}

run_fast() { # further sets of packages
  essential_stage "Debian packages" bin/install-packages build console unit scripts "$@"
  beside checks_without_java
  stage "build with Error Prone and NullAway" build --lint
  beside stage "Java formatting" check_formatting
  stage "unit, property, simulator, architecture and document tests" in_memory untagged_tests
  wait_for_others
}

run_gate() {
  run_fast demo
  stage "lab: write to /etc/pve, migration, failover" gate_lab
}
