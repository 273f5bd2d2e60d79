# The stages of the gate.
# shellcheck shell=bash

# Error Prone and NullAway run in the compiler, so classes of a build without them must not be reused.
linted_build() {
  mkdir -p .lab
  exec 9>.lab/build.lock # shared with bin/build-product
  flock 9
  rm -rf -- */target/{test-classes,maven-status} {*/target/classes/org,dist/target/quorate/classpath}
  maven -q -T 2 --fail-at-end -DskipTests package 9>&-
}

untagged_tests() {
  local sources code=0
  # A tag at the start of a line is that of the whole class.
  mapfile -t sources < <(grep -rL --include='*Test.java' '^@Tag(' -- */src/test/java)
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
  stage "build with Error Prone and NullAway" linted_build
  stage "Java formatting" mvn -q -B -ntp -T 2 --fail-at-end spotless:check
  stage "unit, property, simulator, architecture and document tests" untagged_tests
}

run_gate() {
  run_fast lab
  stage "lab: write to /etc/pve, migration, failover" gate_lab
}
