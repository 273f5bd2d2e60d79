# ./check --coverage: JaCoCo in the tests' JVMs and in the daemons of their labs.
# shellcheck shell=bash
: "${reports?}"

coverage=${CHECK_COVERAGE:-no} # from --coverage
readonly jacoco=$PWD/target/jacoco

fetch_jacoco() {
  local version artifact
  exec 6>"$jacoco.lock" # several steps begin at the same time
  flock 6
  [ ! -e "$jacoco/dump.jar" ] || return 0
  version=$(sed -n 's:.*<jacoco.version>\(.*\)</jacoco.version>.*:\1:p' pom.xml)
  bin/install-packages build
  for artifact in "agent:$version:jar:runtime" "cli:$version:jar:nodeps"; do
    mvn -q -B -ntp -N dependency:copy -DoutputDirectory="$jacoco" -Dmdep.stripVersion=true -Dmdep.overWriteReleases=true \
      -Dartifact="org.jacoco:org.jacoco.$artifact"
  done
  "$JAVA_HOME/bin/javac" -d "$jacoco/dump" tools/testing/src/main/java/org/quorate/testing/coverage/PeriodicDump.java
  "$JAVA_HOME/bin/jar" --create --file "$jacoco/new.jar" --manifest <(echo Premain-Class: org.quorate.testing.coverage.PeriodicDump) \
    -C "$jacoco/dump" .
  mv "$jacoco"/{new,dump}.jar
}

# For the run in progress. A lab lets its nodes see the two directories.
measure_coverage() {
  [ "$coverage" = yes ] || return 0
  [ -e "$jacoco/dump.jar" ] || (fetch_jacoco)
  export QUORATE_COVERAGE=$reports/coverage QUORATE_COVERAGE_AGENTS=$jacoco
  mkdir -m 1777 "$QUORATE_COVERAGE"
  export QUORATE_COVERAGE_OPTIONS="-javaagent:$jacoco/org.jacoco.agent-runtime.jar=output=none,includes=org.quorate.* -javaagent:$jacoco/dump.jar=$QUORATE_COVERAGE"
  export QUORATE_JAVA_OPTIONS=$QUORATE_COVERAGE_OPTIONS # for daemons outside a lab's nodes
}

write_coverage_report() { # directory, report directories
  local data module classes=()
  [ -e "$jacoco/dump.jar" ] || fetch_jacoco
  mapfile -t data < <(find "${@:2}" -name '*.exec')
  for module in modules/*/src/main/java; do
    classes+=(--classfiles "${module%/src/*}/target/classes" --sourcefiles "$module")
  done
  "$JAVA_HOME/bin/java" -jar "$jacoco/org.jacoco.cli-nodeps.jar" report "${data[@]}" "${classes[@]}" --quiet --name Quorate \
    --csv "$1/classes.csv" --html "$1/html"
}

report_coverage() { # report directories
  [ "$coverage" = yes ] || return 0
  local directory=target/check/coverage
  rm -rf $directory
  mkdir -p $directory
  write_coverage_report $directory "$@" >$directory/output.log 2>&1 7>&-
  [ -s $directory/classes.csv ] || { echo "check: cannot report the coverage; see $directory/output.log" >&2; return 1; }
  # The columns: 2 package; 6, 7 branches missed and covered; 8, 9 lines missed and covered.
  awk -F , '
    function row(name) { printf "%-15s %7d %7.1f %% %7.1f %%\n", name, lines[name], 100 * run[name] / lines[name], 100 * taken[name] / branches[name] }
    function add(name) { lines[name] += $8 + $9; run[name] += $9; branches[name] += $6 + $7; taken[name] += $7 }
    NR > 1 { split($2, package, "."); if (!(package[3] in lines)) modules[++count] = package[3]; add(package[3]); add("all") }
    END {
      printf "%-15s %7s %9s %9s\n", "MODULE", "LINES", "COVERED", "BRANCHES"
      for (i = 1; i <= count; i++) row(modules[i])
      row("all")
    }' <(sed -n 1p $directory/classes.csv; sed 1d $directory/classes.csv | sort) | tee $directory/modules.txt
  echo "Each line's coverage: $directory/html/index.html"
}
