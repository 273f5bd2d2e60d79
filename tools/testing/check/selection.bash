# Which suites and test classes exist. Reads suites.tsv.
# shellcheck shell=bash

mapfile -t test_roots < <(compgen -G "*/src/test/java" || true; compgen -G "*/*/src/test/java")

suites_where() { awk -F '\t' "!/^#/ && $1 { print \$1 }" tools/testing/check/suites.tsv; } # a condition of awk
suite_names() { suites_where 1; }
# shellcheck disable=SC2016
{
  distinct_suites() { suites_where '$2 == "all"'; }
  soak_suites() { suites_where '$3 == "soak"'; }
}
# The suite itself or its parts "SUITE.PART", and what it shares with another one. Fails if there is no such suite.
parts_of() {
  suite_names | awk -v suite="$1" '$0 == suite || index($0, suite ".") == 1' | grep . || return
  [[ $1 != kernel-storage && $1 != kernel-guests ]] || echo kernel-zfs
}
function_of() { echo "suite_${1//[-.]/_}"; } # suite

tags=$(grep -roE --include='*.java' '^ *@Tag\(Suite\.[A-Z_]+\)' -- "${test_roots[@]}" | LC_ALL=C sort) || true

# The Java tests with a tag, one file a line.
tagged_sources() { # tag
  local constant=${1^^}
  sed -n "s/: *@Tag(Suite\.${constant//-/_})\$//p" <<<"$tags" | uniq
}

# The test classes of the gate that contain a pattern. A tag at the start of a line is that of the whole class.
untagged_sources() { # pattern
  { grep -rlE --include='*Test.java' "$1" -- "${test_roots[@]}" | xargs -r grep -L '^@Tag(' || true; } | LC_ALL=C sort
}

base_revision() { # [revision]
  if [ $# = 1 ]; then
    git rev-parse --quiet --verify "$1^{commit}" 2>/dev/null
  else
    local main
    for main in origin/HEAD main HEAD; do
      ! git merge-base HEAD $main 2>/dev/null || return 0
    done
    return 1
  fi
}
